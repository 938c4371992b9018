namespace Raft.Actors.Machines;

/// <summary>
/// Compares a release with the catalog, and adds what is new. A rollback only lacks names, and an upgrade only adds
/// them. A release that does both in one place may have renamed something, so it has to say which it means.
/// </summary>
internal sealed class CatalogMerge
{
    private const int MaxShown = 10;

    private static readonly string Queries = TableSchema.NameOf(MessageKind.Query, "");

    private readonly TableCatalog _catalog;
    private readonly TableSchema _schema;
    private readonly List<string> _problems = [], _unexplained = [], _added = [];
    private readonly HashSet<string> _keys, _indexed, _lacking = [], _movable = [];
    private readonly List<TableStep> _drops, _newDrops;

    private CatalogMerge(TableCatalog catalog, TableSchema schema)
    {
        (_catalog, _schema) = (catalog, schema);
        _drops = [.. schema.Steps.Where(step => step.Kind == StepKind.Drop && step.Version > catalog.Version)];
        _newDrops = _drops.FindAll(drop => !catalog.PendingDrops.Contains(drop.Path));
        (_keys, _indexed) = ([.. schema.OnceKeys, .. PathsOf(schema.Indexes)], [.. PathsOf(catalog.Indexes)]);

        IEnumerable<string> PathsOf(IEnumerable<TableIndex> indexes) => indexes.SelectMany(catalog.PathsOf);
    }

    private long Revision => _catalog.Revision + 1;

    /// <summary>
    /// Returns the catalog with the release's additions, which is the same object if there are none. If the release
    /// would misread the data, it returns the unchanged catalog, and sentences with the remedies.
    /// </summary>
    public static (TableCatalog Next, string? Mismatch) Of(TableCatalog catalog, TableSchema schema)
    {
        // A new group has nothing to drop or to fill.
        var start = catalog.Revision > 0 ? catalog
            : catalog with { Version = schema.Newest, CompleteVersion = schema.Newest, Steps = schema.Steps };
        var merge = new CatalogMerge(start, schema);
        if (merge.VersionProblem() is { } wrongVersion)
            return (catalog, wrongVersion);
        var (next, problems) = (merge.Run(), merge._problems);
        var more = problems.Count > MaxShown ? $" There are {problems.Count - MaxShown} more." : "";
        return problems.Count == 0 ? (next, null) : (catalog, string.Join(' ', problems.Take(MaxShown)) + more);
    }

    private string? VersionProblem()
    {
        var active = _catalog.Version;
        if (_schema.Newest < active)
            return $"Version {active} is active, and this release has only version {_schema.Newest}. Deploy a later "
                + $"one. If this release has only deleted the lines of that version, write Succeeds({active}).";
        if (_schema.Oldest > _catalog.CompleteVersion)
            return $"This release lacks the drops and fills up to version {_schema.Oldest}, which this data has not "
                + "completed. Deploy the release that has them, activate it, and wait for its fills.";
        var done = _catalog.Steps.ToLookup(step => step.Version, step => $"{step}");
        return _schema.Steps.GroupBy(step => step.Version, step => $"{step}")
            .FirstOrDefault(own => done.Contains(own.Key) && !own.SequenceEqual(done[own.Key])) is { } other
            ? $"Version {other.Key} was activated with {string.Join(", ", done[other.Key])}. Keep exactly these, in "
                + $"this order, and give new steps the version {active + 1}."
            : null;
    }

