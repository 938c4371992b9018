using System.Collections.Immutable;
using static Raft.Actors.Machines.CatalogDifference;

namespace Raft.Actors.Machines;

/// <summary>
/// Compares a release with the catalog, and adds what is new. A rollback only lacks names, and an upgrade only adds
/// them. A release that does both in one place may have renamed something, so it has to say which it means.
/// </summary>
internal sealed class CatalogMerge
{
    private readonly TableCatalog _catalog;
    private readonly TableSchema _schema, _release;
    private readonly List<CatalogDifference> _differences = [];
    private readonly List<string> _unexplained = [], _added = [], _inAddedSubclasses = [];
    private readonly HashSet<string> _keys, _indexed, _lacking = [], _movable = [];
    private readonly List<TableStep> _drops, _newDrops;
    private bool _addsName;

    private CatalogMerge(TableCatalog catalog, TableSchema schema, TableSchema release)
    {
        (_catalog, _schema, _release) = (catalog, schema, release);
        _drops = [.. schema.Steps.Where(step => step.Kind == StepKind.Drop && step.Version > catalog.Version)];
        _newDrops = _drops.FindAll(drop => !catalog.PendingDrops.Contains(drop.Path));
        (_keys, _indexed) = ([.. schema.OnceKeys, .. PathsOf(schema.Indexes)], [.. PathsOf(catalog.Indexes)]);

        IEnumerable<string> PathsOf(IEnumerable<TableIndex> indexes) => indexes.SelectMany(catalog.PathsOf);
    }

    private long Revision => _catalog.Revision + 1;

    /// <summary>
    /// Returns the catalog with the release's additions, which is the same object if there are none. If the release
    /// would misread the data, it returns the unchanged catalog and the reasons.
    /// </summary>
    public static (TableCatalog Next, ImmutableArray<CatalogDifference> Differences) Of(
        TableCatalog catalog, TableSchema release)
    {
        // A new group has nothing to migrate or to drop.
        var schema = release.For(catalog);
        var start = catalog.Revision > 0 ? catalog
            : catalog with { Version = schema.Newest, CompleteVersion = schema.Newest, Steps = schema.Steps };
        var merge = new CatalogMerge(start, schema, release);
        if (merge.CompareVersions() is { } wrongVersion)
            return (catalog, [wrongVersion]);
        var next = merge.Run();
        return (merge._differences.Count == 0 ? next : catalog, [.. merge._differences]);
    }

    /// <summary>The stored names that a release lacks without a line that says so.</summary>
    public static List<string> Unexplained(TableCatalog catalog, TableSchema schema)
    {
        var merge = new CatalogMerge(catalog, schema.For(catalog), schema);
        merge.Run();
        return merge._unexplained;
    }

    private CatalogDifference? CompareVersions()
    {
        if (_schema.Newest < _catalog.Version)
            return new OlderVersion(_catalog.Version, _schema.Newest);
        if (_schema.Oldest > _catalog.Version || _catalog.Steps.Except(_schema.Steps).Any(step =>
                step.Kind == StepKind.Migrate && !_catalog.HasSwitched(step.Version)
                && step.Version <= _schema.Oldest))
            return new SkippedSteps(_schema.Oldest);
        var done = _catalog.Steps.ToLookup(step => step.Version);
        if (_schema.Steps.GroupBy(step => step.Version).FirstOrDefault(own =>
                (done.Contains(own.Key) || own.Key <= _schema.Oldest)
                && !WithoutFills(own).SequenceEqual(WithoutFills(done[own.Key]))) is { } other)
            return new OtherSteps(other.Key, [.. done[other.Key]]);
        return _catalog.Steps.FirstOrDefault(step => _catalog.HasSwitched(step.Version)
            && _schema.Steps.Contains(step) && step.HasLedTo(_schema.At(step.Version - 1).Root.Find(step.Path)))
            is { } used
            ? new UsedVersion(used)
            : null;

        static IEnumerable<TableStep> WithoutFills(IEnumerable<TableStep> steps) =>
            steps.Where(step => step.Kind != StepKind.Fill);
    }

