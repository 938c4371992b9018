using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using static Raft.Actors.Machines.StoredIndexes;

namespace Raft.Actors.Machines;

/// <summary>The <see cref="RaftOnceAttribute"/> of a command: its key, and how long that is kept.</summary>
internal sealed record OnceKey(OnceIds Ids, long KeepMs);

/// <summary>Collects and checks what the constructor of a <see cref="RaftTableMachine"/> declares.</summary>
internal sealed class TableRelease(Handlers handlers)
{
    private const int MaxNameLength = 64, MaxOnceHours = 10 * 366 * 24;

    private readonly List<TableAccess> _tables = [], _formers = [];
    private readonly List<string> _unrelated = [], _revived = [], _acceptedDefaults = [];
    private readonly List<TableStep> _steps = [];
    private readonly Dictionary<string, object?> _firstDefaults = [];

    public Handlers Handlers => handlers;

    public JsonFormat Format => handlers.Bytes.Format!;

    /// <summary>The idempotency keys, by the names of their commands.</summary>
    public Dictionary<string, OnceKey> OnceKeys { get; } = [];

    public DeclaredMigrations Migrations { get; } = new();

    /// <summary>Returns the code of a command that no catalog has, or null. The TestKit seeds with it.</summary>
    public Func<string, Action?>? Undeclared { get; set; }

    public DeclaredReferences References { get; } = new();

    /// <summary>The jobs, by the names of their commands.</summary>
    public Dictionary<string, DeclaredJob> Jobs { get; } = [];

    /// <summary>The tables that this release reads and writes when its steps up to a version are complete.</summary>
    public IEnumerable<TableAccess> StoredAt(int completeVersion) => Migrations.StoredAt(completeVersion, _tables);

    /// <summary>The table that handlers know by a name, or null.</summary>
    public TableAccess? TableOf(string name) => _tables.Find(table => table.Name == name);

    /// <summary>The shape of a type in this release. It is thread-safe.</summary>
    public Shape ShapeOf(Type type) => ShapeDescriber.ForCatalog(Format, type);

    public TableAccess AddTable(string name, Type key, Type row) => Add(_tables, name, key, row);

    /// <summary>Declares a table in the form that a migration replaces.</summary>
    public TableAccess AddFormer(string name, Type key, Type row) => Add(_formers, name, key, row);

    public void AddMigration(Migration migration)
    {
        handlers.CheckIsOpen();
        Require(
            _formers.Contains(migration.Source) && migration.Targets.All(_tables.Contains),
            $"Migrate({migration.Version}, …) copies from a table of Former<…>(name) into tables of Table<…>(name)");
        Migrations.Add(migration);
    }

