namespace Raft.Actors.Protocol.Serialization;

/// <summary>The formats of a history's identity, on a disk and in a message.</summary>
internal static class HistoryCodec
{
    public static void Write(WireWriter to, int field, JoinedHistory? history)
    {
        if (history is not null)
            Write(to, field, history.Id, history.Awaited);
    }

    public static void Write(WireWriter to, int field, HistoryClaim? claim)
    {
        if (claim is not null)
            Write(to, field, claim.Id, claim.Committed, claim.ReceiverDisk);
    }

    public static JoinedHistory ReadJoined(WireReader from)
    {
        Span<long> field = stackalloc long[3];
        from.Numbers(field);
        return new JoinedHistory(field[1], field[2]);
    }

    public static HistoryClaim ReadClaim(WireReader from)
    {
        Span<long> field = stackalloc long[4];
        from.Numbers(field);
        return new HistoryClaim(field[1], field[2], field[3]);
    }

    private static void Write(WireWriter to, int field, params ReadOnlySpan<long> numbers)
    {
        var start = to.Open(field);
        to.Numbers(numbers);
        to.Close(start);
    }
}
