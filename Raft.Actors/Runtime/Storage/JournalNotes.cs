using System.Globalization;
using System.Text;

namespace Raft.Actors.Storage;

/// <summary>One file for each node, beside its snapshots, with the identity of the journal that it has used.</summary>
/// <param name="snapshots">The database of the snapshots.</param>
internal sealed class JournalNotes(string snapshots)
{
    /// <summary>What an operator writes into a note, so that the node takes the next journal that it finds.</summary>
    public const string Any = "any";

    private const int MostBytes = 64;

    private string Folder => snapshots + "-journals";

    /// <summary>Whether the nodes of these snapshots keep notes.</summary>
    public bool AreKept => Directory.Exists(Folder);

    /// <summary>The nodes that have a note.</summary>
    public List<string> Ids => AreKept ? [.. new DirectoryInfo(Folder).GetFiles().Select(file => file.Name)] : [];

    public static string TextOf(int identity) => identity.ToString(CultureInfo.InvariantCulture);

    /// <summary>Makes all nodes of these snapshots keep notes.</summary>
    public void Keep()
    {
        if (!AreKept)
            DurableFile.MakeFolder(Folder);
    }

    /// <summary>An identity or <see cref="Any"/>. Null if the note is missing or unreadable.</summary>
    public string? Read(string id)
    {
        try
        {
            var text = new FileInfo(FileOf(id)) is { Exists: true, Length: <= MostBytes } file
                ? File.ReadAllText(file.FullName).Trim()
                : "";
            return text == Any || int.TryParse(text, CultureInfo.InvariantCulture, out _) ? text : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// An outdated note would stop its node, so a change is durable. The first note is not synced, because a thousand
    /// shards may write theirs at once, and the check also works without one.
    /// </summary>
    public void Write(string id, int identity)
    {
        Keep();
        if (!File.Exists(FileOf(id)))
            File.WriteAllText(FileOf(id), TextOf(identity));
        else if (Read(id) != TextOf(identity))
            DurableFile.Write(FileOf(id), Encoding.UTF8.GetBytes(TextOf(identity)));
    }

    public void Delete(string id) => DurableFile.Delete(FileOf(id));

    public string FileOf(string id) => Path.Combine(Folder, id);
}
