using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// Checks linearizability during the run. The log is the order of the operations, so no search is necessary: an
/// operation must take effect after all operations that were answered before its call (§8 of the paper).
/// </summary>
internal sealed class AnswerChecker(Agreement agreement, IUserMachine? user)
{
    private readonly HashSet<long> _asked = [];
    private readonly HashSet<long> _refused = [];
    private readonly HashSet<long> _notDone = [];
    private readonly List<(long Operation, long Index)> _acknowledged = [];
    private long _answeredUpTo;

    /// <summary>A new request must see at least this index.</summary>
    public long Floor => _answeredUpTo;

    /// <summary>A client got the acknowledgement of its write.</summary>
    public void Wrote(long operation, long floor, CommandAnswer.Committed answer)
    {
        if (agreement.IndexOfOperation(operation) is not { } index)
            throw new CheckFailed($"operation {operation} was acknowledged at {answer.Index}, but not executed");
        if (index != answer.Index)
            throw new CheckFailed(
                $"operation {operation} was executed at {index}, but acknowledged at {answer.Index}");
        if (index <= floor)
            throw new CheckFailed(
                $"operation {operation} was executed at {index}, but {floor} was answered before its call");
        _acknowledged.Add((operation, index));
        _answeredUpTo = Math.Max(_answeredUpTo, index);
    }

    /// <summary>A client got the value of a register.</summary>
    public void Read(ClientRead read, long floor, ReadAnswer.Value answer)
    {
        var key = read.Query.Span[0];
        var (got, should) =
            (RegisterMachine.ReadAnswer(answer.Result.Span), agreement.RegisterAt(key, answer.AppliedIndex));
        if (got != should)
            throw new CheckFailed(
                $"a read at {answer.AppliedIndex} returned {got} for register {key}, but {should} is correct");
        if (read.Query.Length > 1)
            user?.Answered(answer.AppliedIndex, read.Query[1..], RegisterMachine.UserAnswer(answer.Result));
        if (read.Consistency == ReadConsistency.Stale)
            return;
        if (answer.AppliedIndex < floor)
            throw new CheckFailed(
                $"a stale read at {answer.AppliedIndex}: {floor} was answered before its call");
        _answeredUpTo = Math.Max(_answeredUpTo, answer.AppliedIndex);
    }

    /// <summary>A client got the answer that this attempt is not in the log and never will be.</summary>
    public void Refused(long attempt)
    {
        _refused.Add(attempt);
        if (agreement.IndexOfAttempt(attempt) is { } index)
            throw new CheckFailed($"attempt {attempt} was refused, but is committed at {index}");
    }

    /// <summary>
    /// A client got the answer that its write has no effect and never will. Its command can be in the log after the end
    /// of its session. Then no state machine executed it.
    /// </summary>
    public void NotDone(long operation)
    {
        _notDone.Add(operation);
        if (agreement.IndexOfOperation(operation) is { } index)
            throw new CheckFailed($"operation {operation} was refused, but executed at {index}");
    }

    /// <summary>A client sends a request.</summary>
    public void Asked(ReadOnlySpan<byte> payload)
    {
        if (RegisterCommand.Read(payload) is { } command)
            _asked.Add(command.Attempt);
    }

    /// <summary>An entry is committed. Validity: a client must have sent it.</summary>
    public void Agreed(LogEntry entry)
    {
        if (entry.Kind != EntryKind.Command || RegisterCommand.Read(entry.Payload.Span) is not { } command)
            return;
        if (!_asked.Contains(command.Attempt))
            throw new CheckFailed(
                $"validity: attempt {command.Attempt} is committed at {entry.Index}, but no client sent it");
        if (_refused.Contains(command.Attempt))
            throw new CheckFailed($"attempt {command.Attempt} was refused, but is now committed at {entry.Index}");
        if (_notDone.Contains(command.Operation) && agreement.IndexOfOperation(command.Operation) is not null)
            throw new CheckFailed($"operation {command.Operation} was refused, but is now executed at {entry.Index}");
    }

    /// <summary>Checks validity and integrity at the end: each member has all acknowledged writes.</summary>
    public void CheckHeldBy(SimulatedNode node)
    {
        if (node.AppliedIndex < _answeredUpTo)
            throw new CheckFailed($"{node.Id} applied {node.AppliedIndex}, but {_answeredUpTo} was acknowledged");
        var log = node.Replica.Ledger.Log;
        foreach (var (operation, index) in _acknowledged)
        {
            if (index > log.BaseIndex && !log[index].Equals(agreement[index]))
                throw new CheckFailed($"{node.Id} lacks the acknowledged operation {operation} at {index}");
        }

        agreement.CheckState(node);
    }
}
