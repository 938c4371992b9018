namespace Raft.Actors.Storage;

/// <summary>
/// One empty file for each node that has refused its events in a journal. The files lie beside the journal, because an
/// operator's next step is to replace the data folder, with all that the node knows of the right journal.
/// </summary>
/// <param name="journal">The journal's file, or a link to it.</param>
internal sealed class JournalRefusals(string journal)
{
    /// <summary>The journal's own file.</summary>
    public string Target => NativeFiles.Followed(journal).FullName;

    private string Folder => Target + "-refused";

    public bool Has(string id) => File.Exists(FileOf(id));

    public void Add(string id)
    {
        try
        {
            if (Has(id))
                return;
            DurableFile.MakeFolder(Folder);
            DurableFile.Write(FileOf(id), []);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The refusal itself says more than this failure. A node with an empty folder still warns of the journal.
        }
    }

    public void Remove(string id) => DurableFile.Delete(FileOf(id));

    private string FileOf(string id) => Path.Combine(Folder, id);
}