    private TableCatalog Run()
    {
        var root = Merge(_catalog.Root, _schema.DeclaredRoot, "", isKey: false);
        var added =
            _schema.Indexes.ExceptBy(_catalog.Indexes.Select(index => index.Name), index => index.Name).ToList();
        foreach (var index in added.Where(index => index.IsUnique))
            CheckUnique(index, root.Find(index.Table)!);
        // A release that adds nothing may be running already, so the index of another must not lock it out.
        var isKnown = ReferenceEquals(root, _catalog.Root) && added.Count + _newDrops.Count == 0;
        foreach (var index in _catalog.Indexes.Where(index => index.IsUnique && !isKnown))
            CheckStillWritten(index, root.Find(index.Table)!);
        foreach (var index in _catalog.Indexes.Concat(added).Where(_ => !isKnown))
            CheckOneLayout(index, root.Find(index.Table)!);
        if (_problems.Count == 0)
            _unexplained.ForEach(CheckLeftOver);
        if (_catalog.Indexes.Length + added.Count > TableLimits.Indexes)
            _problems.Add($"A group can have {TableLimits.Indexes} indexes. Drop unused ones with raft tables.");

        // An old backup may never have had the name. But beside a name that is left over, it is a typing error.
        foreach (var drop in _newDrops.Where(drop => _unexplained.Count > 0 && !_lacking.Contains(drop.Path)))
            _problems.Add($"{drop} names nothing that is stored. This release lacks {_unexplained[0]}.");
        return isKnown && _catalog.Revision > 0
            ? _catalog
            : _catalog.Next(root, [.. _catalog.Indexes, .. added.Select(index => index with { Id = 0 })]) with
            {
                PendingDrops = _catalog.PendingDrops.AddRange(_newDrops.Select(drop => drop.Path)),
            };
    }

    /// <summary>In a compound index, an older property can tell the rows of earlier releases apart.</summary>
    private void CheckUnique(TableIndex index, Shape table)
    {
        if (index.Columns.Select(name => TableCatalog.ColumnOf(table, name)).ToList() is [{ } first, ..] columns
            && columns.TrueForAll(column => column is { Default: not (null or "null") }
                && column.Since > Math.Max(table.Since, _catalog.ActivatedAt)))
            _problems.Add(
                $"The index {index.Name} needs the default null for {first.Name}, because all rows of earlier releases "
                + $"have the value {first.Default}. " + (first.DefaultSince == Revision
                    ? "Use a nullable property with = null."
                    : "That default is stored now, so first give each row its own value with a Fill."));
    }

    /// <summary>A subclass that is no longer declared keeps the form that an inherited property had then.</summary>
    private void CheckOneLayout(TableIndex index, Shape table)
    {
        foreach (var name in index.Columns)
        {
            var forms = TableCatalog.VariantsOf(table).Where(variant => variant.Find(name) is not null)
                .DistinctBy(variant => TableCatalog.LayoutOf(variant.Find(name))).ToList();
            if (forms is [var one, var other, ..])
                _problems.Add(
                    $"The index {index.Name} needs one form of {name}, but those of '{one.PathIn(index.Table)}' and "
                    + $"'{other.PathIn(index.Table)}' differ. First deploy a release that declares both subclasses, "
                    + "or index another property.");
        }
    }

    private void CheckStillWritten(TableIndex index, Shape table)
    {
        var own = _schema.Root.Find(index.Table);
        var lacking = index.Columns.Where(name => own is not null && TableCatalog.ColumnOf(own, name) is null).ToList();

        // A release from before a part of a compound index still writes the others, so it must go on running.
        if ((lacking.Count == index.Columns.Length || lacking.Exists(name =>
                _newDrops.Exists(drop => _catalog.PathsOf(index.Table, name).Contains(drop.Path))))
            && lacking.TrueForAll(name => TableCatalog.ColumnOf(table, name)?.Default is not (null or "null")))
            _problems.Add(
                $"This release lacks {lacking[0]}, so its rows would collide in the index {index.Name}. First deploy "
                + "the property without [RaftIndex], and drop the index with raft tables --drop-index.");
    }

    /// <summary>A lacking name may have moved under any name, or be inherited and dropped in one subclass.</summary>
    private void CheckLeftOver(string path)
    {
        if (_added.Where(other => _movable.Contains(path) && EndsOf(other).Owner == EndsOf(path).Owner)
                .MaxBy(other => EndsOf(other) == EndsOf(path)) is { } moved)
            _problems.Add(
                $"'{path}' is stored, and this release lacks it and adds '{moved}'. If the two are unrelated, write "
                + $"Unrelated(\"{path}\") in the constructor. To move its values, keep both and fill the new one.");
        else if (_newDrops.Find(step => EndsOf(step.Path) == EndsOf(path)) is { } drop)
            _problems.Add(
                $"'{path}' would keep its values after {drop}. Write {drop with { Path = path }}, or "
                + $"Unrelated(\"{path}\") to keep them.");
    }

