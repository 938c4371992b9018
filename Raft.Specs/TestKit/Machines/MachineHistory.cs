using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Testing.Machines;

/// <summary>The state machine under test in one run: its commands and answers in the order of the log.</summary>
internal sealed class MachineHistory(TestedMachine tested) : IUserMachine
{
    private const int CommandsShown = 12;

    private readonly SortedList<long, Execution> _log = [];

    public IStateMachine Create() => new MachineCopy(tested, Executed);

    public ReadOnlyMemory<byte> Command(Random random) => tested.Command(random);

    public ReadOnlyMemory<byte> Query(Random random) => tested.Query(random);

    public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer)
    {
        var after = _log.Count - 1;
        while (after >= 0 && _log.GetKeyAtIndex(after) > index)
            after--;
        if (after >= 0)
            _log.GetValueAtIndex(after).Reads.Add((query, answer));
    }

    public string? Review(Exception? failure)
    {
        try
        {
            new MachineReview(tested, _log.Values).Run();
            return failure is MachineFault ? Explain(failure.Message) : null;
        }
        catch (MachineFault fault)
        {
            return Explain(fault.Message);
        }
    }

    private void Executed(IStateMachine machine, Execution execution)
    {
        if (_log.TryGetValue(execution.Context.Index, out var first))
        {
            if (!first.Answer.Span.SequenceEqual(execution.Answer.Span))
                throw new MachineFault($"Two nodes executed the same commands, and respond to {Text(execution)} and "
                    + $"{MachineCopy.Describe(tested, first.Answer)}.");
            return;
        }

        _log.Add(execution.Context.Index, execution);
        try
        {
            tested.Invariant(machine);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            var command = tested.Describe(execution.Command);
            throw new MachineFault($"The invariant does not hold after {command}: {e.Message}");
        }
    }

    private string Explain(string fault)
    {
        var shown = _log.Values.TakeLast(CommandsShown).Select(execution => $"\n  {Text(execution)}").ToList();
        return shown.Count == 0 ? fault : $"{fault}\nThe last commands of {_log.Count}:{string.Concat(shown)}";
    }

    private string Text(Execution execution) =>
        $"{tested.Describe(execution.Command)} with {MachineCopy.Describe(tested, execution.Answer)}";
}
