using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>Carries out the calls of <see cref="RaftActivation"/> for one group, or for all shards.</summary>
/// <param name="groups">Returns the client of each group.</param>
/// <param name="timeout">The time limit of a query.</param>
internal sealed class VersionCalls(Func<CancellationToken, Task<IEnumerable<RaftClient>>> groups, TimeSpan timeout)
{
    private static readonly TimeSpan TrialPoll = TimeSpan.FromMilliseconds(250);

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

    /// <returns>The warnings of a dry run of tables.</returns>
    public async Task<IReadOnlyList<string>> Activate(int version, bool onlyRehearses, CancellationToken cancel)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(version, ActivationRequest.MaxVersion);
        var all = (await groups(cancel).ConfigureAwait(false)).ToList();
        var limit = Driver.Activation.TimeLimit + MachineClient.DefaultTimeout;
        if (all.Count > 1 && !onlyRehearses && RefusalOfTables(
            version, await Task.WhenAll(all.Select(one => VersionsOf(one, timeout, cancel))).ConfigureAwait(false))
            is { } refusal)
            throw new RaftRequestException(refusal);
        // One group rehearses as a part of its activation. Among several, a failure must not come after a success.
        bool[] rounds = onlyRehearses ? [true] : all.Count > 1 ? [true, false] : [false];
        foreach (var (group, isRehearsal) in rounds.SelectMany(_ => all, (round, group) => (group, round)))
        {
            // Without a leader, the call ends after the usual time and not after that of a conversion.
            await VersionsOf(group, timeout, cancel).ConfigureAwait(false);
            var order = new ActivationRequest(version, isRehearsal);
            switch (await group.Execute(order.Write(), limit, cancel).ConfigureAwait(false))
            {
                case CommandAnswer.Committed: break;
                case CommandAnswer.Failed failed: throw new CommandFailedException(failed.Reason);
                case var other: throw new RaftRequestException(other);
            }
        }

        var warnings = new List<string>();
        foreach (var group in onlyRehearses ? all : [])
        {
            var (report, shard) = (await Try(group, version, cancel).ConfigureAwait(false), all.Count > 1);
            if (report is { Failures: [_, ..] failures })
                throw new CommandFailedException(
                    $"the dry run{(shard ? $" of {group.Group}" : "")} has failed, and has changed nothing:"
                    + TrialReport.Listed(failures));
            warnings.AddRange(
                report?.Warnings.Concat(report.Losses).Select(row => shard ? $"{group.Group}: {row}" : row) ?? []);
        }

        return warnings;
    }

    /// <summary>Lets the leader of tables try the steps of a version on each row. Null for other groups.</summary>
    private async Task<TrialReport?> Try(RaftClient group, int version, CancellationToken cancel)
    {
        if (await VersionsOf(group, timeout, cancel).ConfigureAwait(false) is not { Fills: not null } before)
            return null;
        if (before.Active >= version && before.Fills == 0)
            return new(null, [], [$"No row was tried: version {version} is complete, so its steps never run again."]);
        var query = new TrialRequest(version, Random.Shared.NextInt64(1, long.MaxValue)).Write();
        while (true)
        {
            var report = (await VersionsOf(group, timeout, cancel, query).ConfigureAwait(false)).Trial!;
            if (report.Progress is null)
                return report;
            await Task.Delay(TrialPoll, group.Time, cancel).ConfigureAwait(false);
        }
    }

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
    private static async Task<RaftVersions> VersionsOf(
        RaftClient group, TimeSpan limit, CancellationToken cancel, ReadOnlyMemory<byte>? query = null)
    {
        var outcome = await group.Read(query ?? RaftVersions.Query, ReadConsistency.Linearizable, limit, cancel)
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
        Trial = all.Select(one => one.Trial).FirstOrDefault(trial => trial is not null),
        ActiveInSome = all.Max(one => one.Active) is var most && all.Any(one => one.Active < most) ? most : 0,
    };
}
