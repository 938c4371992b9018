using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>All values that one member has got because stored data lacks it.</summary>
/// <param name="Sequence">The hash of the values in their order.</param>
/// <param name="First">The hash of the first one.</param>
/// <param name="IsConstant">Whether all have that hash.</param>
internal readonly record struct MemberValues(ulong Sequence, ulong First, bool IsConstant)
{
    /// <summary>The value if it is constant and can be written; otherwise null.</summary>
    public MemberDefault? Constant { get; init; }

    /// <summary>What a later reading of the same data must repeat.</summary>
    public ulong Hash => IsConstant ? First : Sequence;

    public static MemberValues Of(ulong hash) => new(FieldHash.Empty.And(hash).Value, hash, IsConstant: true);

    public MemberValues And(MemberValues next)
    {
        var isConstant = IsConstant && next.IsConstant && next.First == First;
        // Continuing the hash itself would let two equal values cancel each other.
        return new(FieldHash.Empty.And(Sequence).And(next.Sequence).Value, First, isConstant)
        {
            Constant = isConstant ? Constant : null,
        };
    }
}

/// <summary>What reading a snapshot, or a sequence of commands, has given to the members that they lack.</summary>
/// <param name="source">The checksum of the bytes.</param>
internal sealed class MissingValues(ulong source = 0)
{
    /// <summary>Identifies the bytes that were read. Only readings of the same bytes can be compared.</summary>
    public ulong Source { get; private set; } = source;

    public Dictionary<AkkaMember, MemberValues> ByMember { get; } = [];

    public void Add(AkkaMember member, MemberValues values) =>
        ByMember[member] = ByMember.TryGetValue(member, out var earlier) ? earlier.And(values) : values;

    /// <summary>Appends the reading of the next command.</summary>
    public void Add(MissingValues next)
    {
        Source = new FieldHash(Source).And(next.Source).Value;
        foreach (var (member, values) in next.ByMember)
            Add(member, values);
    }
}
