using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>The numbers are stored.</summary>
internal enum StepKind : byte
{
    Drop = 0,
    Fill = 1,
}

/// <summary>A change that waits for the activation of a version.</summary>
/// <param name="Version">The version.</param>
/// <param name="Kind">The kind of change.</param>
/// <param name="Path">The table, message or property.</param>
/// <param name="Meanwhile">The type and the default for a dropped property that has none; or null.</param>
internal sealed record TableStep(int Version, StepKind Kind, string Path, Shape? Meanwhile = null)
{
    public static TableStep Read(ref CompactReader from) => new(
        (int)from.Number(), (StepKind)from.UpTo((byte)StepKind.Fill), from.Text(),
        from.Flag() ? Shape.Read(ref from) : null);

    public void WriteTo(CompactWriter to)
    {
        to.Number(Version).Byte((byte)Kind).Text(Path).Flag(Meanwhile is not null);
        Meanwhile?.WriteTo(to);
    }

    /// <summary>A later release may edit <see cref="Meanwhile"/>, and it is still the same step.</summary>
    public bool Equals(TableStep? other) => (Version, Kind, Path) == (other?.Version, other?.Kind, other?.Path);

    public override int GetHashCode() => HashCode.Combine(Version, Kind, Path);

    public override string ToString() => $"{Kind}({Version}, \"{Path}\")";
}

/// <summary>An index of a table.</summary>
/// <param name="Table">The name of the table.</param>
/// <param name="Columns">The stored names of its properties.</param>
/// <param name="IsUnique">Whether it refuses duplicates.</param>
/// <param name="Id">The prefix of its entries, once the catalog has it. Each build gets a new one.</param>
internal sealed record TableIndex(string Table, ImmutableArray<string> Columns, bool IsUnique, long Id = 0)
{
    /// <summary>What identifies it, such as <c>orders:Stage,Due</c> or <c>users:Email:unique</c>.</summary>
    public string Name { get; } = $"{Table}:{string.Join(',', Columns)}{(IsUnique ? ":unique" : "")}";

    public static TableIndex Read(ref CompactReader from) => new(from.Text(), from.Texts(), from.Flag(), from.Number());

    public void WriteTo(CompactWriter to) => to.Text(Table).Texts(Columns).Flag(IsUnique).Number(Id);
}

/// <summary>
/// What a release declares, as data. A node sends it to the leader, which can add it to the catalog whatever its own
/// release is.
/// </summary>
/// <param name="Root">A record with a map for each table, and each message under its <see cref="NameOf"/>.</param>
/// <param name="Indexes">The indexes.</param>
/// <param name="OnceKeys">The paths of the properties with <see cref="RaftOnceAttribute"/>.</param>
/// <param name="Unrelated">The paths that it lacks on purpose.</param>
/// <param name="Oldest">The version that must be complete, because the release lacks the steps up to it.</param>
/// <param name="Steps">The steps of the later versions, in order.</param>
internal sealed record TableSchema(
    Shape Root, ImmutableArray<TableIndex> Indexes, ImmutableArray<string> OnceKeys, ImmutableArray<string> Unrelated,
    int Oldest, ImmutableArray<TableStep> Steps)
{
    private const byte Format = 1;

    /// <summary>They are not sent: the leader gets <see cref="DeclaredRoot"/> as the root.</summary>
    public FirstDefaults FirstDefaults { get; init; } = FirstDefaults.None;

    /// <summary>The root with the defaults that a catalog gets. Those in <see cref="Root"/> are the code's.</summary>
    public Shape DeclaredRoot => FirstDefaults.AppliedTo(Root);

    public int Newest => Steps.IsEmpty ? Oldest : Steps[^1].Version;

    /// <summary>See <see cref="TableEngine.StepsHash"/>. Nodes of all versions compare it, so it is frozen.</summary>
    public int HashOfSteps()
    {
        var steps = Steps.Select(step => FormattableString.Invariant($"{step.Kind}({step.Version}, \"{step.Path}\")"));
        var declared = Indexes.Select(index => index.Name).Append(string.Join(' ', steps));
        return 1 + (int)(FieldHash.Sum(declared, name => FieldHash.Empty.And(name).Value) >> 34);
    }

    public static string NameOf(MessageKind kind, string name) =>
        (kind == MessageKind.Command ? "command:" : kind == MessageKind.Query ? "query:" : "effect:") + name;

    /// <summary>The beginning of a name in the root that says what it is. That of a table is empty.</summary>
    public static string GroupOf(Shape part) => part.Name[..(part.Name.IndexOf(':', StringComparison.Ordinal) + 1)];

    /// <summary>Returns null unless the bytes are a sound schema of this format.</summary>
    public static TableSchema? Read(ReadOnlyMemory<byte> bytes)
    {
        var from = new CompactReader(bytes);
        if (from.Byte() != Format)
            return null;
        var schema = new TableSchema(
            Shape.Read(ref from), from.List(TableIndex.Read), from.Texts(), from.Texts(), (int)from.Number(),
            from.List(TableStep.Read));
        return from.Complete && schema.IsSound() ? schema : null;
    }

    public ReadOnlyMemory<byte> Write() => DeclaredRoot.WriteTo(new CompactWriter().Byte(Format))
        .List(Indexes, (to, index) => index.WriteTo(to)).Texts(OnceKeys).Texts(Unrelated).Number(Oldest)
        .List(Steps, (to, step) => step.WriteTo(to)).Written;

    // Every node would fail on a catalog that breaks these rules.
    private bool IsSound() => Root.HasTypeOf(TableCatalog.Empty.Root) && !Root.Parts.Any(part => part.IsChoice)
        && Root.Flatten().All(shape => shape.Kind == ShapeKind.Collection
            ? shape.Parts.Length == (shape.Type == Shape.Map ? 2 : 1)
            : shape.Parts.DistinctBy(part => (part.Name, part.IsChoice)).Count() == shape.Parts.Length)
        && Root.Parts.All(part => GroupOf(part).Length > 0 || part is { Kind: ShapeKind.Collection, Type: Shape.Map })
        && Indexes.All(index => !index.Table.Contains(':', StringComparison.Ordinal) && index.Columns.All(
            name => TableCatalog.ColumnOf(Root.Find(index.Table), name) is { } column && KeyBytes.Supports(column)));
}

/// <summary>Lists in the bytes of a <see cref="CompactWriter"/>.</summary>
internal static class CompactLists
{
    public delegate T ItemReader<out T>(ref CompactReader from);

    public static ImmutableArray<T> List<T>(this ref CompactReader from, ItemReader<T> read)
    {
        var items = ImmutableArray.CreateBuilder<T>();
        for (var left = from.Number(); left > 0 && !from.Broken; left--)
            items.Add(read(ref from));
        return items.ToImmutable();
    }

    public static CompactWriter List<T>(this CompactWriter to, ImmutableArray<T> items, Action<CompactWriter, T> write)
    {
        to.Number(items.Length);
        foreach (var item in items)
            write(to, item);
        return to;
    }

    public static ImmutableArray<string> Texts(this ref CompactReader from) => from.List((ref rest) => rest.Text());

    public static CompactWriter Texts(this CompactWriter to, ImmutableArray<string> texts) =>
        to.List(texts, (rest, text) => rest.Text(text));
}
