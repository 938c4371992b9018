namespace Raft.Actors.Consensus;

/// <summary>Committed entries of one term, which are one file of the archive.</summary>
/// <param name="After">The index before the first entry.</param>
/// <param name="AfterTerm">The term of the entry at that index.</param>
/// <param name="Last">The index of the last entry.</param>
/// <param name="Term">The term of the entries.</param>
/// <param name="Bytes">Their size.</param>
internal sealed record ArchivePart(long After, long AfterTerm, long Last, long Term, long Bytes);

/// <summary>
/// The log as a leader can send it: the entries in memory, and before them those in the archive on the disk. Of the
/// archive it has only the indexes and the terms.
/// </summary>
/// <param name="memory">The log in memory.</param>
internal sealed class ArchivedLog(EntryLog memory)
{
    /// <summary>
    /// The parts of the archive, in order and without gaps. There are none if they do not reach the log in memory,
    /// because a leader's snapshot has replaced it.
    /// </summary>
    public IReadOnlyList<ArchivePart> Parts
    {
        get => field.Count > 0 && field[^1].Last >= memory.BaseIndex ? field : [];
        set;
    } = [];

    /// <summary>The last index that a leader cannot send.</summary>
    public long BaseIndex => Parts is [var first, ..] ? Math.Min(first.After, memory.BaseIndex) : memory.BaseIndex;

    /// <summary>The term of the entry at an index, or null if it is not known.</summary>
    public long? TermAt(long index) =>
        index >= memory.BaseIndex ? memory.TermAt(index) : PartAfter(index) is { } part
            ? index == part.After ? part.AfterTerm : part.Term
            : null;

    /// <summary>The last index of a term, or null.</summary>
    public long? LastOfTerm(long term) =>
        memory.LastOfTerm(term) ?? Parts.LastOrDefault(part => part.Term == term)?.Last;

    /// <summary>The part that has the entry after an index, or null.</summary>
    public ArchivePart? PartAfter(long index)
    {
        var parts = Parts;
        for (var (low, high) = (0, parts.Count - 1); low <= high;)
        {
            var middle = (low + high) / 2;
            if (index < parts[middle].After)
                high = middle - 1;
            else if (index >= parts[middle].Last)
                low = middle + 1;
            else
                return parts[middle];
        }

        return null;
    }
}
