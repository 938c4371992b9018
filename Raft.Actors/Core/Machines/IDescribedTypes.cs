namespace Raft.Actors.Machines;

/// <summary>
/// The stored types of a state machine. A value that equals its default is not stored, so no hash shows that a release
/// has given the same bytes another meaning.
/// </summary>
internal interface IDescribedTypes
{
    /// <summary>Changes when <see cref="DescribeTypes"/> has more to say. It must be fast.</summary>
    int Revision => 0;

    /// <summary>The shapes and defaults of this release; null if they are too large or cannot be described.</summary>
    byte[]? DescribeTypes();

    /// <summary>Compares this release with an earlier description. Null if nothing has changed that matters.</summary>
    ITypeChanges? ChangesSince(byte[] description);
}

/// <summary>How the types of a release differ from those that have written a node's data.</summary>
internal interface ITypeChanges
{
    /// <summary>Names the edited defaults and the new members without one, as a clause; or null.</summary>
    string? Edits { get; }

    /// <summary>Names the new members that have a default; or null.</summary>
    string? Additions { get; }

    /// <summary>Captures the applied state with its timers and effects.</summary>
    /// <param name="payloads">The commands in the log that have led to it.</param>
    /// <returns>The slow search, for any thread: whether one of the edits changes a value in them.</returns>
    Func<bool> Capture(IEnumerable<ReadOnlyMemory<byte>> payloads);
}
