namespace Raft.Actors.Driver;

/// <summary>How soon a client sends a request again. Normally that is after <paramref name="overdue"/>.</summary>
internal sealed class RetryPace(TimeSpan overdue)
{
    // The factor by which retries speed up after a broken connection.
    private const int Hurry = 8;

    // If the unanswered commands together exceed this size, they are not resent over a slow link.
    private const int LargeBytes = 16 << 10;

    // The pause before a refused request is sent again. It doubles after each refusal, up to eight times this value.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    private TimeSpan _hurryUntil;
    private TimeSpan _slowUntil;

    public static TimeSpan PauseAfter(int refusals) => Pause * (1 << Math.Min(refusals, 3));

    public TimeSpan OverdueAt(TimeSpan now) => now < _hurryUntil ? overdue / Hurry : overdue;

    public void SuspectLeader(TimeSpan now) => _hurryUntil = now + overdue;

    /// <summary>
    /// A large message is crossing a slow link. For a moment, large commands are not resent: the copies would only
    /// queue behind the originals, and the leader would replicate both.
    /// </summary>
    public void LinkIsSlow(TimeSpan now) => _slowUntil = now + Consensus.Contact.LongestStall;

    public bool IsCongested(IEnumerable<PendingCall> calls, TimeSpan now)
    {
        var bytes = 0L;
        return now < _slowUntil && calls.Any(call => (bytes += call.BytesInDoubt) > LargeBytes);
    }
}
