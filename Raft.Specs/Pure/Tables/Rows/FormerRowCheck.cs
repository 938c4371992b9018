using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Rows;

/// <summary>A leader infers some of the rows that a result replaces. This reads them all.</summary>
internal static class FormerRowCheck
{
    /// <summary>Checks a result before it is applied. Returns whether it has the format with former rows.</summary>
    public static bool Before(TableEngine engine, ReadOnlyMemory<byte> payload)
    {
        var store = engine.Disk.Rows;
        var known = Array.FindAll(TableResult.Read(payload, store.Head.Position).Rows, row => row.Former.IsKnown);
        try
        {
            lock (store.Gate)
            {
                if (Array.Find(known, row => row.Former != FormerRow.Of(store.View.Find(row))) is { } wrong)
                    throw new CheckFailed($"a result replaces another row of {wrong.Table} than it says");
            }
        }
        catch (InvalidDataException damage) when (DamagedFileException.In(damage) is not null)
        {
            // The node has to find it by itself.
        }

        return known.Length > 0;
    }
}
