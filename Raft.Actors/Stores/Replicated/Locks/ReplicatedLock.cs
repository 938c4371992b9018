using Raft.Actors.Client;
using Raft.Actors.Protocol;
using static Raft.Actors.Replicated.ContainerClient;

namespace Raft.Actors.Replicated;

/// <summary>
/// A lock that expires without renewals. It expires by the cluster's clock, so all nodes agree. The owner measures the
/// time from the start of its request, so it stops using the lock before the lock expires. Give the token to the
/// protected resource: a request with a lower token than an earlier one is from an owner that has lost the lock.
/// </summary>
public sealed class ReplicatedLock
{
    /// <summary>The default time after which the lock expires without a renewal.</summary>
    private static readonly TimeSpan DefaultHoldFor = TimeSpan.FromSeconds(20);

    // The time after which a place in the queue expires without another request. If the first owner in the queue has
    // crashed, no other owner can acquire the lock during this time.
    private static readonly TimeSpan PlaceTime = TimeSpan.FromSeconds(6);

    // The interval at which a waiting owner reads the lock's owner. A read needs no log entry.
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(200);

    private const int ReadsPerRequest = 10;

    private readonly ContainerClient _client;
    private readonly double _maxClockDrift;

    internal ReplicatedLock(ContainerClient client, string name, string owner, double maxClockDrift)
    {
        (_client, Name, Owner, _maxClockDrift) = (client, name, owner, maxClockDrift);
        State = Renewer.Owners.Of(name, owner);
    }

    /// <summary>The name.</summary>
    public string Name { get; }

    /// <summary>The owner's name.</summary>
    public string Owner { get; }

    /// <summary>
    /// Waits until the lock is acquired, and then renews it until it is released or may be lost. Waiting owners get the
    /// lock in the order of their requests. A problem in the cluster makes the wait longer and does not end it.
    /// </summary>
    /// <param name="holdFor">
    /// The time after which the lock expires without a renewal. The default is 20 s. Use at least several election
    /// timeouts.
    /// </param>
    /// <param name="cancel">Cancels the wait, and leaves the queue.</param>
    /// <returns>The lock. Dispose of it to release it.</returns>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    /// <exception cref="ArgumentException">The name, the owner or the time is not valid.</exception>
    /// <exception cref="InvalidOperationException">The actor system, or the group's only node, has stopped.</exception>
    public async Task<HeldLock> Acquire(TimeSpan? holdFor = null, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        try
        {
            return await WaitInQueue(holdFor ?? DefaultHoldFor, cancel).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            State.Leave(Renewer.Now, () => SendRelease(LeaveOf));
            throw;
        }
    }

    /// <summary>
    /// Acquires the lock if it is free. If this owner has it already, this extends the time and keeps the token. So it
    /// is safe to try again after an unknown outcome.
    /// </summary>
    /// <param name="time">
    /// The time after which the lock expires: <see cref="ContainerLimits.MinLockTime"/> to
    /// <see cref="ContainerLimits.MaxLockTime"/>. Use at least several seconds, so that it is longer than an election.
    /// </param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<LockAnswer>> TryAcquire(TimeSpan time, CancellationToken cancel = default) =>
        Order(new ContainerCommand.Acquire(Name, Owner, MillisecondsOf(time)), time, cancel);

    /// <summary>
    /// Extends the time of the lock. The answer is <see cref="LockAnswer.Lost"/> if this owner has lost it.
    /// </summary>
    /// <param name="grant">The grant from <see cref="TryAcquire"/>.</param>
    /// <param name="time">
    /// The new time, from now on. A time that is shorter than the remaining one has no effect.
    /// </param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<TypedAnswer<LockAnswer>> Renew(LockGrant grant, TimeSpan time, CancellationToken cancel = default) =>
        Order(RenewalOf(grant, time), time, cancel);

    /// <summary>
    /// Releases the lock. The answer's value is whether this owner still had it. If the outcome is unknown, this
    /// owner's next request for the lock waits until the release can no longer be applied.
    /// </summary>
    public Task<TypedAnswer<bool>> Release(LockGrant grant, CancellationToken cancel = default) =>
        InTime(State.Release(grant.Token, () => SendRelease(_ => ReleaseOf(grant.Token))), cancel);

    /// <summary>
    /// Reads the owner of the lock, or null if it is free. The cluster's clock advances only with commands, so the
    /// answer can have an owner whose lock has just expired.
    /// </summary>
    public Task<TypedReadAnswer<LockHolder?>> Holder(CancellationToken cancel = default) =>
        _client.Ask(new ContainerFrame(ContainerOp.Holder, Name, [], []), HolderIn, cancel);

