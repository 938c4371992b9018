using System.Buffers.Binary;
using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Makes sure that each command is applied once (§6.3 of the thesis). It stores the answers of each session, so that a
/// repeated command gets its first answer and is not applied again. It is part of the replicated state: only entries of
/// the log change it, and its time is the cluster's clock.
/// </summary>
internal sealed class Sessions
{
    /// <summary>
    /// The most open sessions. If there is one more, the session with the longest idle time ends. All nodes must have
    /// the same limit, so it is not a setting.
    /// </summary>
    public const int MaxSessions = 4096;

    /// <summary>
    /// The most bytes of stored answers, for all sessions together. Above this limit the oldest answers are dropped.
    /// All nodes must have the same limit, so it is not a setting.
    /// </summary>
    public const long MaxAnswerBytes = 8 << 20;

    /// <summary>The size of an answer without its result, in bytes: approximately its memory.</summary>
    public const int AnswerOverhead = 128;

    private const int SessionOverhead = 384, MostSpareNodes = 256;

    private readonly Dictionary<long, Session> _sessions = [];
    private readonly LinkedList<Session> _byUse = new();            // longest idle time first
    private readonly LinkedList<StoredAnswer> _byAge = new();       // the oldest answer first
    private readonly Stack<LinkedListNode<StoredAnswer>> _spare = [];   // each batch drops the answers of the last
    private long _answerBytes;

    /// <summary>The number of open sessions.</summary>
    public int Count => _sessions.Count;

    /// <summary>The approximate memory of all sessions.</summary>
    public long Bytes => _answerBytes + (Count * SessionOverhead);

    /// <summary>Opens a session.</summary>
    /// <param name="entry">
    /// The entry. Its payload is the idle time in milliseconds after which the session ends.
    /// </param>
    /// <param name="id">The session's id. It is the entry's position, which is unique over all epochs.</param>
    public void Open(LogEntry entry, long id)
    {
        Expire(entry.ClockMs);
        if (_sessions.Count >= MaxSessions)
            End(_byUse.First!.Value);
        Add(new Session(id, IdleLimitMs(entry.Payload.Span)) { UsedAtMs = entry.ClockMs });
    }

    /// <summary>
    /// Checks a command before it is applied. Returns its first answer if it was applied before, a refusal if it must
    /// not be applied, or null if the state machine must apply it.
    /// </summary>
    public CommandAnswer? Find(LogEntry entry)
    {
        // A client releases an answer by acknowledging a higher number. None is higher than this one, so its answer
        // would stay for ever.
        if (entry.Sequence == long.MaxValue)
            return new CommandAnswer.Refused($"the number of a command must be below {long.MaxValue}");
        Expire(entry.ClockMs);
        if (_sessions.TryGetValue(entry.Session, out var session) && session.IsOver(entry.ClockMs))
            End(session);                       // Expire stops at the first open session
        if (!_sessions.TryGetValue(entry.Session, out session))
            return new CommandAnswer.NoSession(
                $"session {entry.Session} does not exist: it was never opened, or it has expired");
        if (session.Place != _byUse.Last)
        {
            _byUse.Remove(session.Place);
            _byUse.AddLast(session.Place);
        }

        session.UsedAtMs = entry.ClockMs;
        DropAnswers(session, entry.Acknowledged);
        if (session.Answers.TryGetValue(entry.Sequence, out var known))
            return known.Value.ToAnswer();
        return entry.Sequence < session.DroppedBelow
            ? new CommandAnswer.Forgotten(
                $"command {entry.Sequence} of session {entry.Session} was applied before, and "
                + "the session no longer has the response")
            : null;
    }

    /// <summary>Stores the first answer to a command: the result or the failure of the state machine.</summary>
    /// <param name="entry">The command's entry.</param>
    /// <param name="answer">Its answer.</param>
    /// <param name="keepsKind">Whether all nodes can read an image with the kind of a failure.</param>
    public void Store(LogEntry entry, CommandAnswer answer, bool keepsKind = false)
    {
        var stored = StoredAnswer.Of(_sessions[entry.Session], entry.Sequence, answer);
        Store(keepsKind ? stored with { Kind = answer.FailureDetails } : stored);
        // This depends only on replicated state, so a node that was restored from an image drops the same answers.
        while (_answerBytes > MaxAnswerBytes)
            DropAnswers(_byAge.First!.Value.Session, _byAge.First.Value.Sequence + 1);
    }

    /// <summary>
    /// Updates the sessions as if they had stored an answer above the size limit, which is evicted at once. A node that
    /// had no memory for the real answer thus ends up with the same sessions as the others.
    /// </summary>
    public void Overflow(LogEntry entry) => Store(entry, new CommandAnswer.Committed(0, 0, new byte[MaxAnswerBytes]));

    private void Store(StoredAnswer answer)
    {
        var node = _spare.TryPop(out var used) ? used : new(default);
        node.Value = answer;
        _byAge.AddLast(answer.Session.Answers[answer.Sequence] = node);
        _answerBytes += SizeOf(answer);
    }

    private void DropAnswers(Session session, long below)
    {
        // Usually the numbers have no gaps. Then this needs no search.
        while (session.DroppedBelow < below && Drop(session, session.DroppedBelow))
            session.DroppedBelow++;
        if (below <= session.DroppedBelow)
            return;
        session.DroppedBelow = below;
        foreach (var sequence in session.Answers.Keys)
        {
            // No LINQ here: its closure would be allocated on every call of this method, even one that returns early.
            if (sequence < below)
                Drop(session, sequence);
        }
    }

