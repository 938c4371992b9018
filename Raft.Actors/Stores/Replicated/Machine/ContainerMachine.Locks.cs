using static Raft.Actors.Replicated.ContainerCommand;

namespace Raft.Actors.Replicated;

// The rules of locks. A lock has one owner at a time, expires by the cluster's clock, and has a queue of waiting
// owners.
public sealed partial class ContainerMachine
{
    private ContainerFrame ApplyToLock(ContainerCommand command, long index) => command switch
    {
        Acquire acquire => OnLock(acquire, index, old => Take(acquire, old, acquire.Owner, acquire.ForMs, index)),
        AcquireOrWait wait => OnLock(wait, index, old => Wait(wait, old, index)),
        Renew renew => OnLock(renew, index, old => Keep(renew, old, index)),
        RenewAll all => ContainerFrame.Done([.. all.Renewals.Select(one => IsRenewed(one, index) ? 1L : 0L)]),
        Release release => OnLock(release, index, old =>
            IsHeldBy(old, release.Owner, release.Token) ? Free(release, old!, index) : ContainerFrame.Done(0)),
        ReleaseOrLeave leave => OnLock(leave, index, old => Leave(leave, old, index)),
        _ => throw new InvalidOperationException($"{command.GetType().Name} is not a command for locks"),
    };

    /// <summary>
    /// Handles a command for a lock. If the lock has expired, the first owner in the queue gets it before the command
    /// is handled.
    /// </summary>
    private ContainerFrame OnLock(
        ContainerCommand command, long index, Func<LockContainer?, ContainerFrame> answer) =>
        On<LockContainer>(command, old =>
        {
            if (old is null || IsHeld(old) || NextOwner(old, index) is not { } next)
                return answer(old);
            Write(command, next);
            return answer(next);
        });

    private LockWaiter? FirstInQueue(LockContainer free) => free.Queue.Find(waiter => waiter.UntilMs > _clockMs);

    // The first owner in the queue gets the lock until its place would expire. It sends another request before that.
    private LockContainer? NextOwner(LockContainer free, long index) => FirstInQueue(free) is { } first
        ? new LockContainer(
            index, first.Owner, index, first.UntilMs,
            free.Queue.RemoveRange(0, free.Queue.IndexOf(first) + 1))
        : null;

    private ContainerFrame Free(ContainerCommand command, LockContainer old, long index)
    {
        if (NextOwner(old, index) is not { } next)
            return Drop(command, old);
        Write(command, next);
        return ContainerFrame.Done(1);
    }

    private ContainerFrame Take(ContainerCommand command, LockContainer? old, string owner, long forMs, long index)
    {
        if (LockProblem(owner, forMs) is { } problem)
            return ContainerFrame.Refused(problem);
        if (IsHeld(old) && old!.Owner != owner)
            return Holder(old) with { Numbers = [0, old.Token, old.UntilMs - _clockMs] };
        // An owner may send its request again, for example after a lost answer. It keeps the token and the time that it
        // has.
        var held = IsHeld(old) ? old! : new LockContainer(index, owner, index, 0, []);
        var answer = Write(
            command, held with { WrittenAt = index, UntilMs = Math.Max(held.UntilMs, _clockMs + forMs) });
        return answer.Op == ContainerOp.Done ? ContainerFrame.Done(1, held.Token) : answer;
    }

    private ContainerFrame Wait(AcquireOrWait command, LockContainer? old, long index)
    {
        var answer = LockProblem(command.Owner, command.WaitMs) is { } problem
            ? ContainerFrame.Refused(problem)
            : Take(command, old, command.Owner, command.ForMs, index);
        if (answer is not { Op: ContainerOp.Done, Numbers: [0, ..] })
            return answer;
        var place = old!.Queue.FindIndex(waiter => waiter.Owner == command.Owner);
        // Owners that crashed leave their places. These stay until the queue is full.
        if (place < 0 && old.Queue.Count >= ContainerLimits.MaxWaiters)
            old = old with { Queue = old.Queue.RemoveAll(waiter => waiter.UntilMs <= _clockMs) };
        if (place < 0 && old.Queue.Count >= ContainerLimits.MaxWaiters)
            return ContainerFrame.Refused($"{ContainerLimits.MaxWaiters} owners wait for {command.Name} already");
        var mine = new LockWaiter(command.Owner, _clockMs + command.WaitMs);
        Write(command, old with { Queue = place < 0 ? old.Queue.Add(mine) : old.Queue.SetItem(place, mine) });
        return answer;
    }

    private ContainerFrame Leave(ReleaseOrLeave command, LockContainer? old, long index)
    {
        if (old is null)
            return ContainerFrame.Done(0);
        if (IsHeld(old) && old.Owner == command.Owner)
            return Free(command, old, index);
        Write(command, old with { Queue = old.Queue.RemoveAll(waiter => waiter.Owner == command.Owner) });
        return ContainerFrame.Done(0);
    }

    private ContainerFrame Keep(Renew command, LockContainer? old, long index)
    {
        if (LockProblem(command.Owner, command.ForMs) is { } problem)
            return ContainerFrame.Refused(problem);
        if (!IsHeldBy(old, command.Owner, command.Token))
            return ContainerFrame.Done(0);
        // A renewal with a shorter time must not shorten the time that the owner has.
        Write(command, old! with { WrittenAt = index, UntilMs = Math.Max(old.UntilMs, _clockMs + command.ForMs) });
        return ContainerFrame.Done(1, command.Token);
    }

    // A batch must have only renewals, because nested batches could exhaust the stack.
    private bool IsRenewed(ReadOnlyMemory<byte> bytes, long index) =>
        ContainerFrame.Read(bytes, out _) is { } frame && ContainerCommand.Of(frame) is Renew renewal
        && Apply(renewal, index) is { Op: ContainerOp.Done, WasDone: true };

    private bool IsHeld(LockContainer? held) => held is not null && held.UntilMs > _clockMs;

    private bool IsHeldBy(LockContainer? held, string owner, long token) =>
        IsHeld(held) && held!.Owner == owner && held.Token == token;

    private ContainerFrame Holder(LockContainer? held) => IsHeld(held)
        ? new ContainerFrame(ContainerOp.Done, held!.Owner, [1, held.Token, held.UntilMs - _clockMs], [])
        : ContainerFrame.Done(0);

    private static string? LockProblem(string owner, long forMs) =>
        forMs < ContainerLimits.MinLockTime.TotalMilliseconds || forMs > ContainerLimits.MaxLockTime.TotalMilliseconds
            ? $"a lock lasts from {ContainerLimits.MinLockTime.TotalMilliseconds:0} ms "
                + $"to {ContainerLimits.MaxLockTime.TotalDays:0} day"
            : ContainerLimits.OwnerProblem(owner);
}
