using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Remoting;

/// <summary>
/// Protects the port of an actor system that the library or the <c>raft</c> program has created. An application's own
/// system has messages of its own, so it is the application's to secure.
/// </summary>
internal static class PeerGuard
{
    /// <summary>The settings with which the system accepts only Raft's messages, and those of Akka.Cluster.</summary>
    public static Config Settings => ConfigurationFactory.ParseString(
        """
        akka.actor {
          # Akka's default serializer creates objects of any type that the bytes name.
          serializers.json = "Raft.Actors.Remoting.NoSerializer, Raft.Actors"

          # No other process may kill, suspend or restart actors here, or create new ones.
          serializers.akka-misc = "Raft.Actors.Remoting.SafeMiscMessageSerializer, Raft.Actors"
          serializers.akka-system-msg = "Raft.Actors.Remoting.NoSystemMessages, Raft.Actors"
          serializers.daemon-create = "Raft.Actors.Remoting.NoRemoteDeployment, Raft.Actors"
          serialization-identifiers {
            "Raft.Actors.Remoting.NoSerializer, Raft.Actors" = 1
            "Raft.Actors.Remoting.NoRemoteDeployment, Raft.Actors" = 3
            "Raft.Actors.Remoting.SafeMiscMessageSerializer, Raft.Actors" = 16
            "Raft.Actors.Remoting.NoSystemMessages, Raft.Actors" = 22
          }
        }
        akka.remote {
          # Nor may it stop actors here, or search for them without their whole path.
          untrusted-mode = on
          trusted-selection-paths = ["/system/cluster/core/daemon", "/system/cluster/heartbeatReceiver"]
        }
        """);

    /// <summary>
    /// Refuses a port beyond loopback unless it has TLS with the cluster's CA, and a secret. Akka's own
    /// <c>enable-ssl</c> does not count, because it accepts a certificate of any public CA.
    /// </summary>
    /// <param name="port">The setting for the address to listen on, and that address.</param>
    /// <param name="isSecured">Whether it has both.</param>
    /// <param name="tlsSection">The settings for TLS.</param>
    /// <param name="trustKey">The setting that says that the network is trusted, and is off.</param>
    /// <exception cref="RaftConfigException">Others can reach the port.</exception>
    public static void RefuseIfOpen(
        (string Key, string Host, int Port) port, bool isSecured, string tlsSection, string trustKey)
    {
        if (!isSecured && !HostNames.IsLoopback(port.Host))
            throw new RaftConfigException(
                port.Key, $"{port.Host}:{port.Port}",
                $"anyone who reaches this address could write into the log: set {tlsSection} and raft.secret, "
                    + $"or {trustKey} = on");
    }
}