    /// <summary>Renews the lock until it is released or may be lost.</summary>
    internal HeldLock Keep(LockGrant grant, TimeSpan holdFor, TimeSpan renewEvery)
    {
        var held = new HeldLock(this, grant, holdFor, renewEvery);
        Renewer.Add(held);
        return held;
    }

    internal LockRenewer Renewer => _client.Locks;

    /// <summary>Orders the releases and grants of this owner.</summary>
    internal LockOwner State { get; init; }

    /// <summary>Releases the lock with any token, and ends each hold that this process has with this owner.</summary>
    internal Task<TypedAnswer<bool>> ReleaseAny()
    {
        Renewer.Remove(Name, Owner);
        var answer = State.Release(LockOwner.AnyToken, () => SendRelease(token => ReleaseOf(token ?? 0)));
        return InTime(answer, CancellationToken.None);
    }

    internal ContainerCommand RenewalOf(LockGrant grant, TimeSpan time) =>
        new ContainerCommand.Renew(Name, Owner, MillisecondsOf(time), grant.Token);

    /// <summary>
    /// Creates a grant that ends before the lock expires: the cluster measures the time from a later moment, perhaps
    /// with a slower clock.
    /// </summary>
    internal LockGrant GrantOf(long token, TimeSpan askedAt, TimeSpan time) =>
        new(token, askedAt + (time * (1 - _maxClockDrift)), Renewer);

    private async Task<HeldLock> WaitInQueue(TimeSpan time, CancellationToken cancel)
    {
        var ask = new ContainerCommand.AcquireOrWait(Name, Owner, MillisecondsOf(time), MillisecondsOf(PlaceTime));
        State.BeginWait();
        try
        {
            while (true)
            {
                var answer = await Order(ask, time, cancel).ConfigureAwait(false);
                if (answer.Value is LockAnswer.Held { Grant: { IsValid: true } grant })
                    return Keep(grant, time, time / 4);
                if (answer.Outcome is CommandAnswer.Refused refused)
                    throw new ArgumentException(refused.Reason);
                if (_client.EndedBecause is { } reason)
                    throw new InvalidOperationException($"the lock {Name} cannot be acquired: {reason}");
                await WaitForTurn(cancel).ConfigureAwait(false);
            }
        }
        finally
        {
            State.EndWait();
        }
    }

    /// <summary>Waits until this owner may have the lock, or until it must renew its place in the queue.</summary>
    private async Task WaitForTurn(CancellationToken cancel)
    {
        for (var reads = 0; reads < ReadsPerRequest; reads++)
        {
            await Task.Delay(ReadInterval, Renewer.Time, cancel).ConfigureAwait(false);
            var holder = await Holder(cancel).ConfigureAwait(false);
            if (holder.IsAnswered && (holder.Value is null || holder.Value.Owner == Owner))
                return;
        }
    }

    /// <summary>Asks for a grant, after all releases of this owner: see <see cref="LockOwner"/>.</summary>
    private async Task<TypedAnswer<LockAnswer>> Order(ContainerCommand command, TimeSpan time, CancellationToken cancel)
    {
        const string reason = "the cluster has not confirmed a release of this owner yet";
        CommandAnswer late = new CommandAnswer.NotCommitted(reason);
        var since = Renewer.Now;
        while (true)
        {
            var releases = State.Releases();
            if (!await EndsInTime(releases.Answered, since, cancel).ConfigureAwait(false))
                return new(late, default);
            var askedAt = Renewer.Now;
            var answer = await _client
                .Execute(command, frame => Read(frame, askedAt, time), _client.TimeLeft(since), cancel)
                .ConfigureAwait(false);
            if (answer.Value is not LockAnswer.Held held)
                return answer;
            if (State.Accept(held.Grant, releases.Count) is { } grant)
                return new(answer.Outcome, new LockAnswer.Held(grant));
            late = new CommandAnswer.Unknown(reason);
        }
    }

    private ContainerCommand.Release ReleaseOf(long token) => new(Name, Owner, token);

    private ContainerCommand LeaveOf(long? heldToken) =>
        heldToken is { } token ? ReleaseOf(token) : new ContainerCommand.ReleaseOrLeave(Name, Owner);

