namespace Raft.Actors.Machines;

/// <summary>The messages of a state machine whose releases may store them in different forms.</summary>
internal interface IStoredMessages
{
    /// <summary>Reads a command or an effect that any release may have written. It is thread-safe.</summary>
    Decoded Read(MessageKind kind, ReadOnlyMemory<byte> message, Type type);

    /// <summary>Returns what to store for a command or an effect that this release has written.</summary>
    ReadOnlyMemory<byte> Keep(object message, ReadOnlyMemory<byte> written);
}
