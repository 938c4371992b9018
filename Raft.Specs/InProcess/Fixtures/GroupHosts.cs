using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Fixtures;

/// <summary>
/// The fixture for real actor systems in this process: with Akka.Remote and real files, in real time. They begin
/// without groups. Their nodes are h0, h1 and so on.
/// </summary>
internal sealed class GroupHosts : IAsyncDisposable, IDisposable
{
    /// <summary>The limit for a busy machine.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = TempFolder.Create("groups");
    private readonly int[] _ports;
    private readonly int _voters;
    private readonly Relay[] _relays;
    private readonly Func<string, string> _hocon;

    /// <param name="voters">The number of hosts that are the first members.</param>
    /// <param name="others">The number of further hosts.</param>
    /// <param name="hocon">More settings.</param>
    public GroupHosts(int voters = 1, int others = 0, string hocon = "")
        : this(voters, _ => hocon, others)
    {
    }

    /// <param name="voters">The number of hosts that are the first members.</param>
    /// <param name="hocon">Returns more settings for the host with a folder, at each of its starts.</param>
    /// <param name="others">The number of further hosts.</param>
    /// <param name="hasRelays">Whether a <see cref="Relay"/> stands before each host.</param>
    public GroupHosts(int voters, Func<string, string> hocon, int others = 0, bool hasRelays = false)
        : this(voters, hocon, [.. Enumerable.Range(0, voters + others).Select(_ => FreePort.Next())], hasRelays)
    {
    }

    private GroupHosts(int voters, Func<string, string> hocon, int[] ports, bool hasRelays)
    {
        (_voters, _hocon, _ports) = (voters, hocon, ports);
        _relays = hasRelays ? [.. _ports.Select(port => new Relay(port))] : [];
        Systems = [.. Enumerable.Range(0, _ports.Length).Select(Create)];
    }

    public ActorSystem[] Systems { get; }

    public RaftGroupsExtension this[int host] => RaftGroups.Get(Systems[host]);

    /// <summary>Starts one host without Akka.Remote. It takes no port.</summary>
    /// <param name="hocon">More settings.</param>
    /// <param name="isMember">Whether h0 is the first member. Otherwise the settings name the members.</param>
    public static GroupHosts Local(string hocon = "", bool isMember = true) =>
        new(isMember ? 1 : 0, _ => $"akka.actor.provider = local\n{hocon}", ports: [1], hasRelays: false);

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

    public Member MemberOf(int host) => new(new NodeId($"h{host}"), $"127.0.0.1:{PublicPortOf(host)}");

    public Address AddressOf(int host) => ((ExtendedActorSystem)Systems[host]).Provider.DefaultAddress;

    public DirectoryInfo FolderOf(int host) => Directory.CreateDirectory(Path.Combine(_folder, $"{host}"));

    /// <summary>Starts a node of a group on each host.</summary>
    public RaftGroup[] Start(string group, Func<IStateMachine> machine) =>
        [.. Systems.Select(system => RaftGroups.Get(system).Start(group, machine))];

    /// <summary>The relays lose all later data of the connections that are open now, and keep them open.</summary>
    public void SilenceConnections() => Array.ForEach(_relays, relay => relay.Silence());

    public async Task Restart(int host)
    {
        await Systems[host].Terminate();
        Systems[host] = Create(host);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Systems.Select(system => system.Terminate()));
        foreach (var relay in _relays)
            await relay.DisposeAsync();
        _folder.Dispose();
    }

    public void Dispose() => Task.Run(() => DisposeAsync().AsTask()).Wait(MaxWait);

    private int PublicPortOf(int host) => _relays is [] ? _ports[host] : _relays[host].Port;

    private ActorSystem Create(int host)
    {
        var members = Enumerable.Range(0, host < _voters ? _voters : 0).Select(MemberOf);
        var folder = FolderOf(host).FullName.WithSlashes();
        return ActorSystem.Create("hosts", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.use-passive-connections = off
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[host]}} }
            akka.remote.dot-netty.tcp.public-port = {{PublicPortOf(host)}}
            akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
            raft.node = h{{host}}
            raft.members { {{string.Join(", ", members.Select(one => $"{one.Node} = \"{one.Address}\""))}} }
            raft.journal.connection-string = "Data Source={{folder}}/journal.db"
            raft.snapshots.connection-string = "Data Source={{folder}}/snapshots.db"
            {{_hocon(folder)}}
            """).WithFallback(RaftSettings.DefaultConfig()));
    }
}
