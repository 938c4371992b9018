using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Runs a leader's batch before it is appended: see <see cref="IRehearsal"/>. A second applier with a copy of the
/// sessions follows the end of the log, so the machine sees exactly the commands that it will get after the commit.
/// </summary>
internal sealed class BatchRehearsal(INodeState node, IRehearsal machine, TurnObserver observer)
{
    private Applier? _ahead;
    private long _term;
    private bool _isInLog;
    private ReadOnlyMemory<byte> _payload;

    /// <summary>Returns the entries that the log gets for a batch.</summary>
    /// <exception cref="InvalidOperationException">This node cannot continue, and must stop.</exception>
    public IReadOnlyList<LogEntry> Run(IReadOnlyList<LogEntry> batch)
    {
        if (_ahead is null || _term != node.Ledger.Term || _ahead.AppliedIndex < node.Applier.AppliedIndex)
        {
            machine.Begin();
            (_ahead, _term) = (node.Applier.Fork(Execute), node.Ledger.Term);
        }

        while (_ahead.AppliedIndex < node.Ledger.Log.LastIndex)
            Run(node.Ledger.Log[_ahead.AppliedIndex + 1], isInLog: true);
        var entries = new LogEntry[batch.Count];
        for (var i = 0; i < entries.Length; i++)
            entries[i] = Run(batch[i], isInLog: false);
        return entries;
    }

    private LogEntry Run(LogEntry entry, bool isInLog)
    {
        (_isInLog, _payload) = (isInLog, entry.Payload);
        if (_ahead!.TryApply(entry, out _) is { } broken)
            throw new InvalidOperationException(ApplyFailure.Explain(entry, broken, _ahead));
        return _payload.Equals(entry.Payload) ? entry : entry with { Payload = _payload };
    }

    private CommandAnswer Execute(CommandContext context, ReadOnlyMemory<byte> command)
    {
        (_payload, var result, var failure, var bug) = machine.Rehearse(context, command, _isInLog);
        if (bug is not null)
            observer.HandlerThrew(failure!, bug);
        return failure is null
            ? new CommandAnswer.Committed(context.Index, context.Term, result)
            : new CommandAnswer.Failed(context.Index, context.Term, failure);
    }
}
