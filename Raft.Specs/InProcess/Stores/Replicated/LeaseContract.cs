using Akka.Coordination;

namespace Raft.Specs.InProcess.Stores.Replicated;

/// <summary>
/// What the split-brain resolver, a cluster singleton and sharding require of a lease. A derived class creates the
/// leases.
/// </summary>
public abstract class LeaseContract
{
    /// <summary>The limit of each wait. A wait ends as soon as its condition holds.</summary>
    protected static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task A_lease_has_at_most_one_owner()
    {
        var (ana, bob) = (LeaseOf("one", "ana"), LeaseOf("one", "bob"));

        Assert.False(ana.CheckLease());
        Assert.True(await ana.Acquire());
        Assert.False(await bob.Acquire());

        Assert.True(ana.CheckLease());
        Assert.False(bob.CheckLease());
    }

    [Fact]
    public async Task A_released_lease_is_free_immediately()
    {
        var (ana, bob) = (LeaseOf("free", "ana"), LeaseOf("free", "bob"));
        Assert.True(await ana.Acquire());

        Assert.True(await ana.Release());

        Assert.False(ana.CheckLease());
        Assert.True(await bob.Acquire());
    }

    [Fact]
    public async Task The_owner_can_acquire_the_lease_again_and_so_can_a_new_process_with_the_same_name()
    {
        var lease = LeaseOf("again", "ana");
        Assert.True(await lease.Acquire());

        Assert.True(await lease.Acquire());
        Assert.True(await LeaseOf("again", "ana").Acquire());
    }

    [Fact]
    public async Task Leases_with_different_names_are_independent()
    {
        Assert.True(await LeaseOf("left", "ana").Acquire());
        Assert.True(await LeaseOf("right", "bob").Acquire());
    }

    [Fact]
    public async Task A_release_by_a_node_that_is_not_the_owner_changes_nothing()
    {
        var (ana, bob) = (LeaseOf("mine", "ana"), LeaseOf("mine", "bob"));
        Assert.True(await ana.Acquire());

        Assert.True(await bob.Release());

        Assert.False(await bob.Acquire());
        Assert.True(ana.CheckLease());
    }

    [Fact]
    public async Task Only_one_of_many_parallel_callers_gets_the_lock()
    {
        var all = Enumerable.Range(0, 16).Select(i => LeaseOf("race", $"owner-{i}")).ToList();

        var had = await Task.WhenAll(all.Select(lease => Task.Run(lease.Acquire)));

        Assert.Single(had, true);
        Assert.Equal(had, all.Select(lease => lease.CheckLease()));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_lease_that_may_be_lost_is_not_held_and_its_owner_gets_the_reason_once()
    {
        var lease = LeaseOf("lost", "ana", runsOutSoon: true);
        var reasons = new List<Exception>();
        var lost = new TaskCompletionSource();
        Assert.True(await lease.Acquire(reason =>
        {
            reasons.Add(reason);
            Assert.False(lease.CheckLease());
            lost.SetResult();
        }));

        await using (LoseContact())
        {
            await lost.Task.WaitAsync(MaxWait);
            Assert.False(lease.CheckLease());
            await Assert.ThrowsAnyAsync<LeaseException>(lease.Acquire);
        }

        Assert.True(await lease.Acquire());
        Assert.IsAssignableFrom<LeaseException>(Assert.Single(reasons));
    }

    [Fact]
    public async Task A_release_does_not_count_as_a_loss()
    {
        var lease = LeaseOf("quiet", "ana");
        var lost = false;
        Assert.True(await lease.Acquire(_ => lost = true));

        await lease.Release();
        Assert.True(await LeaseOf("quiet", "bob").Acquire());

        Assert.False(lost);
    }

    /// <summary>Creates a new lease object, as another process would.</summary>
    /// <param name="name">The name of the lease.</param>
    /// <param name="owner">The owner that acquires it.</param>
    /// <param name="runsOutSoon">
    /// Whether the lease ends within seconds without contact to the group, and not within minutes.
    /// </param>
    protected abstract Lease LeaseOf(string name, string owner, bool runsOutSoon = false);

    /// <summary>
    /// Separates the owners from the group that stores the leases. Disposing ends this, and waits until the group
    /// answers again.
    /// </summary>
    protected abstract IAsyncDisposable LoseContact();
}
