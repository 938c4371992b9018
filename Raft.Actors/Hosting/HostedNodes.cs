using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Hosting;
using Raft.Actors.Client;

namespace Raft.Actors.Hosting;

/// <summary>
/// The groups and shards that a host has added to an actor system. Each starts with the host or with its first request,
/// whichever comes first. They stop in the CoordinatedShutdown of the system, which the host runs after its requests.
/// </summary>
internal sealed class HostedNodes : Setup
{
    private readonly List<RaftGroupOptions> _options = [];
    private readonly Dictionary<string, Func<ActorSystem, ClientRoute>> _starts = new(StringComparer.Ordinal);
    private bool _isPortChecked;

    /// <summary>Adds a group or shards, with the settings that the actor system needs when it starts.</summary>
    /// <param name="akka">The configuration of the actor system.</param>
    /// <param name="name">The name by which a client asks for it.</param>
    /// <param name="first">The node, or that of the first shard.</param>
    /// <param name="start">Starts the nodes unless they run, and returns the way to them.</param>
    public static AkkaConfigurationBuilder Add(
        AkkaConfigurationBuilder akka, string name, HostedGroup first, Func<ActorSystem, ClientRoute> start)
    {
        var all = Of(akka);
        var isFirst = !all._options.Exists(other => other.IsDefaultOfSystem);
        all._options.Add(first.Options);
        all._starts.TryAdd(name, start);
        first.Neighbours = all._options;
        return Configure(akka, first.Options, isFirst);
    }

    /// <summary>Adds the settings that an actor system with a node needs. The user's own settings win.</summary>
    public static AkkaConfigurationBuilder Configure(
        AkkaConfigurationBuilder akka, RaftGroupOptions options, bool isFirst)
    {
        var all = Of(akka);
        akka.AddHocon(options.ToSystemConfig(isFirst), HoconAddMode.Prepend)
            .AddHocon(options.ToRemoteConfig(), HoconAddMode.Append)
            .AddHocon(new RaftLeaseOption().ToConfig(), HoconAddMode.Append)
            .AddHocon(RaftSettings.DefaultConfig(), HoconAddMode.Append);
        PeerPort.Configure(akka, options);
        all._isPortChecked = all._isPortChecked || PeerPort.Check(akka, options);
        return akka;
    }

    /// <summary>The way to what the host has added under a name, which this starts; or null.</summary>
    public static ClientRoute? RouteTo(ActorSystem system, string name) =>
        system.Settings.Setup.Get<HostedNodes>() is { HasValue: true } all
            ? all.Value._starts.GetValueOrDefault(name)?.Invoke(system)
            : null;

    /// <summary>The nodes of an actor system. With the first, it gets the order in which it stops.</summary>
    private static HostedNodes Of(AkkaConfigurationBuilder akka)
    {
        if (akka.Setups.OfType<HostedNodes>().FirstOrDefault() is not { } all)
            akka.AddSetup(all = new HostedNodes()).AddHocon(HostStop.Defaults, HoconAddMode.Append)
                .WithActors((system, _) => HostStop.AddTo(system, RaftAkkaHosting.ServicesOf(system)));
        return all;
    }
}
