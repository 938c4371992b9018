using Raft.Actors.Autopilot;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// What is wrong with a placed set, apart from what its nodes say about themselves. Every host judges every shard,
/// because a shard whose hosts are all down has nobody else to report it.
/// </summary>
/// <param name="set">The set.</param>
/// <param name="plan">Its plan.</param>
/// <param name="blocked">Why nothing moves in the whole set, as a clause; or null.</param>
internal sealed class PlacementProblems(SetView set, PlacementPlan plan, string? blocked)
{
    // Moving shards are listed singly, because "bank-1 to bank-4" would read like a destination.
    private const int MostNamed = 6;

    private const string RollBack = "Keep its data. If the release is new, roll it back. Otherwise remove the cause in "
        + "the host's log, and restart it.";

    private readonly ILookup<int, PlacementWait> _waits = plan.Waits.ToLookup(wait => wait.Shard);
    private Symptom? _newAddresses;

    /// <summary>The symptoms of a shard. Those of the whole set go with the first one.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="isElsewhere">Whether this host has no voter, which would report its own lack of a leader.</param>
    /// <param name="isDown">Whether it has had no leader for longer than an election takes.</param>
    public Symptom[] Of(ShardView shard, bool isElsewhere, bool isDown) =>
    [
        .. isDown && Outage(shard, isElsewhere) is { } outage ? [outage] : Array.Empty<Symptom>(),
        .. OfHistories(shard),
        .. _waits[shard.Index].Where(wait => wait.Problem is not null).Select(
            wait => new Symptom(wait.Problem!.Value, null, $"The shard cannot move: {wait.Reason}.")
            {
                Advice = wait.Problem == ProblemCode.PlacementBlocked
                    ? "Start another host. Or end the drain with raft add."
                    : null,
            }),
        .. isElsewhere && shard.Lead is { IsFull: true }
            ? [new Symptom(ProblemCode.StateFull, null, $"Its state is full on {shard.Leader}: writes are refused.")]
            : Array.Empty<Symptom>(),
        .. shard.Index == 0 ? OfSet() : [],
    ];

    /// <summary>Why a rollout must halt at this host. It has the summary if the host waits for this shard.</summary>
    public IEnumerable<Symptom> OfOwnHost(
        ShardView shard, OwnReplica own, bool isElsewhere, bool hasFailedOnlyHere, string? summary)
    {
        if (isElsewhere ? set.LacksClass(set.Self, shard) : own.Stop == StopCause.WrongRelease)
            yield return new(
                ProblemCode.WrongRelease, set.Self.Node,
                "The host's release cannot run the shard, because it is too old or has deleted the shard's class.");
        else if (isElsewhere && own.IsIncompatible)
            yield return new(
                ProblemCode.TablesIncompatible, set.Self.Node, $"The host cannot use the tables: {own.Failure}");
        else if (hasFailedOnlyHere)
            yield return new(
                ProblemCode.WrongRelease, set.Self.Node,
                "The shard has failed at the start of this host, although it works on others.")
            {
                Advice = RollBack,
            };
        if (summary is not null)
            yield return new(
                ProblemCode.AwaitsRebuild, set.Self.Node,
                "The host has started empty or with an earlier folder, and waits until all replicas of the shard "
                + $"work. Placement: {summary}.");
    }

    /// <summary>What placement does or waits for, as a sentence without a full stop.</summary>
    public string Summary()
    {
        if (blocked is not null)
            return $"Waits, because {blocked}";
        if (!set.IsFounded)
            return "Waits for the order to found the set, or for its other hosts: if it exists, check the seed nodes";
        if (set.IsDrill)
            return "Moves nothing, because this is a drill";
        if (set.Shards.Where(shard => shard.IsMoving).ToList() is [_, ..] moving)
            return $"Moves {string.Join(", ", moving.Take(MostNamed).Select(set.NameOf))}"
                + (moving.Count > MostNamed ? $" and {moving.Count - MostNamed} more" : "")
                + (plan.Steps.Any(step => step.IsQueued) ? ", and more afterwards" : "");
        if (plan.Steps is [var step, ..])
            return step.Reason;
        if (plan.Waits is [var wait, ..])
            return $"Waits with {set.NamesOf(plan.Waits.Where(one => one.Reason == wait.Reason).Select(ShardOf))}, "
                + $"because {wait.Reason}";
        return Awaited() is { } awaited
            ? $"Waits for {awaited}"
            : string.Join(". ", Shortcomings().Prepend($"Nothing to do: each shard has {Replicas()}"));

        ShardView ShardOf(PlacementWait wait) => set.Shards[wait.Shard];
        string Replicas() => set.Settings.Replicas == 1 ? "1 replica" : $"{set.Settings.Replicas} replicas";
    }

    public AutopilotState State() =>
        blocked is not null || plan.Waits.Any(wait => wait.Problem is not null) ? AutopilotState.NeedsOperator
        : plan.Steps.Count > 0 || set.Shards.Any(shard => shard.IsMoving) ? AutopilotState.Acts
        : plan.Waits.Count > 0 || Awaited() is not null ? AutopilotState.Waits
        : AutopilotState.Settled;

