using Raft.Actors.Timing;

namespace Raft.Actors.Replicated;

/// <summary>
/// A lock that this process has acquired. It is renewed until it is released or may be lost. Dispose of it to release
/// it. This class is thread-safe.
/// </summary>
public sealed class HeldLock : IAsyncDisposable
{
    private readonly ReplicatedLock _of;
    private readonly CancellationTokenSource _ended = new();
    private volatile LockGrant _grant;

    internal HeldLock(ReplicatedLock of, LockGrant grant, TimeSpan holdFor, TimeSpan renewEvery)
    {
        (_of, _grant, HoldFor, RenewEvery) = (of, grant, holdFor, renewEvery);
        Renewal = of.RenewalOf(grant, holdFor).ToBytes();
    }

    /// <summary>The lock's name.</summary>
    public string Name => _of.Name;

    /// <summary>The lock's owner.</summary>
    public string Owner => _of.Owner;

    /// <summary>The fencing token: see <see cref="LockGrant.Token"/>. A renewal does not change it.</summary>
    public long Token => _grant.Token;

    /// <summary>
    /// Whether this owner has the lock for certain. False as soon as the lock may be lost, and after
    /// <see cref="Release"/>.
    /// </summary>
    public bool IsValid => !_ended.IsCancellationRequested && _grant.IsValid;

    /// <summary>
    /// Cancelled when the lock may be lost or is released. A timer cancels it, so it can be late in a busy process.
    /// Check <see cref="IsValid"/> before a step that must not run twice at the same time.
    /// </summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>The reason why the lock may be lost. Null if this owner has the lock or has released it.</summary>
    public string? LostBecause { get; private set; }

    /// <summary>The time after which the lock expires without a renewal.</summary>
    internal TimeSpan HoldFor { get; }

    /// <summary>The interval of renewals.</summary>
    internal TimeSpan RenewEvery { get; }

    /// <summary>The renewal command as bytes.</summary>
    internal ReadOnlyMemory<byte> Renewal { get; }

    /// <summary>The time at which it may be lost without a renewal.</summary>
    internal TimeSpan Until => _grant.Until;

    /// <summary>The time of the next renewal.</summary>
    internal TimeSpan RenewAt { get; set; }

    /// <summary>
    /// Releases the lock. This owner does not have it any more, whatever the answer is. If the outcome is unknown, the
    /// lock expires by itself.
    /// </summary>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    /// <returns>Whether this owner still had the lock.</returns>
    public Task<Client.TypedAnswer<bool>> Release(CancellationToken cancel = default)
    {
        _of.Renewer.Remove(this);
        var answer = _of.Release(_grant, cancel);       // before a callback of Ended can acquire the lock again
        _of.Renewer.Time.CancelSoon(_ended);
        return answer;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!_ended.IsCancellationRequested)
            await Release().ConfigureAwait(false);
    }

    internal void Renewed(TimeSpan askedAt) => _grant = _of.GrantOf(Token, askedAt, HoldFor).Of(_grant.Hold);

    internal void Lose(string reason)
    {
        LostBecause = reason;
        _of.Renewer.Time.CancelSoon(_ended);
    }
}
