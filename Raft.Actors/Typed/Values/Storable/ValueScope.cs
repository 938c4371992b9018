namespace Raft.Actors.Machines;

/// <summary>What collections and page tokens may know of the handler that uses them.</summary>
internal abstract class ValueScope : CommandInputs
{
    /// <summary>Whether this thread runs the handler of a query.</summary>
    public static bool IsInQuery => Current is ValueScope { IsQuery: true };

    /// <summary>The scope of the command that this thread runs, if its outcome is still open; or null.</summary>
    public static ValueScope? Undecided => Current is ValueScope { IsUndecided: true } scope ? scope : null;

    public bool IsQuery { get; init; }

    protected abstract bool IsUndecided { get; }

    /// <summary>Fails the command when its handler ends. The handler goes on, as it would in a replay.</summary>
    public abstract void Refuse(string reason);
}