    /// <summary>What no move can improve. These are no problems, because an operator may have chosen them.</summary>
    private IEnumerable<string> Shortcomings()
    {
        if (set.ZoneWarning() is { } warning)
            yield return warning;
        var loads = new HostLoads(set);
        if (WhichCanTakeNone((shard, host) => loads.HasRoom(shard, host.Node)) is [_, ..] full)
            yield return $"There is no room for another replica on {Names(full)}";
        if (DrainCheck.Irreplaceable(set) is [_, ..] needed)
            yield return "The set has no room to lose a host: the others could not take the replicas of "
                + $"{string.Join(" or ", needed)}. Add a host";
        else if (set.Hosts.Where(host => host.Report?.MemoryRoom < 0).Select(host => host.Node).ToList()
            is [_, ..] tight)
            yield return $"The set has no room to lose a host: the states on {Names(tight)} have grown into the "
                + "reserve of memory, so an empty host of that size could not take them all. Add a host";
        if (WhichCanTakeNone(loads.CanApply) is [_, ..] unfit)
            yield return $"The release on {Names(unfit)} is too old for another replica or has deleted its class, so "
                + "deploy that of the other hosts";
        if (set.Hosts.Where(host => host is { IsLive: true, IsRemoved: true }).ToList() is [var first, ..] drained)
            yield return $"No replica goes to {Names(drained.Select(host => host.Node))} after the drain. To use a "
                + $"host again: raft add {first.Node} {first.Entry.Address} --group {set.Settings.Set}";
    }

    private List<NodeId> WhichCanTakeNone(Func<ShardView, HostView, bool> canTake) =>
    [
        .. from host in set.Hosts
           let others = set.Shards.Where(shard => !shard.Members.IsMember(host.Node)).ToList()
           where host is { IsLive: true, IsRemoved: false } && others.Count > 0
               && !others.Exists(shard => canTake(shard, host))
           select host.Node,
    ];

    private string? Awaited()
    {
        if (set.Shards.Where(shard => shard.Leader is null).ToList() is [_, ..] unled)
            return $"a leader of {set.NamesOf(unled)}";
        if (set.Shards.Where(shard => !shard.Lead!.IsCommitted).ToList() is [_, ..] changing)
            return $"a change of the members of {set.NamesOf(changing)}";
        if (SilentHolders().FirstOrDefault() is { } silent)
            return silent.IsZoneSilent
                ? $"the zone {silent.Entry.Zone}, of which no host responds"
                : $"{silent.Node}, whose replicas are rebuilt elsewhere if it stays silent "
                    + FormattableString.Invariant($"for {set.Settings.DeadServer.TotalSeconds:0} s");
        if (set.Shards.Where(shard => SetView.Unwell(shard).Any()).ToList() is [var first, ..] troubled)
            return $"{SetView.Unwell(first).First()}, which does not work in {set.NamesOf(troubled)} yet";
        if (set.Hosts.FirstOrDefault(host => host is { IsRemoved: false, Report.IsSteady: false }) is { } starting)
            return $"{starting.Node}, which has just started";
        return set.Hosts.Where(host => set.Shards.Any(shard => SetView.IsLeftOver(shard, host.Node)))
            .Select(host => $"{host.Node} to erase the replicas that have moved").FirstOrDefault();
    }

    private Symptom? Outage(ShardView shard, bool isElsewhere)
    {
        if (NewAddresses.Stranded(set, shard).Count > 0)
            return _newAddresses ??= NewAddresses.SymptomOf(set);
        var silent = shard.Members.Members.Keys.Where(member => !set[member].IsLive).ToList();
        var hasData = shard.Replicas.Values.Any(one => one.Has(ReplicaTraits.HasData) && shard.IsCurrent(one));
        var emptied = shard.Members.Voters.Where(one => set[one].IsLive && !shard.Replicas.ContainsKey(one)).ToList();
        if (hasData && 2 * emptied.Count >= shard.Members.Voters.Count && emptied.Count > 0)
            return new(ProblemCode.NoLeader, null, $"{Names(emptied)} run, but have lost their data of the shard.")
            {
                Advice = "Check their volumes. Only if the data is gone, stop the other hosts, and run on each: raft "
                    + $"recover --config FILE --group {set.Settings.Set} --without {string.Join(',', emptied)}",
            };
        if (shard.FailedVoters is [_, ..] failed)
            return new(ProblemCode.NoLeader, null, $"The shard has no leader, and has failed on {Names(failed)}.")
            {
                Advice = silent.Count == 0 ? RollBack
                    : 2 * silent.Count(shard.Members.IsVoter) < shard.Members.Voters.Count
                        ? $"Start {Names(silent)}. {RollBack}"
                    : $"Start {Names(silent)}. {RollBack} {Remedies.NoMajority}",
            };
        if (hasData)
            return !isElsewhere ? null : new(
                ProblemCode.NoLeader, null,
                "The shard has no leader that serves" + (silent.Count > 0 ? $", and lacks {Names(silent)}." : "."))
            {
                Advice = 2 * silent.Union(emptied).Count(shard.Members.IsVoter) >= shard.Members.Voters.Count
                    ? $"Start the hosts that are down. {Remedies.NoMajority}"
                    : null,
            };
        if (HistoryRules.Candidates(shard).ToList() is [_, ..] restored)
            return new(
                ProblemCode.NoLeader, null, $"The shard is restored or recovered on {Names(restored)}, but waits.")
            {
                Advice = "Do not restore it again. The problem placement-blocked says what it waits for.",
            };
        if (shard.Entry is null && blocked is not null)
            return null;                        // it may run on hosts that do not report yet
        return shard.Members.Members.IsEmpty
            ? new(ProblemCode.ShardMissing, null, "No running host has the shard, although its set is not new.")
            {
                Advice = "Start the hosts that are down. If an order to found was interrupted, repeat it. If the "
                    + "shard's data is lost, or was left out of a restore, restore it:",
                LeadsToCommand = true,
            }
            : new(
                ProblemCode.ShardMissing, null,
                $"No running host has the shard. Its last hosts were {Names(shard.Members.Members.Keys)}.");
    }

