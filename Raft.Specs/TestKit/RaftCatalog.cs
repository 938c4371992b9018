using Raft.Actors.Client;
using Raft.Actors.Machines;

namespace Raft.Testing;

/// <summary>Checks the next release of a <see cref="RaftTableMachine"/> before it is deployed.</summary>
public static class RaftCatalog
{
    /// <summary>
    /// Compares a release with the catalog in a backup, as a node does at its start. It runs no handler and builds no
    /// index.
    /// </summary>
    /// <param name="backup">The path of a recent backup of the group, or of its whole set.</param>
    /// <param name="machine">Creates the state machine of the next release.</param>
    /// <exception cref="RaftCatalogException">The release would misread the data.</exception>
    /// <exception cref="InvalidDataException">The file is damaged, or is no backup of tables.</exception>
    public static void Verify(string backup, Func<RaftTableMachine> machine)
    {
        ArgumentNullException.ThrowIfNull(machine);
        using var release = machine();
        using var file = File.OpenRead(backup);
        var set = SetBackup.Begins(file) ? SetBackup.Open(file) : null;
        foreach (var part in set?.Parts.Select(set.Read) ?? [Backup.Open(file)])
        {
            using (part)
            {
                if (release.Engine.Inspect(part.OpenState()).Mismatch is { } why)
                    throw new RaftCatalogException($"This release would misread {part.Group ?? "the tables"}. {why}");
            }
        }
    }
}

/// <summary>A release does not fit the catalog of its tables. The message has the remedies.</summary>
public sealed class RaftCatalogException : Exception
{
    internal RaftCatalogException(string message)
        : base(message)
    {
    }
}
