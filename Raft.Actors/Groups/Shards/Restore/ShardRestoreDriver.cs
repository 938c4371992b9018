using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>
/// Restores one shard while its hosts serve the others. All members stop before any sets its data aside, and all are
/// empty before this host begins the new history. So the old history cannot reach an empty disk, and the others join
/// the new one with new disk identities. After an interruption at any step, the whole restore can be repeated.
/// </summary>
/// <param name="shard">The shard.</param>
/// <param name="backup">The backup's record.</param>
/// <param name="disk">This host's new disk. Its random incarnation also tells this restore from any other.</param>
/// <param name="without">The members that the operator gives up.</param>
/// <param name="again">Whether to go on although the shard has been restored since the backup was taken.</param>
/// <param name="effects">The clock, the network and the disk.</param>
internal sealed class ShardRestoreDriver(
    ShardPlace shard, LedgerSnapshot backup, NodeBootstrapped disk, IReadOnlyCollection<NodeId> without, bool again,
    IShardRestoreEffects effects)
{
    public static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    // Setting data aside copies the whole state.
    private static readonly TimeSpan CopyLimit = TimeSpan.FromHours(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private ClusterConfiguration _addresses = ClusterConfiguration.Empty;

    private NodeId Self => disk.Node;

    /// <summary>Checks the backup and asks the members. This changes nothing.</summary>
    /// <exception cref="InvalidDataException">The restore must not begin.</exception>
    public async Task<ShardRestorePlan> Plan()
    {
        if (SetBackup.Misfit(backup, shard) is { } why)
            throw new InvalidDataException(why);
        // Nothing opens the image before the shard's data is set aside, so the backup must say what it is.
        if (Backup.GroupOf(backup) is null && backup.Shards == 0)
            throw new InvalidDataException(
                "the backup names no group, so it is one of the store, or from before version 0.4.0. If it does "
                + $"belong to {shard.Group}, stop the hosts and restore the whole set");
        if (backup.Bootstrap.ClusterId != disk.ClusterId)
            throw new InvalidDataException(
                $"the backup has the cluster id {backup.Bootstrap.ClusterId}, and the shard has {disk.ClusterId}");
        var set = effects.Placed;
        var reports = await (set is null ? AskAllHosts() : Ask(LiveHostsOf(set), ShardStep.Check))
            .ConfigureAwait(false);
        if (WhyNotAgain(reports.Values) is { } repeated)
            throw new InvalidDataException(repeated);
        var plan = set is null
            ? ShardRestorePlan.Of(Self, reports, without)
            : ShardRestorePlan.OfPlaced(set, set.Shards[shard.Index], reports, without);
        if (set is null)
            plan.CheckAddress(Self, reports, effects.IsHere);
        OwnPlan(plan, onWrongClock: clock => throw new InvalidDataException(
            $"on {Self}, {clock}. Correct the clock. If it is right, stop the hosts and restore the whole set"));
        return plan;
    }

    /// <summary>Restores the shard. It returns when every voter has acknowledged the new history.</summary>
    /// <param name="plan">The result of <see cref="Plan"/>.</param>
    /// <param name="timeout">The time for the members to join, after the backup is restored.</param>
    /// <returns>The folder with the former data, for each member that had any.</returns>
    /// <exception cref="InvalidDataException">The plan is outdated, and the shard goes on as it was.</exception>
    /// <exception cref="IOException">It has begun and is not complete. The message says what to do.</exception>
    public async Task<Dictionary<NodeId, string>> Run(ShardRestorePlan plan, TimeSpan timeout)
    {
        if (effects.Placed is not null)
            await GiveUpHosts(timeout).ConfigureAwait(false);
        var stopped = await Require(plan.Members, ShardStep.Stop).ConfigureAwait(false);
        // Only stopped members cannot change any more. An earlier restore may have finished since they were asked.
        if ((WhyNotAgain(stopped.Values) ?? WhyNotAsPlanned(plan, stopped.Values)) is { } outdated)
        {
            await Require(plan.Members, ShardStep.Start).ConfigureAwait(false);
            throw new InvalidDataException(outdated);
        }

        _addresses = ClusterConfiguration.Of(plan.Members);
        var emptied = await Require(plan.Members, ShardStep.SetAside).ConfigureAwait(false);
        var restored = OwnPlan(plan, WarnOfClock);
        var own = await effects.Serve(OrderFor(Self, ShardStep.Start), first: () => effects.Restore(restored))
            .ConfigureAwait(false);
        ThrowIfFailed(Self, own, ShardStep.Start);
        // A host that has restarted meanwhile refuses the order, and has started its empty node by itself.
        await Ask(plan.Members.Where(member => member.Node != Self), ShardStep.Start).ConfigureAwait(false);
        await (effects.Placed is null ? AwaitMembers(plan, timeout) : AwaitPlacement(restored, timeout))
            .ConfigureAwait(false);
        // A marker that stays does no harm: the data of its node takes precedence.
        await Ask(effects.Placed is null ? plan.Voters : plan.Members, ShardStep.Finish).ConfigureAwait(false);
        return emptied.Where(one => one.Value.Folder.Length > 0).ToDictionary(one => one.Key, one => one.Value.Folder);
    }

    /// <summary>The time limit for a host's answer to an order.</summary>
    public static TimeSpan LimitOf(ShardStep step) => step switch
    {
        ShardStep.Stop => ReplicaSteps.StopLimit + AnswerLimit,
        ShardStep.SetAside => CopyLimit,
        _ => AnswerLimit,
    };

    private static IEnumerable<Member> LiveHostsOf(Placement.SetView set) =>
        set.Hosts.Where(host => host.IsLive).Select(host => new Member(host.Node, host.Entry.Address));

    /// <summary>The new positions come from the clock, so the plan that is written is made after the stop.</summary>
    private RestorePlan OwnPlan(ShardRestorePlan plan, Action<string> onWrongClock) => RestorePlan.Of(
        shard.Group, backup, disk, NewMembers.Named(plan.Voters, effects.Autopilot), effects.UtcNow, onWrongClock);

    // The data is set aside by now, so a refusal would leave the shard empty.
    private void WarnOfClock(string problem) => effects.Warn(
        $"The new indexes of shard {shard.Group} come from the clock, and {problem}. Correct it, and restore again");

    private string? WhyNotAgain(IEnumerable<ShardReport> reports) =>
        again || !ShardRestorePlan.IsRestoredSince(backup.Snapshot, reports) ? null
        : $"{shard.Group} has already been restored or recovered since this backup was taken, and may have "
            + "acknowledged writes since. If a restore seemed to fail, check its members with raft status. To go "
            + "back to the backup and lose those writes, add --again";

    // In a placed set, a replica that has arrived meanwhile stops by itself when the new history outranks it.
    private string? WhyNotAsPlanned(ShardRestorePlan plan, IEnumerable<ShardReport> stopped) =>
        effects.Placed is not null || plan.StillFits(stopped, without) ? null
        : $"the members of {shard.Group} have changed since the restore was planned, so repeat it";

    /// <summary>Each report can name more hosts, or a more recent address of one that was asked before.</summary>
    private async Task<Dictionary<NodeId, ShardReport>> AskAllHosts()
    {
        Dictionary<NodeId, ShardReport> reports = [];
        HashSet<(NodeId, string)> tried = [];
        for (List<Member> asked = [new(Self, NewMembers.NoAddress)]; asked.Count > 0;)
        {
            foreach (var (node, report) in await Ask(asked, ShardStep.Check).ConfigureAwait(false))
                reports[node] = report;
            asked = [.. ShardRestorePlan.HostsIn(Self, reports, backup.Snapshot.Configuration)
                .Where(host => host.Node != Self && tried.Add((host.Node, host.Address)))];
        }

        return reports;
    }

    /// <summary>A placed set accepts a restored shard only when no host is left that may have another one.</summary>
    private async Task GiveUpHosts(TimeSpan timeout)
    {
        foreach (var host in without)
        {
            if (await effects.GiveUp(host, timeout).ConfigureAwait(false) is { } failure)
                throw new IOException(
                    $"{shard.Group} is unchanged, because giving up {host} has failed: {failure} Then repeat the "
                    + "restore");
        }
    }

    private async Task AwaitMembers(ShardRestorePlan plan, TimeSpan timeout)
    {
        var end = effects.Now + timeout;
        foreach (var member in plan.Members)
        {
            while (!await effects.Change(now => Join(now, member), Left()).ConfigureAwait(false))
            {
                if (effects.EndedBecause is { } reason)
                    throw new IOException($"the backup is restored on {Self}, but {reason}");
                if (effects.Now >= end)
                    throw new IOException(
                        $"the backup is restored on {Self}, but not all members have joined it yet. "
                        + "A large state takes longer. Follow it with raft status, and then add any learners again");
                await effects.Delay(Pause).ConfigureAwait(false);
            }
        }

        // Promoting a voter changes nothing, and succeeds only if it has entries on its present disk.
        ChangeMembership? Join(ClusterConfiguration now, Member member) => plan.Voters.Contains(member)
            ? Reconfiguration.As(now, member.Node, votes: true)
            : Reconfiguration.With(now, member, votes: false);

        TimeSpan Left() => end - effects.Now is var left && left > Pause ? left : Pause;
    }

    private async Task AwaitPlacement(RestorePlan restored, TimeSpan timeout)
    {
        for (var end = effects.Now + timeout; ; await effects.Delay(Pause).ConfigureAwait(false))
        {
            if (effects.Placed!.Shards[shard.Index] is { IsServed: true, Entry: { } entry }
                && entry.Rank > restored.Snapshot.Bootstrap.FirstPosition)
                return;
            if (effects.EndedBecause is { } reason)
                throw new IOException($"the backup is restored on {Self}, but {reason}");
            if (effects.Now >= end)
                throw new IOException(
                    $"the backup is restored on {Self}, but has no majority yet. A large state takes longer. Follow it "
                    + "with raft status");
        }
    }

    private void ThrowIfFailed(NodeId node, ShardReport report, ShardStep step)
    {
        if (report.Problem.Length > 0)
            throw new IOException(
                $"the restore has failed at the step {step} on {node}: {report.Problem}. {shard.Group} may not serve "
                + "until you repeat it");
    }

    private ReplicaRequest OrderFor(NodeId member, ShardStep step) =>
        new(disk.ClusterId, shard.Group, member, step, disk.Incarnation)
        {
            Members = _addresses,
            BackupLevel = backup.Snapshot.Configuration.Level,
        };

    private async Task<Dictionary<NodeId, ShardReport>> Require(IEnumerable<Member> members, ShardStep step)
    {
        var reports = await Ask(members, step).ConfigureAwait(false);
        foreach (var (node, report) in reports)
            ThrowIfFailed(node, report, step);
        return reports;
    }

    private async Task<Dictionary<NodeId, ShardReport>> Ask(IEnumerable<Member> members, ShardStep step) =>
        (await Task.WhenAll(members.Select(async member =>
            (member.Node, await Ask(member, step).ConfigureAwait(false)))).ConfigureAwait(false)).ToDictionary();

    private async Task<ShardReport> Ask(Member member, ShardStep step)
    {
        if (member.Node == Self)
            return await effects.Serve(OrderFor(Self, step)).ConfigureAwait(false);
        var answer = effects.Send(member, OrderFor(member.Node, step), LimitOf(step));
        // A copy may take long, but only while its host says that it is at work.
        while (step == ShardStep.SetAside && !await Arrives(answer).ConfigureAwait(false))
        {
            if ((await Ask(member, ShardStep.Check).ConfigureAwait(false)).Refusal != ShardRefusal.Busy
                && !await Arrives(answer).ConfigureAwait(false))
                return ShardReport.Unreached($"its process at {member.Address} has ended or does not respond");
        }

        return await answer.ConfigureAwait(false) ?? ShardReport.Unreached($"it does not respond at {member.Address}");
    }

    private async Task<bool> Arrives(Task answer) =>
        await Task.WhenAny(answer, effects.Delay(AnswerLimit / 2)).ConfigureAwait(false) == answer;
}
