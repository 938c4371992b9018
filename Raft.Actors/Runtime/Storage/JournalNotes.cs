using System.Globalization;
using System.Text;
using Raft.Actors.Driver;

namespace Raft.Actors.Storage;

/// <summary>What a node has noted of its journal.</summary>
/// <param name="Stamp">The journal's stamp, or null if an operator lets the node take any journal.</param>
internal sealed record JournalNote(JournalStamp? Stamp)
{
    public bool TakesAny => Stamp is null;
}

/// <summary>One file for each node, beside its snapshots, with the stamp of the journal that it has used.</summary>
/// <param name="snapshots">The database of the snapshots.</param>
internal sealed class JournalNotes(string snapshots)
{
    /// <summary>What an operator writes into a note, so that the node takes the next journal that it finds.</summary>
    private const string Any = "any";

    private const int MostBytes = 128;

    private string Folder => snapshots + "-journals";

    /// <summary>Whether the nodes of these snapshots keep notes.</summary>
    public bool AreKept => Directory.Exists(Folder);

    /// <summary>The nodes that have a note.</summary>
    public List<string> Ids => AreKept ? [.. new DirectoryInfo(Folder).GetFiles().Select(file => file.Name)] : [];

    /// <summary>Makes all nodes of these snapshots keep notes.</summary>
    public void Keep()
    {
        if (!AreKept)
            DurableFile.MakeFolder(Folder);
    }

    /// <summary>A node's note. Null if it is missing or unreadable.</summary>
    public JournalNote? Read(string id)
    {
        try
        {
            var text = new FileInfo(FileOf(id)) is { Exists: true, Length: <= MostBytes } file
                ? File.ReadAllText(file.FullName).Trim()
                : "";
            return text.Split(' ') switch
            {
                [Any] => new JournalNote(Stamp: null),
                [var first, var second, var birth] when NumberIn(first) is { } identity
                    && NumberIn(second) is { } generation => new JournalNote(new(identity, generation, birth)),
                _ => null,
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }

        static int? NumberIn(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var n) ? n : null;
    }

    /// <summary>
    /// An outdated note would mislead its node, so a change is durable. The first note is not synced, because a
    /// thousand shards may write theirs at once, and the check also works without one.
    /// </summary>
    public void Write(string id, JournalStamp stamp)
    {
        Keep();
        var text = FormattableString.Invariant($"{stamp.Identity} {stamp.Generation} {stamp.Birth}");
        if (!File.Exists(FileOf(id)))
            File.WriteAllText(FileOf(id), text);
        else
            DurableFile.Write(FileOf(id), Encoding.UTF8.GetBytes(text));
    }

    public void Delete(string id) => DurableFile.Delete(FileOf(id));

    public string FileOf(string id) => Path.Combine(Folder, id);
}
