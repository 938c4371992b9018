using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Decides where the replicas of a set should go. It repairs first, then drains, separates zones, and evens out the
/// replicas and at last the leaders. Every host makes this plan from the same reports, and carries out the steps for
/// the shards that it leads. A move is one membership change, whose only record is the shard's log. So a new leader
/// continues it, and two plans that differ for a moment can only waste a copy.
/// </summary>
internal sealed class PlacementPlan
{
    private readonly SetView _set;
    private readonly HostLoads _loads;
    private readonly List<PlacementStep> _steps = [];
    private readonly List<PlacementWait> _waits = [];
    private readonly List<ShardView> _free;     // the shards that have no step yet, and may get one
    private int _moves;

    private PlacementPlan(SetView set)
    {
        (_set, _loads) = (set, new HostLoads(set));
        // The shards with the fewest voters come first, because the room and the turns to copy may not suffice for all.
        _free =
        [
            .. set.Shards.Where(shard => shard.Lead is { IsCommitted: true } && !shard.Members.IsJoint).OrderBy(
                shard => Math.Min(Replicas, shard.Members.Voters.Except(shard.Lead!.Emptied).Count(IsPresent))),
        ];
        _moves = set.Shards.Count(shard => shard.IsMoving);

        bool IsPresent(NodeId voter) => !set[voter].IsGone;
    }

    /// <summary>At most one step for each shard, the most urgent first.</summary>
    public IReadOnlyList<PlacementStep> Steps => _steps;

    public IReadOnlyList<PlacementWait> Waits => _waits;

    private int Replicas => _set.Settings.Replicas;

    /// <summary>The plan that does nothing.</summary>
    public static PlacementPlan None(SetView set) => new(set);

    public static PlacementPlan Of(SetView set)
    {
        var plan = new PlacementPlan(set);
        plan.ForEach(plan.Readdress);
        plan.ForEach(plan.Continue);
        plan.ForEach(plan.Freeze);
        plan.ForEach(plan.Repair);
        plan.ForEach(plan.Drain);
        plan.ForEach(shard => plan.Shed(shard, learner => !plan.IsUsable(shard, learner)));
        // A move would reduce the working replicas for a moment, and could spread what has stopped a member.
        plan._free.RemoveAll(shard => SetView.Unwell(shard).Any());
        plan.ForEach(plan.Shrink);
        plan.ForEach(plan.Separate);
        plan.Even();
        // A learner from before the set was placed is a copy that a later move may need.
        if (plan._moves == 0)
            plan.ForEach(shard => plan.Shed(shard, _ => true));
        if (plan._moves == 0)
            plan._steps.AddRange(plan.Leaders());
        return plan;
    }

    /// <summary>
    /// Chooses the first members of new shards. The founder is one of each, until the plan evens that out.
    /// </summary>
    public static IEnumerable<List<Member>> FirstMembers(SetView set, IEnumerable<ShardView> shards)
    {
        var loads = new HostLoads(set);
        foreach (var shard in shards)
        {
            List<NodeId> chosen = [set.Settings.Node];
            while (chosen.Count < set.Settings.Replicas && set.Hosts
                .Where(host => host is { IsLive: true, IsRemoved: false } && !chosen.Contains(host.Node))
                .MinBy(host => (loads.ZoneMates(chosen, host.Node), loads.CountOf(host.Node))) is { } next)
            {
                chosen.Add(next.Node);
                loads.Book(shard, null, next.Node);
            }

            yield return chosen.ConvertAll(host => new Member(host, set[host].Entry.Address));
        }
    }

    /// <summary>Applies a rule, which returns whether the shard needs no further one.</summary>
    private void ForEach(Predicate<ShardView> rule) => _free.RemoveAll(rule);

    private bool Readdress(ShardView shard)
    {
        var members = shard.Members;
        var moved = members.Members.Values.FirstOrDefault(member => _set[member.Node] is { IsLive: true } host
            && host.Entry.Address != member.Place
            && members.Members.Values.All(one => one.Place != host.Entry.Address));
        if (moved is null)
            return false;
        var address = _set[moved.Node].Entry.Address;
        return Add(
            shard, AutopilotAction.Move,
            Reconfiguration.With(members, moved with { Address = address }, shard.NextVoters.Contains(moved.Node)),
            $"Changes the address of {moved.Node} in {_set.NameOf(shard)} to {address}");
    }

