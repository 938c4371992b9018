namespace Raft.Actors.Consensus;

/// <summary>
/// Saves messages when many reads share each round, because a round costs as much CPU as several reads. The next round
/// waits briefly for more reads, and goes only to the majority that answered the last one first. If that majority is
/// late, all followers get another round. A leader with few reads does neither.
/// </summary>
/// <param name="rounds">The leader's rounds.</param>
internal sealed class BusyRounds(Rounds rounds)
{
    private const int ManyReads = 8;

    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(1), Patience = TimeSpan.FromMilliseconds(10);

    private (int Reads, TimeSpan Until) _expected;
    private (long Round, TimeSpan Until)? _toMajority;

    /// <summary>
    /// The time at which to repeat the round with all followers, if it went only to the fastest majority and is still
    /// unconfirmed. Otherwise null.
    /// </summary>
    public TimeSpan? RepeatAt =>
        _toMajority is var (round, until) && round == rounds.Latest && rounds.Confirmed < round ? until : null;

    /// <summary>The earliest time of a round for the waiting reads. Zero means at once.</summary>
    public TimeSpan BeginAt(int waiting) => waiting >= _expected.Reads ? TimeSpan.Zero : _expected.Until;

    /// <summary>
    /// Called when a round has ended and no other is in progress. If it answered many reads, their clients will
    /// probably send more at once, so the next round waits briefly for as many.
    /// </summary>
    public void Answered(int answered, int waiting, TimeSpan now) =>
        _expected = answered < ManyReads ? default : (answered + waiting, now + MaxWait);

    /// <summary>The next round begins. Returns whether the fastest majority is enough for it.</summary>
    public bool Begins(int waiting, TimeSpan now)
    {
        var isEnough = waiting >= ManyReads && rounds.Confirmed == rounds.Latest;
        _toMajority = isEnough ? (rounds.Latest + 1, now + Patience) : null;
        return isEnough;
    }
}
