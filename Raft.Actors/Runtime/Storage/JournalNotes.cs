using System.Globalization;
using System.Text;
using Raft.Actors.Driver;

namespace Raft.Actors.Storage;

/// <summary>One file for each node, beside its snapshots, with the stamp of the journal that it has used.</summary>
/// <param name="snapshots">The database of the snapshots.</param>
internal sealed class JournalNotes(string snapshots)
{
    private const string LastGeneration = ".generation";

    private const int MostBytes = 128;

    private string Folder => snapshots + "-journals";

    /// <summary>Whether the nodes of these snapshots keep notes.</summary>
    public bool AreKept => Directory.Exists(Folder);

    /// <summary>The nodes that have a note. The folder is listed only when a caller enumerates them.</summary>
    public IEnumerable<string> Ids()
    {
        foreach (var path in AreKept ? Directory.GetFiles(Folder).Except([FileOf(LastGeneration)]) : [])
            yield return Path.GetFileName(path);
    }

    /// <summary>Makes all nodes of these snapshots keep notes.</summary>
    public void Keep()
    {
        if (!AreKept)
            DurableFile.MakeFolder(Folder);
    }

    /// <summary>A node's note. Null if it is missing or unreadable.</summary>
    public JournalStamp? Read(string id) => TextOf(id).Split(' ') switch
    {
        [var first, var second, var birth] when NumberIn(first) is { } identity && NumberIn(second) is { } generation =>
            new JournalStamp(identity, generation, birth),
        _ => null,
    };

    /// <summary>A generation above a journal's own, and above all that its copies have got from this folder.</summary>
    public int NextGeneration(int own)
    {
        Keep();
        var next = Math.Max(own, NumberIn(TextOf(LastGeneration)) ?? 0) + 1;
        DurableFile.Write(FileOf(LastGeneration), Encoding.UTF8.GetBytes(next.ToString(CultureInfo.InvariantCulture)));
        return next;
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

    private string FileOf(string id) => Path.Combine(Folder, id);

    private static int? NumberIn(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var n) ? n : null;

    private string TextOf(string name)
    {
        try
        {
            return new FileInfo(FileOf(name)) is { Exists: true, Length: <= MostBytes } file
                ? File.ReadAllText(file.FullName).Trim()
                : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