    /// <summary>Lets a move go on, or aborts it if it cannot or must not end.</summary>
    private bool Continue(ShardView shard)
    {
        if (shard.Members.Target is null)
            return false;
        var arrivals = shard.NextVoters.Except(shard.Members.Voters).ToList();
        // An arrival that has just started again has not checked its replay, and cannot until it has caught up.
        var why = arrivals.Where(host => !IsUsable(shard, host))
            .Select(host => shard.HasFailedOn(host) ? $"it has failed on {host}" : $"{host} cannot take it")
            .FirstOrDefault()
                ?? (shard.Members.Voters.Any(voter => Differs(shard, voter)) ? _set.WhyFrozen(shard) : null);
        return why is null || Add(
            shard, AutopilotAction.Abort, Reconfiguration.Abort(shard.Members),
            $"Aborts the move of {_set.NameOf(shard)}, because {why}");
    }

    private bool Freeze(ShardView shard)
    {
        if (_set.WhyFrozen(shard) is not { } why)
            return false;
        _waits.Add(new(shard.Index, why));
        return true;
    }

    private bool Repair(ShardView shard)
    {
        var (voters, lead) = (shard.Members.Voters, shard.Lead!);
        foreach (var voter in voters.Intersect(lead.Emptied).Where(voter => _loads.CanTake(shard, voter)))
        {
            // The leader removes a member with another disk before it adds it.
            var again = Reconfiguration.With(shard.Members, shard.Members.Members[voter], votes: true);
            return Move(
                shard, voter, voter, again, $"Rebuilds {_set.NameOf(shard)} on {voter}, which has lost its disk");
        }

        foreach (var voter in voters.Where(voter => voter != shard.Leader))
        {
            var host = _set[voter];
            // A host that only fails to report still does its work in the shard.
            var why = host.IsGivenUp ? $"{voter} is given up"
                : host.IsDead && lead.Silent.Contains(voter) ? $"{voter} has been silent for too long"
                : lead.Emptied.Contains(voter) && host.Report is { IsSteady: true } ? $"{voter} has lost its disk"
                : null;
            if (why is not null)
                return Replace(shard, voter, why, ProblemCode.TooFewReplicas);
        }

        return voters.Count < Replicas
            && Replace(shard, null, $"it has {voters.Count} of {Replicas} voters", ProblemCode.TooFewReplicas);
    }

    private bool Drain(ShardView shard)
    {
        if (shard.Members.Voters.Where(voter => _set[voter].IsRemoved).ToList() is not [var leaving, ..])
            return false;
        if (SetView.Unwell(shard).Where(voter => !_set[voter].IsRemoved).ToList() is not [var unwell, ..])
            return Replace(shard, leaving, $"{leaving} is being drained", ProblemCode.PlacementBlocked);
        _waits.Add(new(shard.Index, $"{leaving} is being drained, but {unwell} has to work again first"));
        return true;
    }

    private bool Shed(ShardView shard, Func<NodeId, bool> isNeedless) =>
        shard.Members.Members.Keys.Except(shard.Members.Voters).Where(isNeedless).ToList() is [var learner, ..]
        && Add(
            shard, AutopilotAction.Remove, Reconfiguration.Without(shard.Members, learner)!,
            $"Removes the learner {learner} from {_set.NameOf(shard)}");

    private bool Shrink(ShardView shard) => shard.Members.Voters.Count > Replicas
        && Move(shard, MostCrowded(shard), null, $"it has more than {Replicas} voters");

    private bool Separate(ShardView shard)
    {
        var (voters, leaving) = (shard.Members.Voters, MostCrowded(shard));
        return _loads.ZoneMates(voters, leaving) is > 0 and var mates
            && _loads.BestFor(shard, leaving).Take(1).ToList() is [var best]
            && _loads.ZoneMates(voters, best, leaving) < mates && !_loads.IsSuspect(best)
            && Move(shard, leaving, best, $"{leaving} shares its zone with another replica");
    }

    /// <summary>Moves replicas from full hosts to empty ones, until no two counts differ by more than one.</summary>
    private void Even()
    {
        // The moves beyond those that can begin now would be planned again anyway.
        for (var left = 2 * HostLoads.MostArrivals * _set.Hosts.Count; left > 0; left--)
        {
            var hosts = _set.Hosts.Where(host => host.IsLive).Select(host => host.Node).OrderBy(_loads.CountOf)
                .ToList();
            var moves =
                from to in hosts
                where _set[to] is { IsRemoved: false, Report.IsSteady: true } && !_loads.IsSuspect(to)
                from source in Enumerable.Reverse(hosts).TakeWhile(one => _loads.CountOf(one) > _loads.CountOf(to) + 1)
                from shard in _free.Where(one => one.Members.IsVoter(source) && !one.Members.IsVoter(to))
                    .OrderBy(one => (!HostLoads.HasCopy(one, to), one.Preferred == source))
                let voters = shard.Members.Voters
                where _loads.ZoneMates(voters, to, source) <= _loads.ZoneMates(voters, source)
                    && _loads.CanTake(shard, to, source)
                select (Shard: shard, From: source, To: to);
            if (moves.Take(1).ToList() is not [var next])
                return;
            _free.Remove(next.Shard);
            Move(next.Shard, next.From, next.To, $"{next.To} has fewer replicas");
        }
    }

