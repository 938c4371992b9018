using Akka.Actor;
using Raft.Actors.Autopilot;
using Raft.Actors.Node;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>
/// What the shards of a set share in a process: their folder, the wait for each other's replays, and either their
/// placement or a <see cref="GuestWatch"/>. It is thread-safe.
/// </summary>
internal sealed class ShardSet(ExtendedActorSystem system, string name)
{
    private readonly Dictionary<(string Journal, NodeId Node), SetFolder> _folders = [];
    private IActorRef? _watch, _failures;

    public string Name => name;

    /// <summary>The set's placement, or null.</summary>
    public PlacedSet? Placed { get; private set; }

    /// <summary>Where the nodes wait that were started together, or null.</summary>
    public ReplayBarrier? Barrier { get; private set; }

    /// <summary>The last node of each shard, in their order.</summary>
    public List<RaftGroup> Shards =>
        [.. RaftGroups.Get(system).All.Where(one => one.Set == this).OrderBy(one => one.Link.Shard!.Index)];

    /// <summary>Gives a node what it shares with the others. The first call waits for the disk.</summary>
    /// <exception cref="Configuration.RaftConfigException">The settings do not fit the set's data.</exception>
    public NodeSetup AddTo(NodeSetup setup, RaftSettings settings, AutopilotSettings? autopilot, bool startsAll)
    {
        var (shard, key) = (setup.Settings.Shard!, (settings.JournalPluginId, settings.Node));
        if (Shards.Find(one => !one.Stopped.IsCompleted && one.Link.Shard!.Differs(shard.Count)) is { } running)
            throw SetFolder.Refusal(shard, running.Link.Shard!.Count);
        lock (_folders)
        {
            if (!_folders.TryGetValue(key, out var folder) || !folder.Permits(shard))
                _folders[key] = folder = new(system, shard, settings);
            if (startsAll && shard.Index == 0)
                Barrier = new(shard.Count, Timing.SystemTime.Of(system));
            var startsPlacement = settings.Replicas > 0 && Placed is null;
            setup = folder.AddTo(startsAll ? Barrier!.AddTo(setup) : setup, startsAll || startsPlacement);
            // Placement and the guests' watch read the journal, which would create a missing one.
            if (startsPlacement && setup.Refusal is { } refused)
                throw new Configuration.RaftConfigException(
                    "raft.journal-plugin", settings.JournalPluginId, refused.Message);
            if (settings.Replicas > 0)
                return (Placed ??= new(system, shard, settings, autopilot)).AddTo(setup);
            if (system.Provider.DefaultAddress.HasGlobalScope && setup.Refusal is null)
                _watch ??= system.ActorOf(Props.Create(() => new GuestWatch(this)));
            _failures ??= system.ActorOf(Props.Create(() => new FailedStartWatch(this)));
            return setup;
        }
    }

    /// <inheritdoc cref="HealthFacts.NeedsEvidence"/>
    public bool NeedsEvidenceOf(RaftGroup shard) => Placed?.Latest?.Excused.Contains(shard.Link.Shard!.Index) != true;

    /// <summary>A function for what placement has last found wrong with a shard.</summary>
    public Func<Symptom[]?> SymptomsOf(Driver.ShardPlace shard) => () => Placed?.Latest?.Symptoms[shard.Index];

    /// <summary>The members in a node's settings, and those of all shards here. Each pass reads them anew.</summary>
    public IEnumerable<ClusterConfiguration> Neighbours(RaftSettings settings)
    {
        yield return settings.ListedMembers;
        foreach (var shard in Shards)
            yield return shard.Link.Members ?? ClusterConfiguration.Empty;
    }
}