    /// <summary>The table or message, and the property.</summary>
    private static (string Owner, string Name) EndsOf(string path) =>
        (path.Split('.', '(')[0], path[(path.LastIndexOf('.') + 1)..]);

    private Shape Merge(Shape stored, Shape own, string path, bool isKey)
    {
        isKey |= _keys.Contains(path);
        if (stored.Kind == ShapeKind.EnumMember && stored.Type != own.Type)
            return Refuse(
                stored, path,
                $"is stored by its name and combines ({stored}), so stored values would become ({own}). Keep its "
                + "flags, and add another member for the new combination.");
        if (!stored.HasTypeOf(own))
            return Refuse(stored, path, $"is stored as {stored}, and this release has {own}. {Instead(isKey)}");
        if (IsAbstract(own) && !IsAbstract(stored))
            return Refuse(stored, path, $"is stored without a subclass, so it cannot be abstract. {Instead(isKey)}");
        if (MovedElement(stored, own) is { } moved)
            return Refuse(stored, path, $"is a tuple, which is stored by position. Move {moved} back.");
        // A release may lack a part of what only others search by, because the catalog completes its rows.
        isKey |= stored.Kind == ShapeKind.Record && own.Parts.Any(part => stored.Find(part.Name, part.IsChoice) is null)
            && _indexed.Any(column => TableCatalog.IsWithin(path, column));
        if (isKey && stored.Kind == ShapeKind.Record && NamesOf(stored) != NamesOf(own))
            return Refuse(
                stored, path,
                $"is sorted by ({NamesOf(stored)}), and this release has ({NamesOf(own)}). Mark a renamed property "
                + $"with [RaftRenamed]. {Instead(isKey)}");
        if (stored.Default is null && own.Default is not null)
            stored = stored with { Default = own.Default, DefaultSince = Revision };
        return TableCatalog.WithParts(stored, stored.Kind == ShapeKind.Collection
            ? stored.Parts.Select((part, at) =>
                Merge(part, own.Parts[at], path, at == 0 && stored.Type is Shape.Map or Shape.Set))
            : MergeNamed(stored, own, path, isKey));

        static bool IsAbstract(Shape record) =>
            !record.Parts.IsEmpty && record.Parts.All(part => part.Kind == ShapeKind.Subclass);

        static string NamesOf(Shape record) => string.Join(", ", record.Parts.Select(part => part.Name));

        static string Instead(bool isKey) => isKey
            ? "The type of a key or an indexed property cannot change: add another table or property."
            : "Keep its type. For another one, add a property and fill it.";
    }

    private List<Shape> MergeNamed(Shape stored, Shape own, string path, bool isKey)
    {
        var added = own.Parts.Where(part => stored.Find(part.Name, part.IsChoice) is null).ToList();
        var before = _problems.Count;
        var parts = stored.Parts.Select(part => own.Find(part.Name, part.IsChoice) is { } same
            ? Merge(part, same, part.PathIn(path), isKey)
            : Lack(part, path, added)).ToList();
        var isRenamed = _problems.Count > before && own.Parts.Length - added.Count < stored.Parts.Length;
        foreach (var part in added.Where(part => !isRenamed && NeedsDefault(part, path)))
            Refuse(
                part, part.PathIn(path),
                "is new and has no constant default, so stored data has no value for it. Give it one, such as = null "
                + "in the record's parameters, and compute nothing in its initializer. "
                + $"To compute it for stored rows, also write Fill({_catalog.Version + 1}, table, row => "
                + $"row.{part.CodeName ?? part.Name}, (key, row) => …).");
        _added.AddRange(added.Where(part => path.Length > 0 && !part.IsChoice).Select(part => part.PathIn(path)));
        return [.. parts, .. added.Select(Added)];
    }

