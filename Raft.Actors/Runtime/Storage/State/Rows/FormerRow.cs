using Raft.Actors.Machines;

namespace Raft.Actors.Storage.State;

/// <summary>
/// What a row replaces, according to the leader that has written it: nothing, or a row with a certain length and
/// checksum. That is enough to keep the <see cref="RowSum"/> without a read. The default value means "not known".
/// </summary>
internal readonly record struct FormerRow
{
    private const int Nothing = 1, EmptyValue = 2;

    private readonly int _kind;                 // or the length of the value, above EmptyValue

    private FormerRow(int kind, uint checksum) => (_kind, Checksum) = (kind, checksum);

    public bool IsKnown => _kind != 0;

    /// <summary>Whether there was no row with that key.</summary>
    public bool IsAbsent => _kind == Nothing;

    public uint Checksum { get; }

    /// <param name="row">The row that has the key now, or null.</param>
    public static FormerRow Of(Row? row) =>
        row is { IsDeleted: false } ? new(EmptyValue + row.Value.Length, row.Checksum) : new(Nothing, 0);

    public static FormerRow Read(ref CompactReader from) => from.Number() switch
    {
        Nothing => Of(null),
        >= EmptyValue and <= int.MaxValue and var kind => new((int)kind, from.Checksum()),
        _ => from.Fail(default(FormerRow)),
    };

    /// <exception cref="FormatException">The bytes are damaged.</exception>
    public static FormerRow Read(BinaryReader from) => from.Read7BitEncodedInt() switch
    {
        Nothing => Of(null),
        >= EmptyValue and var kind => new(kind, from.ReadUInt32()),
        _ => throw new FormatException("impossible former row"),
    };

    /// <summary>What it has added to the state, given any row with its key.</summary>
    public RowSum SumAt(Row key) => IsAbsent ? default : key.SumWith(_kind - EmptyValue, Checksum);

    public CompactWriter WriteTo(CompactWriter to) => IsAbsent ? to.Number(_kind) : to.Number(_kind).Checksum(Checksum);
}
