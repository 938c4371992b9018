namespace Raft.Actors.Machines;

/// <summary>A state machine whose commands and responses are objects: what both base classes have in common.</summary>
internal interface IObjectMachine : IStateMachine
{
    /// <summary>Writes and reads the types. It is thread-safe.</summary>
    TypedBytes Bytes { get; }

    /// <summary>Whether it reports the size of its state.</summary>
    bool HasSize { get; }

    /// <summary>A node begins to use the machine.</summary>
    /// <param name="warn">Logs a mistake that does not stop the node. Any thread can call it, also later.</param>
    void Start(Action<string> warn);

    /// <summary>Reads an applied command and its answer; null for what it cannot read. It is thread-safe.</summary>
    (object? Command, object? Answer) Read(ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> answer);
}

/// <summary>Such a state machine whose whole state is an object in memory.</summary>
internal interface IMemoryMachine : IObjectMachine
{
    /// <summary>The captured state.</summary>
    object State { get; }
}
