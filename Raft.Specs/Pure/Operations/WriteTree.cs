using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>
/// All writes that any node has applied, each below the write before it. A history is a path from the root, and a
/// restore or a recovery begins a branch. The tree knows nothing of terms, epochs or identities, so it can judge them.
/// </summary>
internal sealed class WriteTree
{
    /// <summary>The registers that clients use. Each write stores its own number.</summary>
    public const int Keys = 4;

    private readonly Dictionary<long, Write> _writes = [];

    public WriteTree() => _writes[0] = new Write(0, null, new Register[Keys]);

    public Write Root => _writes[0];

    public Write this[long number] => _writes[number];

    /// <summary>A node applies a command after another write.</summary>
    public Write Add(Write before, RegisterCommand command, SimulatedNode node)
    {
        if (_writes.TryGetValue(command.Operation, out var known))
        {
            return known.Parent == before ? known : throw new CheckFailed(
                $"two histories are mixed: {node.Id} applies {known} after {before}, and others after {known.Parent}");
        }

        Register[] registers = [.. before.Registers];
        registers[command.Key] = new Register(command.Value, registers[command.Key].Version + 1);
        return _writes[command.Operation] = new Write(command.Operation, before, registers);
    }

    /// <summary>The last write in a state.</summary>
    public Write Find(RegisterMachine machine)
    {
        var registers = Enumerable.Range(0, Keys).Select(key => machine[key]).ToList();
        var last = registers.Select(register => _writes[register.Value]).MaxBy(write => write.Depth)!;
        return registers.SequenceEqual(last.Registers)
            ? last
            : throw new CheckFailed($"a state ends with {last}, but lacks the writes before it");
    }
}

/// <summary>A write, with the registers after it.</summary>
internal sealed class Write(long number, Write? parent, Register[] registers)
{
    public Write? Parent { get; } = parent;

    public int Depth { get; } = parent is null ? 0 : parent.Depth + 1;

    public IReadOnlyList<Register> Registers => registers;

    /// <summary>Whether this is the other write, or follows it.</summary>
    public bool Includes(Write other)
    {
        var at = this;
        while (at.Depth > other.Depth)
            at = at.Parent!;
        return at == other;
    }

    /// <summary>The later of two writes, or null if no history has both.</summary>
    public Write? Later(Write other) => Includes(other) ? this : other.Includes(this) ? other : null;

    public override string ToString() => Parent is null ? "the empty state" : $"write {number}";
}