    private TableCatalog Run()
    {
        var root = Merge(_catalog.Root, _schema.DeclaredRoot, "", isKey: false);
        if (_differences.Count == 0)
            _differences.AddRange(FirstDefaults.Edited(_catalog.Root, _schema.DeclaredRoot));
        _differences.AddRange(CatalogReplies.Conflicts(_catalog.Root, _schema.Replies));
        _differences.AddRange(Removals.Reused(_catalog, _release));
        if (_differences.Count == 0)
            _differences.AddRange(OnceIds.Conflicts(_catalog.Root, _schema));
        var added =
            _schema.Indexes.ExceptBy(_catalog.Indexes.Select(index => index.Name), index => index.Name).ToList();
        var conflicts = CatalogIndexes.Conflicts(_catalog, _schema, root, added, _newDrops).ToList();

        // A release that adds at most defaults may be running already, so the index of another must not lock it out.
        var mayBeRunning = _catalog.Revision > 0 && !_addsName && added.Count + _newDrops.Count == 0;
        if (mayBeRunning)
            return conflicts.Count > 0 || ReferenceEquals(root, _catalog.Root) ? _catalog : Next();
        _differences.AddRange(conflicts);
        if (_differences.Count == 0)
            _unexplained.ForEach(CheckLeftOver);

        // An old backup may never have had the name. But beside a name that is left over, it is a typing error.
        foreach (var drop in _newDrops.Where(drop => _unexplained.Count > 0 && !_lacking.Contains(drop.Path)))
            _differences.Add(new UnknownDrop(drop, _unexplained[0]));
        return Next();

        TableCatalog Next() =>
            _catalog.Next(root, [.. _catalog.Indexes, .. added.Select(index => index with { Id = 0 })]) with
            {
                PendingDrops = _catalog.PendingDrops.AddRange(_newDrops.Select(drop => drop.Path)),
                Removals = _catalog.Removals.With(_release, Revision),
            };
    }

    /// <summary>
    /// A lacking property may have moved under any name, or into a new subclass under its own. Or it is inherited, and
    /// dropped in one subclass only.
    /// </summary>
    private void CheckLeftOver(string path)
    {
        if (_added.Concat(_inAddedSubclasses.Where(other => EndsOf(other) == EndsOf(path)))
                .Where(other => _movable.Contains(path) && EndsOf(other).Owner == EndsOf(path).Owner)
                .MaxBy(other => EndsOf(other) == EndsOf(path)) is { } moved)
            _differences.Add(new MayBeMoved(path, moved));
        else if (_newDrops.Find(step => EndsOf(step.Path) == EndsOf(path)) is { } drop)
            _differences.Add(new PartlyDropped(path, drop));
    }

    /// <summary>The table or message, and the property.</summary>
    private static (string Owner, string Name) EndsOf(string path) =>
        (path.Split('.', '(', '[')[0], path[(path.LastIndexOf('.') + 1)..]);

    private Shape Merge(Shape stored, Shape own, string path, bool isKey)
    {
        isKey |= _keys.Contains(path);
        if (stored.Kind == ShapeKind.EnumMember && stored.Type != own.Type)
            return Refuse(stored, new OtherFlags(path, stored, own));
        if (!stored.HasTypeOf(own) && !Widenings.IsFormer(stored, own))
        {
            if (TableSchema.IsOfQuery(path) || IsInKey(path) || Widenings.Widened(stored, own) is not { } wider)
                return Refuse(stored, new OtherType(path, stored, own, isKey));
            (stored, _addsName) = (wider, true);
        }

        if ((stored.AllowsNull, own.AllowsNull) is (true, false))
            return Refuse(stored, new HidesNulls(path));
        if (IsAbstract(own) && !IsAbstract(stored))
            return Refuse(stored, new BecameAbstract(path, isKey));
        if (CatalogFacts.Renumbered(stored, own) is var (name, was, now))
            return Refuse(
                stored, own.Numbers.IsEmpty ? new MovedElement(path, name) : new OtherNumber(path, name, was, now));
        // A release may lack a part of what only others search by, because the catalog completes its rows.
        isKey |= stored.Kind == ShapeKind.Record && own.Parts.Any(part => stored.Find(part.Name, part.IsChoice) is null)
            && _indexed.Any(column => TableCatalog.IsWithin(path, column));
        if (isKey && stored.Kind == ShapeKind.Record && !NamesOf(stored).SequenceEqual(NamesOf(own)))
            return Refuse(stored, new OtherKey(path, stored, own));
        if (stored.Default is null && own.Default is not null)
            stored = stored with { Default = own.Default, DefaultSince = Revision };
        return TableCatalog.WithParts(stored, stored.Kind == ShapeKind.Collection
            ? stored.PartsIn(path).Select((one, at) =>
                Merge(one.Part, own.Parts[at], one.Path, at == 0 && stored.Type is Shape.Map or Shape.Set))
            : MergeNamed(stored, own, path, isKey));

        static bool IsAbstract(Shape record) =>
            !record.Parts.IsEmpty && record.Parts.All(part => part.Kind == ShapeKind.Subclass);

        static IEnumerable<string> NamesOf(Shape record) => record.Parts.Select(part => part.Name);
    }

