using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Remoting;

namespace Raft.Host.Security;

/// <summary>
/// The library's transport in a node of the program. Akka.Remote creates it by this name, which the native build keeps.
/// </summary>
/// <param name="system">The actor system.</param>
/// <param name="config">The settings of the transport.</param>
internal sealed class PeerTcpTransport(ActorSystem system, Config config) : RaftTcpTransport(system, config)
{
    internal override string ListenSetting => "raft.host.peers.host = \"*\"";

    /// <summary>A node's settings below <c>akka.remote.dot-netty.tcp</c>.</summary>
    /// <param name="user">Those of the user. Some of them need Akka's own transport.</param>
    /// <param name="hasTls">Whether the node has <c>raft.host.peers.tls</c>.</param>
    internal static string SettingsFor(Config user, bool hasTls)
    {
        const string own = "transport-class = \"Raft.Host.Security.PeerTcpTransport, Raft.Host\"";
        return hasTls ? $"{own}, enable-ssl = on"
            : user.HasPath("transport-class") || user.GetBoolean("enable-ssl") || user.GetBoolean("log-transport") ? ""
            : own;
    }
}
