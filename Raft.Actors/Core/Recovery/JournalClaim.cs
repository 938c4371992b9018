namespace Raft.Actors.Driver;

/// <summary>The steps that make a journal a node's own, in order. A new generation precedes the last.</summary>
/// <param name="Dropped">The nodes whose notes go first, because after a crash they do without one.</param>
/// <param name="NeedsIdentity">Whether the journal gets a new identity.</param>
/// <param name="Noted">The nodes whose notes get the journal's stamp.</param>
internal sealed record JournalClaim(List<string> Dropped, bool NeedsIdentity, List<string> Noted)
{
    /// <param name="id">The node.</param>
    /// <param name="found">The journal's stamp.</param>
    /// <param name="outdatesCopies">Whether the node must refuse all other copies of this journal from now on.</param>
    /// <param name="noted">The nodes that have a note in the folder. Most claims do not list them.</param>
    /// <param name="noteOf">Reads a node's note.</param>
    /// <param name="factsOf">Reads all its facts, or returns null if the journal is damaged.</param>
    public static JournalClaim Of(
        string id, JournalStamp found, bool outdatesCopies, IEnumerable<string> noted,
        Func<string, JournalStamp?> noteOf, Func<string, JournalFacts?> factsOf)
    {
        if (!outdatesCopies && noteOf(id)?.IsSameFile(found) == true)
            return new([], false, []);
        // A higher generation is not enough if another folder has counted those of the file's copies. And it would
        // make the file acceptable to the nodes that have outdated it.
        if (found.Identity != 0 && !(outdatesCopies
            && (noteOf(id)?.Identity != found.Identity || noted.Any(one => noteOf(one)?.Outdates(found) == true))))
            return new([], false, [id]);
        // The nodes that accept this file must still do so with its new identity.
        var users = noted.Where(one => factsOf(one) is { IsForeign: false } and not { LastEvent: null, Highest: 0 })
            .ToList();
        return new(
            users.FindAll(one => factsOf(one) is { } facts && !(facts with { Noted = null }).IsForeign), true,
            [.. users.Union([id])]);
    }
}
