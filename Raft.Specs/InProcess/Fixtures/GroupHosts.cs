using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Host;

namespace Raft.Specs.Library.Groups;

/// <summary>Actor systems with Akka.Remote and real files, without groups. Their nodes are h0, h1 and so on.</summary>
internal sealed class GroupHosts : IAsyncDisposable
{
    /// <summary>The limit for a busy machine.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = TempFolder.Create("groups");
    private readonly int[] _ports;
    private readonly int _voters;
    private readonly string _hocon;

    /// <param name="voters">The number of hosts that are the first members.</param>
    /// <param name="others">The number of further hosts.</param>
    /// <param name="hocon">More settings.</param>
    public GroupHosts(int voters = 1, int others = 0, string hocon = "")
    {
        (_voters, _hocon) = (voters, hocon);
        _ports = [.. Enumerable.Range(0, voters + others).Select(_ => FreePort.Next())];
        Systems = [.. Enumerable.Range(0, _ports.Length).Select(Create)];
    }

    public ActorSystem[] Systems { get; }

    public RaftGroupsExtension this[int host] => RaftGroups.Get(Systems[host]);

    public static async Task Write(RaftClient client, int bytes = 1) =>
        Assert.IsType<CommandAnswer.Committed>(await client.Execute(BitConverter.GetBytes(bytes), MaxWait));

    /// <summary>Gives a node a state, a snapshot, and entries after it.</summary>
    public static async Task Fill(RaftGroup group, int bytes = 1 << 20)
    {
        await Write(group.Client, bytes);
        Assert.Equal(bytes, await Read(group.Client));
        Assert.IsType<CommandAnswer.Committed>(await group.Client.TakeSnapshot(MaxWait));
        await Write(group.Client, bytes);
    }

    public static async Task<int> Read(RaftClient client) => BitConverter.ToInt32(Assert.IsType<ReadAnswer.Value>(
        await client.Read(new byte[1], ReadConsistency.Linearizable, MaxWait)).Result.Span);

    public Member MemberOf(int host) => new(new NodeId($"h{host}"), $"127.0.0.1:{_ports[host]}");

    public Address AddressOf(int host) => ((ExtendedActorSystem)Systems[host]).Provider.DefaultAddress;

    public DirectoryInfo FolderOf(int host) => Directory.CreateDirectory(Path.Combine(_folder, $"{host}"));

    public async Task Restart(int host)
    {
        await Systems[host].Terminate();
        Systems[host] = Create(host);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Systems.Select(system => system.Terminate()));
        _folder.Dispose();
    }

    private ActorSystem Create(int host)
    {
        var members = Enumerable.Range(0, host < _voters ? _voters : 0).Select(MemberOf);
        return ActorSystem.Create("hosts", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.use-passive-connections = off
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[host]}} }
            raft.node = h{{host}}
            raft.members { {{string.Join(", ", members.Select(one => $"{one.Node} = \"{one.Address}\""))}} }
            raft.journal.connection-string = "Data Source={{FolderOf(host).FullName.WithSlashes()}}/journal.db"
            raft.snapshots.connection-string = "Data Source={{FolderOf(host).FullName.WithSlashes()}}/snapshots.db"
            {{_hocon}}
            """).WithFallback(RaftSettings.DefaultConfig()));
    }
}

/// <summary>A state whose size is the last command. A query returns that size.</summary>
/// <param name="applies">Called in each command, or null.</param>
/// <param name="queries">Called in each query, or null.</param>
internal sealed class Ballast(Action? applies = null, Action? queries = null) : IStateMachine
{
    private byte[] _state = [];

    public static IStateMachine Create() => new Ballast();

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        applies?.Invoke();
        _state = new byte[BitConverter.ToInt32(command.Span)];
        return default;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => BitConverter.GetBytes(_state.Length);

    public Func<ReadOnlyMemory<byte>> QueryInBackground(ReadOnlyMemory<byte> query)
    {
        var size = Query(query);
        return () =>
        {
            queries?.Invoke();
            return size;
        };
    }

    public IMachineImage Capture() => new Image(_state);

    public void Restore(Stream image)
    {
        using var all = new MemoryStream();
        image.CopyTo(all);
        _state = all.ToArray();
    }

    private sealed class Image(byte[] state) : IMachineImage
    {
        public void WriteTo(Stream target) => target.Write(state);
    }
}
