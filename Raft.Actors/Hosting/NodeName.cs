using System.Text;
using Raft.Actors.Configuration;
using Raft.Actors.Storage;

namespace Raft.Actors.Hosting;

/// <summary>
/// The name of a journal's node, in a file of its data folder. The node's data is stored under its name. So a name
/// that nobody chose must stay with the folder, and another name must not begin an empty journal beside the old one.
/// </summary>
internal sealed class NodeName(string? folder, string group)
{
    /// <summary>That of a group of one outside an Akka.Cluster.</summary>
    public const string First = "node-1";

    private readonly string? _file = folder is null ? null : Path.Combine(folder, $"{group}.node");

    /// <summary>Whether the folder has the name.</summary>
    public bool IsKept => File.Exists(_file);

    /// <summary>The name to use, or null if neither the settings nor the folder have one.</summary>
    /// <exception cref="RaftConfigException">They have different ones.</exception>
    public string? Choose(string? wanted)
    {
        var stored = File.Exists(_file) ? File.ReadAllText(_file).Trim() : null;
        return string.IsNullOrEmpty(wanted) ? stored
            : stored is null || stored == wanted ? wanted
            : throw new RaftConfigException("raft.node", wanted, $"{folder} has the journal of the node {stored}. "
                + "Under another name it would begin an empty one. If the node was renamed, use that name again. If a "
                + "backup was restored under the wrong name, move the folder aside and repeat the restore. Another "
                + "folder begins an empty journal");
    }

    public void Keep(string name)
    {
        if (_file is not null && !File.Exists(_file))
            DurableFile.Write(_file, Encoding.UTF8.GetBytes(name));
    }
}
