using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>All values that a member, or a part of one, has got because stored data lacks it.</summary>
/// <param name="Member">The member.</param>
/// <param name="Constant">The text of the values if all have the same; otherwise null.</param>
/// <param name="Hash">The hash of all values, each with its place.</param>
internal readonly record struct MemberValues(AkkaMember Member, string? Constant, ulong Hash)
{
    /// <summary>Begins the <see cref="Text"/> of values that differ from each other, and no constant.</summary>
    public const char Various = '#';

    /// <summary>These stand for a value that the data has: it is read, or skipped for lack of a setter.</summary>
    public const string Read = "read", Skipped = "skipped";

    /// <summary>What a later reading of the same data must repeat.</summary>
    public string Text => Constant ?? $"{Various}{Hash:x}";
}

/// <summary>What reading a snapshot, or a sequence of commands, has given to the members that they lack.</summary>
/// <param name="source">The checksum of the bytes.</param>
internal sealed class MissingValues(ulong source = 0)
{
    /// <summary>Identifies the bytes that were read. Only readings of the same bytes can be compared.</summary>
    public ulong Source { get; private set; } = source;

    /// <summary>The values by their paths, which begin with <see cref="AkkaMember.Path"/>.</summary>
    public Dictionary<string, MemberValues> ByPath { get; } = [];

    /// <summary>The order does not matter, because that of a hash table differs between processes.</summary>
    public void Add(string path, MemberValues more) => ByPath[path] = ByPath.TryGetValue(path, out var earlier)
        ? new(more.Member, earlier.Constant == more.Constant ? more.Constant : null, earlier.Hash + more.Hash)
        : more;

    /// <summary>Appends the reading of the next command.</summary>
    public void Add(MissingValues next)
    {
        Source = new FieldHash(Source).And(next.Source).Value;
        foreach (var (path, values) in next.ByPath)
            Add(path, values with { Hash = FieldHash.Empty.And(Source).And(values.Hash).Value });
    }
}
