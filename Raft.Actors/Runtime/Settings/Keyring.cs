using Akka.Actor;
using Raft.Actors.Configuration;

namespace Raft.Actors.Security;

/// <summary>
/// The secret with which an actor system tags its messages and checks received ones. A system has only one secret.
/// </summary>
internal sealed class Keyring : IExtension
{
    private volatile ClusterSecret? _secret;

    private Keyring(ClusterSecret? secret) => _secret = secret;

    /// <summary>The secret, or null.</summary>
    public ClusterSecret? Secret => _secret;

    /// <summary>The keyring of an actor system. At first it has the secret of the system's configuration.</summary>
    public static Keyring Of(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>Sets the secret from the settings of a group.</summary>
    /// <exception cref="RaftConfigException">The system has another secret already.</exception>
    public void Adopt(ClusterSecret? secret)
    {
        if (secret is null)
            return;
        if (_secret is { } other && !other.IsSame(secret))
            throw new RaftConfigException("raft.secret", "(hidden)",
                "all groups and clients of an actor system use one secret, and this system has another one already");
        _secret = secret;
    }

    private sealed class Provider : ExtensionIdProvider<Keyring>
    {
        public static readonly Provider Instance = new();

        public override Keyring CreateExtension(ExtendedActorSystem system)
        {
            var config = system.Settings.Config;
            return new Keyring(config.HasPath("raft.secret") ? ClusterSecret.Create(config.GetConfig("raft")) : null);
        }
    }
}
