using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>The numbers are stored.</summary>
internal enum StepKind : byte
{
    Drop = 0,

    /// <summary>Only stored data and nodes of version 0.8.0 have it: see <see cref="UnfinishedFills"/>.</summary>
    Fill = 1,

    /// <summary>A migration replaces, removes or creates the table. Version 0.7.0 cannot read it.</summary>
    Migrate = 2,
}

/// <summary>A change that waits for the activation of a version.</summary>
/// <param name="Version">The version.</param>
/// <param name="Kind">The kind of change.</param>
/// <param name="Path">The table, message or property.</param>
/// <param name="Meanwhile">The type and the default for a dropped property that has none; or null.</param>
internal sealed record TableStep(int Version, StepKind Kind, string Path, Shape? Meanwhile = null)
{
    private const int MostChanges = 16;

    /// <summary>The table whose rows it changes. For a step of a message, that is no table's name.</summary>
    public string Table => Path.Split('.', '(', '[')[0];

    /// <summary>
    /// For a migration: the orders of rows that stay the same, so that their page tokens do too. Each is the columns of
    /// an index with commas, or empty for the key.
    /// </summary>
    public ImmutableArray<string> KeptLists { get; init; } = [];

    /// <summary>
    /// For a migration: hashes of the parts that only the old table has, after <c>-</c>, and of those that only the new
    /// one has, after <c>+</c>. They tell it from a later migration to which someone has given the same version.
    /// </summary>
    public ImmutableArray<string> Changes { get; init; } = [];

    /// <summary>A part that only one of them has counts without its type, which a later release may widen.</summary>
    public static ImmutableArray<string> ChangesBetween(Shape? old, Shape? next)
    {
        return [.. OnlyIn(old, next).Select(part => $"-{part}"), .. OnlyIn(next, old).Select(part => $"+{part}")];

        static IEnumerable<string> OnlyIn(Shape? one, Shape? other)
        {
            var others = PartsOf(other).ToLookup(part => part.Path, part => part.Typed);
            return PartsOf(one).Where(part => !others[part.Path].Contains(part.Typed))
                .Select(part => others.Contains(part.Path) ? part.Typed : part.Path).Take(MostChanges);
        }
    }

    public static TableStep Read(ref CompactReader from)
    {
        var step = new TableStep(
            (int)from.Number(), (StepKind)from.UpTo((byte)StepKind.Migrate), from.Text(),
            from.Flag() ? Shape.Read(ref from) : null);
        return step.Kind == StepKind.Migrate ? step with { KeptLists = from.Texts(), Changes = from.Texts() } : step;
    }

    public void WriteTo(CompactWriter to)
    {
        to.Number(Version).Byte((byte)Kind).Text(Path).Flag(Meanwhile is not null);
        Meanwhile?.WriteTo(to);
        if (Kind == StepKind.Migrate)
            to.Texts(KeptLists).Texts(Changes);
    }

    /// <summary>Whether a table looks like the result of this migration. A removed part may be back.</summary>
    public bool HasLedTo(Shape? table)
    {
        var parts = PartsOf(table).SelectMany(part => new[] { part.Path, part.Typed }).ToHashSet();
        var has = Changes.ToLookup(change => change[0], change => parts.Contains(change[1..]));
        return table is not null && has.Count > 0 && !has['+'].Contains(false)
            && (!has.Contains('-') || has['-'].Contains(false));
    }

    /// <summary>A later release may edit <see cref="Meanwhile"/>, and it is still the same step.</summary>
    public bool Equals(TableStep? other) => (Version, Kind, Path) == (other?.Version, other?.Kind, other?.Path);

    public override int GetHashCode() => HashCode.Combine(Version, Kind, Path);

    public override string ToString() => $"{Kind}({Version}, \"{Path}\")";

    private static IEnumerable<(string Path, string Typed)> PartsOf(Shape? table) =>
        from one in table?.WithPaths() ?? []
        let path = FieldHash.Empty.And(one.Path)
        select ($"{path.Value >> 32:x8}", $"{path.And(one.Shape.Type).And(one.Shape.IsNullable).Value >> 32:x8}");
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
    /// <summary>The most versions with migrations in one release, and one more.</summary>
    public const int MaxStages = 33;

    private const byte Format = 1;

    /// <summary>They are not sent: the leader gets <see cref="DeclaredRoot"/> as the root.</summary>
    public FirstDefaults FirstDefaults { get; init; } = FirstDefaults.None;

