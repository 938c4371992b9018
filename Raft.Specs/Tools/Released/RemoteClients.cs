using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Node;

namespace Raft.Specs.Tools.Released;

/// <summary>Clients of a group over Akka.Remote, in an actor system of their own.</summary>
internal sealed class RemoteClients : IAsyncDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("client", ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """).WithFallback(RaftSettings.DefaultConfig()));

    private readonly RaftClient[] _ofEach;

    /// <param name="group">The name of the group.</param>
    /// <param name="nodes">The addresses of node-1, node-2 and so on.</param>
    public RemoteClients(string group, IEnumerable<Address> nodes)
    {
        var addresses = nodes.ToList();
        var provider = ((ExtendedActorSystem)_system).Provider;
        // A client of Connect would learn the other members, which may run another version.
        _ofEach =
        [
            .. addresses.Select(node =>
                ClientFactory.Through(_system, group, provider.ResolveActorRef(node + RemotePeers.LocalPath(group)))),
        ];
        OfAll = RaftClient.Connect(_system, group, addresses);
    }

    /// <summary>A client that knows all nodes.</summary>
    public RaftClient OfAll { get; }

    /// <summary>A client that knows only this node.</summary>
    public RaftClient Of(int node) => _ofEach[node - 1];

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        _system.Dispose();
    }
}
