namespace Raft.Actors.Store;

/// <summary>The state of a store without its items and its history.</summary>
/// <param name="Position">The position of the state in the log.</param>
/// <param name="Revision">The position of the last change.</param>
/// <param name="Compacted">
/// The first revision of the replicated history, or 0 if the store has no replicated history.
/// </param>
/// <param name="Changes">The number of changes in the replicated history.</param>
/// <param name="Leases">The leases.</param>
/// <param name="Counts">The numbers of the keys.</param>
/// <param name="Marks">The marks of the history, or null.</param>
internal sealed record StoreHead(
    long Position, long Revision, long Compacted, int Changes, LeaseImage Leases, KeyCounts Counts,
    HistoryMarks? Marks = null)
{
    // In the place of the revision: the marks come first. A head without them has the bytes of earlier versions.
    private const long Marked = long.MaxValue;

    /// <summary>Writes the state.</summary>
    public void WriteTo(BinaryWriter writer)
    {
        writer.Write7BitEncodedInt64(Position);
        if (Marks is not null)
        {
            writer.Write7BitEncodedInt64(Marked);
            Marks.WriteTo(writer);
        }

        writer.Write7BitEncodedInt64(Revision);
        writer.Write7BitEncodedInt64(Compacted);
        writer.Write7BitEncodedInt64(Changes);
        Leases.WriteTo(writer);
        Counts.WriteTo(writer);
    }

    /// <summary>Reads what <see cref="WriteTo"/> wrote.</summary>
    public static StoreHead Read(ItemReader reader)
    {
        var (position, next) = (reader.Number(), reader.Number());
        var marks = next == Marked ? HistoryMarks.Read(reader) : null;
        return new(
            position, marks is null ? next : reader.Number(), reader.Number(), checked((int)reader.Number()),
            LeaseImage.Read(reader), KeyCounts.Read(reader), marks);
    }
}