    private IEnumerable<Symptom> OfHistories(ShardView shard)
    {
        foreach (var host in HistoryRules.Candidates(shard).Take(1))
        {
            if (!set.IsDrill && HistoryRules.WhyNotYet(set, shard, host) is { } why)
                yield return new(
                    ProblemCode.PlacementBlocked, host,
                    $"{host} has restored or recovered the shard, and waits: {why}.");
        }

        foreach (var (host, replica) in shard.Replicas.OrderBy(held => held.Key))
        {
            var setAside = $"set that copy aside: raft remove {host} --group {set.NameOf(shard)}";
            var cause = replica.Failure == "" ? null : replica.Failure;
            if (shard.IsOutdated(replica))
                yield return new(
                    ProblemCode.OtherHistory, host,
                    $"The replica on {host} has stopped, because a restore or a recovery has replaced its history, or "
                    + "was not needed.")
                {
                    Advice = "It may have writes that the shard lacks, and keeps them. To use the host again, "
                        + setAside,
                };
            else if (!shard.IsCurrent(replica) && !replica.Has(ReplicaTraits.Unjoined | ReplicaTraits.Starting))
                yield return new(ProblemCode.OtherHistory, host, $"{host} has a replica {NodeStatus.OfOtherHistory}");
            else if (shard.Entry is not null && !shard.Members.IsVoter(host) && replica.Has(ReplicaTraits.Failed))
                yield return new(
                    ProblemCode.PlacementBlocked, host,
                    $"The shard does not move to {host}, because its copy there has failed.")
                {
                    Detail = cause,
                    Advice = "Restart that host with a release that can read the shard's data. If the copy is only "
                        + $"left over from an earlier move, {setAside}",
                };
            else if (shard.Entry is not null && !shard.Members.IsMember(host)
                && replica.Has(ReplicaTraits.Stopped | ReplicaTraits.Differs) && replica.Has(ReplicaTraits.HasData))
                yield return new(
                    ProblemCode.PlacementBlocked, host,
                    $"{host} is no member, but keeps its replica, because that has stopped or differs.")
                {
                    Advice = $"The host's log says why. When you no longer need it as evidence, {setAside}",
                };
            else if (replica.Has(ReplicaTraits.Failed))
                yield return new(
                    ProblemCode.PlacementBlocked, host,
                    $"The replica on {host} has failed, and is not rebuilt elsewhere while that host runs.")
                {
                    Detail = cause,
                    Advice = RollBack,
                };
            else if (replica.Has(ReplicaTraits.Stopped) && shard.Lead?.Silent.Contains(host) == true
                && set[host] is { IsRemoved: false, Entry.IsRefused: false })
                yield return new(
                    ProblemCode.PlacementBlocked, host,
                    $"The replica on {host} has stopped, and is not rebuilt elsewhere while that host runs.")
                {
                    Detail = cause,
                    Advice = "The host's log says why, for example a full disk. Remove the cause and restart it, or "
                        + $"drain it: raft remove {host} --group {set.Settings.Set}",
                };
        }
    }

    private IEnumerable<Symptom> OfSet()
    {
        if (blocked is not null && set.IsFounded)
            yield return new(ProblemCode.PlacementBlocked, null, $"No shard moves, because {blocked}.");
        if (SilentHolders().Where(host => host.IsZoneSilent).ToList() is [_, ..] cutOff)
            yield return new(
                ProblemCode.ZoneSilent, null,
                $"No host responds in {string.Join(", ", cutOff.Select(host => host.Entry.Zone).Distinct())}, so the "
                + $"replicas of {Names(cutOff.Select(host => host.Node))} are not rebuilt.");
    }

    private IEnumerable<HostView> SilentHolders() =>
        set.Hosts.Where(host => !host.IsLive && !host.IsRemoved && set.HeldBy(host.Node).Any());

    private static string Names(IEnumerable<NodeId> hosts) => string.Join(", ", hosts);
}
