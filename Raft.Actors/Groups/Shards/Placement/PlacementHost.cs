using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// All decisions of one host of a placed set, in pure code. It gets the reports of the other hosts and the facts about
/// its own nodes. In a process an actor carries out each <see cref="PlacementRound"/>, in the specs the simulation.
/// </summary>
/// <param name="settings">The host.</param>
/// <param name="stored">What it has stored, or null.</param>
/// <param name="random">A random number of this process, and not 0.</param>
/// <param name="startedAt">The time of its start, on a monotonic clock.</param>
internal sealed class PlacementHost(
    PlacementSettings settings, PlacementStored? stored, long random, TimeSpan startedAt)
{
    /// <summary>A dead host gets only some of the reports. It may be an old majority behind a partition.</summary>
    private const int RoundsForDead = 10;

    /// <summary>A report has room for so many messages of failures, each with so many characters.</summary>
    private const int MostFailures = 8, LongestFailure = 600;

    private readonly SetRecord _record = new(settings, stored, random);
    private readonly HostWatch _watch = new(settings);
    private readonly Debouncer<(int Shard, NodeId Member)> _silentMembers = new();
    private readonly Debouncer<int> _leftOver = new(), _unserved = new();
    private readonly StartGate _gate = new(settings.Shards, stored is { AwaitsRebuild: true });
    private PlacementStored? _saved = stored;
    private long _sequence;
    private bool _isRefused = stored?.Hosts.Any(host => host.Node == settings.Node && host.IsRefused) == true;

    /// <summary>Takes the report of another host. Returns whether it has news, so that a round should follow.</summary>
    public bool Hear(HostReport report, TimeSpan now)
    {
        var (before, wasLive) = (_record.Current, _watch.IsLive(report.From, now));
        if (report.ClusterId != settings.ClusterId || report.ShardCount != settings.Shards
            || report.From == settings.Node || !_watch.Hear(report, now))
            return false;
        _record.IsPlaced |= report.IsSetPlaced;
        foreach (var entry in report.Entries)
            _record.Merge(entry);
        foreach (var host in report.Hosts)
            _record.Merge(host, host.Node == report.From, other => _watch.IsLive(other, now));
        return !wasLive || !ReferenceEquals(before, _record.Current);
    }

    /// <summary>The <see cref="PlacementRound.Unsaved"/> of a round is durable.</summary>
    public void Saved(PlacementStored record) => _saved = record;

    /// <summary>
    /// Whether a host's latest removal, or its end, is durable. Nothing is stored until the set is placed.
    /// </summary>
    public bool IsStored(NodeId host) => !_record.IsPlaced
        || _saved?.Hosts.FirstOrDefault(one => one.Node == host)?.RemovalVersion
            == _record.Hosts.FirstOrDefault(one => one.Node == host)?.RemovalVersion;

    /// <summary>Carries out <c>raft remove</c> or <c>raft add</c>. Returns why it is refused, or null.</summary>
    /// <param name="set">The view of the latest round.</param>
    /// <param name="node">The host.</param>
    /// <param name="isRemoved">Whether it is to have no replicas.</param>
    /// <param name="mayReturn">See <see cref="HostEntry.MayReturn"/>.</param>
    public string? SetRemoved(SetView set, NodeId node, bool isRemoved, bool mayReturn = false)
    {
        if (set.Find(node) is not { } host)
            return $"{settings.Set} has no host {node}. A host adds itself when it joins the Akka.Cluster.";
        if (isRemoved && host.Entry.Version == 0 && set.Cluster.Contains(host.Entry.Address))
            return $"{node} runs, but does not report. Restart it with raft.autopilot.replicas, or stop it.";
        var beginsDrain = isRemoved && host is { IsLive: true, IsRemoved: false };
        if (beginsDrain && set.HeldBy(node).Any() && WhyBlocked(set) is { } blocked)
            return $"No shard can move, because {blocked}.";
        if (beginsDrain && DrainCheck.Refusal(set, node) is { } impossible)
            return impossible;
        _record.SetRemoved(host.Entry, isRemoved, mayReturn);
        return null;
    }

    /// <summary>Looks at the set, and decides.</summary>
    public PlacementRound Round(HostFacts own, TimeSpan now)
    {
        _isRefused = own.Replicas.Any(one => one.Stage == NodeStage.Refused
            || (_isRefused && one.Stage == NodeStage.Reading));
        _record.Describe(settings.Self with { Levels = own.Levels, Classes = own.Classes, IsRefused = _isRefused });
        var report = ReportOf(own, now);
        var set = Look(own, report, now);
        var founded = settings.IsFounder ? Found(set, own) : [];
        var before = _record.Current;
        RecordOwnLeaders(set, own);
        if (!ReferenceEquals(before, _record.Current))
            set = Look(own, report, now);
        var blocked = WhyBlocked(set);
        _record.IsPlaced |= blocked is null && set.Shards.Any(shard => shard.Entry is not null);
        var mayChange = _record.IsPlaced && blocked is null;
        var plan = mayChange ? PlacementPlan.Of(set) : PlacementPlan.None(set);
        var problems = new PlacementProblems(set, plan, blocked);
        var locations = LocationsOf(set, own);
        var down =
            _unserved.Keep(set.Shards.Where(one => locations[one.Index] is { IsSetFounded: true, IsServed: false })
            .Select(one => one.Index), now, settings.ReportLife);
        var notRebuilt = set.IsFounded ? _gate.Awaited(set, own) : [];
        var held = Own(set, own, NodeStage.Waiting).Where(one => IsHeld(set, one, own)).Select(Index).ToList();
        var excused = held.Concat(_gate.FailedEverywhere(set, own)).ToHashSet();
        var unproven = _gate.FailedOnlyHere(set, own);
        var summary = problems.Summary();
        _record.AwaitsRebuild = _gate.AwaitsRebuild;
        return new(set, plan, Complete(report, set))
        {
            Receivers = ReceiversOf(set, own),
            Unsaved = _record.IsPlaced && !ReferenceEquals(_saved, _record.Current) ? _record.Current : null,
            Locations = locations,
            Symptoms = [.. set.Shards.Select(SymptomsOf)],
            Summary = summary,
            State = problems.State(),
            Admitted = [.. Own(set, own, NodeStage.Waiting).Where(one => MayStart(set, one, own, now)).Select(Index)],
            IsHolding = held.Count > 0,
            Excused = excused,
            Outdated = [.. Own(set, own, NodeStage.Waiting, NodeStage.Running).Where(IsOutdated).Select(Index)],
            Released = Released(set, own, mayChange, now),
            Steps = [.. founded, .. plan.Steps.Where(IsOwnToGive)],
        };

        static int Index(ShardView shard) => shard.Index;
        bool IsOwnToGive(PlacementStep step) => !step.IsQueued && set.Shards[step.Shard].Leader == settings.Node;
        Symptom[] SymptomsOf(ShardView one) =>
        [
            .. problems.Of(one, locations[one.Index].IsElsewhere, down.Contains(one.Index)),
            .. problems.OfOwnHost(
                one, own.Replicas[one.Index], locations[one.Index].IsElsewhere, unproven.Contains(one.Index),
                notRebuilt.Contains(one.Index) ? summary : null),
        ];
    }

    private static IEnumerable<ShardView> Own(SetView set, HostFacts own, params NodeStage[] stages) =>
        set.Shards.Where(shard => stages.Contains(own.Replicas[shard.Index].Stage));

    private HostReport ReportOf(HostFacts own, TimeSpan now)
    {
        var silent = _silentMembers.Keep(
            from held in own.Replicas.Index()
            from symptom in held.Item.Facts?.Status.Symptoms ?? []
            where symptom is { Code: ProblemCode.MemberSilent, Member: not null }
            select (held.Index, symptom.Member!.Value),
            now, settings.Stabilisation > settings.ReportLife ? settings.Stabilisation : settings.ReportLife);
        var failures = own.Replicas.Index().Where(held => held.Item.Failure != "").Take(MostFailures).ToDictionary(
            held => held.Index, held => held.Item.Failure[..Math.Min(held.Item.Failure.Length, LongestFailure)]);
        return new(settings.ClusterId, settings.Shards, settings.Node, random, ++_sequence)
        {
            IsSteady = now - startedAt >= settings.Stabilisation,
            MemoryRoom = own.MemoryRoom,
            MemoryReserve = own.MemoryReserve,
            DiskRoom = own.DiskRoom,
            Heard = _watch.Heard(now),
            Replicas =
            [
                .. own.Replicas.Index().Where(held => !held.Item.IsBlank)
                    .Select(held => held.Item.Report(held.Index, member => silent.Contains((held.Index, member))) with
                    {
                        Failure = failures.GetValueOrDefault(held.Index, ""),
                    }),
            ],
        };
    }

    /// <summary>
    /// Adds the record to a report. Each shard's leader speaks for it. Any host speaks for a shard without one, or with
    /// a replica that is outdated, and a host of a restored shard always does: an old majority may reach only that one.
    /// </summary>
    private HostReport Complete(HostReport report, SetView set) => report with
    {
        IsSetPlaced = _record.IsPlaced,
        Hosts = _record.Current.Hosts,
        Dead = _watch.Overdue,
        Entries =
        [
            .. from shard in set.Shards
               where shard.Entry is { } entry && (shard.Leader is null || shard.Leader == settings.Node
                   || (entry.Rank > 0 && entry.Members.IsMember(settings.Node))
                   || !shard.Replicas.Values.All(shard.IsCurrent))
               select shard.Entry,
        ],
    };

    private SetView Look(HostFacts own, HostReport report, TimeSpan now)
    {
        var members = Enumerable.Range(0, settings.Shards).SelectMany(shard =>
            (_record[shard]?.Members ?? own.Replicas[shard].Members).Members.Values);
        var hosts = _record.Hosts
            .Concat(members.DistinctBy(one => one.Node).Select(one => new HostEntry(one.Node, one.Place)))
            .DistinctBy(host => host.Node).OrderBy(host => host.Node).ToList();
        return new(settings, _watch.Look(hosts, report, now), shard => _record[shard], own.Cluster)
        {
            IsDrill = _record.IsAlone && own.Replicas.Any(one => one.Members.IsOnHold) && own.Cluster.Count == 1,
        };
    }

    private void RecordOwnLeaders(SetView set, HostFacts own)
    {
        foreach (var shard in set.Shards.Where(one => one.Replicas.GetValueOrDefault(settings.Node)?.Lead is not null))
        {
            if (HistoryRules.EntryOf(set, shard, own.Replicas[shard.Index], HasJoined(own)) is { } entry)
                _record.Merge(entry);
        }
    }

    /// <summary>
    /// Founds the shards whose nodes have an operator's order, after it has stored what that gives up.
    /// </summary>
    private List<PlacementStep> Found(SetView set, HostFacts own)
    {
        var ordered = set.Shards
            .Where(shard => own.Replicas[shard.Index] is { IsBlank: true, Facts: { } facts }
                && facts.Status.Serving.Has(Blockers.BeingFounded) && HistoryRules.WhyNotNew(set, shard) is null)
            .ToList();
        foreach (var entry in ordered.Select(shard => shard.Entry).Where(entry => entry is { History: not 0 }))
            _record.Merge(HistoryRules.GivenUp(entry!));
        ordered.RemoveAll(shard => shard.Entry is not null && SavedEntryOf(shard.Index) is not { History: 0 });
        return
        [
            .. ordered.Zip(PlacementPlan.FirstMembers(set, ordered), (shard, members) => PlacementStep.Of(
                shard, AutopilotAction.Found, new ChangeMembership(members, [.. members.Select(one => one.Node)]),
                $"Founds {set.NameOf(shard)} on {string.Join(", ", members.Select(one => one.Node))}")),
        ];
    }

    /// <summary>Why no shard may move, as a clause with the cure; or null.</summary>
    private string? WhyBlocked(SetView set)
    {
        var own = set.Self.Entry;
        if (set.Hosts.FirstOrDefault(host => host.Report?.Heard.Contains(own.Node) == true && host.Report.Hosts.Any(
            one => one.Node == own.Node && one.Address != own.Address && one.Disk != own.Disk)) is { } witness)
            return $"{witness.Node} knows another process as {own.Node}. Give each host its own raft.node";
        // A host that is being drained still plans for the shards that it leads.
        var counted = set.Hosts
            .Where(host => !host.IsGone && (!host.IsRemoved || set.HeldBy(host.Node).Any())).ToList();
        if (counted.Find(host => host.Entry.Version > 0 && host.Entry.Replicas != own.Replicas) is { } other)
            return $"raft.autopilot.replicas is {other.Entry.Replicas} on {other.Node}, and {own.Replicas} on "
                + $"{own.Node}. Give all hosts the same";
        // Their leaders would add every host to every shard again.
        var unheard = set.Hosts.Where(host => host is { Entry.Version: 0, IsRemoved: false })
            .Select(host => host.Node.Value).Concat(set.Unnamed);
        return !_record.IsPlaced && unheard.FirstOrDefault() is { } old
            ? $"{old} does not report. Restart it with raft.autopilot.replicas and its data, or remove it if it is gone"
            : null;
    }

    private ShardLocation[] LocationsOf(SetView set, HostFacts own)
    {
        var isFounded = set.IsFounded;
        List<HostEntry> hosts =
            [.. set.Hosts.Where(host => !host.IsGone && host.Entry.Version > 0).Select(host => host.Entry)];
        return [.. set.Shards.Select(shard => new ShardLocation(
            shard.Entry, isFounded, isFounded && !Votes(shard, own.Replicas[shard.Index]), shard.IsServed, hosts))];
    }

    /// <summary>Whether this host has a voter of the shard, also if that has failed.</summary>
    private bool Votes(ShardView shard, OwnReplica own) =>
        (shard.Entry?.Members ?? own.Members).IsVoter(settings.Node) && own.Stage != NodeStage.Deleted
        && shard.Replicas.GetValueOrDefault(settings.Node) is { } replica && shard.IsCurrent(replica)
        && !replica.Has(ReplicaTraits.OtherDisk);

    private bool IsOutdated(ShardView shard) =>
        shard.Replicas.GetValueOrDefault(settings.Node) is { } replica && shard.IsOutdated(replica);

    /// <summary>
    /// A host that was given up has other shards too, so an operator will start it again. Its replicas wait until it
    /// has heard whether their histories still count, or they could acknowledge writes that nobody will read.
    /// </summary>
    private bool MayStart(SetView set, ShardView shard, HostFacts own, TimeSpan now) =>
        !IsOutdated(shard) && !IsHeld(set, shard, own)
        && (own.Replicas[shard.Index].LastIndex == 0 || shard.Leader is not null
            || set.Hosts.All(host => host.IsLive || host.IsRemoved || host.Entry.Version == 0)
            || now - startedAt >= settings.StartLimit);

    private bool IsHeld(SetView set, ShardView shard, HostFacts own) =>
        HistoryRules.MustWait(set, shard, own.Replicas[shard.Index], HasJoined(own));

    private bool HasJoined(HostFacts own) => _record.IsPlaced || own.Cluster.Count > 0;

    private List<int> Released(SetView set, HostFacts own, bool mayChange, TimeSpan now)
    {
        // The shard has to stay well without this replica for a while, so that the new one has been compared.
        var ripe = _leftOver.Keep(
            from shard in set.Shards
            where mayChange && SetView.IsLeftOver(shard, settings.Node) && shard.Lead is not null
                && set.WhyFrozen(shard) is null && !SetView.Unwell(shard).Any()
            select shard.Index,
            now, settings.Stabilisation);
        // With an older entry on its disk, the empty node could follow an outdated leader after a restart.
        return
        [
            .. Own(set, own, NodeStage.Deleted).Select(shard => shard.Index),
            .. ripe.Where(shard => SavedEntryOf(shard)?.Members.IsMember(settings.Node) == false).Order(),
        ];
    }

    /// <summary>A host that only a log names gets nothing, because this may be a drill with a copied folder.</summary>
    private List<string> ReceiversOf(SetView set, HostFacts own) =>
    [
        .. set.Hosts.Where(host => host.Entry.Version > 0).Where(host => !host.IsGone
                || (_sequence % RoundsForDead == 0 && (!host.IsRemoved || set.HeldBy(host.Node).Any())))
            .Select(host => host.Entry.Address).Concat(own.Cluster).Except([settings.Self.Address]),
    ];

    private ShardEntry? SavedEntryOf(int shard) => _saved?.Entries.FirstOrDefault(entry => entry.Shard == shard);
}
