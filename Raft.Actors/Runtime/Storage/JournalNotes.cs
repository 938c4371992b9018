using System.Globalization;
using Raft.Actors.Driver;

namespace Raft.Actors.Storage;

/// <summary>
/// What 0.7.0 and 0.8.0 have recorded of a journal outside the data folder, in one file for each node: beside the
/// snapshots, the stamp of the journal that it has used; and beside a journal, that it has refused that one.
/// </summary>
/// <param name="snapshots">The database of the snapshots.</param>
/// <param name="journal">The database of the journal.</param>
internal sealed class JournalNotes(string snapshots, string journal)
{
    /// <summary>What follows the name of a journal in that of the folder with its refusals.</summary>
    public const string RefusalsEnding = "-refused";

    private const int MostBytes = 128;

    private string Folder => snapshots + "-journals";

    /// <summary>Whether the journal of these snapshots has ever been elsewhere or missing.</summary>
    public bool HasBeenAway => Directory.Exists(Folder);

    /// <summary>Records that the journal is missing.</summary>
    public void MarkAway()
    {
        if (!HasBeenAway)
            DurableFile.MakeFolder(Folder);
    }

    /// <summary>A node's note. Null if it is missing or unreadable.</summary>
    public JournalStamp? Read(string id) => TextOf(id).Split(' ') switch
    {
        [var first, var second, _] when NumberIn(first) is { } identity && NumberIn(second) is { } generation =>
            new JournalStamp(identity, generation),
        _ => null,
    };

    public bool HasRefused(string id) => File.Exists(RefusalOf(id));

    public void DeleteNote(string id) => DurableFile.Delete(NoteOf(id));

    public void DeleteRefusal(string id) => DurableFile.Delete(RefusalOf(id));

    private static int? NumberIn(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var n) ? n : null;

    private string NoteOf(string id) => Path.Combine(Folder, id);

    private string RefusalOf(string id) => Path.Combine(journal + RefusalsEnding, id);

    private string TextOf(string id)
    {
        try
        {
            return new FileInfo(NoteOf(id)) is { Exists: true, Length: <= MostBytes } file
                ? File.ReadAllText(file.FullName).Trim()
                : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
