using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>What a <see cref="Shape"/> describes. The numbers are stored.</summary>
internal enum ShapeKind : byte
{
    /// <summary>A single value. Its type is the name in .NET, such as <c>Int32</c>.</summary>
    Atom = 0,

    /// <summary>An enum, whose parts are its members. Its type is <c>enum</c> or <c>flags</c>.</summary>
    Enum = 1,

    /// <summary>A member of an enum. In a catalog, its type lists the flags that it combines.</summary>
    EnumMember = 2,

    /// <summary>An object, whose parts are its properties and subclasses. Its type names the discriminator.</summary>
    Record = 3,

    /// <summary>A subclass, whose parts are all its properties, including the inherited ones.</summary>
    Subclass = 4,

    /// <summary>A <c>list</c>, <c>stack</c> or <c>set</c> with one part, or a <c>map</c> with two.</summary>
    Collection = 5,

    /// <summary>Any JSON, because a user's converter writes it.</summary>
    Opaque = 6,

    /// <summary>A record that contains itself. Its type is the number of levels up to that record.</summary>
    Recursive = 7,
}

/// <summary>
/// Describes stored JSON without the code that wrote it. It has the stored names and not those of classes, so a release
/// can rename or move a class.
/// </summary>
/// <param name="Name">The stored name within its parent; empty for the parts of a collection.</param>
/// <param name="Kind">The kind of value.</param>
/// <param name="Type">See <see cref="ShapeKind"/>.</param>
/// <param name="Parts">See <see cref="ShapeKind"/>. Properties have the order of their declaration.</param>
internal sealed record Shape(string Name, ShapeKind Kind, string Type, ImmutableArray<Shape> Parts)
{
    public const int MaxDepth = 100;

    public const string List = "list", Stack = "stack", Set = "set", Map = "map", Flags = "flags";

    private const string KeyMark = "[key]";

    // The bit of a former nullable type. Only a nullable value type can have had one, so 0.8.0 keeps and ignores it.
    private const int NullBit = 4;

    /// <summary>Whether it is a nullable value type. Any reference can be null in stored data.</summary>
    public bool IsNullable { get; init; }

    /// <summary>A bit for each narrower type that a catalog has had here. Version 0.7.0 reads only 0.</summary>
    public byte FormerTypes { get; init; }

    /// <summary>
    /// Whether a reference has a <c>?</c>; null if that is not known. Only true is stored, so in a catalog it means
    /// that the reference was added with one.
    /// </summary>
    public bool? AllowsNull { get; init; }

    /// <summary>The JSON of a property in data that lacks it, or null if it is required.</summary>
    public string? Default { get; init; }

    /// <summary>The version of a machine, or the revision of a catalog, that has added it.</summary>
    public long Since { get; init; } = 1;

    /// <summary>The revision of a catalog in which <see cref="Default"/> was written.</summary>
    public long DefaultSince { get; init; }

    /// <summary>The names of the tuple elements in a property, with commas. Tuples are stored by position.</summary>
    public string Elements { get; init; } = "";

    /// <summary>
    /// The numbers behind names, where only the number may be stored: those of an enum's members, and in a catalog the
    /// positions of later names for <see cref="Elements"/>. <see cref="WriteTo"/> leaves them out.
    /// </summary>
    public ImmutableArray<(string Name, string Number)> Numbers { get; init; } = [];

    /// <summary>Whether an enum member is exactly the flags in its type. <see cref="WriteTo"/> leaves it out.</summary>
    public bool IsCombination { get; init; }

    /// <summary>Whether the format would read a missing property as something else than its default.</summary>
    public bool HasOtherFallback { get; init; }

    /// <summary>The type in this release. It is not stored.</summary>
    public Type? Source { get; init; }

    /// <summary>The name of a property in this release's code. It is not stored.</summary>
    public string? CodeName { get; init; }

    /// <summary>Whether this part is one of several choices, and not a property.</summary>
    public bool IsChoice => Kind is ShapeKind.EnumMember or ShapeKind.Subclass;

