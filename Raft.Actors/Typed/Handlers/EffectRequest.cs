using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>What has become of an operator's order to retry an effect or to give it up.</summary>
internal enum EffectRequestOutcome
{
    /// <summary>The effect is given up, or its pause has ended.</summary>
    Done,

    /// <summary>The effect does not exist, mostly because its result came first.</summary>
    NoEffect,

    /// <summary>An attempt is running, so there is no pause that a retry could end.</summary>
    Running,

    /// <summary>The order is not carried out for another reason, or that is unknown. Its answer says which.</summary>
    Other,
}

/// <summary>
/// The leader judges an operator's order when it appends it, because the effect can end until then. An order that
/// would do nothing becomes a rejected command. So its entry has the outcome, and all versions answer it alike.
/// </summary>
internal static class EffectRequest
{
    // Released leaders store these endings in the log, without a code. They are a format, and must never change.
    private const string HasEnded = "it has ended, or has never existed", IsRunning = "an attempt is running";

    /// <summary>Returns the entry that the log gets for an order.</summary>
    public static MachineEntry Judge(MachineEntry order, PendingWork work, EffectAttempts? attempts)
    {
        var (id, isRetry) = (order.Effect, order.Cause == EntryCause.Tick);
        var obstacle = !work.Has(id) ? HasEnded
            : !isRetry || attempts is null ? null
            : attempts.IsHeld ? "the group is on hold"
            : attempts.IsRunning(id) ? IsRunning : null;
        var verb = isRetry ? "retry" : "give up";
        return obstacle is null ? order : new MachineEntry(EntryCause.Client, TypedBytes.Failure(
            $"{order.Operator} cannot {verb} the effect {id.Index}-{id.Number}: {obstacle}"));
    }

    /// <summary>Reads the answer to an order.</summary>
    public static EffectRequestOutcome OutcomeOf(CommandAnswer answer) => answer switch
    {
        CommandAnswer.Committed => EffectRequestOutcome.Done,
        CommandAnswer.Failed no when no.Reason.EndsWith(HasEnded, StringComparison.Ordinal) =>
            EffectRequestOutcome.NoEffect,
        CommandAnswer.Failed no when no.Reason.EndsWith(IsRunning, StringComparison.Ordinal) =>
            EffectRequestOutcome.Running,
        _ => EffectRequestOutcome.Other,
    };
}
