using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Driver;

/// <summary>
/// Fetches large answers in parts, for one client. A node only offers such an answer, and keeps it until the client has
/// memory for it and asks. The answers of one node are fetched in the order of its offers. Only a small window of parts
/// is in flight at a time, which bounds the delay for heartbeats on the same connection. This class uses no actor and
/// no clock.
/// </summary>
/// <param name="memory">The memory of the process for incomplete answers.</param>
/// <param name="send">Sends a message to the node that an offer came from.</param>
internal sealed class IncomingAnswers(AnswerMemory memory, Action<object, IClientRequest> send)
{
    /// <summary>The most bytes that are requested from a node and have not arrived.</summary>
    public const int WindowBytes = 8 * AnswerParts.MaxPartBytes;

    // The wait for a part before it is requested again. It doubles, so that copies do not fill a slow connection.
    private static readonly TimeSpan FirstPatience = TimeSpan.FromMilliseconds(500);

    // How often the client sends a keep-alive for each queued answer, so that the node does not drop it.
    private static readonly TimeSpan KeepInterval = TimeSpan.FromSeconds(1);

    // How often waiting transfers check for free memory. Other clients share the budget, and do not signal when they
    // release some.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<object, Source> _sources = [];
    private readonly Dictionary<long, Transfer> _byCall = [];
    private readonly Queue<(long Call, ClientAnswer? Answer)> _ended = new();
    private TimeSpan _checkedAt;

    /// <summary>The time to call <see cref="Tick"/>, or null if there is no transfer.</summary>
    public TimeSpan? DueAt => _byCall.Count > 0 ? _checkedAt + CheckInterval : null;

    /// <summary>Whether the answer to a call is being fetched.</summary>
    public bool Has(long call) => _byCall.ContainsKey(call);

    /// <summary>Whether the node that has the answer to a call has sent something since a time.</summary>
    public bool IsAlive(long call, TimeSpan since) =>
        _byCall.TryGetValue(call, out var transfer) && transfer.Source.HeardAt > since;

    /// <summary>Takes a transfer that has ended. Its answer is null if it has failed.</summary>
    public bool TryTakeEnded(out (long Call, ClientAnswer? Answer) ended) => _ended.TryDequeue(out ended);

    /// <summary>Begins to fetch an answer. It replaces an earlier offer only if that node is silent.</summary>
    /// <param name="call">The number of the call.</param>
    /// <param name="node">Identifies the node.</param>
    /// <param name="offer">The offer.</param>
    /// <param name="now">The time.</param>
    public void Begin(long call, object node, AnswerOffer offer, TimeSpan now)
    {
        if (_sources.TryGetValue(node, out var known) && known.ByNumber.ContainsKey(offer.Transfer))
            return;                             // the answer to a repeated call
        if (!IsPossible(offer) || IsAlive(call, now - (2 * KeepInterval)))
        {
            Decline(node, offer);
            return;
        }

        Cancel(call);
        if (_byCall.Count == 0)
            _checkedAt = now;
        if (!_sources.TryGetValue(node, out var source))
            _sources[node] = source = new Source(node) { KeptAt = now };
        source.HeardAt = now;
        var transfer = _byCall[call] = source.ByNumber[offer.Transfer] = new Transfer(call, source, offer);
        source.Line.AddLast(transfer.Place);
        Fill(source, now);
    }

    /// <summary>Tells a node that nobody needs an answer.</summary>
    public void Decline(object node, AnswerOffer offer) => send(node, new ReleaseAnswer(offer.Transfer));

    /// <summary>Ends the transfer for a call, if there is one.</summary>
    public void Cancel(long call)
    {
        if (!_byCall.Remove(call, out var transfer))
            return;
        var source = transfer.Source;
        source.ByNumber.Remove(transfer.Offer.Transfer);
        source.Line.Remove(transfer.Place);
        source.Awaited -= transfer.Requested - transfer.Received;
        if (source.Line.Count == 0)
            _sources.Remove(source.Node);
        if (transfer.Bytes is not null)
            memory.Return(transfer.Offer.Length);
        Decline(source.Node, transfer.Offer);
    }

    /// <summary>Handles a part. It ignores all but the next part, with its right size, from the right node.</summary>
    public void Receive(object node, AnswerPart part, TimeSpan now)
    {
        if (!_sources.TryGetValue(node, out var source)
            || !source.ByNumber.TryGetValue(part.Transfer, out var transfer))
            return;
        source.HeardAt = now;
        if (part.IsGone)
            End(transfer, null);
        else if (part.Offset == transfer.Received && transfer.Received < transfer.Requested
            && part.Data.Length == transfer.SizeAt(part.Offset))
        {
            part.Data.CopyTo(transfer.Bytes.AsMemory(transfer.Offer.Start.Length + (int)part.Offset));
            transfer.Received += part.Data.Length;
            source.Awaited -= part.Data.Length;
            if (transfer.Place == source.Line.First)
                (source.AwaitedSince, source.Patience) = (now, FirstPatience);
            if (transfer.Received == transfer.Offer.Length)
                End(transfer, PartCodec.Decode(transfer.Offer.Manifest, transfer.Bytes!));
        }

        Fill(source, now);
    }

