using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>Where a node's data is if a copy, a mount or a setting has gained or lost one folder level.</summary>
internal static class NearbyFolders
{
    /// <summary>The folder inside a data folder that keeps the replicas which a restore has replaced.</summary>
    public const string SetAside = "set-aside";

    private const int MostSubfolders = 1000;

    /// <summary>The folders, which need not exist. Health probes show their descriptions, which have no path.</summary>
    public static IEnumerable<(string Path, string Description)> Of(string folder, NodeId node)
    {
        var own = new DirectoryInfo(folder);
        foreach (var inner in SubfoldersOf(own))
            yield return (inner.FullName, $"the folder {inner.Name} inside its data folder");
        if (own.Parent is not { } parent)
            yield break;
        yield return (parent.FullName, "the parent of its data folder");
        // The store appends the node's name to --data, so the wrong level is the one above.
        if (own.Name != node.Value)
            yield break;
        foreach (var other in SubfoldersOf(parent).Where(one => one.Name != own.Name))
            yield return (Path.Combine(other.FullName, own.Name), $"the folder {other.Name}/{node} beside its own");
        if (parent.Parent is { } above && parent.Name != own.Name)
            yield return (Path.Combine(above.FullName, own.Name), $"the folder {node} one level above its own");
    }

    private static List<DirectoryInfo> SubfoldersOf(DirectoryInfo folder)
    {
        try
        {
            return [.. folder.EnumerateDirectories().Where(one => one.Name != SetAside).Take(MostSubfolders)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
