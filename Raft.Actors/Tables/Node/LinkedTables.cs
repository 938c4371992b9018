using Raft.Actors.Node;

namespace Raft.Actors.Machines;

/// <summary>The way from a node of this process to its tables, for backups, placement and operators.</summary>
internal static class LinkedTables
{
    extension(NodeLink link)
    {
        /// <summary>Null for another kind of state machine, and while the node has none.</summary>
        public TableEngine? Tables => link.Declared as TableEngine;
    }
}
