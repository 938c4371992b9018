using System.Buffers.Binary;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// The tables, commands, effects, properties, enum members, subclasses and wide types that a release knows, each as a
/// hash of its path. Queries do not count, because any node answers them.
/// <para>
/// A follower reports them with each reply, so the report is short: the sum of all hashes, and the low half of each
/// hash that the catalog has and the release lacks. The leader subtracts those from its own catalog, and believes the
/// result only if it has that sum. So a report from another revision of the catalog is never misunderstood.
/// </para>
/// </summary>
internal sealed class KnownNames
{
    /// <summary>Beyond this a report has only the sum, which still shows whether two releases know the same.</summary>
    private const int MaxLacking = 256;

    private readonly HashSet<ulong> _names;

    private KnownNames(IEnumerable<ulong> names) => Sum = FieldHash.Sum(_names = [.. names], name => name);

    public ulong Sum { get; }

    public int Count => _names.Count;

    public static KnownNames Of(Shape root) => new(Below(root, default, _ => true));

    /// <summary>The sum in a report, or null if there is no report.</summary>
    public static ulong? SumIn(ReadOnlySpan<byte> report) =>
        BinaryPrimitives.TryReadUInt64LittleEndian(report, out var sum) ? sum : null;

    /// <summary>The names of a report, or null if this catalog does not show them.</summary>
    public static KnownNames? Read(ReadOnlySpan<byte> report, Shape catalog)
    {
        var lacking = new HashSet<uint>();
        for (var at = sizeof(ulong); at + sizeof(uint) <= report.Length; at += sizeof(uint))
            lacking.Add(BinaryPrimitives.ReadUInt32LittleEndian(report[at..]));
        var names = new KnownNames(Below(catalog, default, name => !lacking.Contains((uint)name)));
        return names.Sum == SumIn(report) ? names : null;
    }

    public byte[] ReportFor(Shape catalog)
    {
        // The parts of a lacking name need no mention.
        var lacking = new List<uint>();
        _ = Below(catalog, default, name =>
        {
            if (!_names.Contains(name))
                lacking.Add((uint)name);
            return _names.Contains(name);
        }).Count();
        var count = lacking.Count <= MaxLacking ? lacking.Count : 0;
        var report = new byte[sizeof(ulong) + (count * sizeof(uint))];
        BinaryPrimitives.WriteUInt64LittleEndian(report, Sum);
        for (var at = 0; at < count; at++)
            BinaryPrimitives.WriteUInt32LittleEndian(report.AsSpan(sizeof(ulong) + (at * sizeof(uint))), lacking[at]);
        return report;
    }

    public bool Includes(KnownNames other) => _names.IsSupersetOf(other._names);

    // Nodes of other versions compare these hashes, so they never change.
    private static IEnumerable<ulong> Below(Shape shape, FieldHash path, Func<ulong, bool> isKnown) =>
        from part in shape.Parts.Index()
        where !TableSchema.IsOfQuery(part.Item.Name)
        let own = shape.Kind == ShapeKind.Collection
            ? path.And((long)part.Index)
            : path.And(part.Item.Name).And(part.Item.IsChoice)
        where isKnown(own.Value)
        let ranges = Widenings.RangesOf(part.Item).Select(range => own.And(range).Value).Where(isKnown)
        from name in Below(part.Item, own, isKnown).Concat(ranges).Prepend(own.Value)
        select name;
}
