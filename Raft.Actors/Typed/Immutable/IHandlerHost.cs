namespace Raft.Actors.Machines;

/// <summary>
/// What a machine with tables does differently around its handlers. Timers, effects and their failures follow the same
/// rules in both kinds of machine.
/// </summary>
internal interface IHandlerHost
{
    /// <summary>Runs the command of an entry on the leader. It throws if the command fails.</summary>
    MachineStep Run(HandlerScope scope, MachineEntry entry);

    /// <summary>Reads a command or an effect that any release may have written. It is thread-safe.</summary>
    Decoded Read(MessageKind kind, ReadOnlyMemory<byte> message, Type type);

    /// <summary>Returns what to store for a command or an effect that this release has written.</summary>
    ReadOnlyMemory<byte> Keep(object message, ReadOnlyMemory<byte> written);
}
