namespace Raft.Actors.Store;

/// <summary>
/// What a store remembers of the changes that its history has dropped. It is replicated from
/// <see cref="StoreLimits.LevelOfMarks"/> on.
/// </summary>
/// <param name="Ordered">The first revision that no client has compacted, and that no restore has cut off.</param>
/// <param name="LastDelete">No key was deleted after this revision.</param>
internal sealed record HistoryMarks(long Ordered, long LastDelete)
{
    /// <summary>Reads what <see cref="WriteTo"/> wrote.</summary>
    public static HistoryMarks Read(ItemReader reader) => new(reader.Number(), reader.Number());

    public void WriteTo(BinaryWriter writer)
    {
        writer.Write7BitEncodedInt64(Ordered);
        writer.Write7BitEncodedInt64(LastDelete);
    }
}

/// <summary>
/// Changes that a watch needs, and that the store has dropped by itself. The items can still prove that none of them
/// was of the watch's keys: a put leaves its revision in the item, and only a delete leaves nothing.
/// </summary>
/// <param name="After">The watch has all changes up to this revision.</param>
/// <param name="Oldest">The store has all changes after this one.</param>
/// <param name="Present">The revision of the store.</param>
/// <param name="HasDeletes">Whether any key was deleted after <paramref name="After"/>.</param>
internal sealed record HistoryGap(long After, long Oldest, long Present, bool HasDeletes)
{
    /// <summary>
    /// The reads that may give the proof, the best first. Keys that have changed since the gap need an old revision,
    /// but a busy store drops its oldest one at once.
    /// </summary>
    public IEnumerable<RangeRead> ReadsFor(KeyRange keys) => HasDeletes && keys.End is not null ? []
        : new[] { Present, Oldest + ((Present - Oldest) / 8), Oldest }.Distinct().Select(revision => new RangeRead(keys)
        {
            Revision = revision,
            KeysOnly = keys.End is not null,
            Limit = 1,
            MinModified = keys.End is null ? 0 : After + 1,
        });

    /// <summary>Whether the items of such a read prove that the watch may continue after the read's revision.</summary>
    public bool IsClosedBy(IReadOnlyList<KeyVersion> items) =>
        items is [var item] ? item.Modified <= After : !HasDeletes;

    /// <summary>
    /// The only change that a watch of one key has missed, if its item shows it: a put at the watch's first revision.
    /// That is common, because etcd's client resumes a watch without events at the revision at which it began.
    /// </summary>
    /// <param name="item">The item from one of the reads.</param>
    /// <param name="withPrevious">Whether the watch wants the item before the change, which is gone.</param>
    public ItemChange? OnlyChange(KeyVersion item, bool withPrevious) =>
        item.Modified == After + 1 && (!withPrevious || item.Version == 1)
            ? new ItemChange(
                null,
                StoredItem.Copy(
                    item.Key.Span, item.Value.Span, item.Modified, item.Term, item.Created, item.Version, item.Lease),
                new Moment(item.Modified, item.Term, 0))
            : null;
}