    /// <summary>Whether a path is part of the key of a table, a map or a receipt. An index may be widened.</summary>
    private bool IsInKey(string path) =>
        path != Shape.WithoutKeyMarks(path) || _schema.OnceKeys.Any(key => TableCatalog.IsWithin(path, key));

    private List<Shape> MergeNamed(Shape stored, Shape own, string path, bool isKey)
    {
        var added = own.Parts.Where(part => stored.Find(part.Name, part.IsChoice) is null).ToList();
        var before = _differences.Count;
        var parts = stored.Parts.Select(part => own.Find(part.Name, part.IsChoice) is { } same
            ? Merge(part, same, part.PathIn(path), isKey)
            : Lack(part, path, added)).ToList();
        var isRenamed = _differences.Count > before && own.Parts.Length - added.Count < stored.Parts.Length;
        foreach (var part in added.Where(part => !isRenamed && NeedsDefault(part, path)))
            Refuse(part, new AddedWithoutDefault(part.PathIn(path), part));
        _addsName |= added.Count > 0;
        _added.AddRange(added.Where(part => path.Length > 0 && !part.IsChoice).Select(part => part.PathIn(path)));
        _inAddedSubclasses.AddRange(
            added.Where(part => part.IsChoice).SelectMany(part => part.PartsIn(part.PathIn(path)))
                .Where(one => own.Find(one.Part.Name) is null).Select(one => one.Path));
        return [.. parts, .. added.Select(part => part.AddedAt(Revision))];
    }

    /// <summary>Judges a stored name that the release lacks.</summary>
    private Shape Lack(Shape part, string parent, List<Shape> added)
    {
        var path = part.PathIn(parent);
        var drop = _drops.Find(step => step.Path == path);
        _lacking.Add(path);

        // This is no rollback. The release's handlers know the property, and would see its default.
        if (drop is null && !part.IsChoice && parent.Length > 0 && !_catalog.HasSwitched(_release.Begins)
            && _release.Root.WithPaths().Any(later => later.Path == path))
            return Refuse(part, new LacksInOldRecord(path));
        if (drop is null && !_schema.Unrelated.Contains(Shape.WithoutKeyMarks(path)) && !TableSchema.IsOfQuery(path))
        {
            _unexplained.Add(path);
            if (!part.IsChoice)
                _movable.Add(path);
            if (added.Where(one => parent.Length > 0 || TableSchema.GroupOf(one) == TableSchema.GroupOf(part))
                    .Where(one => one.IsChoice == part.IsChoice).MaxBy(one => one.HasTypeOf(part)) is { } other)
                return Refuse(
                    part, new MayBeRenamed(path, part, other, parent.Length == 0, NeedsDefault(part, parent)));
            // No rollback leads to before an activation.
            if (_catalog.Steps.LastOrDefault(step => TableCatalog.IsWithin(path, step.Path)) is
                { Kind: StepKind.Fill } fill && fill.Path == path)
                return Refuse(part, new LacksFilled(path, part, fill.Version));
        }

        if (drop is not null && part.IsChoice)
            return Refuse(part, new DroppedChoice(path));
        if (!NeedsDefault(part, parent))
            return part;
        return drop?.Meanwhile is { Default: { } json } value && value.HasTypeOf(part) && StoredJson.Fits(json, part)
            ? part with { Default = json, DefaultSince = Revision }
            : Refuse(part, new RemovedWithoutDefault(path, part));
    }

    /// <summary>No query is stored, so it may change in any way. The catalog only has its first defaults.</summary>
    private Shape Refuse(Shape stored, At difference)
    {
        if (!TableSchema.IsOfQuery(difference.Path))
            _differences.Add(difference);
        return stored;
    }

    private static bool NeedsDefault(Shape part, string parent) =>
        parent.Length > 0 && part is { IsChoice: false, Default: null };
}
