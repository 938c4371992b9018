using System.Collections.Immutable;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Records <see cref="Shape.Numbers"/> and <see cref="Shape.IsCombination"/>. Version 0.7.0 refuses a longer catalog or
/// declaration, so these facts have a row of their own, and a leader records those of its own release.
/// </summary>
/// <remarks>
/// A leader with 0.7.0 runs releases that contradict the facts, and leaves no trace of that in the catalog. So each
/// result confirms the facts, and they lapse with the first one that does not. The next leader then records its own.
/// </remarks>
internal static class CatalogFacts
{
    /// <summary>The warning for a release whose facts are not recorded.</summary>
    public const string TooMany =
        "The numbers of this release's enum members and the names of its tuple elements need more than 64 KiB, so the "
        + "catalog of the tables does not record them. A later release that renumbers or reorders them may be "
        + "accepted, and would misread the stored values. Never change them, or store large enums by name";

    // A command's result has to hold the row too, and no command runs before the row is written.
    private const int MaxBytes = 64 << 10;

    public static bool ExistIn(TableCatalog catalog) => catalog.Root.Flatten().Any(HasFacts);

    /// <summary>The first enum member or tuple element that a release has given another number, or null.</summary>
    public static (string Name, string Stored, string Own)? Renumbered(Shape stored, Shape own)
    {
        var known = NumbersOf(stored).ToLookup(one => one.Name, one => one.Number);
        foreach (var (name, number) in NumbersOf(own))
        {
            if (known.Contains(name) && !known[name].Contains(number))
                return (name, known[name].First(), number);
        }

        return null;
    }

    /// <summary>
    /// Adds the facts of a release that fits. Returns the same catalog if it has them already, or if they are too many.
    /// </summary>
    public static (TableCatalog Catalog, bool AreTooMany) Learn(TableCatalog catalog, Shape ownRoot)
    {
        var root = Learn(catalog.Root, ownRoot);
        if (ReferenceEquals(root, catalog.Root))
            return (catalog, false);
        var next = catalog with { Root = root };
        return RowOf(next) is null ? (catalog, ExistIn(next)) : (next, false);
    }

    /// <summary>The row with a catalog's facts, or null if it has none or too many.</summary>
    public static Row? RowOf(TableCatalog catalog)
    {
        ImmutableArray<(int Index, Shape Item)> shapes =
            [.. catalog.Root.Flatten().Index().Where(one => HasFacts(one.Item))];
        var bytes = new CompactWriter().Number(catalog.Revision).List(shapes, (to, shape) => to.Number(shape.Index)
            .Flag(shape.Item.IsCombination)
            .List(shape.Item.Numbers, (rest, one) => rest.Text(one.Name).Text(one.Number))).Written;
        return shapes.IsEmpty || bytes.Length > MaxBytes ? null : MetaRows.Key(MetaKind.Facts).With(bytes);
    }

    /// <summary>Confirms the facts in a result, if there were any before it or it records some.</summary>
    public static TableResult Confirm(TableResult result, bool hadFacts, long position) =>
        hadFacts || Array.Exists(result.Rows, row => MetaRows.KindOf(row) == MetaKind.Facts)
            ? result with
            {
                Rows =
                [
                    .. result.Rows,
                    MetaRows.Key(MetaKind.FactsConfirmed).With(new CompactWriter(10).Number(position).Written),
                ],
            }
            : result;

    /// <summary>The catalog after the rows of a result, or of a whole state. It is the same if they leave it.</summary>
    /// <exception cref="InvalidDataException">The catalog's row is damaged.</exception>
    public static TableCatalog After(TableCatalog catalog, bool hadFacts, ReadOnlySpan<Row> rows, long position)
    {
        var (facts, isConfirmed) = (default(Row), false);
        foreach (var row in rows)
        {
            var kind = MetaRows.KindOf(row);
            if (kind == MetaKind.Catalog)
                catalog = TableCatalog.Read(row.Value);
            else if (kind == MetaKind.Facts)
                facts = row;
            else if (kind == MetaKind.FactsConfirmed)
                isConfirmed = new CompactReader(row.Value).Number() == position;
        }

        return isConfirmed && facts is not null ? With(catalog, facts.Value)
            : !isConfirmed && hadFacts ? With(catalog, default)
            : catalog;
    }

    /// <summary>Whether <see cref="After"/> reads a row.</summary>
    public static bool IsOfCatalog(Row row) =>
        MetaRows.KindOf(row) is MetaKind.Catalog or MetaKind.Facts or MetaKind.FactsConfirmed;

    private static bool HasFacts(Shape shape) => shape.IsCombination || !shape.Numbers.IsEmpty;

    private static IEnumerable<(string Name, string Number)> NumbersOf(Shape shape) => shape.Elements.Split(',')
        .Select((name, at) => (Name: name, $"{at}")).Where(one => one.Name.Length > 0).Concat(shape.Numbers);

    private static Shape Learn(Shape stored, Shape? own)
    {
        if (own is null || !stored.HasTypeOf(own))
            return stored;
        var added = NumbersOf(own).Except(NumbersOf(stored)).ToList();
        if (added.Count > 0 || stored.IsCombination != own.IsCombination)
            stored = stored with { Numbers = stored.Numbers.AddRange(added), IsCombination = own.IsCombination };
        return TableCatalog.WithParts(stored, stored.Parts.Select((part, at) =>
            Learn(part, stored.Kind == ShapeKind.Collection ? own.Parts[at] : own.Find(part.Name, part.IsChoice))));
    }

    /// <summary>Replaces the facts. They name shapes by their order, so they hold for one revision only.</summary>
    private static TableCatalog With(TableCatalog catalog, ReadOnlyMemory<byte> bytes)
    {
        var (from, at) = (new CompactReader(bytes), 0);
        var facts = (from.Number() == catalog.Revision ? from.List(ReadOne) : []).ToDictionary(one => one.Index);
        return catalog with { Root = Visit(catalog.Root) };

        Shape Visit(Shape shape)
        {
            var hasFacts = facts.TryGetValue(at++, out var own);
            return shape with
            {
                IsCombination = own.IsCombination,
                Numbers = hasFacts ? own.Numbers : [],
                Parts = [.. shape.Parts.Select(Visit)],
            };
        }

        static (long Index, bool IsCombination, ImmutableArray<(string, string)> Numbers) ReadOne(
            ref CompactReader from) =>
            (from.Number(), from.Flag(), from.List((ref rest) => (rest.Text(), rest.Text())));
    }
}
