using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Host;
using Raft.Specs.Library.Node;
using Raft.Specs.Processes;

namespace Raft.Specs.Embedding;

/// <summary>
/// A group of three nodes in this process. Each has an actor system of its own, and they use Akka.Remote. It runs in
/// real time.
/// </summary>
internal sealed class LoopbackGroup : IAsyncDisposable
{
    public const int Size = 3;

    /// <summary>The limit for a busy machine.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = TempFolder.Create("loopback");
    private readonly Relay[] _relays = [.. Enumerable.Range(0, Size).Select(_ => new Relay(FreePort.Next()))];
    private readonly ActorSystem[] _systems;
    private readonly RaftGroup[] _groups;

    /// <param name="settings">More settings of a node's system, or null. It gets a path for the node's files.</param>
    public LoopbackGroup(Func<string, Config>? settings = null)
    {
        var ports = _relays.Select(relay => relay.Port).ToList();
        _systems = [.. Enumerable.Range(0, Size).Select(node => ActorSystem.Create("loopback", ConfigurationFactory
            .ParseString($$"""
                akka {
                  loglevel = OFF
                  stdout-loglevel = OFF
                  actor.provider = remote
                  # So each message passes the relay of its receiver.
                  remote.use-passive-connections = off
                  remote.dot-netty.tcp {
                    hostname = "127.0.0.1"
                    port = {{_relays[node].Target}}
                    public-port = {{_relays[node].Port}}
                  }
                }
                """)
            .WithFallback(settings?.Invoke($"{_folder}/{node}") ?? Config.Empty)
            .WithFallback(EmbeddedNode.Configure(_folder, node, ports))
            .WithFallback(RaftSettings.DefaultConfig())))];
        _groups = [.. Enumerable.Range(0, Size).Select(Start)];
    }

    /// <summary>Returns a node of the group.</summary>
    public RaftGroup this[int node] => _groups[node];

    public Address AddressOf(int node) => ((ExtendedActorSystem)_systems[node]).Provider.DefaultAddress;

    /// <summary>Stops a node, and starts it again in its actor system.</summary>
    public async Task Restart(int node)
    {
        await _groups[node].Stop().WaitAsync(MaxWait);
        _groups[node] = Start(node);
    }

    /// <summary>Writes a value at a node. Returns the value that a linearizable read at another node finds.</summary>
    public async Task<string?> Write(int node, string value)
    {
        Assert.IsType<CommandAnswer.Committed>(
            await _groups[node].Client.Execute(KeyValues.Put("x", value), MaxWait));
        return await Read((node + 1) % Size);
    }

    /// <summary>Reads the value at a node.</summary>
    public async Task<string?> Read(int node)
    {
        var read = KeyValues.Get("x");
        return KeyValues.ValueOf(Assert.IsType<ReadAnswer.Value>(
            await _groups[node].Client.Read(read.Query, read.Consistency, MaxWait)));
    }

    /// <summary>Loses all later data of the connections that are open now. They stay open.</summary>
    public void SilenceConnections() => Array.ForEach(_relays, relay => relay.Silence());

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
        foreach (var relay in _relays)
            await relay.DisposeAsync();
        Microsoft.Data.Sqlite.SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }

    private RaftGroup Start(int node) => RaftGroups.Get(_systems[node]).Start("kv", () => new KeyValueMachine());
}