    private TableAccess Add(List<TableAccess> all, string name, Type key, Type row)
    {
        handlers.CheckIsOpen();
        Require(
            name is { Length: > 0 and <= MaxNameLength }
                && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'),
            $"The name of the table '{name}' must have 1 to {MaxNameLength} ASCII letters, digits, '-' or '_'");
        Require(
            !all.Exists(other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase)),
            all == _tables ? $"There is a table '{name}' already"
                : $"The table {name} has two migrations. Complete the earlier one, and replace its line with Succeeds");
        var table = new Shape(
            name, ShapeKind.Collection, Shape.Map,
            [Checked(key, $"A key of {name}"), Checked(row, $"A row of {name}")]);
        Require(IsKey(table.Parts[0]), $"{TypeNames.Show(key)} cannot be the key of {name}. {KeyRule}");
        Require(
            !HasSwappableTuple(row),
            $"The rows of {name} are tuples whose elements a later release could swap unnoticed. Use a record");
        if (IndexedMembers.ProblemOf(row, key) is { } problem)
            throw new InvalidOperationException(problem);
        var indexes = IndexedMembers.Of(row, key)
            .ToDictionary(index => index.Name, index => (StoredForm(table, index), index));
        all.Add(new TableAccess(this, table, key, row, indexes) { IsFormer = all == _formers });
        return all[^1];
    }

    public void AddUnrelated(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        handlers.CheckIsOpen();
        _unrelated.Add(path);
    }

    public void AddRevived(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        handlers.CheckIsOpen();
        _revived.Add(path);
    }

    public void AcceptDefault(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        handlers.CheckIsOpen();
        _acceptedDefaults.Add(path);
    }

    public void AddFirstDefault(string path, object? value)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        handlers.CheckIsOpen();
        Require(_firstDefaults.TryAdd(path, value), $"The constructor has FirstDefault(\"{path}\") twice");
    }

    public void AddStep(TableStep step)
    {
        ArgumentException.ThrowIfNullOrEmpty(step.Path);
        handlers.CheckIsOpen();
        Require(!_steps.Contains(step), $"The constructor has {step} twice");
        _steps.Add(step);
    }

    /// <summary>The shape of a type, with a value as its default.</summary>
    public Shape DescribeValue(object? value, Type type, string place)
    {
        using var culture = InvariantScope.Begin();
        return Checked(type, place) with { Default = Encoding.UTF8.GetString(Format.WriteValue(value!, type)) };
    }

    /// <exception cref="InvalidOperationException">An index promises more than a shard can enforce.</exception>
    public void CheckForShard()
    {
        foreach (var table in _tables)
        {
            foreach (var (on, mark) in
                new[] { table.RowType, table.Shape.Parts[0].Source }.SelectMany(MemberMarks.Of<RaftIndexAttribute>))
                Require(
                    !mark.Unique,
                    $"The index of {on ?? string.Join(", ", mark.Properties)} in {table.Name} is Unique, but a shard "
                    + "sees only its own rows. If equal values always reach the same shard, or may repeat in others, "
                    + "write UniqueInShard = true. Otherwise claim each value with a command whose key it is");
        }
    }

    /// <summary>The constructor has ended.</summary>
    /// <param name="oldest">See <see cref="TableSchema.Oldest"/>.</param>
    /// <param name="machine">The class of the state machine.</param>
    public TableSchema Close(int oldest, Type machine)
    {
        Shape[] messages = [.. handlers.All.Select(Describe)];
        ImmutableArray<Shape> replies =
        [
            .. from message in handlers.All
               where message.Reply != typeof(RaftDone)
               select CatalogReplies.Of(
                   TableSchema.NameOf(message.Kind, message.Name),
                   RequestShapes.Of(Format, message.Type, message.Reply).Reply),
        ];
        ImmutableArray<TableStep> steps = [.. _steps.Concat(Migrations.Steps()).OrderBy(step => step.Version)];
        CheckVersions([.. steps.Select(step => step.Version).Distinct()], oldest);
        Migrations.Check(_tables, _formers, _steps);
        References.Close(_tables);
        var schema = Migrations.Versions.Prepend(0).Aggregate(default(TableSchema), Stage)!;
        var first = schema.At(0).Root.WithPaths().Select(part => part.Path).ToHashSet();
        foreach (var path in _unrelated)
            Require(
                !first.Contains(path),
                $"Unrelated(\"{path}\") names what this release declares, so it would hide a rename. If you use the "
                + "name for something new, choose another, or first erase the old values with Drop");
        foreach (var ids in OnceKeys.Values.Select(one => one.Ids).Where(one => one.Continues is [_, ..]))
            Require(
                ids.Continues != ids.Command && !_steps.Exists(step => step.Path == ids.Continues)
                    && !OnceKeys.Values.Any(one =>
                        one.Ids is { Continues: [_, ..] } old && old.Command == ids.Continues),
                $"'{ids.Command}' must continue the ids of the first command in its line, and that cannot be dropped");
        foreach (var step in _steps.Where(step => step.Kind == StepKind.Drop))
            Require(
                !first.Contains(step.Path),
                $"{step} names what this release still declares. Remove that. To use the name again, activate the drop "
                + $"first, and then replace its line with Succeeds({step.Version})");
        Migrations.Close(schema, machine);
        var unused = _revived.Except(schema.Stages.SelectMany(one => one.Root.WithPaths()).Select(one => one.Path));
        Require(
            !unused.Any(),
            $"This release has no {unused.FirstOrDefault()}, so delete its line Revive. A later release that uses the "
            + "name again would else get the old values.");
        var unknown = _acceptedDefaults.Except(
            from one in schema.Root.WithPaths()
            where one.Shape.Default is not null && OlderMessages.HasOlderSenders(one.Path)
            select one.Path);
        Require(
            !unknown.Any(),
            $"AcceptDefault(\"{unknown.FirstOrDefault()}\") names no default in a command or an effect. Write "
            + "it as in command:place.Currency, or delete the line.");
        return schema;

        TableSchema Stage(TableSchema? earlier, int begins)
        {
            var tables = StoredAt(begins).ToList();
            tables.ForEach(table => CheckUniqueMarks(table.Shape));
            var root = TableCatalog.Empty.Root with { Parts = [.. tables.Select(table => table.Shape), .. messages] };
            // A line for a table with a migration may be meant for its other form.
            var lines = _firstDefaults.Where(line => root.WithPaths().Any(part => part.Path == line.Key)
                || !_tables.Concat(_formers).Any(table =>
                    table.Shape.WithPaths(table.Name).Any(part => part.Path == line.Key)));
            // A reference begins with the switch that gives its parents their keys.
            var indexes = tables.SelectMany(table => table.Indexes.Select(one => one.Index)).Select(index =>
                index.FitsParent(root) ? index : new(index.Table, index.Columns, index.IsUnique, Kind: index.Kind));
            return new(
                root, [.. indexes],
                [.. OnceKeys.Values.Select(one => one.Ids.Path)], [.. _unrelated.Select(Shape.WithoutKeyMarks)], oldest,
                steps)
            {
                Revived = [.. _revived],
                AcceptedDefaults = [.. _acceptedDefaults],
                Sequences = [.. _tables.Where(table => table.Sequence is not null).Select(table => table.Name)],
                Ids = [.. OnceKeys.Values.Select(one => one.Ids)],
                Replies = replies,
                Cascades = _tables.ToImmutableDictionary(table => table.Name, References.CascadesBelow),
                FirstDefaults = FirstDefaults.Of(lines.ToDictionary(), root, Format),
                Earlier = earlier,
                Begins = begins,
            };
        }
    }

    /// <summary>
    /// A version that had only fills has no line. <c>Succeeds</c> must name it or a later one, and the release keeps
    /// the migrations up to there that are not complete. Without such a gap, a step up to that version is a slip.
    /// </summary>
    private static void CheckVersions(List<int> versions, int oldest)
    {
        var kept = versions.Count(version => version <= oldest);
        Require(
            versions.Skip(kept).SequenceEqual(Enumerable.Range(oldest + 1, versions.Count - kept))
                && (kept == 0 || (versions[0] > 1 && versions[0] + kept <= oldest)),
            $"The versions of migrations and drops must count up from {oldest + 1}. If you have deleted those of a "
            + "version, write Succeeds(thatVersion)");
    }

    private static void Require(bool holds, string problem)
    {
        if (!holds)
            throw new InvalidOperationException(problem);
    }

    private static IEnumerable<Type> RecordsIn(Shape shape) => shape.Flatten()
        .Where(part => part.Kind is ShapeKind.Record or ShapeKind.Subclass).Select(part => part.Source!).Distinct();

    // Only a property keeps the names of a tuple's elements at runtime.
    private static bool HasSwappableTuple(Type row) =>
        (row.IsAssignableTo(typeof(ITuple)) && row.GenericTypeArguments.CountBy(type => type).Any(one => one.Value > 1))
        || row.GenericTypeArguments.Any(HasSwappableTuple);

    private Shape Describe(HandledType message)
    {
        var shape = Checked(message.Type, message.Type.Name);
        CheckUnversioned(message.Reply, $"{message.Type.Name}'s reply", isReply: true);
        if (message.Kind == MessageKind.Command)
            AddOnceKey(message, shape);
        Require(
            message.Kind != MessageKind.Effect || message.Type.IsAssignableTo(typeof(IAnyRaftCommand))
                || !MemberMarks.Of<RaftOnceAttribute>(message.Type).Any(),
            $"[RaftOnce] would not protect the effect {message.Type.Name}, which can run twice. Remove it, and pass "
            + "the effect's id to the service that it calls");
        return shape with { Name = TableSchema.NameOf(message.Kind, message.Name) };
    }

    private void AddOnceKey(HandledType message, Shape shape)
    {
        foreach (var (name, once) in MemberMarks.WithInterfaces<RaftOnceAttribute>(message.Type).Reverse()
            .DistinctBy(one => one.On, StringComparer.OrdinalIgnoreCase))
        {
            var (place, member) = ($"{message.Type.Name}.{name}", MemberMarks.MemberOf(message.Type, name!));
            Require(member is not null, $"{place} cannot have [RaftOnce], because it is no stored property");
            var key = shape.Parts.FirstOrDefault(part => part.CodeName == member!.Declared.Name);
            Require(key is not null && IsKey(key), $"{place} cannot have [RaftOnce]. {KeyRule}");
            Require(key!.Default is null or "null", $"{place} has [RaftOnce], so its default can only be null");
            Require(once.Hours is > 0 and <= MaxOnceHours, $"The Hours of {place} must be positive, up to ten years");
            var ids = new OnceIds(
                TableSchema.NameOf(MessageKind.Command, message.Name), key.Name,
                once.Continues is [_, ..] old ? TableSchema.NameOf(MessageKind.Command, old) : once.OwnIds ? "" : null);
            Require(
                OnceKeys.TryAdd(message.Name, new(ids, (long)(once.Hours * TimeSpan.MillisecondsPerHour))),
                $"{message.Type.Name} can have only one [RaftOnce]. Use a tuple for a key of several values");
        }

        foreach (var nested in OnceKeys.ContainsKey(message.Name) ? [] : RecordsIn(shape))
            Require(
                !MemberMarks.WithInterfaces<RaftOnceAttribute>(nested).Any(),
                $"The [RaftOnce] in {nested.Name} would not protect {message.Type.Name}. Mark a property of that "
                + "command itself");
    }

    /// <summary>A unique index or a reference must never be ignored. Another table's row may be copied here.</summary>
    private void CheckUniqueMarks(Shape table)
    {
        var rows = _tables.Concat(_formers).Select(one => one.RowType).ToList();
        foreach (var type in RecordsIn(table))
        {
            var (key, own) = (table.Parts[0].Source!, table.Parts[1].Source!);
            var enforced = (type.IsAssignableTo(own) ? [own] : rows.Where(type.IsAssignableTo)).SelectMany(RulesOf)
                .Concat(type == key ? RulesOf(key).Where(rule => !rule.Contains(',', StringComparison.Ordinal)) : []);
            Require(
                !type.GetInterfaces().Append(type).SelectMany(RulesOf).Except(enforced).Any(),
                $"The table {table.Name} would ignore a unique [RaftIndex] or a [RaftReferences] of {type.Name}. Only "
                + $"{own.Name} itself can declare those: name the property's path there, or remove the attribute");
        }

        static IEnumerable<string> RulesOf(Type type) =>
        [
            .. from one in MemberMarks.Of<RaftIndexAttribute>(type)
               where one.Mark.RefusesDuplicates
               select one.On ?? string.Join(',', one.Mark.Properties),
            .. MemberMarks.Of<RaftReferencesAttribute>(type).Select(one => $"{one.On ?? one.Mark.Property}>"),
        ];
    }

    private Shape Checked(Type type, string place)
    {
        CheckUnversioned(type, place, isReply: false);
        var shape = ShapeOf(type);
        Require(
            shape.Flatten().All(part => part.Type != ShapeDescriber.TooLarge),
            $"{place} has too many nested properties for a catalog. Split it into several tables");
        foreach (var choice in shape.Flatten().Where(HasAliases).Select(part => part.Source!))
            Require(
                ValueComparer.IsOfDotNet(choice),
                $"{place} has the enum {choice.Name}, which has two names for one number. Either could be stored, and "
                + "get another meaning later. Make one of them a constant outside of the enum");
        return shape;
    }

    // A property with [Since] is not written while it has its default, so its meaning would depend on the code.
    private void CheckUnversioned(Type type, string place, bool isReply) => Require(
        handlers.Check(type, place, isReply) == 1,
        $"{place} has a [Since] or a Version, which a RaftTableMachine does not use. Remove it");
}
