using System.Buffers.Binary;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// The hashes of what a node has applied: after each of the last entries for operators, and at checkpoints for the
/// other nodes. A checkpoint is the last entry of a second of the cluster's clock, so all nodes choose the same ones
/// without a message.
/// </summary>
/// <param name="machine">The state machine, or null if it has no hash or must not compute one.</param>
internal sealed class AppliedHashes(IHashedState? machine)
{
    private const int EntriesKept = 10_000;
    private const long CheckpointMs = 1000;

    /// <summary>
    /// The chain needs two CRCs of each command. From this size on, computing the second from the first is cheaper than
    /// another pass over the bytes.
    /// </summary>
    private const int LargeBytes = 4096;

    private readonly Queue<(ulong Chain, ulong State)> _entries = new();    // those before the last one
    private readonly Queue<Checkpoint> _checkpoints = new();
    private Checkpoint _last = new(0, 0, null);
    private long _second;

    /// <summary>
    /// A running hash of all entries and their answers, which images store and operators can query. The nodes do not
    /// compare it automatically: it never forgets a difference, even one that an old version of the state machine
    /// caused.
    /// </summary>
    public ulong Chain { get; private set; }

    /// <summary>How often an image has replaced the state.</summary>
    public int Restores { get; private set; }

    /// <summary>The index of the last image that has replaced the state, or 0.</summary>
    public long RestoredAt { get; private set; }

    /// <summary>The hashes after the last entry that was applied to its end.</summary>
    public Checkpoint Last => _last;

    /// <summary>Records an entry that the state machine has applied.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="clockMs">The cluster's time at the entry.</param>
    /// <param name="answer">Its answer.</param>
    /// <param name="isExecuted">Whether the answer is new. A session can have one from an earlier version.</param>
    /// <param name="dropped">The result if it was too large for the memory, or null.</param>
    public void Add(
        LogEntry entry, long clockMs, CommandAnswer answer, bool isExecuted, ResultDroppedException? dropped)
    {
        if (_last.Index > 0)
            Keep(_entries, (Chain, _last.State ?? 0), EntriesKept - 1);
        var results = _last.Results;
        if (clockMs / CheckpointMs != _second)
        {
            if (_last.Index > 0)
                Keep(_checkpoints, _last, HashReport.MaxCheckpoints - 1);
            (_second, results) = (clockMs / CheckpointMs, 0);
        }

        var result = answer switch
        {
            CommandAnswer.Committed committed => committed.Result.Span,
            CommandAnswer.Failed failed => System.Text.Encoding.UTF8.GetBytes(failed.Reason),
            _ => default,
        };
        if (isExecuted && results is { } earlier)
            results = new FieldHash(earlier).And(entry.Index)
                .And((ulong)(dropped?.AppendTo(0) ?? Crc32C.Of(result))).Value;
        Chain = NextChain(entry, result, dropped);
        _last = new Checkpoint(entry.Index, results, machine?.StateHash);
    }

    /// <summary>Begins again after an image. The first hash of a large state can take as long as its restore.</summary>
    public void Restored(long index, long clockMs, ulong chain)
    {
        _entries.Clear();
        _checkpoints.Clear();
        (_last, _second, Chain) = (new Checkpoint(index, null, machine?.StateHash), clockMs / CheckpointMs, chain);
        RestoredAt = index;
        Restores++;
    }

    /// <summary>The hashes after an entry. They are null if the entry is not one of the last.</summary>
    public StateHash At(long index)
    {
        if (index <= 0 || index > _last.Index || _last.Index - index > _entries.Count)
            return new StateHash(index, null);
        var (chain, state) = index == _last.Index
            ? (Chain, _last.State ?? 0)
            : _entries.ElementAt(_entries.Count - (int)(_last.Index - index));
        return new StateHash(index, chain) { State = machine is null ? null : state };
    }

    /// <summary>
    /// The recent checkpoints, followed by one for the last applied entry, which lets idle nodes compare. The state's
    /// hash is read afresh for it, because a bug can change the state without any command.
    /// </summary>
    public Checkpoint[] Latest() =>
        _last.Index == 0 ? [] : [.. _checkpoints, _last = _last with { State = machine?.StateHash }];

    private static void Keep<T>(Queue<T> queue, T next, int most)
    {
        if (queue.Count == most)
            queue.Dequeue();
        queue.Enqueue(next);
    }

    /// <summary>
    /// If the state machines of two nodes answer differently once, all their later chains differ too. It uses two CRCs,
    /// because a CRC needs only one processor instruction per word.
    /// </summary>
    private ulong NextChain(LogEntry entry, ReadOnlySpan<byte> result, ResultDroppedException? dropped)
    {
        Span<byte> head = stackalloc byte[24];
        BinaryPrimitives.WriteUInt64LittleEndian(head, Chain);
        BinaryPrimitives.WriteInt64LittleEndian(head[8..], entry.Index);
        BinaryPrimitives.WriteInt64LittleEndian(head[16..], entry.Term);
        var start = Crc32C.Of(head);
        var asked = Crc32C.Append(start, entry.Payload.Span);
        var other = dropped?.AppendTo(~start) ?? Crc32C.Append(~start, result);
        var answered = entry.Payload.Length < LargeBytes
            ? Crc32C.Append(other, entry.Payload.Span)
            : Crc32C.Rebase(asked, start ^ other, entry.Payload.Length);
        return ((ulong)asked << 32) | answered;
    }
}
