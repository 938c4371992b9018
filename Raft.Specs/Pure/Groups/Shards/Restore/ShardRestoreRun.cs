using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Restore;

/// <summary>
/// One seed of the online restore of a shard. Operators restore it under faults, often two at once. Then the faults
/// end, and a repeated restore must succeed. <see cref="ShardWrites"/> and <see cref="ShardHost"/> check each step.
/// </summary>
internal sealed class ShardRestoreRun
{
    private readonly Site _site;
    private readonly ShardWorld _world;
    private readonly List<ShardHost> _voters;
    private readonly List<(byte[] File, Write Last)> _backups = [];
    private ShardHost? _gone;

    private ShardRestoreRun(int seed, Action<string>? trace)
    {
        var random = new Random(unchecked((int)FieldHash.Empty.And(seed).Value));
        HashSet<Subject> features =
            [.. new[] { Subject.Disk, Subject.AllFounders, Subject.Learners }.Where(_ => random.Next(3) == 0)];
        _site = new Site(random.Next(), features, trace);
        var voters = _site.Pick([1, 2, 3, 3, 3, 5]);
        _world = new ShardWorld(_site, voters + (_site.Has(Subject.Learners) ? 1 : 0), seed);
        _voters = [.. _world.Hosts.Take(voters)];
        trace?.Invoke($"seed {seed}: {voters} voters; {string.Join(", ", features)}");
    }

    public static Result Of(int seed, Action<string>? trace = null) =>
        // Only without a scheduler or a synchronization context does each await go on at once, in the seed's order.
        Task.Factory.StartNew(
            () => new ShardRestoreRun(seed, trace).Run(seed), default, TaskCreationOptions.LongRunning,
            TaskScheduler.Default).GetAwaiter().GetResult();

    private Result Run(int seed)
    {
        var result = new Result(seed, [], _world.Faults.Crashes);
        try
        {
            Prepare();
            _world.Faults.AreOn = true;
            for (var rounds = _site.Pick([1, 2]); rounds > 0; rounds--)
                result.Outcomes.AddRange(RestoreAtOnce(_site.Pick([1, 2, 2])));
            _world.Faults.AreOn = false;
            Mend();
            return result;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            _world.Say($"failed: {failure.Message}");
            return result with
            {
                Failure = failure is CheckFailed or InvariantViolation ? failure.Message : $"{failure}",
            };
        }
    }

    private void Prepare()
    {
        foreach (var host in _voters)
            host.Server.File = Site.FileOf(_voters.Select(voter => voter.Server));
        foreach (var host in _world.Hosts)
            host.Boot();
        var runbook = new Runbook(_site);
        foreach (var learner in _world.Hosts.Except(_voters))
            runbook.Add(learner.Server, votes: false);
        _world.Writes.Start();
        runbook.Mend();
        while (_backups.Count < 2)
        {
            AwaitWrite();
            if (runbook.TakeBackup(_voters[0].Server) is { } backup)
                _backups.Add(backup);
        }

        AwaitWrite();
        if (_voters.Count < 3 || _site.Random.Next(8) > 0)
            return;
        _gone = _site.Pick(_voters);
        _voters.Remove(_gone);
        _gone.Crash();
    }

    private IEnumerable<RequestOutcome> RestoreAtOnce(int count)
    {
        List<RestoreRequest> requests = [];
        while (requests.Count < count)
        {
            requests.Add(Begin(again: _site.Random.Next(3) == 0));
            _site.Run(_site.Pick([5, 100, 1000]));
        }

        requests.ForEach(AwaitEnd);
        _site.Run(3000);
        return requests.Select(request => request.Outcome!.Value);
    }

    /// <summary>Repeats the restore as the manual says. A host that was given up then returns with its data.</summary>
    private void Mend()
    {
        _site.Await("the hosts", () => _world.InFlight == 0 && _world.Hosts.All(host => host.IsUp || host == _gone));
        _site.Await("the end of their steps", () => _world.Hosts.All(host => !host.IsAtWork));
        var request = Begin(again: true);
        AwaitEnd(request);
        if (request.Outcome != RequestOutcome.Restored)
            throw new CheckFailed($"the restore cannot be repeated: {request.Message}");
        _gone?.Boot();
        _site.Run(1000);
        AwaitWrite();
    }

    private RestoreRequest Begin(bool again)
    {
        _world.Writes.MayGoBackAgain |= again;
        var request = new RestoreRequest(_world, _site.Pick(_voters), _site.Pick(_backups));
        request.Begin(_gone is null ? [] : [_gone.Server.Id], again);
        return request;
    }

    private void AwaitEnd(RestoreRequest request)
    {
        if (!_site.Reaches(() => request.Outcome is not null, TimeSpan.FromMinutes(3)))
            throw new CheckFailed("termination: a restore neither succeeds nor fails");
    }

    private void AwaitWrite()
    {
        var before = _world.Writes.Latest;
        _site.Await("a write", () => _world.Writes.Latest != before);
        var write = _world.Writes.Latest;
        _site.Await($"{write} on all voters", () => _voters.TrueForAll(host => host.Server.State.Includes(write)));
    }

    /// <summary>How the restores under faults have ended, where hosts have crashed, and any broken rule.</summary>
    internal sealed record Result(
        int Seed, List<RequestOutcome> Outcomes, IReadOnlyList<HostStep> Crashes, string? Failure = null);
}