    private bool Drop(Session session, long sequence)
    {
        if (!session.Answers.Remove(sequence, out var dropped))
            return false;
        _byAge.Remove(dropped);
        _answerBytes -= SizeOf(dropped.Value);
        dropped.Value = default;
        if (_spare.Count < MostSpareNodes)
            _spare.Push(dropped);
        return true;
    }

    private static long SizeOf(StoredAnswer answer) => answer.Result.Length + AnswerOverhead;

    /// <summary>Writes all sessions. The bytes are the same on every node.</summary>
    public void WriteTo(BinaryWriter writer)
    {
        Span<byte> head = stackalloc byte[28];
        writer.Write(_sessions.Count);
        foreach (var session in _byUse)
        {
            writer.Write(session.Id);
            writer.Write(session.IdleLimitMs);
            writer.Write(session.UsedAtMs);
            writer.Write(session.DroppedBelow);
            writer.Write(session.Answers.Count);
            foreach (var answer in session.Answers.Values.Select(node => node.Value).OrderBy(answer => answer.Sequence))
            {
                BinaryPrimitives.WriteInt64LittleEndian(head, answer.Sequence);
                BinaryPrimitives.WriteInt64LittleEndian(head[8..], answer.Index);
                BinaryPrimitives.WriteInt64LittleEndian(head[16..], answer.Term);
                var written = answer.Written;
                var length = written.Length;
                BinaryPrimitives.WriteInt32LittleEndian(head[24..], answer.IsFailure ? ~length : length);
                writer.Write(head);
                writer.Write(written.Span);
            }
        }
    }

    /// <summary>Reads what <see cref="WriteTo"/> wrote.</summary>
    public static Sessions ReadFrom(BinaryReader reader)
    {
        var sessions = new Sessions();
        var stored = new List<StoredAnswer>();
        for (var left = reader.ReadInt32(); left > 0; left--)
        {
            var session = new Session(reader.ReadInt64(), reader.ReadInt64()) { UsedAtMs = reader.ReadInt64() };
            session.DroppedBelow = reader.ReadInt64();
            for (var answers = reader.ReadInt32(); answers > 0; answers--)
            {
                var sequence = reader.ReadInt64();
                var (index, term, length) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt32());
                var result = reader.ReadBytes(length < 0 ? ~length : length);
                stored.Add(new StoredAnswer(session, sequence, index, term, result, IsFailure: length < 0).Split());
            }

            sessions.Add(session);
        }

        foreach (var answer in stored.OrderBy(answer => answer.Index))
            sessions.Store(answer);
        return sessions;
    }

    /// <summary>The payload of an entry that opens a session.</summary>
    public static byte[] OpeningPayload(TimeSpan idleLimit) => BitConverter.GetBytes((long)idleLimit.TotalMilliseconds);

    private static long IdleLimitMs(ReadOnlySpan<byte> payload) =>
        payload.Length == sizeof(long)
            ? BinaryPrimitives.ReadInt64LittleEndian(payload)
            : long.MaxValue;

    private void Add(Session session)
    {
        _sessions[session.Id] = session;
        session.Place = _byUse.AddLast(session);
    }

    private void End(Session session)
    {
        _sessions.Remove(session.Id);
        _byUse.Remove(session.Place);
        DropAnswers(session, long.MaxValue);
    }

    private void Expire(long clockMs)
    {
        while (_byUse.First is { } longest && longest.Value.IsOver(clockMs))
            End(longest.Value);
    }

    /// <summary>The stored answer to a command.</summary>
    private readonly record struct StoredAnswer(
        Session Session, long Sequence, long Index, long Term, ReadOnlyMemory<byte> Result, bool IsFailure)
    {
        /// <summary>Begins a failure that has a kind. UTF-8 has no such byte, so no reason begins with it.</summary>
        private const byte HasKind = 0xFF;

        /// <summary>It does not count in the size, so a release that changes a code evicts the same answers.</summary>
        public FailureDetails? Kind { get; init; }

        /// <summary>The result as an image has it.</summary>
        public ReadOnlyMemory<byte> Written =>
            Kind is null ? Result : new CompactWriter().Byte(HasKind).Blob(Kind.Write().Span).Blob(Result.Span).Written;

        /// <summary>The answer whose <see cref="Written"/> is this one's result.</summary>
        public StoredAnswer Split()
        {
            if (!IsFailure || Result.Span is not [HasKind, ..])
                return this;
            var from = new CompactReader(Result[1..]);
            return this with { Kind = FailureDetails.Read(from.Blob()), Result = from.Blob() };
        }

        public static StoredAnswer Of(Session session, long sequence, CommandAnswer answer) => answer switch
        {
            CommandAnswer.Committed done => new(session, sequence, done.Index, done.Term, done.Result, false),
            CommandAnswer.Failed failed => new(
                session, sequence, failed.Index, failed.Term, Encoding.UTF8.GetBytes(failed.Reason), true),
            _ => throw new ArgumentException($"this is not a state machine's answer: {answer}", nameof(answer)),
        };

        public CommandAnswer ToAnswer() => IsFailure
            ? new CommandAnswer.Failed(Index, Term, Encoding.UTF8.GetString(Result.Span)) { FailureDetails = Kind }
            : new CommandAnswer.Committed(Index, Term, Result);
    }

    private sealed class Session(long id, long idleLimitMs)
    {
        public long Id => id;

        public long IdleLimitMs => idleLimitMs;

        public long UsedAtMs { get; set; }

        public long DroppedBelow { get; set; }

        /// <summary>The stored answers by the number of their command. The values are their places by age.</summary>
        public Dictionary<long, LinkedListNode<StoredAnswer>> Answers { get; } = [];

        public LinkedListNode<Session> Place { get; set; } = null!;

        public bool IsOver(long clockMs) => clockMs - UsedAtMs > IdleLimitMs;
    }
}
