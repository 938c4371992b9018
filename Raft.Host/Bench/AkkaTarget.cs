using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;

namespace Raft.Host.Bench;

/// <summary>A cluster of this project over Akka.Remote, as a system that embeds the client uses it.</summary>
internal sealed class AkkaTarget : IBenchTarget
{
    private readonly IReadOnlyList<Address> _nodes;
    private readonly TimeSpan _timeout;
    private readonly ActorSystem _system;
    private readonly KeyValueStore _store;

    /// <summary>Connects.</summary>
    /// <param name="nodes">
    /// Where the Akka.Remote of nodes listens, such as <c>akka.tcp://raft@127.0.0.1:9001</c>.
    /// </param>
    /// <param name="group">The group's name.</param>
    /// <param name="timeout">For how long to try each request.</param>
    /// <param name="secretFile">The file with the cluster's secret, or null when it has none.</param>
    public AkkaTarget(IReadOnlyList<Address> nodes, string group, TimeSpan timeout, string? secretFile = null)
    {
        _nodes = nodes;
        _timeout = timeout;
        _system = ActorSystem.Create("raft-bench", SettingsFor(nodes[0], secretFile));
        _store = new KeyValueStore(RaftClient.Connect(_system, group, nodes));
    }

    /// <inheritdoc/>
    public string Name => $"akka {string.Join(", ", _nodes)}";

    /// <summary>The settings of the actor system. Whoever reaches the node can reach its port too.</summary>
    public static Config SettingsFor(Address node, string? secretFile) => ConfigurationFactory.ParseString(
        $$"""
        akka {
          loglevel = ERROR
          stdout-loglevel = ERROR
          log-dead-letters = off
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "{{OwnAddress(node)}}", port = 0, maximum-frame-size = 4MiB }
        }
        """).WithFallback(Secret(secretFile)).WithFallback(PeerGuard.Settings)
        .WithFallback(RaftSettings.DefaultConfig());

    /// <inheritdoc/>
    public async Task<BenchResult> Put(int client, string key, byte[] value, CancellationToken cancel) =>
        ResultOf(await _store.Put(key, value, null, null, _timeout, cancel));

    /// <inheritdoc/>
    public async Task<BenchResult> Get(int client, string key, CancellationToken cancel) =>
        ResultOf(await _store.Get(key, new Freshness(ReadConsistency.Linearizable), _timeout, cancel));

    /// <inheritdoc/>
    public async Task<BenchResult> Delete(int client, string key, CancellationToken cancel) =>
        ResultOf(await _store.Delete(key, null, _timeout, cancel));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await _system.Terminate();

    // Nodes answer to the address that a client announces: from another machine that is not the loopback address.
    private static string OwnAddress(Address node)
    {
        try
        {
            using var probe = new UdpClient(node.Host!, node.Port!.Value);
            return ((IPEndPoint)probe.Client.LocalEndPoint!).Address.ToString();
        }
        catch (SocketException)
        {
            return "127.0.0.1";
        }
    }

    private static Config Secret(string? file) => file is null
        ? Config.Empty
        : ConfigurationFactory.ParseString($"raft.secret.file = \"{Path.GetFullPath(file).Replace('\\', '/')}\"");

    private static BenchResult ResultOf(KeyValueReply reply) =>
        reply is KeyValueReply.Written or KeyValueReply.Deleted or KeyValueReply.Found or KeyValueReply.Missing
            ? new BenchResult(true)
            : new BenchResult(false, reply.GetType().Name);
}