    /// <summary>Requests lost parts again, keeps waiting answers alive, and gives up silent nodes.</summary>
    public void Tick(TimeSpan now)
    {
        if (DueAt is not { } due || now < due)
            return;
        _checkedAt = now;
        foreach (var source in _sources.Values.ToList())
        {
            if (now - source.HeardAt >= AnswerParts.Expiry)
            {
                while (source.Line.First is { } first)
                    End(first.Value, null);
                continue;
            }

            RewindIfLost(source, now);
            if (now - source.KeptAt >= KeepInterval)
            {
                source.KeptAt = now;
                foreach (var transfer in source.Line)
                    send(source.Node, new FetchPart(transfer.Offer.Transfer, null));
            }

            Fill(source, now);
        }
    }

    private static bool IsPossible(AnswerOffer offer) =>
        offer is { Length: > 0, PartBytes: >= AnswerParts.MinPartBytes and <= AnswerParts.MaxPartBytes }
        && offer.Length <= Array.MaxLength - offer.Start.Length;

    /// <summary>
    /// Requests all outstanding parts again if the oldest one is overdue. Parts arrive in order, so the later ones
    /// cannot be used without it.
    /// </summary>
    private static void RewindIfLost(Source source, TimeSpan now)
    {
        if (source.Awaited == 0 || now - source.AwaitedSince < source.Patience)
            return;
        foreach (var transfer in source.Line.TakeWhile(transfer => transfer.Bytes is not null))
            transfer.Requested = transfer.Received;
        source.Awaited = 0;
        source.Patience = source.Patience * 2 < AnswerParts.Expiry / 4 ? source.Patience * 2 : AnswerParts.Expiry / 4;
    }

    /// <summary>Requests parts until the window is full.</summary>
    private void Fill(Source source, TimeSpan now)
    {
        for (var place = source.Line.First; place is not null && source.Awaited < WindowBytes;)
        {
            var transfer = place.Value;
            place = place.Next;
            if (transfer.Bytes is null && !Allocate(transfer))
                return;
            if (source.Awaited == 0)
                source.AwaitedSince = now;
            while (transfer.SizeAt(transfer.Requested) is > 0 and var size)
            {
                if (source.Awaited + size > WindowBytes)
                    return;
                send(source.Node, new FetchPart(transfer.Offer.Transfer, transfer.Requested));
                transfer.Requested += size;
                source.Awaited += size;
            }
        }
    }

    private bool Allocate(Transfer transfer)
    {
        var offer = transfer.Offer;
        if (!memory.TryTake(offer.Length, memory.Budget))
            return false;
        try
        {
            transfer.Bytes = GC.AllocateUninitializedArray<byte>(offer.Start.Length + (int)offer.Length);
        }
        catch (OutOfMemoryException)            // one answer must not end the other requests of the client
        {
            memory.Return(offer.Length);
            End(transfer, null);
            return false;
        }

        offer.Start.CopyTo(transfer.Bytes);
        return true;
    }

    private void End(Transfer transfer, ClientAnswer? answer)
    {
        Cancel(transfer.Call);
        _ended.Enqueue((transfer.Call, answer));
    }

    /// <summary>A node with the answers that it has offered.</summary>
    private sealed class Source(object node)
    {
        public object Node => node;

        /// <summary>Its transfers in order. Those that have memory come first.</summary>
        public LinkedList<Transfer> Line { get; } = new();

        public Dictionary<long, Transfer> ByNumber { get; } = [];

        /// <summary>The bytes that are requested and have not arrived.</summary>
        public long Awaited { get; set; }

        /// <summary>The time since which the first transfer waits for its next part.</summary>
        public TimeSpan AwaitedSince { get; set; }

        public TimeSpan Patience { get; set; } = FirstPatience;

        public TimeSpan HeardAt { get; set; }

        public TimeSpan KeptAt { get; set; }
    }

    /// <summary>An answer on its way. <c>0 &lt;= Received &lt;= Requested &lt;= Offer.Length</c>.</summary>
    private sealed class Transfer
    {
        public Transfer(long call, Source source, AnswerOffer offer) =>
            (Call, Source, Offer, Place) = (call, source, offer, new(this));

        public long Call { get; }

        public Source Source { get; }

        public AnswerOffer Offer { get; }

        public LinkedListNode<Transfer> Place { get; }

        /// <summary>Null until the first part is requested.</summary>
        public byte[]? Bytes { get; set; }

        public long Received { get; set; }

        public long Requested { get; set; }

        public int SizeAt(long offset) => (int)Math.Min(Offer.PartBytes, Offer.Length - offset);
    }
}
