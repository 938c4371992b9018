using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>Carries out the calls of <see cref="RaftActivation"/> for one group, or for all shards.</summary>
/// <param name="groups">Returns the client of each group.</param>
/// <param name="timeout">The time limit of a query.</param>
internal sealed class VersionCalls(Func<CancellationToken, Task<IEnumerable<RaftClient>>> groups, TimeSpan timeout)
{
    private static readonly TimeSpan CopyPoll = TimeSpan.FromMilliseconds(100);

    private int _active = 1;                    // a version that is known to be active; none ever ends

    public async ValueTask<bool> IsActive(int version, CancellationToken cancel)
    {
        if (version <= Volatile.Read(ref _active))
            return true;
        var all = await groups(cancel).ConfigureAwait(false);
        List<Task<RaftVersions>> answers = [.. all.Select(group => VersionsOf(group, timeout, cancel))];
        var together = Task.WhenAll(answers);
        _ = together.ContinueWith(static failed => failed.Exception, TaskScheduler.Default);    // observes a failure
        // One shard with an earlier version decides, so a shard without a leader need not fail the call.
        await foreach (var answer in Task.WhenEach(answers).ConfigureAwait(false))
        {
            if (answer.IsCompletedSuccessfully && !Accepts(await answer.ConfigureAwait(false)))
                return false;
        }

        Remember(await together.ConfigureAwait(false));
        return true;

        bool Accepts(RaftVersions group) => version <= Math.Max(group.Active, group.Usable);
    }

    public async Task<RaftVersions> Versions(CancellationToken cancel)
    {
        var all = await groups(cancel).ConfigureAwait(false);
        return Remember(
            await Task.WhenAll(all.Select(group => VersionsOf(group, timeout, cancel))).ConfigureAwait(false));
    }

    public async Task Activate(int version, bool onlyRehearses, CancellationToken cancel)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(version, ActivationRequest.MaxVersion);
        var all = (await groups(cancel).ConfigureAwait(false)).ToList();
        var before = await Task.WhenAll(all.Select(one => VersionsOf(one, timeout, cancel))).ConfigureAwait(false);
        var refusal = onlyRehearses ? null : RefusalOfTables(version, before);
        if (refusal is not null && all.Count > 1)
            throw new RaftRequestException(refusal);

        // One group rehearses as a part of its activation. Among several, a failure must not come after a success.
        if (refusal is null && Array.Exists(before, one => one.Fills is not null))
        {
            // A shard that has switched would refuse the corrected function that the others need.
            var isSet = all.Count > 1;
            if (Array.Exists(before, one => one.Oldest < version))
                all = [.. all.Where((_, at) => before[at].Oldest < version)];
            var ready = await Copy(all, version, namesShard: isSet, cancel).ConfigureAwait(false);

            // A job or a timer may have come in the way while the copies ran, so each shard checks again.
            if (isSet && !onlyRehearses)
                ready = await Copy(all, version, namesShard: true, cancel).ConfigureAwait(false);
            if (isSet && !onlyRehearses && RefusalOfTables(version, ready) is { } meanwhile)
                throw new RaftRequestException(meanwhile);
        }
        else if (onlyRehearses || all.Count > 1)
        {
            foreach (var group in all)
                await Order(group, new(version, IsRehearsal: true), cancel).ConfigureAwait(false);
        }

