using System.Reflection;
using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>
/// Frozen data is small, so one usual step would finish its whole copy or build. No public call makes steps smaller.
/// </summary>
internal static class StepSize
{
    /// <summary>Limits the rows of each later step, and returns the machine.</summary>
    public static TMachine Limit<TMachine>(TMachine machine, int rows) where TMachine : RaftTableMachine
    {
        var engine = typeof(RaftTableMachine).GetProperty("Engine", BindingFlags.Instance | BindingFlags.NonPublic)!
            .GetValue(machine)!;
        engine.GetType().GetProperty("RowsOfAChore")!.SetValue(engine, rows);
        return machine;
    }
}
