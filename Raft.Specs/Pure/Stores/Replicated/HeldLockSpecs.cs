using System.Diagnostics;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;

namespace Raft.Specs.Pure.Stores.Replicated;

/// <summary>
/// Locks that are renewed, in virtual time. The cluster keeps a lock for ten seconds, its holder uses it for nine, and
/// renews it every three.
/// </summary>
public sealed class HeldLockSpecs
{
    private readonly LockTable _table = new();

    [Fact]
    public void A_lock_is_held_for_as_long_as_it_is_renewed()
    {
        var door = _table.Hold("door");

        _table.Pass(60);

        Assert.True(door.IsValid);
        Assert.Null(_table.Acquire("door", "bob"));
        Assert.InRange(_table.Batches.Count, 19, 20);
    }

    [Fact]
    public void A_command_that_renews_many_locks_with_long_names_stays_small()
    {
        var locks = Enumerable.Range(0, 200).Select(i => _table.Hold($"{i}".PadRight(200, 'x'))).ToList();

        _table.Pass(30);

        Assert.All(locks, one => Assert.True(one.IsValid));
        Assert.All(_table.Batches, batch => Assert.InRange(batch, 1, 40));
    }

    [Fact]
    public void Without_a_leader_it_is_lost_before_another_can_have_it_and_for_good()
    {
        var door = _table.Hold("door");
        _table.HasLeader = false;

        _table.Pass(8.9);
        Assert.True(door.IsValid);
        _table.Pass(0.1);

        Assert.False(door.IsValid);
        Assert.Null(_table.Acquire("door", "bob"));
        _table.HasLeader = true;
        _table.Pass(1);
        Assert.NotNull(_table.Acquire("door", "bob"));
        Assert.False(door.IsValid);
        Assert.Contains("there is no leader", door.LostBecause, StringComparison.Ordinal);
        Assert.True(door.Ended.IsCancellationRequested);
    }

    [Fact]
    public void A_renewal_that_fails_is_tried_again_while_there_is_time()
    {
        var door = _table.Hold("door");
        _table.HasLeader = false;
        _table.Pass(8);

        _table.HasLeader = true;
        _table.Pass(5);

        Assert.True(door.IsValid);
        Assert.Null(_table.Acquire("door", "bob"));
    }

    [Fact]
    public void The_holder_counts_from_before_it_asked()
    {
        var door = _table.Hold("door");
        _table.HoldsAnswers = true;
        _table.Pass(4);                     // renewed at 3 s

        _table.Deliver();
        _table.HasLeader = false;

        _table.Pass(7.9);
        Assert.True(door.IsValid);
        _table.Pass(0.2);                   // 3 s + 9 s have passed
        Assert.False(door.IsValid);
    }

    [Fact]
    public void An_answer_that_comes_after_the_lock_may_have_been_lost_does_not_bring_it_back()
    {
        var door = _table.Hold("door");
        _table.HoldsAnswers = true;

        _table.Pass(9.5);
        _table.Deliver();

        Assert.False(door.IsValid);
        Assert.NotNull(door.LostBecause);
    }

    [Fact]
    public void An_answer_that_comes_before_a_late_timer_does_not_renew_a_lock_that_may_have_been_lost()
    {
        var (locks, door) = (new HeldLocks(), _table.Hold("door"));
        locks.Add(door, TimeSpan.Zero);
        var until = door.Until;

        Assert.Empty(locks.Answered([door], [1], askedAt: until - TimeSpan.FromSeconds(1), now: until));

        Assert.Equal([door], locks.TakeLost(until));
    }

    [Fact]
    public void One_command_renews_all_locks_of_a_process()
    {
        for (var i = 0; i < 40; i++)
        {
            _table.Hold($"shard-{i}", every: 3 + (i % 2));
            _table.Pass(0.02);
        }

        _table.Pass(30);

        Assert.All(_table.Batches.Skip(2), batch => Assert.Equal(40, batch));
        Assert.InRange(_table.Batches.Count, 9, 12);
    }

    [Fact]
    public void Of_very_many_locks_each_is_renewed_in_time()
    {
        var all = Enumerable.Range(0, 1000).Select(i => _table.Hold($"shard-{i}")).ToList();

        _table.Pass(30);

        Assert.All(all, one => Assert.True(one.IsValid));
        Assert.Equal(256, _table.Batches.Max());
    }

    [Fact]
    public void The_first_release_ends_the_lock_for_all_callers_with_the_same_owner()
    {
        var (first, second, window) = (_table.Hold("door"), _table.Hold("door"), _table.Hold("window"));

        _table.Renewer.Remove(first);

        Assert.False(second.IsValid);
        Assert.Equal("another caller with the owner's name ana released door", second.LostBecause);
        Assert.True(window.IsValid);
    }

    [Fact]
    public void A_lock_that_the_cluster_gave_to_another_is_lost_at_the_next_renewal()
    {
        var (door, window) = (_table.Hold("door"), _table.Hold("window"));

        _table.Release("door", door.Token);
        Assert.NotNull(_table.Acquire("door", "bob"));
        _table.Pass(3.1);

        Assert.False(door.IsValid);
        Assert.Contains("released", door.LostBecause, StringComparison.Ordinal);
        Assert.True(window.IsValid);
    }

    [Fact]
    public async Task A_renewal_does_not_belong_to_the_request_that_acquired_the_first_lock()
    {
        var renewedIn = new TaskCompletionSource<Activity?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var request = new Activity("request").Start();
        var renewer = new LockRenewer(
            (_, _) =>
            {
                renewedIn.TrySetResult(Activity.Current);
                return Task.FromResult<CommandAnswer>(new CommandAnswer.NotCommitted("there is no leader"));
            },
            TimeProvider.System);
        var door = new ReplicatedLock(new ContainerClient(null!, default, null!, renewer, 0.1), "door", "ana", 0.1);
        var time = TimeSpan.FromMinutes(1);

        door.Keep(door.GrantOf(1, renewer.Now, time), time, time / 1000);

        Assert.Null(await renewedIn.Task.WaitAsync(TimeSpan.FromSeconds(20)));
    }
}
