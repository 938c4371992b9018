namespace Raft.Actors.Machines;

/// <summary>
/// Gives the handler that runs on this thread its time of day and its GUIDs. They are not fields of
/// <see cref="CommandContext"/>, because the log has them only if the handler has asked for them.
/// </summary>
internal abstract class CommandInputs
{
    [ThreadStatic]
    private static CommandInputs? _current;

    protected static CommandInputs? Current
    {
        get => _current;
        set => _current = value;
    }

    /// <summary>
    /// Elsewhere a call is a mistake in the program, and no rejection. These members hide a user's older extension
    /// methods of the same names, whose stored commands have succeeded.
    /// </summary>
    public static CommandInputs Of(CommandContext context) => _current is { } running && running.Runs(context)
        ? running
        : throw new InvalidOperationException(
            "UtcNow and NewGuid() exist only while a RaftMachine handles this command. In another kind of state "
            + "machine, let the client put times and GUIDs into the command. If you mean an extension method of your "
            + "own, call it as a static method");

    public abstract DateTimeOffset UtcNow();

    public abstract Guid NewGuid();

    protected abstract bool Runs(CommandContext context);
}
