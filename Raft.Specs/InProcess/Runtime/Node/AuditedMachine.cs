using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>Checks that all state machines of a cluster apply the same commands (State Machine Safety).</summary>
internal sealed class AgreementAudit
{
    private readonly SortedDictionary<long, (CommandContext Context, string Command)> _agreed = [];

    /// <summary>The applied commands, by index.</summary>
    public IReadOnlyDictionary<long, (CommandContext Context, string Command)> Agreed => _agreed;

    /// <summary>How many times a command is in the applied log.</summary>
    public int TimesAgreed(ReadOnlyMemory<byte> command) =>
        _agreed.Values.Count(a => a.Command == Convert.ToHexString(command.Span));

    /// <summary>The differences that were found.</summary>
    public List<string> Broken { get; } = [];

    public void Applied(NodeId node, CommandContext context, ReadOnlyMemory<byte> command)
    {
        var applied = (context, Convert.ToHexString(command.Span));
        if (!_agreed.TryAdd(context.Index, applied) && _agreed[context.Index] != applied)
            Broken.Add($"{node} applied another command at {context} than the others did");
    }
}

/// <summary>
/// A state machine that reports each command to the audit. By default it contains a key-value machine. Each start of a
/// node creates a new one.
/// </summary>
internal sealed class AuditedMachine(NodeId node, AgreementAudit audit, IStateMachine? inner = null) : IStateMachine
{
    private readonly IStateMachine _inner = inner ?? new KeyValueMachine();
    private CommandContext _last;

    /// <summary>A command that the state machine refuses. It does not change the state.</summary>
    public static readonly ReadOnlyMemory<byte> Impossible = "impossible"u8.ToArray();

    /// <summary>A command or a query that makes the state machine throw, as a bug would.</summary>
    public static readonly ReadOnlyMemory<byte> Deadly = "deadly"u8.ToArray();

    public long StateBytes => _inner.StateBytes;

    /// <summary>Whether the next command makes the state machine throw.</summary>
    public bool IsBroken { get; set; }

    public int Level => _inner.Level;

    public int LevelOf(ReadOnlyMemory<byte> command) => _inner.LevelOf(command);

    public bool MayGrow(ReadOnlyMemory<byte> command) => _inner.MayGrow(command);

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (command.Span.SequenceEqual(Impossible.Span))
            throw new CommandFailedException("this cannot be done");
        if (IsBroken || command.Span.SequenceEqual(Deadly.Span))
            throw new InvalidOperationException("the machine is broken");
        if (context.Index <= _last.Index || context.ClockMs < _last.ClockMs)
            audit.Broken.Add($"{node} applied {context} after {_last}");
        _last = context;
        audit.Applied(node, context, command);
        return _inner.Apply(context, command);
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => query.Span.SequenceEqual(Deadly.Span)
        ? throw new InvalidOperationException("the machine is broken")
        : _inner.Query(query);

    public IMachineImage Capture() => _inner.Capture();

    public void Restore(Stream image) => _inner.Restore(image);
}
