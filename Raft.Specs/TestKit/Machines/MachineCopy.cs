using System.Text;
using Raft.Actors.Machines;

namespace Raft.Testing.Machines;

/// <summary>
/// A copy of the state machine under test. An exception becomes a <see cref="MachineFault"/>.
/// The first byte of an answer says whether the state machine executed the command.
/// </summary>
internal sealed class MachineCopy(TestedMachine tested, Action<IStateMachine, Execution>? executed = null)
    : IStateMachine, IRehearsal
{
    private const byte Done = 0;
    private const byte Failed = 1;

    private readonly IStateMachine _machine = Newest(tested.Create());
    private string? _bug;

    MachineAbilities IStateMachine.Abilities => new() { Rehearsal = Own is null ? null : this };

    private IRehearsal? Own => field ??= _machine.Abilities.Rehearsal;

    public int Level => _machine.Level;

    public int LevelOf(ReadOnlyMemory<byte> command) => Try("LevelOf", command, () => _machine.LevelOf(command));

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (_bug is not null)
            throw new MachineFault(_bug);
        var answer = Try("Apply", command, () => Execute(context, command));
        executed?.Invoke(_machine, new Execution(context, command, answer));
        return answer;
    }

    public void Begin() => Own!.Begin();

    public Rehearsed Rehearse(CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader)
    {
        var rehearsed = Own!.Rehearse(WithLevel(context), command, isInLog, leader);
        if (rehearsed.Bug is not null)
            _bug ??= $"At {tested.Describe(command)}, {rehearsed.Failure}\n"
                + "To reject a command on purpose, throw a CommandFailedException.";
        return rehearsed;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        Try<byte[]>("Query", query, () => [Done, .. _machine.Query(query).Span]);

    public IMachineImage Capture() => Try("Capture", default, () => new Image(this, _machine.Capture()));

    public void Restore(Stream image) => Restore(image, 0);

    public void Restore(Stream image, long index) => Try("Restore", () => _machine.Restore(image, index));

    /// <summary>The answer as text.</summary>
    public static string Describe(TestedMachine tested, ReadOnlyMemory<byte> answer) => answer.Span[0] == Done
        ? tested.Describe(answer[1..])
        : $"the failure \"{Encoding.UTF8.GetString(answer.Span[1..])}\"";

    /// <summary>A simulated group is a new one, so it begins with the class under test.</summary>
    private static IStateMachine Newest(IStateMachine machine)
    {
        (machine as IImmutableMachine)?.Versions.Reach(machine.Level);
        return machine;
    }

    private CommandContext WithLevel(CommandContext context) =>
        _machine is IImmutableMachine { Versions: var versions }
            ? context with { Level = Math.Max(context.Level, versions.LevelOf(versions.Active)) }
            : context;

    private byte[] Execute(CommandContext context, ReadOnlyMemory<byte> command)
    {
        try
        {
            return [Done, .. _machine.Apply(WithLevel(context), command).Span];
        }
        catch (CommandFailedException failed)
        {
            return [Failed, .. Encoding.UTF8.GetBytes(failed.Message)];
        }
    }

    private void Try(string method, Action call) => Try(method, default, () =>
    {
        call();
        return true;
    });

    private T Try<T>(string method, ReadOnlyMemory<byte> input, Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            var at = input.IsEmpty ? "" : $" at {tested.Describe(input)}";
            if (_machine is RaftMachine)
                throw new MachineFault($"{method} throws a {e.GetType().Name}{at}: {e.Message}");
            throw new MachineFault($"{method} throws a {e.GetType().Name}{at}: {e.Message}\n"
                + "An exception stops every node, except in a query. If a command is impossible, return a response "
                + "that says so, or throw a CommandFailedException before the state changes.");
        }
    }

    private sealed class Image(MachineCopy machine, IMachineImage image) : IMachineImage
    {
        public void WriteTo(Stream target) => machine.Try("The image's WriteTo", () => image.WriteTo(target));
    }
}

/// <summary>A command that a state machine executed.</summary>
/// <param name="Context">The position in the log.</param>
/// <param name="Command">The command.</param>
/// <param name="Answer">The answer from <see cref="MachineCopy"/>.</param>
internal sealed record Execution(CommandContext Context, ReadOnlyMemory<byte> Command, ReadOnlyMemory<byte> Answer)
{
    /// <summary>The queries between this command and the next one, with their answers.</summary>
    public List<(ReadOnlyMemory<byte> Query, ReadOnlyMemory<byte> Answer)> Reads { get; } = [];
}
