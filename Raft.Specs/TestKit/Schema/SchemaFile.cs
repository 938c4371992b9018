using System.Collections.Immutable;
using System.Globalization;
using Raft.Actors.Machines;

namespace Raft.Testing.Schema;

/// <summary>
/// Catalogs as text: that of the newest version in full, and what differed in each earlier version that the release
/// still has the steps for. It has no ids and no revisions, so two branches change different lines.
/// </summary>
internal static class SchemaFile
{
    private const string Steps = "@version", Before = "@before", Absent = "absent", Index = "index";
    private const string Removed = "@removed", Replies = "reply:";

    /// <summary>Each version has this many revisions, so that a name's revision shows when it was added.</summary>
    private const int Revisions = 1000;

    private static readonly string[] Header =
    [
        "# What the releases of this state machine have stored. RaftCatalog.VerifySchema compares the code with it.",
        "# To accept a change, run that test with RAFT_SCHEMA=accept, and commit this file.",
    ];

    private static readonly Dictionary<string, ShapeKind> Kinds = new()
    {
        ["enum"] = ShapeKind.Enum,
        [Shape.Flags] = ShapeKind.Enum,
        ["member"] = ShapeKind.EnumMember,
        ["record"] = ShapeKind.Record,
        ["subclass"] = ShapeKind.Subclass,
        [Shape.List] = ShapeKind.Collection,
        [Shape.Stack] = ShapeKind.Collection,
        [Shape.Set] = ShapeKind.Collection,
        [Shape.Map] = ShapeKind.Collection,
        ["converted"] = ShapeKind.Opaque,
        ["recursive"] = ShapeKind.Recursive,
    };

    /// <summary>A catalog in which a version is complete.</summary>
    public static TableCatalog At(
        int version, Shape root, IEnumerable<TableIndex> indexes, IEnumerable<TableStep> steps) =>
        (TableCatalog.Empty with { Revision = (version * Revisions) + (Revisions / 2) })
            .Next(root, indexes.Select(index => index with { Id = 0 })) with
        {
            Version = version,
            CompleteVersion = version,
            ActivatedAt = version * Revisions,
            Steps = [.. steps.Where(step => step.Version <= version)],
            PendingDrops =
                [.. steps.Where(step => step.Version > version && step.Kind == StepKind.Drop).Select(one => one.Path)],
        };

    /// <param name="stages">The catalogs of consecutive versions, the oldest first.</param>
    public static IEnumerable<string> Write(IReadOnlyList<TableCatalog> stages)
    {
        var steps = stages[^1].Steps.Select(step => new SchemaLine(
            $"{step.Kind}", $"{step.Version}",
            [
                ("path", SchemaLine.JsonOf(step.Path)),
                .. step.Changes.IsEmpty ? [] : new[] { ("changes", SchemaLine.JsonOf(step.Changes)) },
                .. step.Functions is "" ? [] : new[] { ("functions", SchemaLine.JsonOf(step.Functions)) },
            ],
            []));
        List<SchemaLine> lines = [new(Steps, $"{stages[^1].Version}", [], [.. steps]), .. LinesOf(stages[^1])];
        foreach (var (earlier, later) in stages.Zip(stages.Skip(1)).Reverse())
        {
            var (old, next) = (LinesOf(earlier), LinesOf(later));
            lines.Add(new(Before, $"{later.Version}", [],
            [
                .. old.Where(one => !next.Exists(other => other.Write().SequenceEqual(one.Write()))),
                .. next.ExceptBy(old.Select(one => one.Name), one => one.Name)
                    .Select(one => new SchemaLine(one.Name, Absent, [], [])),
            ]));
        }

        return Header.Concat(lines.SelectMany(line => line.Write().Prepend("")));
    }

    /// <summary>Returns the catalogs, the oldest first.</summary>
    /// <exception cref="FormatException">The text is no schema file.</exception>
    public static List<TableCatalog> Read(IEnumerable<string> text)
    {
        var all = SchemaLine.ReadAll(text);
        try
        {
            var head = all.Single(line => line.Name == Steps);
            var steps = head.Below.Select(line =>
                new TableStep(NumberIn(line), Enum.Parse<StepKind>(line.Name), line.Get("path", ""))
                {
                    Changes = [.. line.Get<string[]>("changes", []).Where(change => change is [_, ..])],
                    Functions = line.Get("functions", ""),
                }).ToList();
            var (version, lines) = (NumberIn(head), all.Where(line => line.Name is not (Steps or Before)).ToList());
            List<TableCatalog> stages = [CatalogOf(version, lines, steps)];
            for (; all.SingleOrDefault(line => line.Name == Before && NumberIn(line) == version) is { } old; version--)
            {
                lines = [.. old.Below.UnionBy(lines, line => line.Name).Where(line => line.Type != Absent)];
                stages.Insert(0, CatalogOf(version - 1, lines, steps));
            }

            return stages;
        }
        catch (Exception wrong)
            when (wrong is InvalidOperationException or ArgumentException or OverflowException
                or System.Text.Json.JsonException)
        {
            throw new FormatException($"its lines do not describe tables: {wrong.Message}");
        }

        static int NumberIn(SchemaLine line) => int.Parse(line.Type, CultureInfo.InvariantCulture);
    }

