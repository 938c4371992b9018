using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Kind = Raft.Actors.Machines.TransactionCodec.Kind;

namespace Raft.Actors.Machines;

/// <summary>
/// Writes the result of a transaction, operation by operation. Above the largest result it keeps only the size and the
/// checksum: a command from before feature level 4 has no budget, and each node must still apply it.
/// </summary>
internal sealed class ResultWriter
{
    private readonly CompactWriter _to = KeyValueCodec.BeginExecuted();
    private long _droppedBytes;
    private uint _checksum;
    private bool _isNested;

    /// <summary>The size of the result so far.</summary>
    public long Bytes => _droppedBytes + _to.Written.Length;

    /// <summary>
    /// Whether the result is larger than an array. No node of any version has ever made such a result.
    /// </summary>
    public bool IsBeyondAnyNode => Bytes > Array.MaxLength;

    /// <summary>Writes a whole result.</summary>
    public static ReadOnlyMemory<byte> Of(TransactionResult result)
    {
        var writer = new ResultWriter();
        writer.Write(new OperationResult.Nested(result.Succeeded, result.Results));
        return writer.Finish(result.Revision);
    }

    /// <summary>The result of a transaction that is one put, without the previous item.</summary>
    public static ReadOnlyMemory<byte> OfPut(long revision)
    {
        var writer = new ResultWriter();
        writer.Begin(succeeded: true, operations: 1);
        writer.Put(previous: null);
        return writer.Finish(revision);
    }

    /// <summary>Begins the results of the transaction, or of a nested one.</summary>
    public void Begin(bool succeeded, int operations)
    {
        (_isNested ? _to.Byte((byte)Kind.Nested) : _to).Flag(succeeded).Number(operations);
        _isNested = true;
    }

    public void Read(RangeResult range)
    {
        _to.Byte((byte)Kind.Read).Number(range.Items.Count);
        foreach (var item in range.Items)
            Write(item);
        _to.Number(range.Count).Flag(range.More);
    }

    public void Put(KeyVersion? previous)
    {
        _to.Byte((byte)Kind.Put).Number(previous is null ? 0 : 1);
        if (previous is not null)
            Write(previous);
    }

    public void Delete(ReadOnlySpan<ChangeSet.Planned> deleted, bool withPrevious)
    {
        _to.Byte((byte)Kind.Delete).Number(deleted.Length).Number(withPrevious ? deleted.Length : 0);
        foreach (var change in withPrevious ? deleted : [])
            Write(change.Before!.ToVersion());
    }

    /// <summary>Ends the result, and returns it.</summary>
    /// <exception cref="ResultDroppedException">The result was too large to keep.</exception>
    public ReadOnlyMemory<byte> Finish(long revision)
    {
        _to.Number(revision);
        return _droppedBytes == 0
            ? _to.Written
            : throw new ResultDroppedException(Bytes, Crc32C.Append(_checksum, _to.Written.Span));
    }

    private void Write(OperationResult result)
    {
        switch (result)
        {
            case OperationResult.Read read: Read(read.Range); break;
            case OperationResult.Put put: Put(put.Previous); break;
            case OperationResult.Delete delete:
                _to.Byte((byte)Kind.Delete).Number(delete.Count).All(delete.Previous, TransactionCodec.Write);
                break;
            case OperationResult.Nested nested:
                Begin(nested.Succeeded, nested.Results.Count);
                foreach (var inner in nested.Results)
                    Write(inner);
                break;
        }
    }

    private void Write(KeyVersion item)
    {
        TransactionCodec.Write(item, _to);
        if (Bytes <= StoreLimits.MaxResultBytes)
            return;
        (_droppedBytes, _checksum) = (Bytes, Crc32C.Append(_checksum, _to.Written.Span));
        _to.Clear();
    }
}
