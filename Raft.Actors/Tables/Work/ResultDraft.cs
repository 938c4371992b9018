using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Turns a proposal into a <see cref="TableResult"/> on the leader. A refusal becomes a result too: it may depend on
/// uncommitted rows, so its caller must not get it before they are committed.
/// </summary>
internal sealed class ResultDraft(
    TableHandlers handlers, TableRelease release, TableTransaction tables, CommandContext context, ILeaderInputs leader)
    : ILeaderInputs, ICommandRunner<EntryStep>
{
    // No member of a group with tables is older than the records of effects and failures.
    bool ILeaderInputs.Records => true;

    bool ICommandRunner<EntryStep>.LogsCommands => false;

    bool ILeaderInputs.HasSafeDefaults => leader.HasSafeDefaults;

    int ILeaderInputs.MaxCommandBytes => leader.MaxCommandBytes;

    long ILeaderInputs.SpareBytes => leader.SpareBytes;

    /// <summary>Returns the result, and the exception of a handler that did not throw on purpose.</summary>
    /// <exception cref="Exception">The disk has failed, so the log must get nothing.</exception>
    public (TableResult Result, Exception? Bug) Of(ReadOnlyMemory<byte> proposal, NodeId self)
    {
        TableResult result;
        Exception? thrown = null;
        try
        {
            result = Draft(proposal, ref thrown);
        }
        catch (CommandFailedException refused)
        {
            var cause = new MachineEntry(EntryCause.Client, TypedBytes.Failure(EntryRules.Short(refused.Message)));
            result = new(Stamped(cause), tables.Before.Position, OutcomeOf(refused), default, []);
        }

        tables.Rows.ThrowIfDiskFailed();
        if (result.Outcome == ResultOutcome.NeedsUpgrade && !tables.IsSameOnAllNodes)
            result = result with { Reply = Encoding.UTF8.GetBytes(self.Value ?? "") };
        return (result, EntryRules.FaultIn(thrown));
    }

    bool ILeaderInputs.MayUse(int level) => true;

    long? ILeaderInputs.UtcMs() => leader.UtcMs();

    byte[] ILeaderInputs.NewSeed() => leader.NewSeed();

    EntryStep ICommandRunner<EntryStep>.Run(
        EntryStep before, PendingWork work, CommandContext context, MachineEntry entry, bool isInLog,
        ILeaderInputs? leader)
    {
        using var scope =
            new TableScope(release.Handlers, tables, work, context) { Stamp = entry.Stamp, Leader = leader };
        return handlers.Run(scope, entry);
    }

    EntryStep ICommandRunner<EntryStep>.WithoutCommand(EntryStep before, PendingWork work) => new(work);

    HandlerScope ICommandRunner<EntryStep>.ToRead(EntryStep step) =>
        new TableScope(release.Handlers, tables, step.PendingWork, null);

    private static ResultOutcome OutcomeOf(CommandFailedException failure) =>
        failure.TooOld is not null ? ResultOutcome.NeedsUpgrade
        : failure.IsTemporary ? ResultOutcome.NotNow : ResultOutcome.Failed;

    private TableResult Draft(ReadOnlyMemory<byte> proposal, ref Exception? thrown)
    {
        var requests = new TableRequests(release, tables, context.ClockMs)
        {
            Leader = leader,
            Jobs = new(context, this, handlers.AwaitsHandover, handlers.OfJob),
        };
        if (requests.Run(proposal) is { } name)
        {
            thrown = requests.Thrown;
            return Result(
                new(EntryCause.Client, new StoredMessage(name).Write()), ResultOutcome.Committed, requests.Reply);
        }

        var before = tables.Before.Work with { Touched = [] };
        var draft = new EntryDraft<EntryStep>(handlers, this, new(before), context, this);
        (var entry, var step, thrown) = draft.Of(MachineEntry.Read(proposal));
        if (tables.Obstacle is { IsTemporary: true } obstacle)
        {
            // The handler of a failure can meet one too, after the first command has ended its timer.
            if (entry.Cause is not (EntryCause.Timer or EntryCause.Postponed))
                throw obstacle;
            (entry, step, _) =
                draft.Postpone(entry with { Cause = EntryCause.Timer }, EntryRules.Short(obstacle.Message));
        }

        foreach (var row in PendingWorkRows.Between(before, step.PendingWork))
            tables.Rows.Put(row);
        var command = step.Failure is { } reason ? EntryRules.FailureFor(leader, reason, step.FailureDetails)
            : TypedBytes.NameIn(step.CommandBytes) is { } type ? new StoredMessage(type).Write() : default;
        return Result(
            new(entry.Cause, command, EntryRules.Short(entry.Timer), entry.Effect),
            step.Failure is null ? ResultOutcome.Committed
                : step.IsDeferred ? ResultOutcome.NotNow : ResultOutcome.Failed,
            step.ReplyBytes);
    }

    private MachineEntry Stamped(MachineEntry cause) =>
        leader.BatchUtcMs is { } utcMs ? cause with { Stamp = new(utcMs, default) } : cause;

    private TableResult Result(MachineEntry cause, ResultOutcome outcome, ReadOnlyMemory<byte> reply) =>
        new(Stamped(cause), tables.Before.Position, outcome, reply, tables.Rows.Changes.ToArray())
        {
            Erased = tables.Rows.Erased,
        };
}