        foreach (var (at, group) in onlyRehearses ? [] : all.Index())
        {
            try
            {
                await Order(group, new(version, IsRehearsal: false), cancel).ConfigureAwait(false);
            }
            catch (CommandFailedException refused) when (at > 0)
            {
                throw new CommandFailedException(
                    $"the shards before {group.Group} have switched, so do not roll back. There, {refused.Message}");
            }
        }
    }

    private async Task<ReadOnlyMemory<byte>> Order(RaftClient group, ActivationRequest order, CancellationToken cancel)
    {
        // Without a leader, the call ends after the usual time and not after that of a conversion.
        await VersionsOf(group, timeout, cancel).ConfigureAwait(false);
        var limit = Driver.Activation.TimeLimit + MachineClient.DefaultTimeout;
        return await group.Execute(order.Write(), limit, cancel).ConfigureAwait(false) switch
        {
            CommandAnswer.Committed done => done.Result,
            CommandAnswer.Failed failed => throw new CommandFailedException(failed.Reason),
            var other => throw new RaftRequestException(other),
        };
    }

    /// <summary>Has all groups copy their tables, and waits until each copy is ready at the same time.</summary>
    private async Task<RaftVersions[]> Copy(
        List<RaftClient> all, int version, bool namesShard, CancellationToken cancel)
    {
        var needed = new int[all.Count];
        for (var at = 0; at < all.Count; at++)
            needed[at] = await BeginCopy(all[at], version, cancel).ConfigureAwait(false);
        while (true)
        {
            var isReady = true;
            var states = await Task.WhenAll(all.Select(one => VersionsOf(one, timeout, cancel))).ConfigureAwait(false);
            foreach (var (at, (state, copy)) in states.Select(one => (one, one.Copy)).Index())
            {
                if (state.Oldest >= needed[at] || (copy.Version == needed[at] && copy.IsReady))
                    continue;
                isReady = false;
                var isOwn = copy.Version == needed[at] || state.Fills > 0;
                if (isOwn && !copy.Failures.IsEmpty)
                    throw new CommandFailedException(
                        (namesShard ? $"in {all[at].Group}, " : "") + CopyReport.Failure(copy.Failures));
                // The leader of another build has discarded it.
                if (!isOwn)
                    needed[at] = await BeginCopy(all[at], version, cancel).ConfigureAwait(false);
            }

            if (isReady)
                return states;
            await Task.Delay(CopyPoll, all[0].Time, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the version of the copy to wait for, or 0.</summary>
    private async Task<int> BeginCopy(RaftClient group, int version, CancellationToken cancel) =>
        await Order(group, new(version, IsRehearsal: true), cancel).ConfigureAwait(false) is { IsEmpty: false } reply
            ? (int)new CompactReader(reply).Number()
            : throw new RaftRequestException(new CommandAnswer.NeedsUpgrade(
                "the leader has RaftAkka 0.8.0, which would activate before it checks the rows: finish that upgrade "
                + "first", []));

    /// <summary>
    /// Each shard compares only its own members. Shards that activated different steps could never run one release.
    /// </summary>
    private static CommandAnswer.NeedsUpgrade? RefusalOfTables(int version, IEnumerable<RaftVersions> shards)
    {
        var waiting = shards.Where(one => one.Fills is not null && one.Active < version).ToList();
        NodeId[] behind = [.. waiting.SelectMany(one => one.NotUpgraded).Distinct()];
        var hint = behind is [] ? "" : $" ({string.Join(", ", behind)})";
        return behind is [] && waiting.DistinctBy(one => one.StepsHash).Count() <= 1 ? null : new(
            $"not all hosts have shown the same steps and indexes{hint}, so no shard was changed: finish the "
            + "rollout first, and let the moves of shards end", behind);
    }

    private RaftVersions Remember(IReadOnlyList<RaftVersions> all)
    {
        var versions = Combine(all);
        Volatile.Write(ref _active, Math.Max(_active, all.Min(one => Math.Max(one.Active, one.Used))));
        return versions;
    }

    /// <summary>The versions of one group.</summary>
    /// <exception cref="RaftRequestException">The group could not answer.</exception>
    private static async Task<RaftVersions> VersionsOf(RaftClient group, TimeSpan limit, CancellationToken cancel)
    {
        var outcome = await group.Read(RaftVersions.Query, ReadConsistency.Linearizable, limit, cancel)
            .ConfigureAwait(false);
        var told = outcome is ReadAnswer.Value value
            ? RaftVersions.Read(value.Result) ?? new RaftVersions(1, 1, 1, [], [])
            : throw new RaftRequestException(outcome);
        // During a rolling upgrade the leader may not know the successor that this process has.
        return group.Link is { Machine.IsCompletedSuccessfully: true, Members: { } all }
            && await group.Link.Machine.ConfigureAwait(false) is IImmutableMachine own
            && own.FirstVersion > told.Newest && own.Versions.LevelOf(own.FirstVersion) is var level
                ? told with
                {
                    Newest = own.FirstVersion,
                    NotUpgraded = [.. all.Members.Values.Where(one => one.Level < level).Select(one => one.Node)],
                }
                : told;
    }

    /// <summary>What holds for several groups together.</summary>
    private static RaftVersions Combine(IReadOnlyList<RaftVersions> all) => new(
        all.Min(one => one.Active), all.Max(one => one.Newest), all.Min(one => one.Oldest),
        [.. all.SelectMany(one => one.NotUpgraded).Distinct()],
        [.. all.SelectMany(one => one.WithOlderData).Distinct()])
    {
        Fills = all.Max(one => one.Fills),
        HasReplacedSteps = all.All(one => one.HasReplacedSteps),
        Waiting = all.Select(one => one.Waiting).FirstOrDefault(names => names is not null),
        Copy = all.Select(one => one.Copy).MaxBy(copy => (copy.Failures.Length, copy.Progress is not null))!,
        ActiveInSome = all.Max(one => one.Active) is var most && all.Any(one => one.Active < most) ? most : 0,
    };
}
