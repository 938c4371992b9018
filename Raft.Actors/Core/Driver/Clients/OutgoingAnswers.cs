using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Driver;

/// <summary>
/// The answers of a node to callers on other machines. It keeps a large answer until its caller has fetched it, and
/// sends a part only on request, so parts never pile up before a connection. It uses no actor and no clock.
/// </summary>
/// <remarks>
/// <para>
/// The size of a result is unknown until its command is applied, and then it is too late to refuse it. So each request
/// in progress is charged the size of recent results. If that does not fit, the request is refused before it is
/// appended, and its client retries.
/// </para>
/// <para>
/// The limit depends on what a refusal would cost. A new request may fill the budget once if its caller still has
/// answers to fetch, and twice otherwise. A finished read may fill it twice. A finished command may fill it four times,
/// because its result cannot be computed again.
/// </para>
/// </remarks>
/// <param name="memory">The memory of the process for such answers.</param>
/// <param name="frameBytes">The largest message of this node's transport.</param>
/// <param name="random">The source of the transfers' numbers.</param>
internal sealed class OutgoingAnswers(AnswerMemory memory, int frameBytes, Random random)
{
    // The expected result size decays by one part in this many with each answer. A larger answer raises it at once.
    private const int Decay = 16;

    private readonly Dictionary<long, Kept> _byTransfer = [];
    private readonly Dictionary<object, Dictionary<long, Kept>> _byCaller = [];
    private readonly LinkedList<Kept> _byUse = new();               // the first one expires first
    private long _expectedBytes;
    private int _inProgress;

    /// <summary>The time to call <see cref="Expire"/>, or null if no answer is kept.</summary>
    public TimeSpan? DueAt => _byUse.First?.Value.UsedAt + AnswerParts.Expiry;

    /// <summary>
    /// Decides whether the node handles a request. If it does, call <see cref="Answer"/> or <see cref="Forwarded"/>.
    /// </summary>
    /// <param name="caller">Identifies the caller.</param>
    /// <param name="call">The request.</param>
    /// <returns>Null to handle it. Otherwise the answer: a refusal, or the offer that an earlier try got.</returns>
    public ClientAnswer? Admit(object caller, ClientCall call)
    {
        if (Find(caller, call) is { } kept)
            return kept.Offer;
        if (!Counts(call))
            return null;
        var needed = memory.Used + (_inProgress * _expectedBytes);
        var limit = memory.Budget * (_byCaller.ContainsKey(caller) ? 1 : 2);
        if (needed > 0 && _expectedBytes > 0 && needed + _expectedBytes > limit)
            return Requests.Refusal(call, NoRoom);
        _inProgress++;
        return null;
    }

    /// <summary>
    /// Releases the charge of an admitted request that was forwarded, since the leader answers its caller directly.
    /// </summary>
    public void Forwarded(ClientCall call) => _inProgress -= Counts(call) ? 1 : 0;

    /// <summary>Returns what to send for the answer to an admitted request. It fits into a frame.</summary>
    /// <param name="caller">Identifies the caller.</param>
    /// <param name="call">The request.</param>
    /// <param name="answer">The answer.</param>
    /// <param name="envelopeBytes">The bytes that the transport adds to a message for a caller.</param>
    /// <param name="now">The time.</param>
    public ClientAnswer Answer(
        object caller, ClientCall call, ClientAnswer answer, Func<object, int> envelopeBytes, TimeSpan now)
    {
        Forwarded(call);
        if (Counts(call))
            _expectedBytes -= (_expectedBytes + Decay - 1) / Decay;
        if (answer is BackupTaken)
        {
            BackupTaken.Release(answer);
            return new NoAnswer("a backup is only available in the process of the node");
        }

        // The session may have forgotten the result of a repeated command, and this class still has it.
        if (Find(caller, call) is { } kept)
            return kept.Offer;
        if (SizeOf(answer) <= AnswerParts.MinPartBytes)
            return answer;
        if (!ReadsParts(call))
            return InOneFrame(call, answer, frameBytes - envelopeBytes(caller));
        var partBytes = AnswerParts.PartBytes(frameBytes, call.FrameBytes);
        return SizeOf(answer) <= partBytes ? answer : Keep(caller, call, answer, partBytes, now);
    }

    /// <summary>Returns a part. Only the caller that got the offer gets it.</summary>
    public AnswerPart Fetch(object caller, FetchPart fetch, TimeSpan now)
    {
        if (Owned(caller, fetch.Transfer) is not { } kept || fetch.Offset < 0 || fetch.Offset >= kept.Bytes.Length)
            return new AnswerPart(fetch.Transfer, 0, default, IsGone: true);
        kept.UsedAt = now;
        _byUse.Remove(kept.Place);
        _byUse.AddLast(kept.Place);
        if (fetch.Offset is not { } offset)
            return new AnswerPart(fetch.Transfer, 0, default);
        var rest = kept.Bytes[(int)offset..];
        return new AnswerPart(fetch.Transfer, offset, rest[..Math.Min(rest.Length, kept.Offer.PartBytes)]);
    }

    /// <summary>Drops an answer that its caller does not need any more.</summary>
    public void Release(object caller, ReleaseAnswer release)
    {
        if (Owned(caller, release.Transfer) is { } kept)
            Drop(kept);
    }

    /// <summary>Drops the answers whose callers are silent.</summary>
    public void Expire(TimeSpan now)
    {
        while (DueAt <= now)
            Drop(_byUse.First!.Value);
    }