    /// <summary>
    /// A shard that is not free keeps its turn. It may be handing over for this very reason, and if another one took
    /// its place, the two would overshoot, and could do so back and forth for ever.
    /// </summary>
    private IEnumerable<PlacementStep> Leaders() =>
        from next in PreferredLeader.ByLoad([.. _set.Shards.Select(shard => (shard.Members, shard.Leader))])
        join shard in _free on next.Shard equals shard.Index
        select PlacementStep.Of(
            shard, AutopilotAction.Prefer, PreferredLeader.Change(shard.Members, next.Voter)!,
            $"Prefers {next.Voter} as the leader of {_set.NameOf(shard)}, to spread the leaders");

    private NodeId MostCrowded(ShardView shard) => shard.Members.Voters.MaxBy(voter =>
        (_loads.ZoneMates(shard.Members.Voters, voter), _loads.CountOf(voter), shard.Preferred != voter));

    private bool Differs(ShardView shard, NodeId voter) =>
        _set[voter].Entry.IsRefused || shard.Replicas.GetValueOrDefault(voter)?.Has(ReplicaTraits.Differs) == true;

    /// <summary>Whether a learner can still become a voter. A host that only restarts can.</summary>
    private bool IsUsable(ShardView shard, NodeId learner) =>
        _set[learner] is { IsRemoved: false } host && !shard.Lead!.Silent.Contains(learner)
        && !shard.Lead.Emptied.Contains(learner) && _loads.MayBeFit(shard, host)
        && !HostLoads.HasFilledUp(shard, host);

    /// <summary>Gives a shard another voter in place of one, or in addition. A surplus voter just leaves.</summary>
    private bool Replace(ShardView shard, NodeId? leaving, string why, ProblemCode otherwise)
    {
        if (leaving is not null && shard.Members.Voters.Count > Replicas)
            return Move(shard, leaving, null, why);
        if (_loads.BestFor(shard, leaving).Take(1).ToList() is [var best])
            return Move(shard, leaving, best, why);
        var others = _set.Hosts.Where(host => host is { IsLive: true, IsRemoved: false }
            && !shard.Members.IsVoter(host.Node)).ToList();
        _waits.Add(
            others.Find(IsStarting) is { } starting
                ? new(shard.Index, $"{why}, and {starting.Node} has just started")
            : others.Count == 0 && _set.Hosts.FirstOrDefault(host => host.IsLive && !shard.Members.IsVoter(host.Node))
                is { } removed
                ? new(shard.Index, $"{why}, and {removed.Node} stays removed until raft add takes it back", otherwise)
            : others.Count == 0 ? new(shard.Index, $"{why}, and there is no other host", otherwise)
            : others.Find(host => _loads.WouldDiverge(shard, host.Node)) is { } edited
                ? new(shard.Index, $"{why}, and the release on {edited.Node} has changed the past", otherwise)
            : others.Exists(host => _loads.IsFit(shard, host))
                ? new(shard.Index, $"{why}, and no other host has room for it in memory and on its disk", otherwise)
            : new(shard.Index, $"{why}, and the other hosts have the wrong release or keep a stopped copy", otherwise));
        return true;

        bool IsStarting(HostView host) =>
            !host.Report!.IsSteady || (_loads.MayBeFit(shard, host) && !_loads.IsFit(shard, host));
    }

    private bool Move(ShardView shard, NodeId? from, NodeId? to, string why)
    {
        var (name, now) = (_set.NameOf(shard), shard.Members);
        var members = from is { } leaving ? now.Members.Remove(leaving) : now.Members;
        List<NodeId> voters = [.. now.Voters.Where(voter => voter != from)];
        if (to is { } arriving)
        {
            members = members.SetItem(arriving, new Member(arriving, _set[arriving].Entry.Address));
            voters.Add(arriving);
        }

        var what = to is null ? $"Removes {name} from {from}"
            : from is null ? $"Adds {name} to {to}"
            : $"Moves {name} from {from} to {to}";
        return Move(shard, from, to, new ChangeMembership([.. members.Values], voters), $"{what}, because {why}");
    }

    private bool Move(ShardView shard, NodeId? from, NodeId? to, ChangeMembership change, string reason)
    {
        var action = to is null ? AutopilotAction.Remove : from is null ? AutopilotAction.Add : AutopilotAction.Replace;
        _steps.Add(PlacementStep.Of(shard, action, change, reason) with { IsQueued = !_loads.Book(shard, from, to) });
        _moves++;
        return true;
    }

    private bool Add(ShardView shard, AutopilotAction action, ChangeMembership change, string reason)
    {
        _steps.Add(PlacementStep.Of(shard, action, change, reason));
        return true;
    }
}
