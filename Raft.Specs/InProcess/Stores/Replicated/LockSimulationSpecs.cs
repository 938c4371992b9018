using Raft.Actors.Replicated;
using Raft.Testing;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Stores.Replicated;

/// <summary>
/// The real lock client on three nodes in virtual time. Owners cancel their waits and releases and try again at once,
/// while the network delays, reorders and loses their requests.
/// </summary>
public sealed class LockSimulationSpecs
{
    private static readonly TimeSpan HoldFor = TimeSpan.FromSeconds(5);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, SpecRun.Size(2, 8))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void At_most_one_owner_has_a_valid_lock(int seed)
    {
        using var cluster = Start(seed);
        var random = new Random(seed);
        cluster.World.Network.Faults = new LinkFaults
        {
            MaxDelay = TimeSpan.FromMilliseconds(60),
            Loss = 0.1,
            Reorders = true,
        };
        var owners = cluster.Nodes.Select(node => new Contender(node, random)).ToList();
        var work = owners.ConvertAll(owner => cluster.Start(() => owner.Run(attempts: 100)));

        cluster.AdvanceUntil(
            () => owners.Count(owner => owner.IsValid) > 1 || work.TrueForAll(task => task.IsCompleted),
            TimeSpan.FromMinutes(10));

        Assert.InRange(owners.Count(owner => owner.IsValid), 0, 1);
        // The run has had both holds and attempts that failed.
        Assert.InRange(work.Sum(task => cluster.Wait(task)), 5, 290);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_clean_up_that_was_lost_once_does_not_free_the_next_hold(bool isRelease)
    {
        using var cluster = Start(seed: 1);
        var leader = cluster.WaitForLeader();
        var own = cluster.Nodes.First(node => node != leader);
        var first = cluster.Wait(cluster.Start(() => Door(own).Acquire()));
        if (!isRelease)
            cluster.Wait(cluster.Start(() => first.Release()));
        cluster.Isolate(own);
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(10), own.Time);
        _ = cluster.Start<Task>(() => isRelease ? first.Release() : Door(own).Acquire(cancel: limit.Token));
        cluster.Advance(TimeSpan.FromMilliseconds(50));
        cluster.Heal();

        var next = cluster.Wait(cluster.Start(() => Door(own).Acquire()));
        cluster.Advance(TimeSpan.FromSeconds(4));

        Assert.True(next.IsValid);
        Assert.IsType<LockAnswer.Taken>(cluster.Wait(cluster.Start(() => Door(leader).TryAcquire(HoldFor))).Value);
    }

    [Fact]
    public void A_cancelled_wait_leaves_an_earlier_grant_alone()
    {
        using var cluster = Start(seed: 1);
        var (door, rival) = (Door(cluster.Nodes[0]), Door(cluster.Nodes[1]));
        var held = Assert.IsType<LockAnswer.Held>(cluster.Wait(cluster.Start(() => door.TryAcquire(HoldFor))).Value);
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(1), cluster.Nodes[0].Time);

        Assert.ThrowsAny<OperationCanceledException>(
            () => cluster.Wait(cluster.Start(() => door.Acquire(cancel: limit.Token))));
        cluster.Advance(TimeSpan.FromSeconds(1));

        Assert.True(held.Grant.IsValid);
        Assert.IsType<LockAnswer.Taken>(cluster.Wait(cluster.Start(() => rival.TryAcquire(HoldFor))).Value);
    }

    [Fact]
    public void The_release_of_a_process_that_is_cut_off_does_not_hit_its_successor_with_the_same_name()
    {
        using var cluster = Start(seed: 1);
        var (old, hour) = (cluster.Nodes[0], TimeSpan.FromHours(1));
        var first = cluster.Wait(cluster.Start(() => Door(old).Acquire(hour)));
        cluster.Isolate(old);
        Assert.False(cluster.Wait(cluster.Start(() => first.Release()), TimeSpan.FromSeconds(6)).IsCommitted);
        var successor = new ReplicatedContainers(cluster.Nodes[1].Group().Client).Lock("door", old.Name);
        cluster.Wait(cluster.Start(() => successor.Acquire(hour)));
        cluster.Advance(TimeSpan.FromSeconds(1));

        cluster.Heal();
        cluster.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(first.Token, cluster.Wait(cluster.Start(() => successor.Holder())).Value?.Token);
    }

    private static RaftTestCluster Start(int seed)
    {
        var cluster = new RaftTestCluster(node => node.Start("locks", () => new ContainerMachine()), seed: seed);
        cluster.WaitForLeader();
        return cluster;
    }

    private static ReplicatedLock Door(TestNode node) =>
        new ReplicatedContainers(node.Group().Client).Lock("door", node.Name);

    private sealed class Contender(TestNode node, Random random)
    {
        private readonly ReplicatedLock _door = Door(node);
        private HeldLock? _held;
        private LockGrant? _grant;

        public bool IsValid => _held?.IsValid == true || _grant?.IsValid == true;

        /// <summary>Returns how often it has had the lock.</summary>
        public async Task<int> Run(int attempts)
        {
            var holds = 0;
            for (var attempt = 0; attempt < attempts; attempt++)
            {
                try
                {
                    if (await Acquire(random.Next(2) == 0 ? _door : Door(node)) is not { } release)
                        continue;
                    holds++;
                    await Task.Delay(UpTo(1000), node.Time);
                    using var limit = new CancellationTokenSource(UpTo(100), node.Time);
                    await release(limit.Token);
                }
                catch (OperationCanceledException)
                {
                    // The next attempt begins while the clean-up of this one is on its way.
                }
            }

            return holds;
        }

        private async Task<Func<CancellationToken, Task>?> Acquire(ReplicatedLock door)
        {
            using var limit = new CancellationTokenSource(UpTo(1000), node.Time);
            if (random.Next(4) > 0)
            {
                _held = await door.Acquire(HoldFor, limit.Token);
                return _held.Release;
            }

            if ((await door.TryAcquire(HoldFor, limit.Token)).Value is not LockAnswer.Held held)
                return null;
            _grant = held.Grant;
            return cancel => door.Release(held.Grant, cancel);
        }

        private TimeSpan UpTo(int ms) => TimeSpan.FromMilliseconds(1 + random.Next(ms));
    }
}
