using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Operations.Mounts;

/// <summary>What can appear at the path of a server's journal: a disk, or the folder under its mount point.</summary>
internal sealed class Volume(string name)
{
    /// <summary>The stamp of its journal, or null if it has no file.</summary>
    public JournalStamp? Stamp { get; set; }

    /// <summary>The node's events. While the volume is mounted, the node's disk has them instead.</summary>
    public (long Deleted, RaftEvent[] Kept) Events { get; set; } = (0, []);

    /// <summary>The number of the last event of another group that shares the file.</summary>
    public long OthersEvents { get; set; }

    /// <summary>Whether that group has been recovered on this file, or on its original.</summary>
    public bool IsChosen { get; set; }

    /// <summary>Whether the node has left its refusal beside the file.</summary>
    public bool WasRefused { get; set; }

    /// <summary>How often the node had given up its other journals when it last used this one.</summary>
    public int Life { get; set; }

    public long Highest => Events.Deleted + Events.Kept.Length;

    public bool HasEventsOf(Volume other) =>
        Highest == other.Highest && ReferenceEquals(Events.Kept.LastOrDefault(), other.Events.Kept.LastOrDefault());

    public override string ToString() => $"{name} ({Stamp?.ToString() ?? "no file"}, {Highest} events)";
}
