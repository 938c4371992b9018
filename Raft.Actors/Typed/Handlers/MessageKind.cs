namespace Raft.Actors.Machines;

/// <summary>What a handler is for. Each kind has its own stored names.</summary>
internal enum MessageKind
{
    Command,
    Query,
    Effect,
}

/// <summary>A type that has a handler, and the type of its reply.</summary>
internal sealed record HandledType(MessageKind Kind, string Name, Type Type, Type Reply);
