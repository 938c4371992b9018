using Raft.Actors.Consensus;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// One seed of placement: seven machines in three zones are founded, and go through a few episodes under faults. Then
/// the faults end, and the set must settle and stay at rest, with every acknowledged write on each replica.
/// </summary>
internal sealed class PlacementRun
{
    private static readonly string[] Zones = ["a", "b", "c", "a", "b", "c", "a"];

    private readonly PlacedWorld _world;
    private readonly PlacedChecks _checks;
    private readonly PlacedOperator _command;
    private readonly ClusterLife _life;

    private PlacementRun(int seed, Action<string>? trace)
    {
        // Every fifth set has no zones, so that any host can take any replica.
        _world = new(
            seed, seed % 4 == 0 ? 8 : 4, [.. Zones.Select(zone => seed % 5 == 0 ? "" : $"zone-{zone}")], trace);
        _checks = new(_world);
        _command = new(_world, _checks);
        _life = new(_world, _checks, _command);
    }

    public static Result Of(int seed, Action<string>? trace = null) =>
        OnOwnThread(() => new PlacementRun(seed, trace).Run(seed));

    /// <summary>
    /// Only without a scheduler or a synchronization context does each await go on at once, in the seed's order.
    /// </summary>
    public static T OnOwnThread<T>(Func<T> run) => Task.Factory
        .StartNew(run, default, TaskCreationOptions.LongRunning, TaskScheduler.Default).GetAwaiter().GetResult();

    private Result Run(int seed)
    {
        try
        {
            Found();
            List<Action> episodes = [.. _life.Episodes, .. new Disasters(_world, _checks, _command, _life).Episodes];
            // Consecutive seeds have each episode, and also each pair of them.
            Play(episodes[seed % episodes.Count]);
            Play(episodes[seed / episodes.Count % episodes.Count]);
            Play(_world.Pick(new FaultyReleases(_world, _checks, _life).Episodes));
            Rest();
            return new(seed, _world.Events);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            _world.Say($"failed: {failure.Message}");
            return new(
                seed, _world.Events, failure is CheckFailed or InvariantViolation ? failure.Message : $"{failure}");
        }
    }

    private void Play(Action episode)
    {
        _world.Say($"--- {episode.Method.Name}");
        _world.Events.Add(episode.Method.Name);
        episode();
    }

    private void Found()
    {
        (_world.Loss, _world.Mishap) = (_world.Pick([0, 0.02, 0.05]), _world.Pick([0, 0.02, 0.1]));
        foreach (var host in _world.Hosts.Take(PlacedWorld.Replicas + _world.Random.Next(4)))
            host.Boot();
        _world.Writes.Start();
        _world.Run(_world.UpTo(2000));
        if (_world.Happens(0.5))
        {
            var victim = _world.Pick(_world.Running);
            _world.After(_world.UpTo(2500), () => victim.Restart(withinMs: 2000));
        }

        _command.Found();
        _world.Await("the first writes", () => _checks.Shards.Any(IsUnwritten) ? "a shard has none" : null);
        _world.Run(Site.Ms(4500));

        bool IsUnwritten(int shard) => _world.Writes.LatestOf(shard).Depth == 0;
    }

    private void Rest()
    {
        (_world.Loss, _world.Mishap) = (0, 0);
        _world.Run(Site.Ms(1100));
        _life.Settle();
        var (disks, writes) = (_checks.Disks(), _checks.Shards.Select(_world.Writes.LatestOf).ToList());
        _world.Run(Site.Ms(2500));
        _life.Settle();
        if (_checks.Disks() != disks)
            throw new CheckFailed($"the set has settled, and moves again: from {disks} to {_checks.Disks()}");
        _checks.CheckSpread();
        foreach (var shard in _checks.Shards)
        {
            foreach (var voter in _checks.MembersOf(shard).Voters.Select(one => _world[one].Replicas[shard].Server))
                _world.Await(
                    $"{writes[shard]} on {voter.Id}", () => voter.State.Includes(writes[shard]) ? null : "lost", 5);
        }
    }

    /// <summary>What a seed has made happen, and any broken rule.</summary>
    internal sealed record Result(int Seed, IReadOnlyList<string> Events, string? Failure = null);
}
