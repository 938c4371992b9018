using System.Runtime.CompilerServices;
using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Actors.Replicated;

/// <summary>
/// Renews the locks of this process in one group, with one command for all locks, and ends the locks that may be lost.
/// <see cref="HeldLocks"/> makes the decisions.
/// </summary>
internal sealed class LockRenewer
{
    // Timers have whole milliseconds, so without this they could fire too early.
    private static readonly TimeSpan TimerStep = TimeSpan.FromMilliseconds(1);

    private static readonly ConditionalWeakTable<RaftClient, LockRenewer> Instances = [];

    private readonly Lock _gate = new();
    private readonly HeldLocks _locks = new();
    private readonly Func<ReadOnlyMemory<byte>, TimeSpan, Task<CommandAnswer>> _execute;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private string _problem = "";

    /// <param name="execute">Replicates a command with a time limit.</param>
    /// <param name="time">The clock and the timers.</param>
    public LockRenewer(Func<ReadOnlyMemory<byte>, TimeSpan, Task<CommandAnswer>> execute, TimeProvider time)
    {
        (_execute, _time) = (execute, time);
        // Otherwise all renewals would belong to the request, and to its trace, that used the first lock.
        using var apart = ExecutionContext.SuppressFlow();
        _timer = time.CreateTimer(_ => Turn(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The clock and the timers.</summary>
    public TimeProvider Time => _time;

    /// <summary>The owners that use this client.</summary>
    public LockOwners Owners { get; } = new();

    /// <summary>The time, on a monotonic clock.</summary>
    public TimeSpan Now => _time.GetElapsedTime(0);

    /// <summary>Returns the instance of a client. All users of the client have the same one.</summary>
    public static LockRenewer Of(RaftClient client) => Instances.GetValue(client, static one =>
        new LockRenewer((command, timeout) => one.Execute(command, timeout), one.Time));

    /// <summary>Starts to renew a lock.</summary>
    public void Add(HeldLock held)
    {
        lock (_gate)
            _locks.Add(held, Now);
        Turn();
    }

    /// <summary>Stops renewing a released lock. If its owner acquired it several times, all of them end.</summary>
    public void Remove(HeldLock held)
    {
        List<HeldLock> same;
        lock (_gate)
            same = _locks.Remove(held);
        EndReleased(same);
    }

    /// <summary>Stops renewing all locks with a name that an owner has in this process. They end.</summary>
    public void Remove(string name, string owner)
    {
        List<HeldLock> same;
        lock (_gate)
            same = _locks.Remove(name, owner);
        EndReleased(same);
    }

    private static void EndReleased(List<HeldLock> locks) =>
        locks.ForEach(one => one.Lose($"another caller with the owner's name {one.Owner} released {one.Name}"));

    private void Turn()
    {
        List<HeldLock> lost;
        IReadOnlyList<HeldLock> due;
        string problem;
        lock (_gate)
        {
            (lost, due, problem) = (_locks.TakeLost(Now), _locks.TakeDue(Now), _problem);
            if (_locks.WakeAt is { } at)
                _timer.Change(Max(at - Now, TimeSpan.Zero) + TimerStep, Timeout.InfiniteTimeSpan);
        }

        foreach (var one in lost)
            one.Lose($"{one.Name} was not renewed in time{problem}");
        if (due.Count > 0)
            _ = Renew(due);
    }

    /// <summary>The numbers in the answer to a renewal, or null if its outcome is unknown.</summary>
    private static IReadOnlyList<long>? NumbersIn(CommandAnswer outcome, int count) =>
        outcome is CommandAnswer.Committed done
        && ContainerFrame.Read(done.Result, out _) is { Op: ContainerOp.Done, Numbers: var numbers }
        && numbers.Count == count
            ? numbers
            : null;

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private async Task Renew(IReadOnlyList<HeldLock> batch)
    {
        var askedAt = Now;
        var command = new ContainerCommand.RenewAll([.. batch.Select(one => one.Renewal)]);
        var timeout = batch.Min(one => one.RenewEvery);
        var outcome = await _execute(command.ToBytes(), timeout).ConfigureAwait(false);
        var held = NumbersIn(outcome, batch.Count);
        List<HeldLock> lost;
        lock (_gate)
        {
            _problem = held is null ? $": {outcome}" : "";
            lost = _locks.Answered(batch, held, askedAt, Now);
        }

        foreach (var one in lost)
            one.Lose(
                $"{one.Name} expired in the cluster, or another caller with the owner's name {one.Owner} released it");
        Turn();
    }
}
