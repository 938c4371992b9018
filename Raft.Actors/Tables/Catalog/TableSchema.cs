using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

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

    // Version 0.8.0 passes over a path in Unrelated that names nothing.
    private const string RevivedMark = "revived ", SequenceMark = "sequence ", AcceptedMark = "accepted ";

    /// <summary>The removed paths whose old values it wants back.</summary>
    public ImmutableArray<string> Revived { get; init; } = [];

    /// <summary>The names of the tables that have a sequence.</summary>
    public ImmutableArray<string> Sequences { get; init; } = [];

    /// <summary>The commands of <see cref="OnceKeys"/>. A release with version 0.8.0 has none.</summary>
    public ImmutableArray<OnceIds> Ids { get; init; } = [];

    /// <summary>See <see cref="CatalogReplies"/>. They are not sent.</summary>
    public ImmutableArray<Shape> Replies { get; init; } = [];

    /// <summary>They are not sent: the leader gets <see cref="DeclaredRoot"/> as the root.</summary>
    public FirstDefaults FirstDefaults { get; init; } = FirstDefaults.None;

    /// <summary>The properties of commands and effects whose default counts as chosen.</summary>
    public ImmutableArray<string> AcceptedDefaults { get; init; } = [];

    /// <summary>For each table, the names of the cascades that lead to it. They are not sent.</summary>
    public ImmutableDictionary<string, ImmutableArray<string>> Cascades { get; init; } = [];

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

    /// <summary>Whether a path is in a query or a reply. Neither is stored, so it may come and go.</summary>
    public static bool IsOfQuery(string path) => path.StartsWith("query:", StringComparison.Ordinal);

    /// <summary>Whether the release has said that it lacks a stored name on purpose.</summary>
    public bool Forgoes(string path) => Unrelated.Contains(path)
        || Steps.Any(step => step.Kind == StepKind.Drop && Shape.WithoutKeyMarks(step.Path) == path);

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
            var (root, indexes) = (Shape.Read(ref from), from.List(TableIndex.Read));
            var (once, lacked) = (from.Texts(), from.Texts());
            var (revived, sequences, accepted) = (Take(RevivedMark), Take(SequenceMark), Take(AcceptedMark));
            schema = new TableSchema(root, indexes, once, lacked, (int)from.Number(), from.List(TableStep.Read))
            {
                Sequences = sequences,
                Revived = revived,
                AcceptedDefaults = accepted,
                Ids = [.. OnceIds.ReadAll(once)],
                Earlier = schema,
                Begins = begins,
            };

            ImmutableArray<string> Take(string mark)
            {
                var marked = lacked.RemoveAll(path => !path.StartsWith(mark, StringComparison.Ordinal));
                lacked = lacked.RemoveRange(marked);
                return [.. marked.Select(path => path[mark.Length..])];
            }
        }
        while (!from.Complete && !from.Broken);
        return from.Complete && schema.Stages.All(stage => stage.IsSound()) ? schema : null;
    }

    /// <summary>The stages follow each other, the earliest first. Version 0.7.0 reads only a single one.</summary>
    public ReadOnlyMemory<byte> Write() => WriteTo(new CompactWriter()).Written;

    private CompactWriter WriteTo(CompactWriter to) => DeclaredRoot
        .WriteTo((Earlier?.WriteTo(to).Number(Begins) ?? to).Byte(Format))
        .List(Indexes, (rest, index) => index.WriteTo(rest))
        .Texts([.. OnceKeys.Union(Ids.Select(one => one.Write()))])
        .Texts(
        [
            .. Unrelated, .. Revived.Select(one => RevivedMark + one), .. Sequences.Select(one => SequenceMark + one),
            .. AcceptedDefaults.Select(one => AcceptedMark + one),
        ])
        .Number(Oldest).List(Steps, (rest, step) => step.WriteTo(rest));

    /// <summary>Every node would fail on a catalog that breaks these rules.</summary>
    public bool IsSound() => Root.HasTypeOf(TableCatalog.Empty.Root) && !Root.Parts.Any(part => part.IsChoice)
        && Root.Flatten().All(shape => shape.Kind == ShapeKind.Collection
            ? shape.Parts.Length == (shape.Type == Shape.Map ? 2 : 1)
            : shape.Parts.DistinctBy(part => (part.Name, part.IsChoice)).Count() == shape.Parts.Length)
        && Root.Parts.All(part => GroupOf(part).Length > 0 || part is { Kind: ShapeKind.Collection, Type: Shape.Map })
        && Indexes.All(index => index.Fits(Root));
}