    /// <summary>The root with the defaults that a catalog gets. Those in <see cref="Root"/> are the code's.</summary>
    public Shape DeclaredRoot => FirstDefaults.AppliedTo(Root);

    /// <summary>
    /// What the release declares until its last migration has switched, or null without one. That has the old tables.
    /// </summary>
    public TableSchema? Earlier { get; init; }

    /// <summary>The version of that migration, or 0.</summary>
    public int Begins { get; init; }

    /// <summary>For tests: whether a new group begins before the release's steps. This is not sent.</summary>
    public bool FoundsAtOldest { get; init; }

    /// <summary>This schema and the earlier ones.</summary>
    public IEnumerable<TableSchema> Stages => Earlier?.Stages.Prepend(this) ?? [this];

    public int Newest => Steps.IsEmpty ? Oldest : Math.Max(Oldest, Steps[^1].Version);

    /// <summary>See <see cref="TableEngine.StepsHash"/>. Nodes of all versions compare it, so it is frozen.</summary>
    public int HashOfSteps()
    {
        var steps = Steps.Select(step => FormattableString.Invariant($"{step.Kind}({step.Version}, \"{step.Path}\")"));
        var declared = Indexes.Select(index => index.Name).Append(string.Join(' ', steps));
        return 1 + (int)((FieldHash.Sum(declared, name => FieldHash.Empty.And(name).Value) + HashOfMigrated()) >> 34);
    }

    /// <summary>A hash of the tables that migrations create, or 0.</summary>
    public ulong HashOfMigrated() => FieldHash.Sum(
        Steps.Where(step => step.Kind == StepKind.Migrate).Select(step => DeclaredRoot.Find(step.Path)).OfType<Shape>(),
        table => FieldHash.Empty.And(table.WithoutNulls().WriteTo(new CompactWriter()).Written.Span).Value);

    /// <summary>What the release declares when its steps up to a version are complete.</summary>
    public TableSchema At(int completeVersion) => completeVersion < Begins ? Earlier!.At(completeVersion) : this;

    /// <summary>What it declares to a catalog. A new group has nothing to migrate.</summary>
    public TableSchema For(TableCatalog catalog) => catalog.Revision > 0 ? At(catalog.CompleteVersion)
        : FoundsAtOldest ? At(Oldest) with { Steps = [], FoundsAtOldest = false }
        : this;

    public static string NameOf(MessageKind kind, string name) =>
        (kind == MessageKind.Command ? "command:" : kind == MessageKind.Query ? "query:" : "effect:") + name;

    /// <summary>The beginning of a name in the root that says what it is. That of a table is empty.</summary>
    public static string GroupOf(Shape part) => part.Name[..(part.Name.IndexOf(':', StringComparison.Ordinal) + 1)];

    /// <summary>Returns null unless the bytes are a sound schema of this format.</summary>
    public static TableSchema? Read(ReadOnlyMemory<byte> bytes)
    {
        var (from, schema) = (new CompactReader(bytes), default(TableSchema));
        do
        {
            var begins = schema is null ? 0 : (int)from.Number();
            if (from.Byte() != Format || begins < schema?.Begins + 1 || schema?.Stages.Count() >= MaxStages)
                return null;
            schema = new TableSchema(
                Shape.Read(ref from), from.List(TableIndex.Read), from.Texts(), from.Texts(), (int)from.Number(),
                from.List(TableStep.Read))
            {
                Earlier = schema,
                Begins = begins,
            };
        }
        while (!from.Complete && !from.Broken);
        return from.Complete && schema.Stages.All(stage => stage.IsSound()) ? schema : null;
    }

    /// <summary>The stages follow each other, the earliest first. Version 0.7.0 reads only a single one.</summary>
    public ReadOnlyMemory<byte> Write() => WriteTo(new CompactWriter()).Written;

    private CompactWriter WriteTo(CompactWriter to) => DeclaredRoot
        .WriteTo((Earlier?.WriteTo(to).Number(Begins) ?? to).Byte(Format))
        .List(Indexes, (rest, index) => index.WriteTo(rest)).Texts(OnceKeys).Texts(Unrelated).Number(Oldest)
        .List(Steps, (rest, step) => step.WriteTo(rest));

    /// <summary>Every node would fail on a catalog that breaks these rules.</summary>
    public bool IsSound() => Root.HasTypeOf(TableCatalog.Empty.Root) && !Root.Parts.Any(part => part.IsChoice)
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
