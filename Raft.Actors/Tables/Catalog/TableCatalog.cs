using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>A table in the catalog.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">The prefix of its rows. A name that is used again gets a new one.</param>
/// <param name="Revision">The revision that has last changed its shape. Rows from then on are complete.</param>
internal sealed record StoredTable(string Name, long Id, long Revision)
{
    public byte[] Prefix { get; } = KeyBytes.PrefixOf(Id);
}

/// <summary>
/// The replicated description of all stored data: the union of what the releases have declared, less what was dropped.
/// It is enough to read each row without the application's code.
/// </summary>
/// <param name="Revision">Grows with each change. Rows, timers, effects and receipts name the one they follow.</param>
/// <param name="Version">The active version.</param>
/// <param name="CompleteVersion">
/// The version up to which all migrations have switched. It is the active one, unless 0.8.0 has activated a migration.
/// </param>
/// <param name="ActivatedAt">The revision of the last activation. No earlier release writes any more.</param>
/// <param name="LastId">The highest id of a table or an index.</param>
/// <param name="Root">See <see cref="TableSchema.Root"/>.</param>
/// <param name="Tables">The tables.</param>
/// <param name="Indexes">The indexes, also those that are not built yet.</param>
/// <param name="Steps">The steps that were activated.</param>
internal sealed record TableCatalog(
    long Revision, int Version, int CompleteVersion, long ActivatedAt, long LastId, Shape Root,
    ImmutableArray<StoredTable> Tables, ImmutableArray<TableIndex> Indexes, ImmutableArray<TableStep> Steps)
{
    public static readonly TableCatalog Empty = new(0, 1, 1, 0, 0, new("", ShapeKind.Record, "", []), [], [], []);

    /// <summary>
    /// The paths of the drops that a release has declared, until their activation. They have passed the checks for
    /// slips, which must not run again: the additions of a later release would lock out the running one.
    /// </summary>
    public ImmutableArray<string> PendingDrops { get; init; } = [];

    public Removals Removals { get; init; } = Removals.None;

    /// <summary>Reads a catalog. No bytes are the empty one.</summary>
    /// <exception cref="InvalidDataException">The bytes are anything else.</exception>
    public static TableCatalog Read(ReadOnlyMemory<byte> bytes)
    {
        var from = new CompactReader(bytes);
        var catalog = bytes.IsEmpty ? Empty : new(
            from.Number(), (int)from.Number(), (int)from.Number(), from.Number(), from.Number(), Shape.Read(ref from),
            from.List((ref rest) => new StoredTable(rest.Text(), rest.Number(), rest.Number())),
            from.List(TableIndex.Read), from.List(TableStep.Read))
        {
            PendingDrops = from.Texts(),
        };
        return !from.Complete ? throw new InvalidDataException("the catalog of its tables cannot be read")
            : !catalog.PendingDrops.Any(Removals.IsOwn) ? catalog
            : catalog with
            {
                PendingDrops = catalog.PendingDrops.RemoveAll(Removals.IsOwn),
                Removals = Removals.Read(catalog.PendingDrops),
            };
    }

    /// <summary>The forms that a row of a table can have: its own type, and its subclasses.</summary>
    public static IEnumerable<Shape> VariantsOf(Shape? table) => table?.Parts is [_, var row]
        ? row.Parts.Where(part => part.Kind == ShapeKind.Subclass).Prepend(row)
        : [];

    /// <summary>What decides the bytes of a property in an index. New enum members do not.</summary>
    public static string LayoutOf(Shape? column) => string.Join(
        ' ', column?.Flatten().Where(part => !part.IsChoice).Select(part => $"{part.Name}:{Widenings.SortedAs(part)}")
            ?? []);

    /// <summary>The paths of a table's property in all forms of its rows.</summary>
    public IEnumerable<string> PathsOf(string table, string column) =>
        VariantsOf(Root.Find(table)).Select(variant => $"{variant.PathIn(table)}.{column}");

    /// <summary>The same for all properties of an index. A key has rules of its own.</summary>
    public IEnumerable<string> PathsOf(TableIndex index) =>
        index.Is(IndexKind.OfKey) ? [] : index.Columns.SelectMany(one => PathsOf(index.Table, one));

    /// <summary>Whether the migrations of a version have replaced their tables.</summary>
    public bool HasSwitched(int version) => version <= CompleteVersion;

    /// <summary>The last complete migration of a table that has changed the order of a list, or 0.</summary>
    /// <param name="table">The table.</param>
    /// <param name="list">See <see cref="TableStep.KeptLists"/>; null for any change.</param>
    public int MigrationOf(string table, string? list = null) => Steps.LastOrDefault(step =>
        step.Kind == StepKind.Migrate && step.Path == table && HasSwitched(step.Version)
        && (list is null || !step.KeptLists.Contains(list)))?.Version ?? 0;

    /// <summary>Whether a path names a property, or a part of it.</summary>
    public static bool IsWithin(string path, string property) =>
        $"{path}.".StartsWith($"{property}.", StringComparison.Ordinal);

    /// <summary>Whether a path leads into another: to a property, a subclass or the keys of a map.</summary>
    public static bool IsBelow(string path, string above) => path.Length > above.Length
        && path.StartsWith(above, StringComparison.Ordinal) && path[above.Length] is '.' or '(' or '[';

    public ReadOnlyMemory<byte> Write() => Root
        .WriteTo(new CompactWriter().Number(Revision).Number(Version).Number(CompleteVersion)
            .Number(ActivatedAt).Number(LastId))
        .List(Tables, (to, table) => to.Text(table.Name).Number(table.Id).Number(table.Revision))
        .List(Indexes, (to, index) => index.WriteTo(to)).List(Steps, (to, step) => step.WriteTo(to))
        .Texts([.. PendingDrops, .. Removals.Write()]).Written;

    /// <summary>The next revision. Unchanged parts of the root must be the same objects as before.</summary>
    public TableCatalog Next(Shape root, IEnumerable<TableIndex> indexes)
    {
        var (revision, id) = (Revision + 1, LastId);
        return this with
        {
            Revision = revision,
            Root = root,
            Tables = [.. root.Parts.Where(part => TableSchema.GroupOf(part).Length == 0).Select(TableOf)],
            Indexes = [.. indexes.Select(index => index.Id == 0 ? index with { Id = ++id } : index)],
            LastId = id,
        };

        StoredTable TableOf(Shape shape) => Tables.FirstOrDefault(table => table.Name == shape.Name) is not { } known
            ? new(shape.Name, ++id, revision)
            : ReferenceEquals(shape, Root.Find(shape.Name)) ? known : known with { Revision = revision };
    }

    /// <summary>The catalog after some steps. The indexes of what they drop go with it.</summary>
    public TableCatalog Activate(int version, ImmutableArray<TableStep> steps)
    {
        var dropped = steps.Where(step => step.Kind == StepKind.Drop).Select(step => step.Path).ToHashSet();
        var indexes = Indexes.Where(index => !dropped.Contains(index.Table) && !dropped.Contains(index.Parent ?? "")
            && !PathsOf(index).Any(column => dropped.Any(path => IsWithin(path, column) || IsWithin(column, path))));
        return Next(Without(Root, ""), indexes) with
        {
            Version = version,
            ActivatedAt = Revision + 1,
            Steps = Steps.AddRange(steps),
            PendingDrops = PendingDrops.RemoveAll(dropped.Contains),
            Removals = Removals.Outside(dropped),
        };

        Shape Without(Shape shape, string path) => WithParts(shape, shape.PartsIn(path)
            .Where(one => !dropped.Contains(one.Path.Replace(CatalogReplies.Prefix, "", StringComparison.Ordinal)))
            .Select(one => Without(one.Part, one.Path)));
    }

    /// <summary>The catalog after the switch of the migrations up to a version.</summary>
    /// <param name="version">The version.</param>
    /// <param name="steps">The steps that migrate, as the release that has made the copy has them.</param>
    /// <param name="hidden">A catalog with the new tables.</param>
    public TableCatalog Switch(int version, List<TableStep> steps, TableCatalog hidden)
    {
        var replaced = steps.Select(step => step.Path).ToHashSet();
        var kept = Root.Parts.Where(part => !replaced.Contains(part.Name));
        var root = Root with { Parts = [.. kept, .. hidden.Root.Parts] };
        var indexes = Indexes.Where(index => !replaced.Contains(index.Table) && index.FitsParent(root));
        return this with
        {
            Revision = Revision + 1,
            CompleteVersion = version,
            Root = root,
            Tables = [.. Tables.Where(table => !replaced.Contains(table.Name)), .. hidden.Tables],
            Indexes = [.. indexes, .. hidden.Indexes],
            Steps = [.. Steps.Select(step => steps.Find(step.Equals) ?? step)],
            Removals = Removals.Outside(replaced),
        };
    }

    /// <summary>Returns the same shape if it has these parts already.</summary>
    public static Shape WithParts(Shape shape, IEnumerable<Shape> parts) =>
        parts.ToImmutableArray() is var all && all.SequenceEqual(shape.Parts, ReferenceEquals)
            ? shape
            : shape with { Parts = all };
}
