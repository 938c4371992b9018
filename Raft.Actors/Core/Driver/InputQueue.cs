using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// What waits for a node, for example during a write of the journal, in the order of arrival. It is limited in number
/// and in bytes, and the bytes of peers and of clients have their own limits: clients must not displace entries.
/// </summary>
internal sealed class InputQueue
{
    private const int MaxCount = 16_384;

    private readonly Queue<(NodeInput Input, long Bytes)> _inputs = new();
    private long _peerBytes;

    /// <summary>The bytes of commands and queries.</summary>
    public long ClientBytes { get; private set; }

    /// <summary>The bytes of all inputs.</summary>
    public long Bytes => ClientBytes + _peerBytes;

    /// <summary>Whether a signal fits. A peer sends a refused message again.</summary>
    /// <param name="signal">The signal.</param>
    /// <param name="maxBytes">The most bytes of entries and images.</param>
    public bool HasRoom(Signal signal, long maxBytes) =>
        _inputs.Count < MaxCount && (_peerBytes < maxBytes || BytesOf(signal) == 0);

    /// <summary>The reason why there is no room for a request, or null.</summary>
    /// <param name="call">The request.</param>
    /// <param name="others">The bytes of commands that wait elsewhere.</param>
    /// <param name="maxBytes">The most bytes of commands and queries.</param>
    public string? ReasonToRefuse(ClientCall call, long others, long maxBytes)
    {
        if (_inputs.Count >= MaxCount)
            return $"{MaxCount} messages wait for this node's disk";
        return ClientBytes + others >= maxBytes && call.PayloadBytes() > 0
            ? $"{ClientBytes + others} bytes wait for this node's disk (raft.pending.max-size)"
            : null;
    }

    /// <summary>
    /// Adds an input at the end. Completions of effects are never refused: each effect has only one, so their number is
    /// bounded already.
    /// </summary>
    public void Add(NodeInput input)
    {
        var bytes = input.Call?.PayloadBytes() ?? BytesOf(input.Signal);
        Count(input, bytes);
        _inputs.Enqueue((input, bytes));
    }

    /// <summary>Removes the first input.</summary>
    public bool TryTake(out NodeInput input)
    {
        var isThere = _inputs.TryDequeue(out var first);
        input = first.Input;
        if (isThere)
            Count(input, -first.Bytes);
        return isThere;
    }

    private void Count(NodeInput input, long bytes)
    {
        if (input.Call is null)
            _peerBytes += bytes;
        else
            ClientBytes += bytes;
    }

    private static long BytesOf(Signal? signal)
    {
        switch (signal)
        {
            case Received { Message: InstallSnapshot chunk }: return chunk.Data.Length;
            case Received { Message: AppendEntries append }:
                var bytes = 0L;
                for (var i = 0; i < append.Entries.Count; i++)
                    bytes += append.Entries[i].SizeBytes;
                return bytes;
            default: return 0;
        }
    }
}
