namespace Raft.Actors.Machines;

/// <summary>One kind of <see cref="RaftMachine"/>: it keeps the data, and runs the user's handlers on it.</summary>
internal interface IMachineRunner : IStateMachine
{
    /// <summary>The class whose handlers run now. Any thread can read it.</summary>
    HandlerHost Active { get; }

    /// <summary>That class, and those before and after it.</summary>
    IEnumerable<HandlerHost> All { get; }

    /// <inheritdoc cref="IObjectMachine.HasSize"/>
    bool HasSize { get; }
}