    /// <summary>Judges a stored name that the release lacks.</summary>
    private Shape Lack(Shape part, string parent, List<Shape> added)
    {
        var path = part.PathIn(parent);
        var drop = _drops.Find(step => step.Path == path);
        _lacking.Add(path);
        if (drop is null && !_schema.Unrelated.Contains(path) && !IsOfQuery(path))
        {
            _unexplained.Add(path);
            if (!part.IsChoice)
                _movable.Add(path);
            if (added.Where(one => parent.Length > 0 || TableSchema.GroupOf(one) == TableSchema.GroupOf(part))
                    .Where(one => one.IsChoice == part.IsChoice).MaxBy(one => one.HasTypeOf(part)) is { } other)
                return Refuse(
                    part, path,
                    $"is stored, and this release lacks it and adds {other.CodeName ?? other.Name}. If it is renamed, "
                    + $"write {RenameOf(part, parent)}. "
                    + (other.HasTypeOf(part) ? "" : "To move its values, keep both and fill the new one. ")
                    + "If the two are unrelated, write "
                    + $"{(NeedsDefault(part, parent) ? DropOf(path) : $"Unrelated(\"{path}\")")} in the constructor.");
            // No rollback leads to before an activation.
            if (_catalog.Steps.LastOrDefault(step => TableCatalog.IsWithin(path, step.Path)) is
                { Kind: StepKind.Fill } fill && fill.Path == path)
                return Refuse(
                    part, path,
                    $"was filled in version {fill.Version}, and this release lacks it. If it is renamed, write "
                    + $"{RenameOf(part, parent)}. If it is unused, write Unrelated(\"{path}\") in the constructor.");
        }

        if (drop is not null && part.IsChoice)
            return Refuse(part, path, $"cannot be dropped, because rows may have it. Write Unrelated(\"{path}\").");
        if (!NeedsDefault(part, parent))
            return part;
        return drop?.Meanwhile is { Default: { } json } value && value.HasTypeOf(part) && StoredJson.Fits(json, part)
            ? part with { Default = json, DefaultSince = Revision }
            : Refuse(
                part, path,
                $"is stored without a default, and this release lacks it. Keep it, or write {DropOf(path)} with the "
                + $"{part} that earlier releases shall see in new data.");
    }

    private string DropOf(string path) => $"Drop({_catalog.Version + 1}, \"{path}\", meanwhile: …)";

    private Shape Added(Shape shape) =>
        shape with { Since = Revision, DefaultSince = Revision, Parts = [.. shape.Parts.Select(Added)] };

    /// <summary>No query is stored, so it may change in any way. The catalog only has its first defaults.</summary>
    private Shape Refuse(Shape stored, string path, string problem)
    {
        if (!IsOfQuery(path))
            _problems.Add($"'{path}' {problem}");
        return stored;
    }

    private static bool IsOfQuery(string path) => path.StartsWith(Queries, StringComparison.Ordinal);

    private static bool NeedsDefault(Shape part, string parent) =>
        parent.Length > 0 && part is { IsChoice: false, Default: null };

    private static string RenameOf(Shape part, string parent) => part.Kind switch
    {
        ShapeKind.EnumMember => $"[JsonStringEnumMemberName(\"{part.Name}\")] on it",
        ShapeKind.Subclass => $"[RaftType(\"{part.Name}\")] on it",
        _ when parent.Length > 0 => $"[RaftRenamed(\"{part.Name}\")] on it",
        _ when TableSchema.GroupOf(part) is [_, ..] group => $"[RaftType(\"{part.Name[group.Length..]}\")] on it",
        _ => $"Table<…>(\"{part.Name}\") as before",
    };

    private static string? MovedElement(Shape stored, Shape own)
    {
        var before = stored.Elements.Split(',');
        return before.Zip(own.Elements.Split(','))
            .FirstOrDefault(one => one.Second.Length > 0 && one.First != one.Second && before.Contains(one.Second))
            .Second;
    }
}
