using System.Linq.Expressions;
using System.Reflection.Emit;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

internal enum SearchKind
{
    Items,
    ItemsAndCode,
    Words,
    IgnoreCase,
    Nested,
    KeyPart,
    Reference,
    Cascade,
}

/// <summary>
/// An index that the record of the rows declares by a path. A small number, the probe, chooses the bound of a search.
/// </summary>
/// <param name="Kind">The kind of index.</param>
/// <param name="Name">The stored name of a property of the row, or nothing for a part of the key.</param>
/// <param name="Inner">That of a property within it, or null.</param>
internal sealed record Search(SearchKind Kind, string Name, string? Inner = null)
{
    public const int Probes = 6;

    private static readonly string[] Letters = ["a", "b", "c", "B", "d", "A"];
    private static readonly string[] Phrases = ["A", "c", "B a", "a C", "\u00C9", "b"];

    public bool IsReference => Kind >= SearchKind.Reference;

    public CustomAttributeBuilder MarkOn(Part row)
    {
        var path = Kind == SearchKind.KeyPart ? "key.Item2" : string.Join('.', CodeNamesIn(row));
        string[] paths = Kind == SearchKind.ItemsAndCode ? [path, CodeNameOf(row, "Code")] : [path];
        var onDelete = Kind == SearchKind.Cascade ? OnDelete.Cascade : OnDelete.Refuse;
        return IsReference
            ? EmittedTypes.Mark<RaftReferencesAttribute>(["owners", path], ("OnDelete", onDelete))
            : EmittedTypes.Mark<RaftIndexAttribute>(
                [paths], ("Words", Kind == SearchKind.Words), ("IgnoreCase", Kind == SearchKind.IgnoreCase));
    }

    /// <summary>The range that a handler gets.</summary>
    public TableScan Scan(TableAccess rows, Part row, int probe)
    {
        var scan = Kind switch
        {
            SearchKind.KeyPart => rows.Seek([Read(rows.Shape.Parts[0].Source!, "Item2")], IndexKind.OfKey),
            SearchKind.ItemsAndCode =>
                rows.Seek([Read(rows.RowType, CodeNamesIn(row)), Read(rows.RowType, CodeNameOf(row, "Code"))]),
            _ => rows.Seek(
                [Read(rows.RowType, CodeNamesIn(row))], Kind == SearchKind.Words ? IndexKind.Words : IndexKind.Plain),
        };
        var isOpen = probe % 2 == 1;
        var (kind, value) = Kind switch
        {
            SearchKind.Items => (isOpen ? BoundKind.From : BoundKind.At, Letters[probe]),
            SearchKind.ItemsAndCode => (BoundKind.Under, Letters[probe]),
            SearchKind.Words => (isOpen ? BoundKind.StartingWith : BoundKind.At, Phrases[probe]),
            SearchKind.IgnoreCase => (BoundKind.At, Phrases[probe]),
            SearchKind.Nested when row.All.First(part => part.Name == Inner).Kind == PartKind.Long =>
                (BoundKind.From, 2L * probe),
            SearchKind.Nested => (BoundKind.From, 2 * probe),
            _ => (BoundKind.At, (object)(probe % 3)),
        };
        return scan.Narrow(new(kind, value, value.GetType()));
    }

    /// <summary>Whether a row belongs to that range, without any index.</summary>
    public bool Matches(Part plan, int key, JsonObject row, int probe)
    {
        if (Kind == SearchKind.KeyPart)
            return key % 3 == probe % 3;
        var outer = new Part("", PartKind.Record, plan.Parts.First(part => part.Name == Name)).View(row)![Name];
        var isOpen = probe % 2 == 1;
        return (Inner is null ? outer : outer?[Inner]) is { } value && Kind switch
        {
            SearchKind.Items or SearchKind.ItemsAndCode => value.AsArray()
                .Select(item => string.CompareOrdinal((string?)item, Letters[probe]))
                .Any(order => order == 0 || (order > 0 && isOpen && Kind == SearchKind.Items)),
            SearchKind.Words => HasWords(Folded((string)value!).Split(' '), Folded(Phrases[probe]).Split(' '), isOpen),
            SearchKind.IgnoreCase => Folded((string)value!) == Folded(Phrases[probe]),
            SearchKind.Nested => (long)value >= 2 * probe,
            _ => (int)value == probe % 3,
        };
    }

    private static string CodeNameOf(Part row, string name) => row.All.First(part => part.Name == name).CodeName;

    private static LambdaExpression Read(Type record, params string[] path)
    {
        var parameter = Expression.Parameter(record);
        return Expression.Lambda(path.Aggregate((Expression)parameter, Expression.PropertyOrField), parameter);
    }

    private static string Folded(string text) =>
        text.ToLowerInvariant().Replace("e\u0301", "\u00E9", StringComparison.Ordinal);

    private static bool HasWords(string[] words, string[] wanted, bool isOpen) => wanted[..^1].All(words.Contains)
        && words.Any(word => isOpen ? word.StartsWith(wanted[^1], StringComparison.Ordinal) : word == wanted[^1]);

    private string[] CodeNamesIn(Part row) =>
        Inner is null ? [CodeNameOf(row, Name)] : [CodeNameOf(row, Name), CodeNameOf(row, Inner)];
}