    private static List<SchemaLine> LinesOf(TableCatalog catalog) =>
    [
        .. from part in catalog.Root.Parts.OrderBy(one => one.Name, StringComparer.Ordinal)
               .OrderBy(one => TableSchema.GroupOf(one).Length > 0)
           let line =
               LineOf(part, part.Name.Replace(CatalogReplies.Prefix, Replies, StringComparison.Ordinal), part.Since)
           let indexes = catalog.Indexes.Where(index => index.Table == part.Name)
               .OrderBy(index => index.Name, StringComparer.Ordinal).Select(LineOf)
           select line with { Below = [.. line.Below, .. indexes] },
        .. catalog.Removals.Paths.IsEmpty ? [] : new SchemaLine[]
        {
            new(Removed, "names", [],
            [
                .. from path in catalog.Removals.Paths.Order(StringComparer.Ordinal)
                   select new SchemaLine("removed", "name", [("path", SchemaLine.JsonOf(path))], []),
            ]),
        },
    ];

    private static SchemaLine LineOf(TableIndex index) => new(
        Index, index.IsUnique ? "unique" : "plain",
        [
            ("of", SchemaLine.JsonOf(index.Columns)),
            .. index.Kind == IndexKind.Plain ? [] : new[] { ("kind", SchemaLine.JsonOf($"{index.Kind}")) },
            .. index.Parent is null ? [] : new[] { ("references", SchemaLine.JsonOf(index.Parent)) },
        ],
        []);

    private static SchemaLine LineOf(Shape shape, string name, long parentSince)
    {
        var word = shape.Kind is ShapeKind.Atom or ShapeKind.Enum or ShapeKind.Collection
            ? shape.Type
            : Kinds.First(kind => kind.Value == shape.Kind).Key;
        (string Key, string? Json)[] values =
        [
            ("default", shape.Default),
            ("type", shape.Type == TypeOf(word) ? null : SchemaLine.JsonOf(shape.Type)),
            ("was", Unless(shape.FormerTypes == 0, Widenings.FormersOf(shape).Select(former => $"{former}"))),
            ("elements", Unless(shape.Elements.Length == 0, shape.Elements)),
            ("numbers", Unless(shape.Numbers.IsEmpty, shape.Numbers.Select(one => $"{one.Name}={one.Number}"))),
            ("combination", Unless(!shape.IsCombination, true)),
            ("added", Unless(shape.Since <= parentSince, shape.Since / Revisions)),
        ];
        return new(
            name, word + (shape.IsNullable ? "?" : ""),
            [.. values.Where(one => one.Json is not null).Select(one => (one.Key, one.Json!))],
            [
                .. shape.Parts.Select((part, at) => LineOf(
                    part,
                    shape.Kind != ShapeKind.Collection ? part.Name : at < shape.Parts.Length - 1 ? "key" : "value",
                    shape.Since)),
            ]);

        static string? Unless<T>(bool isUsual, T value) => isUsual ? null : SchemaLine.JsonOf(value);
    }

    /// <summary>The type of a shape whose line names none.</summary>
    private static string TypeOf(string word) =>
        word is "record" ? "$type" : word is "member" or "subclass" ? "" : word;

    private static TableCatalog CatalogOf(int version, List<SchemaLine> lines, List<TableStep> steps)
    {
        var parts = lines.Where(line => line.Name != Removed).Select(line => ShapeOf(
            line,
            line.Name.StartsWith(Replies, StringComparison.Ordinal)
                ? CatalogReplies.Prefix + line.Name[Replies.Length..]
                : line.Name,
            1));
        var root = TableCatalog.Empty.Root with { Parts = [.. parts] };

        // The file has seen the releases in their order, so no name comes back by a rollback.
        var removals = lines.Where(line => line.Name == Removed).SelectMany(line => line.Below)
            .Select(line => line.Get("path", ""));
        ImmutableArray<TableIndex> indexes =
        [
            .. from table in lines.Where(line => line.Type == Shape.Map)
               from line in table.Below.Where(one => one.Name == Index)
               select new TableIndex(
                   table.Name, [.. line.Get<string[]>("of", [])], line.Type == "unique",
                   Kind: Enum.Parse<IndexKind>(line.Get("kind", nameof(IndexKind.Plain))),
                   Parent: line.Get<string?>("references", null)),
        ];
        return new TableSchema(root, indexes, [], [], version, []).IsSound()
            ? At(version, root, indexes, steps) with { Removals = new([.. removals], []) }
            : throw new InvalidOperationException("a name occurs twice, or a line is missing");
    }

    private static Shape ShapeOf(SchemaLine line, string name, long parentSince)
    {
        var word = line.Type.TrimEnd('?');
        var kind = Kinds.GetValueOrDefault(word, ShapeKind.Atom);
        var since = line.Find("added") is null
            ? parentSince
            : Math.Max(parentSince, line.Get("added", 1L) * Revisions) + 1;
        var parts = kind == ShapeKind.Collection
            ? line.Below.Where(one => one.Name != Index).Select(one => ShapeOf(one, "", since))
            : line.Below.Select(one => ShapeOf(one, one.Name, since));
        var shape = new Shape(name, kind, line.Get("type", TypeOf(word)), [.. parts])
        {
            IsNullable = word != line.Type,
            Default = line.Find("default"),
            Since = since,
            DefaultSince = since,
            Elements = line.Get("elements", ""),
            IsCombination = line.Get("combination", false),
            Numbers =
            [
                .. from pair in line.Get<string[]>("numbers", [])
                   let at = pair.LastIndexOf('=')
                   select (pair[..at], pair[(at + 1)..]),
            ],
        };
        var formers = Widenings.FormersOf(shape with { FormerTypes = byte.MaxValue })
            .Where(former => line.Get<string[]>("was", []).Contains($"{former}"));
        return shape with { FormerTypes = (byte)formers.Sum(former => Widenings.Widened(former, shape)!.FormerTypes) };
    }
}