    /// <summary>Reads what <see cref="WriteTo"/> wrote. Other bytes break the reader.</summary>
    public static Shape Read(ref CompactReader from, int depth = 0)
    {
        var (name, kind, type, bits) = (from.Text(), from.UpTo((byte)ShapeKind.Recursive), from.Text(), from.UpTo(31));
        var allowsNull = (bits & (NullBit | 1)) == NullBit;
        var shape = new Shape(name, (ShapeKind)kind, type, [])
        {
            IsNullable = bits % 2 == 1,
            AllowsNull = allowsNull ? true : null,
            FormerTypes = (byte)((allowsNull ? bits - NullBit : bits) / 2),
            Default = from.Text() is { Length: > 0 } json ? json : null,
            Since = from.Number(),
            DefaultSince = from.Number(),
            Elements = from.Text(),
        };
        var parts = ImmutableArray.CreateBuilder<Shape>();
        for (var left = depth > MaxDepth ? from.Fail(0) : from.Number(); left > 0 && !from.Broken; left--)
            parts.Add(Read(ref from, depth + 1));
        return shape with { Parts = parts.ToImmutable() };
    }

    public CompactWriter WriteTo(CompactWriter to)
    {
        to.Text(Name).Byte((byte)Kind).Text(Type)
            .Byte((byte)((2 * FormerTypes) | (IsNullable ? 1 : 0) | (AllowsNull == true ? NullBit : 0)))
            .Text(Default ?? "").Number(Since).Number(DefaultSince).Text(Elements).Number(Parts.Length);
        foreach (var part in Parts)
            part.WriteTo(to);
        return to;
    }

    /// <summary>The property, or the choice, with a stored name; or null.</summary>
    public Shape? Find(string name, bool isChoice = false)
    {
        foreach (var part in Parts)
        {
            if (part.Name == name && part.IsChoice == isChoice)
                return part;
        }

        return null;
    }

    /// <summary>This shape as a catalog has it that adds it at a revision.</summary>
    public Shape AddedAt(long revision) => this with
    {
        Since = revision,
        DefaultSince = revision,
        Parts = [.. Parts.Select(part => part.AddedAt(revision))],
    };

    /// <summary>This shape as version 0.8.0 describes it.</summary>
    public Shape WithoutNulls() =>
        this with { AllowsNull = null, Parts = [.. Parts.Select(one => one.WithoutNulls())] };

    /// <summary>This shape and all that it contains.</summary>
    public IEnumerable<Shape> Flatten() => Parts.SelectMany(part => part.Flatten()).Prepend(this);

    /// <summary>The same, each with its path.</summary>
    public IEnumerable<(string Path, Shape Shape)> WithPaths(string path = "") =>
        PartsIn(path).SelectMany(one => one.Part.WithPaths(one.Path)).Prepend((path, this));

    /// <summary>Its parts with their paths. That of a map's key has a mark, as in <c>visits[key]</c>.</summary>
    public IEnumerable<(string Path, Shape Part)> PartsIn(string path) => Parts.Select((part, at) =>
        (at == 0 && Kind == ShapeKind.Collection && Type == Map ? path + KeyMark : part.PathIn(path), part));

    /// <summary>A path as version 0.7.0 knows it, which gives a map's keys and values the same one.</summary>
    public static string WithoutKeyMarks(string path) => path.Replace(KeyMark, "", StringComparison.Ordinal);

    /// <summary>Whether another shape has the same kind of value. This does not compare their parts.</summary>
    public bool HasTypeOf(Shape other) => Kind == other.Kind && Type == other.Type && IsNullable == other.IsNullable;

    /// <summary>The path of this part, such as <c>orders.Payment(card).Number</c>. Collections add nothing.</summary>
    public string PathIn(string parent) =>
        Kind == ShapeKind.Subclass ? $"{parent}({Name})"
        : parent.Length == 0 || Name.Length == 0 ? parent + Name
        : $"{parent}.{Name}";

    /// <summary>The kind of value, for messages.</summary>
    public override string ToString() => Kind switch
    {
        ShapeKind.Record => Type == "$type" ? "record" : $"record with the discriminator {Type}",
        ShapeKind.Recursive => "recursive record",
        ShapeKind.Opaque => $"converted {Type}",
        _ => Type,
    } + (IsNullable ? "?" : "");
}
