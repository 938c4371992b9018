using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>An operator's orders to bring the stored time of day back, and to dismiss unhandled failures.</summary>
internal static class AdminRequests
{
    public static ReadOnlyMemory<byte> ResetTime(string user) =>
        new MachineEntry(EntryCause.ResetTime, Timer: user).Write();

    /// <summary>Dismisses the failures up to a position, so that none goes that the operator has not seen.</summary>
    public static ReadOnlyMemory<byte> Dismiss(string user, long upTo) =>
        new MachineEntry(EntryCause.Dismiss, Timer: user, Effect: new(upTo, 0)).Write();

    /// <summary>The milliseconds that the time has gone back, or the number of dismissed failures.</summary>
    public static long AmountIn(CommandAnswer.Committed done) => new CompactReader(done.Result).Number();

    /// <summary>Returns the entry that the log gets for an order.</summary>
    public static MachineEntry Judge(MachineEntry order, ILeaderInputs? leader)
    {
        if (order.Cause == EntryCause.Dismiss)
            return order with { Command = default };
        return leader?.UtcMs() is { } agreedMs
            ? order with { Command = default, Stamp = new(agreedMs, default) }
            : new(EntryCause.Deferred, TypedBytes.Failure(HandlerScope.NoTime));
    }

    public static (PendingWork Next, ReadOnlyMemory<byte> Reply) Apply(PendingWork old, MachineEntry order)
    {
        var next = order.Cause == EntryCause.Dismiss
            ? old with { Failures = old.Failures.After(order.Effect.Index) }
            : old with { UtcMs = order.Stamp!.UtcMs };
        var amount = Math.Max(old.UtcMs - next.UtcMs, old.Failures.Count - next.Failures.Count);
        return (next, new CompactWriter().Number(amount).Written);
    }
}
