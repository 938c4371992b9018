using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// The session for new commands, and its answered numbers. The cluster applies each number of a session once, so a
/// command can be sent again with the same number.
/// </summary>
/// <param name="sequenceBase">The commands of each session are numbered from this value plus one.</param>
internal sealed class SessionNumbers(long sequenceBase = 0)
{
    /// <summary>
    /// The most numbers above the lowest unanswered one. The cluster stores a limited number of answers. Within this
    /// limit it never drops an answer that a retry still needs.
    /// </summary>
    public const int MaxInUse = 30_000;

    private readonly HashSet<long> _answeredAhead = [];
    private long _lastTaken;
    private TimeSpan _usedAt;

    /// <summary>The session's id, or 0 if there is no session.</summary>
    public long Id { get; private set; }

    /// <summary>Whether commands can get a number now.</summary>
    public bool IsOpen => Id != 0 && !IsOpening;

    /// <summary>Whether a new session is requested and not open yet.</summary>
    public bool IsOpening { get; private set; }

    /// <summary>All lower numbers of the session are answered.</summary>
    public long Acknowledged { get; private set; } = sequenceBase + 1;

    /// <summary>
    /// Whether the next command needs a new session: there is none, it has been idle for so long that the cluster may
    /// end it soon, or too many of its numbers are unanswered.
    /// </summary>
    public bool IsOver(TimeSpan now, TimeSpan idleLimit) =>
        Id == 0 || now - _usedAt >= idleLimit || _lastTaken - Acknowledged >= MaxInUse;

    /// <summary>Whether no command has got a number after this one.</summary>
    public bool IsLatest(ClientCommand command) => command.Session == Id && command.Sequence == _lastTaken;

    /// <summary>Records that a new session is requested.</summary>
    public void BeginOpening() => IsOpening = true;

    /// <summary>Records that no caller waits for the new session any more.</summary>
    public void CancelOpening() => IsOpening = false;

    /// <summary>Records that the new session is open. Its numbers start again.</summary>
    public void Opened(long id, TimeSpan now)
    {
        (Id, IsOpening, _usedAt) = (id, false, now);
        (_lastTaken, Acknowledged) = (sequenceBase, sequenceBase + 1);
        _answeredAhead.Clear();
    }

    /// <summary>Records that the cluster has ended a session.</summary>
    public void Lost(long session)
    {
        if (session == Id)
            Id = 0;
    }

    /// <summary>
    /// Gives a command the next number if it has none, and adds up to which number all answers have arrived.
    /// </summary>
    public ClientCommand Number(ClientCommand command)
    {
        if (command.Session == 0)
            return command with { Session = Id, Sequence = ++_lastTaken, Acknowledged = Acknowledged };
        return command.Session == Id ? command with { Acknowledged = Acknowledged } : command;
    }

    /// <summary>
    /// Records that the cluster applied a command of a session. The idle time of the session starts again.
    /// </summary>
    public void Used(long session, TimeSpan now)
    {
        if (session == Id)
            _usedAt = now;
    }

    /// <summary>Records that a number is not sent again: it is answered, or its caller no longer waits.</summary>
    public void Answered(long session, long number)
    {
        if (session != Id)
            return;
        _answeredAhead.Add(number);
        while (_answeredAhead.Remove(Acknowledged))
            Acknowledged++;
    }
}
