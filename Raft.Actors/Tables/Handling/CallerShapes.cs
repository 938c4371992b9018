using System.Collections.Concurrent;

namespace Raft.Actors.Machines;

/// <summary>The replies that callers of other releases expect, by their hashes. It is thread-safe.</summary>
internal sealed class CallerShapes
{
    private const int MaxBytes = 4 << 20;

    private readonly ConcurrentDictionary<long, Shape> _known = [];
    private int _bytes;

    /// <summary>Refuses the reply of a handler if its caller would misread it.</summary>
    /// <param name="tables">The transaction, in which <see cref="Expected"/> was called before the handler.</param>
    /// <param name="caller">What that has returned.</param>
    /// <param name="own">The shapes of this release.</param>
    public static void Check(TableTransaction tables, Shape? caller, RequestShapes own)
    {
        if (caller is null)
            return;
        var stored =
            from table in tables.TablesUsed!
            let row = tables.Binding[table].Row
            from part in ReplyFit.Pairs(row.Stored, row.Own, table)
            where part.One is { IsChoice: false }
            select (part.One, part.Other is null && !tables.Hidden.Met.Contains(part.Path));
        if (ReplyFit.Misfit(caller, own.Reply, new(stored!, tables.Hidden.Unknown)) is { } why)
            throw tables.Fail(TableFailure.NeedsUpgrade(
                $"this node has another release than the caller: {why}. Ask again when both have the same"));
    }

    /// <summary>
    /// The reply that the sender of a request expects; null if it is this release's, or does not say.
    /// </summary>
    /// <exception cref="CommandFailedException">The sender has to describe it.</exception>
    public Shape? Expected(TableTransaction tables, StoredMessage request, RequestShapes own)
    {
        if (request.SenderHash == 0 || own.HasReplyOf(request.SenderHash))
            return null;
        tables.TablesUsed = [];
        var hash = RequestShapes.ReplyHashIn(request.SenderHash);
        if (_known.TryGetValue(hash, out var known))
            return known;
        var from = new CompactReader(request.SenderReply);
        var shape = Shape.Read(ref from);
        if (!from.Complete)
            throw tables.RefuseOnAllNodes(RequestShapes.Undescribed);
        if (Interlocked.Add(ref _bytes, request.SenderReply.Length) > MaxBytes)
        {
            _known.Clear();
            _bytes = 0;
        }

        return _known[hash] = shape;
    }
}