    /// <summary>Drops all answers, because the node stops.</summary>
    public void Clear() => Expire(TimeSpan.MaxValue);

    private string NoRoom =>
        $"large results wait for their callers, and this node has {memory.Budget} bytes for them: try again later";

    /// <summary>The writer of a log backup is no client. It fetches no parts, but asks for the next page.</summary>
    private static bool ReadsParts(ClientCall call) =>
        call is { Call: not 0, Request: not ReadLog { Stored: not null } };

    private static bool Counts(ClientCall call) => ReadsParts(call) && call.Request is ClientCommand or ClientRead;

    private static long SizeOf(ClientAnswer answer) => answer switch
    {
        CommandAnswer.Committed done => done.Result.Length,
        ReadAnswer.Value value => value.Result.Length,
        _ => PartCodec.Encode(answer).Length,
    };

    private ClientAnswer Keep(object caller, ClientCall call, ClientAnswer answer, int partBytes, TimeSpan now)
    {
        var (manifest, start, bytes) = PartCodec.Encode(answer);
        _expectedBytes = Math.Max(_expectedBytes, Counts(call) ? bytes.Length : 0);
        if (!memory.TryTake(bytes.Length, memory.Budget * (call.Request is ClientCommand ? 4 : 2)))
        {
            return answer is ReadAnswer.Value
                ? new ReadAnswer.Unavailable(NoRoom)
                : Shorten(call, answer, partBytes, "the node has no memory left for large results");
        }

        long transfer;
        do
            transfer = random.NextInt64(1, long.MaxValue);
        while (_byTransfer.ContainsKey(transfer));
        var kept = new Kept(caller, call.Call, new(transfer, manifest, start, bytes.Length, partBytes), bytes, now);
        _byTransfer[transfer] = kept;
        if (!_byCaller.TryGetValue(caller, out var own))
            _byCaller[caller] = own = [];
        own[call.Call] = kept;
        _byUse.AddLast(kept.Place);
        return kept.Offer;
    }

    private static ClientAnswer InOneFrame(ClientCall call, ClientAnswer answer, int room) => SizeOf(answer) <= room
        ? answer
        : Shorten(call, answer, room, $"a message to this caller has at most {room} bytes; a RaftClient gets "
            + "results of any size");

    /// <summary>
    /// Replaces an answer that cannot be sent by one of at most <paramref name="room"/> bytes. The replacement never
    /// misstates the outcome, and says what was left out.
    /// </summary>
    private static ClientAnswer Shorten(ClientCall call, ClientAnswer answer, int room, string why)
    {
        // These are the answers that an actor which sends a plain request expects.
        var isPlain = call.Call == 0;
        switch (answer)
        {
            case CommandAnswer.Committed done:
                var applied = $"the command was applied at index {done.Index}, but its result of "
                    + $"{done.Result.Length} bytes cannot be sent: {why}";
                return isPlain ? new CommandAnswer.Unknown(applied) : new CommandAnswer.Forgotten(applied);
            case ReadAnswer.Value value:
                var unsent = $"the result of {value.Result.Length} bytes cannot be sent: {why}";
                return isPlain ? new ReadAnswer.Unavailable(unsent) : new CommandAnswer.Refused(unsent);
            case CommandAnswer.Failed failed: return failed with { Reason = Cut(failed.Reason) };
            case CommandAnswer.Refused refused: return refused with { Reason = Cut(refused.Reason) };
            case LogPage { Entries.Count: > 1 } page:
                var half = page with { Entries = [.. page.Entries.Take(page.Entries.Count / 2)] };
                return SizeOf(half) <= room ? half : Shorten(call, half, room, why);
            default: return PendingCall.OutcomeUnknown(call.Request, $"the response cannot be sent: {why}");
        }
    }

    private static string Cut(string reason)
    {
        const int shown = 2000;                 // at most three bytes each, which fit into any frame
        if (reason.Length <= shown)
            return reason;
        return $"{reason[..(char.IsHighSurrogate(reason[shown - 1]) ? shown - 1 : shown)]}... "
            + $"(the beginning of {reason.Length} characters)";
    }

    private Kept? Find(object caller, ClientCall call) =>
        _byCaller.Count > 0 && _byCaller.TryGetValue(caller, out var own) ? own.GetValueOrDefault(call.Call) : null;

    private Kept? Owned(object caller, long transfer) =>
        _byTransfer.TryGetValue(transfer, out var kept) && kept.Caller.Equals(caller) ? kept : null;

    private void Drop(Kept kept)
    {
        _byTransfer.Remove(kept.Offer.Transfer);
        var own = _byCaller[kept.Caller];
        own.Remove(kept.Call);
        if (own.Count == 0)
            _byCaller.Remove(kept.Caller);
        _byUse.Remove(kept.Place);
        memory.Return(kept.Bytes.Length);
    }

    private sealed class Kept
    {
        public Kept(object caller, long call, AnswerOffer offer, ReadOnlyMemory<byte> bytes, TimeSpan now) =>
            (Caller, Call, Offer, Bytes, UsedAt, Place) = (caller, call, offer, bytes, now, new(this));

        public object Caller { get; }

        public long Call { get; }

        public AnswerOffer Offer { get; }

        public ReadOnlyMemory<byte> Bytes { get; }

        public TimeSpan UsedAt { get; set; }

        public LinkedListNode<Kept> Place { get; }
    }
}
