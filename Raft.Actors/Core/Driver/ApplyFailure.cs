using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Tells an operator what to do when the state machine has thrown an exception. It suggests skipping the entry only as
/// a last resort: if the fault is local, the other nodes have applied the entry, and this one would diverge.
/// </summary>
internal static class ApplyFailure
{
    /// <summary>The reason for which the node stops.</summary>
    public static string Explain(LogEntry entry, Exception broken, Applier applier, bool wasApplied = false)
    {
        var problem = $"the state machine cannot apply entry {entry.Index}: {broken.Message.TrimEnd('.')}";
        return broken switch
        {
            TooOldException => broken.Message,
            _ when Has(broken, cause => cause is OutOfMemoryException) =>
                $"{problem}. Give this node more memory, and start it again",
            _ when Has(broken, IsOfTheDisk) => $"{problem}. Check this node's disk, and start it again",
            InvalidDataException when applier.LevelOf(entry.Payload) > applier.MachineLevel => problem,
            InvalidDataException when applier.IsRehearsed => problem,
            _ when applier.IsRehearsed =>
                $"{problem}. The command has succeeded on its leader. {IStateMachine.WhyNotRepeatable}",
            _ when wasApplied => $"{problem}. This node has applied the entry before, so do not skip it. Roll back, or "
                + "fix the state machine",
            _ => $"{problem}. Fix the state machine. Only if no node can apply the entry, you can instead stop all "
                + $"nodes and skip it on each: raft recover --skip {entry.Index}",
        };
    }

    // Whether an exception points to the disk. EndOfStreamException does not, because a truncated command causes it
    // too.
    private static bool IsOfTheDisk(Exception cause) =>
        cause is (IOException and not EndOfStreamException) or UnauthorizedAccessException;

    private static bool Has(Exception? broken, Func<Exception, bool> isCause) =>
        broken is not null && (isCause(broken) || Has(broken.InnerException, isCause));
}