    /// <summary>
    /// Sends a release until it is answered or its session has ended. That cannot be taken back, so a read goes first,
    /// and a client that is cut off sends nothing. Otherwise releases would pile up during an outage, and afterwards
    /// hit a process that has taken over the owner's name.
    /// </summary>
    /// <param name="release">Gets the token that this owner has in the cluster, or null.</param>
    private async Task<TypedAnswer<bool>> SendRelease(Func<long?, ContainerCommand> release)
    {
        var holder = await Holder().ConfigureAwait(false);
        if (!holder.IsAnswered)
            return new(new CommandAnswer.NotCommitted($"the release was not sent: {holder.Outcome}"), default);
        var command = release(holder.Value?.Owner == Owner ? holder.Value.Token : null);
        var answer = await _client
            .Execute(command, frame => frame.WasDone, Timeout.InfiniteTimeSpan, CancellationToken.None)
            .ConfigureAwait(false);
        GC.KeepAlive(State);                    // a new object with the same names must find this release
        return answer;
    }

    private async Task<TypedAnswer<bool>> InTime(Task<TypedAnswer<bool>> release, CancellationToken cancel) =>
        await EndsInTime(release, Renewer.Now, cancel).ConfigureAwait(false)
            ? await release.ConfigureAwait(false)
            : new(new CommandAnswer.Unknown("no response arrived in time"), default);

    private async Task<bool> EndsInTime(Task task, TimeSpan since, CancellationToken cancel)
    {
        try
        {
            await task.WaitAsync(_client.TimeLeft(since), Renewer.Time, cancel).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private LockAnswer Read(ContainerFrame answer, TimeSpan askedAt, TimeSpan time) => answer switch
    {
        { Numbers: [1, var token] } => new LockAnswer.Held(GrantOf(token, askedAt, time)),
        _ when HolderIn(answer) is { } other => new LockAnswer.Taken(other),
        _ => LockAnswer.Lost.Instance,
    };

    private static LockHolder? HolderIn(ContainerFrame answer) => answer is { Numbers: [_, var token, var leftMs] }
        ? new LockHolder(answer.Text, token, TimeSpan.FromMilliseconds(leftMs))
        : null;
}

/// <summary>An acquired lock.</summary>
public sealed class LockGrant
{
    private readonly LockRenewer _clock;

    internal LockGrant(long token, TimeSpan until, LockRenewer clock) => (Token, Until, _clock) = (token, until, clock);

    /// <summary>
    /// The fencing token: the position in the log at which the lock was acquired. A later owner has a higher token.
    /// Give it to the protected resource, which should refuse a lower token than it has seen.
    /// </summary>
    public long Token { get; }

    /// <summary>
    /// The remaining time for which the owner has the lock for certain, by its own clock. It is never negative,
    /// and zero after a release.
    /// </summary>
    public TimeSpan Left =>
        Hold is not { IsReleased: true } && Until - _clock.Now is { Ticks: > 0 } left ? left : TimeSpan.Zero;

    /// <summary>Whether the owner has the lock for certain.</summary>
    public bool IsValid => Left > TimeSpan.Zero;

    /// <summary>The time at which the lock may be lost, on the owner's clock.</summary>
    internal TimeSpan Until { get; }

    /// <summary>The hold whose release ends this grant, or null before its owner has accepted it.</summary>
    internal LockOwner.Hold? Hold { get; private init; }

    /// <summary>The same grant as a part of a hold.</summary>
    internal LockGrant Of(LockOwner.Hold? hold)
    {
        hold?.ExtendTo(Until);
        return new(Token, Until, _clock) { Hold = hold };
    }
}

/// <summary>The owner of a lock.</summary>
/// <param name="Owner">The owner's name.</param>
/// <param name="Token">The fencing token.</param>
/// <param name="Left">The remaining time by the cluster's clock, without a renewal.</param>
public sealed record LockHolder(string Owner, long Token, TimeSpan Left);

/// <summary>The answer to a request for a lock.</summary>
public abstract record LockAnswer
{
    private LockAnswer()
    {
    }

    /// <summary>The lock is acquired.</summary>
    /// <param name="Grant">The grant, with its time and its token.</param>
    public sealed record Held(LockGrant Grant) : LockAnswer;

    /// <summary>Another owner has the lock.</summary>
    /// <param name="By">The present owner.</param>
    public sealed record Taken(LockHolder By) : LockAnswer;

    /// <summary>The lock has expired or was released.</summary>
    public sealed record Lost : LockAnswer
    {
        /// <summary>The single instance.</summary>
        public static readonly Lost Instance = new();
    }
}
