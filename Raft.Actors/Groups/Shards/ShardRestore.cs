using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>
/// Restores one shard while its hosts serve the others. All members stop before any sets its data aside, and all are
/// empty before this host begins the new history. So the old history cannot reach an empty disk, and the others join
/// the new one with new disk identities. After an interruption at any step, the whole restore can be repeated.
/// </summary>
/// <param name="shard">This process's latest node of the shard. It may have stopped.</param>
/// <param name="without">The members that the operator gives up.</param>
/// <param name="again">Whether to go on although the shard has been restored since the backup was taken.</param>
internal sealed class ShardRestore(RaftGroup shard, IReadOnlyCollection<NodeId> without, bool again)
{
    // Setting data aside copies the whole state.
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10), CopyLimit = TimeSpan.FromHours(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly RaftGroupsExtension _groups = RaftGroups.Get(shard.System);
    private readonly long _number = Random.Shared.NextInt64(1, long.MaxValue);
    private ClusterConfiguration _addresses = ClusterConfiguration.Empty;
    private int _level;

    private NodeId Self => shard.Settings.Node;

    private IActorRefProvider Provider => ((ExtendedActorSystem)shard.System).Provider;

    private Address Here => Provider.DefaultAddress;

    private OfflineNode OwnDisk => new(shard.System, shard.Name, shard.Settings);

    /// <summary>What the operator must do after the restore of a backup, as a sentence; or null.</summary>
    public string? NoteOn(Backup backup) =>
        _groups.Keeper.MachineOf(shard) is RaftMachine { Versions: var versions }
        && versions.VersionAt(backup.Configuration.Level) is var version && version < versions.Known[^1]
            ? FormattableString.Invariant($"The backup has version {version} of the state machine. ")
                + "If a later one was active, activate it again: until then, the shard refuses its commands."
            : null;

    /// <summary>Checks the backup and asks the members. This changes nothing.</summary>
    /// <exception cref="InvalidDataException">The restore must not begin.</exception>
    public async Task<ShardRestorePlan> Plan(Backup backup)
    {
        if (SetBackup.Misfit(backup.Snapshot, shard.Link.Shard!) is { } why)
            throw new InvalidDataException(why);
        // Nothing opens the image before the shard's data is set aside, so the backup must say what it is.
        if (backup is { Group: null, Snapshot.Shards: 0 })
            throw new InvalidDataException(
                "the backup names no group, so it is one of the store, or from before version 0.4.0. If it does "
                + $"belong to {shard.Name}, stop the hosts and restore the whole set");
        if (backup.ClusterId != shard.Settings.ClusterId)
            throw new InvalidDataException(
                $"the backup has the cluster id {backup.ClusterId}, and the shard has {shard.Settings.ClusterId}");
        _level = backup.Configuration.Level;
        var reports = await AskAllHosts(backup.Configuration).ConfigureAwait(false);
        if (WhyNotAgain(backup, reports.Values) is { } repeated)
            throw new InvalidDataException(repeated);
        var plan = ShardRestorePlan.Of(Self, reports, without);
        plan.CheckAddress(Self, reports, address => Address.Parse(RemotePeers.RootOf(address, Here)) == Here);
        RestorePlan.Of(
            shard.Name, backup.Snapshot, OfflineNode.NewDisk(shard.Settings),
            NewMembers.Named(plan.Voters, OwnDisk.Autopilot), DateTimeOffset.UtcNow,
            clock => throw new InvalidDataException(
                $"on {Self}, {clock}. Correct the clock. If it is right, stop the hosts and restore the whole set"));
        return plan;
    }

    /// <summary>Restores the shard. It returns when every voter has acknowledged the new history.</summary>
    /// <param name="backup">The backup.</param>
    /// <param name="plan">The result of <see cref="Plan"/>.</param>
    /// <param name="timeout">The time for the members to join, after the backup is restored.</param>
    /// <returns>The folder with the former data, for each member that had any.</returns>
    /// <exception cref="InvalidDataException">The plan is outdated, and the shard goes on as it was.</exception>
    /// <exception cref="IOException">It has begun and is not complete. The message says what to do.</exception>
    public async Task<Dictionary<NodeId, string>> Run(Backup backup, ShardRestorePlan plan, TimeSpan timeout)
    {
        var stopped = await Require(plan.Members, ShardStep.Stop).ConfigureAwait(false);
        // Only stopped members cannot change any more. An earlier restore may have finished since they were asked.
        if ((WhyNotAgain(backup, stopped.Values) ?? WhyNotAsPlanned(plan, stopped.Values)) is { } outdated)
        {
            await Require(plan.Members, ShardStep.Start).ConfigureAwait(false);
            throw new InvalidDataException(outdated);
        }

        _addresses = ClusterConfiguration.Of(plan.Members);
        var emptied = await Require(plan.Members, ShardStep.SetAside).ConfigureAwait(false);
        var own = await _groups.Keeper.Serve(
            OrderFor(Self, ShardStep.Start), () => OwnDisk.Restore(backup, plan.Voters)).ConfigureAwait(false);
        ThrowIfFailed(Self, own, ShardStep.Start);
        // A host that has restarted meanwhile refuses the order, and has started its empty node by itself.
        await Ask(plan.Members.Where(member => member.Node != Self), ShardStep.Start).ConfigureAwait(false);
        await AwaitMembers(_groups.Latest(shard.Name)!, plan, timeout).ConfigureAwait(false);
        // A marker that stays does no harm: the data of its node takes precedence.
        await Ask(plan.Voters, ShardStep.Finish).ConfigureAwait(false);
        return emptied.Where(one => one.Value.Folder.Length > 0).ToDictionary(one => one.Key, one => one.Value.Folder);
    }

    private string? WhyNotAgain(Backup backup, IEnumerable<ShardReport> reports) =>
        again || !ShardRestorePlan.IsRestoredSince(backup.Snapshot.Snapshot, reports) ? null
        : $"{shard.Name} has already been restored or recovered since this backup was taken, and may have "
            + "acknowledged writes since. If a restore seemed to fail, check its members with raft status. To go "
            + "back to the backup and lose those writes, add --again";

    private string? WhyNotAsPlanned(ShardRestorePlan plan, IEnumerable<ShardReport> stopped) =>
        plan.StillFits(stopped, without) ? null
        : $"the members of {shard.Name} have changed since the restore was planned, so repeat it";

    /// <summary>Each report can name more hosts, or a more recent address of one that was asked before.</summary>
    private async Task<Dictionary<NodeId, ShardReport>> AskAllHosts(ClusterConfiguration backup)
    {
        Dictionary<NodeId, ShardReport> reports = [];
        HashSet<(NodeId, string)> tried = [];
        for (List<Member> asked = [new(Self, NewMembers.NoAddress)]; asked.Count > 0;)
        {
            foreach (var (node, report) in await Ask(asked, ShardStep.Check).ConfigureAwait(false))
                reports[node] = report;
            asked = [.. ShardRestorePlan.HostsIn(Self, reports, backup)
                .Where(host => host.Node != Self && tried.Add((host.Node, host.Address)))];
        }

        return reports;
    }

    private static async Task AwaitMembers(RaftGroup restored, ShardRestorePlan plan, TimeSpan timeout)
    {
        var (members, begun) = (restored.Client.Members, restored.Time.GetTimestamp());
        foreach (var member in plan.Members)
        {
            // Promoting a voter changes nothing, and succeeds only if it has entries on its present disk.
            while (await (plan.Voters.Contains(member) ? members.Promote(member.Node, Left())
                : members.AddLearner(member, Left())).ConfigureAwait(false) is not CommandAnswer.Committed)
            {
                if (restored.Own.EndedBecause is { } reason)
                    throw new IOException($"the backup is restored on {restored.Settings.Node}, but {reason}");
                if (restored.Time.GetElapsedTime(begun) >= timeout)
                    throw new IOException(
                        $"the backup is restored on {restored.Settings.Node}, but not all members have joined it yet. "
                        + "A large state takes longer. Follow it with raft status, and then add any learners again");
                await Task.Delay(Pause, restored.Time).ConfigureAwait(false);
            }
        }

        TimeSpan Left() => timeout - restored.Time.GetElapsedTime(begun) is var left && left > Pause ? left : Pause;
    }

    private void ThrowIfFailed(NodeId node, ShardReport report, ShardStep step)
    {
        if (report.Problem.Length > 0)
            throw new IOException(
                $"the restore has failed at the step {step} on {node}: {report.Problem}. {shard.Name} may not serve "
                + "until you repeat it");
    }

    private ShardOrder OrderFor(NodeId member, ShardStep step) =>
        new(shard.Settings.ClusterId, shard.Name, member, step, _number) { Members = _addresses, BackupLevel = _level };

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
            return await _groups.Keeper.Serve(OrderFor(Self, step)).ConfigureAwait(false);
        var silent = ShardReport.Unreached($"it does not respond at {member.Address}");
        if (!ActorPath.TryParse($"{RemotePeers.RootOf(member.Address, Here)}/user", out var user))
            return silent;
        // Akka.Remote's untrusted mode would drop a selection, and a host that runs would count as gone.
        var keeper = Provider.ResolveActorRef(user / ShardKeeper.ActorName);
        var limit = step switch
        {
            ShardStep.Stop => ShardKeeper.StopLimit + AnswerLimit,
            ShardStep.SetAside => CopyLimit,
            _ => AnswerLimit,
        };
        try
        {
            // An older host that runs does not count as gone. If it has a keeper, it has been upgraded since, or
            // another host has its address.
            if (IsOlder(member.Node))
            {
                if (!await Exists(Provider.ResolveActorRef(user)).ConfigureAwait(false))
                    return silent;
                if (!await Exists(keeper).ConfigureAwait(false))
                    return ShardReport.Failed("it needs RaftAkka 0.5.0 or later, so upgrade it first");
            }

            var answer = keeper.Ask<object>(OrderFor(member.Node, step), limit);
            // A copy may take long, but only while its host says that it is at work.
            while (step == ShardStep.SetAside && !await Arrives(answer).ConfigureAwait(false))
            {
                if ((await Ask(member, ShardStep.Check).ConfigureAwait(false)).Refusal != ShardRefusal.Busy
                    && !await Arrives(answer).ConfigureAwait(false))
                    return ShardReport.Unreached($"its process at {member.Address} has ended or does not respond");
            }

            return await answer.ConfigureAwait(false) as ShardReport
                ?? ShardReport.Unreached("its answer does not have the cluster's secret");
        }
        catch (AskTimeoutException)
        {
            return silent;
        }
    }

    /// <summary>Every version answers this. Without a connection, the dead letters answer with no actor.</summary>
    private static async Task<bool> Exists(IActorRef actor) =>
        await actor.Ask<ActorIdentity>(new Identify(null), AnswerLimit).ConfigureAwait(false)
            is { Subject: not (null or Nobody) };

    private async Task<bool> Arrives(Task answer) =>
        await Task.WhenAny(answer, Task.Delay(AnswerLimit / 2, shard.Time)).ConfigureAwait(false) == answer;

    /// <summary>An earlier version cannot read an order. A shard without a leader may have missed an upgrade.</summary>
    private bool IsOlder(NodeId node) => _groups.ShardsOf(shard.Link.Shard!.Name)
        .Select(one => one.Link.Members?.Members.GetValueOrDefault(node)).Where(one => one is { Incarnation: not 0 })
        .Max(one => (int?)one!.LibraryLevel) < FeatureLevel.Jumps;
}
