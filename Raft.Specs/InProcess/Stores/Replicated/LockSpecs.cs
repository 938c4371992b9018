using Raft.Actors.Replicated;

namespace Raft.Specs.InProcess.Stores.Replicated;

/// <summary>The API of locks.</summary>
public sealed class LockSpecs(SharedGroup shared) : IClassFixture<SharedGroup>
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);

    [Fact]
    public async Task A_lock_has_one_owner_and_each_owner_gets_a_higher_token()
    {
        var (ana, bob) = (shared.Containers.Lock("door", "ana"), shared.Containers.Lock("door", "bob"));
        var first = Held(await ana.TryAcquire(Long));
        var refused = Assert.IsType<LockAnswer.Taken>((await bob.TryAcquire(Long)).Value);

        Assert.Equal(("ana", first.Token), (refused.By.Owner, refused.By.Token));
        Assert.True((await ana.Release(first)).Value);
        var second = Held(await bob.TryAcquire(Long));

        Assert.True(second.Token > first.Token);
        Assert.Equal("bob", (await ana.Holder()).Value!.Owner);
        Assert.False((await ana.Release(first)).Value);
    }

    [Fact]
    public async Task A_grant_is_renewed_for_as_long_as_it_is_held_and_not_after()
    {
        var window = shared.Containers.Lock("window");
        var grant = Held(await window.TryAcquire(Long));

        Assert.Equal(grant.Token, Held(await window.Renew(grant, Long)).Token);

        await window.Release(grant);
        Assert.IsType<LockAnswer.Lost>((await window.Renew(grant, Long)).Value);
        Assert.Null((await window.Holder()).Value);
    }

    [Fact]
    public async Task The_holder_releases_a_lock_before_the_cluster_does()
    {
        var gate = shared.Containers.Lock("gate");

        var grant = Held(await gate.TryAcquire(Long));

        Assert.InRange(grant.Left, TimeSpan.FromMinutes(8), TimeSpan.FromMinutes(9));
        Assert.True(grant.IsValid);
    }

    [Fact]
    public async Task A_request_without_an_owner_is_its_own_owner()
    {
        var (one, two) = (shared.Containers.Lock("lid"), shared.Containers.Lock("lid"));
        Held(await one.TryAcquire(Long));

        Assert.IsType<LockAnswer.Taken>((await two.TryAcquire(Long)).Value);
    }

    [Fact]
    public async Task The_first_waiter_gets_the_lock_when_it_is_released_and_renews_it()
    {
        var first = await shared.Containers.Lock("line", "ana").Acquire();
        var waits = shared.Containers.Lock("line", "bob").Acquire();
        Assert.IsType<LockAnswer.Taken>((await shared.Containers.Lock("line").TryAcquire(Long)).Value);

        await first.DisposeAsync();
        await using var second = await waits.WaitAsync(SharedGroup.MaxWait);

        Assert.True(second.IsValid);
        Assert.True(second.Token > first.Token);
        Assert.True(first.Ended.IsCancellationRequested);
        Assert.Null(first.LostBecause);
    }

    [Fact]
    public async Task A_cancelled_wait_leaves_the_queue()
    {
        var first = await shared.Containers.Lock("left", "ana").Acquire();
        using var cancel = new CancellationTokenSource();
        var waits = shared.Containers.Lock("left", "bob").Acquire(cancel: cancel.Token);
        Assert.IsType<LockAnswer.Taken>((await shared.Containers.Lock("left").TryAcquire(Long)).Value);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waits);
        await first.Release();

        await using var third = await shared.Containers.Lock("left", "eve").Acquire();
        Assert.Equal("eve", (await shared.Containers.Lock("left").Holder()).Value!.Owner);
    }

    [Fact]
    public async Task A_cancelled_request_does_not_release_the_lock_of_another_caller_with_the_same_owner()
    {
        await using var first = await shared.Containers.Lock("same", "ana").Acquire();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => shared.Containers.Lock("same", "ana").Acquire(cancel: new CancellationToken(canceled: true)));

        Assert.IsType<LockAnswer.Taken>((await shared.Containers.Lock("same").TryAcquire(Long)).Value);
        Assert.True(first.IsValid);
    }

    [Fact]
    public async Task A_refusal_of_the_group_ends_the_wait() =>
        await Assert.ThrowsAsync<ArgumentException>(
            () => shared.Containers.Lock("short").Acquire(TimeSpan.FromTicks(1)));

    private static LockGrant Held(Raft.Actors.Client.TypedAnswer<LockAnswer> answer) =>
        Assert.IsType<LockAnswer.Held>(answer.Value).Grant;
}
