using System.Linq.Expressions;
using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>Turns the objects of a <see cref="RaftTable{TKey, TRow}"/> into stored rows, and back.</summary>
/// <param name="release">The release that declares the table.</param>
/// <param name="shape">The table's shape in that release.</param>
/// <param name="keyType">The type of its keys.</param>
/// <param name="rowType">The type of its rows.</param>
/// <param name="indexes">Its indexes, by <see cref="DeclaredIndex.Name"/>.</param>
internal sealed class TableAccess(
    TableRelease release, Shape shape, Type keyType, Type rowType,
    Dictionary<string, (TableIndex Index, DeclaredIndex Declared)> indexes)
{
    private readonly bool _hasEnumKey = KeyOrder.HasEnum(keyType);

    public string Name => shape.Name;

    public Shape Shape => shape;

    public Type RowType => rowType;

    public IReadOnlyCollection<(TableIndex Index, DeclaredIndex Declared)> Indexes => indexes.Values;

    /// <summary>Whether this is the form that a migration replaces.</summary>
    public bool IsFormer { get; init; }

    /// <summary>The version whose migration creates this form or ends it, or 0 if handlers can always use it.</summary>
    public int MigratesAt { get; set; }

    /// <summary>Stands between this form and the stored one until that migration has switched; or null.</summary>
    public RowConverter? Converter { get; set; }

    /// <summary>Hands out its keys; or null.</summary>
    public TableSequence? Sequence { get; set; }

    /// <summary>The transaction of the handler that runs on this thread.</summary>
    public TableTransaction Current => TableScope.TablesOf(release.Handlers)
        ?? throw new InvalidOperationException(
            $"Only the handler of a command or a query can use the table {Name}, and only on its own thread. Put what "
            + "an effect needs into its record");

    public TableForm FormIn(TableCatalog catalog) =>
        catalog.HasSwitched(MigratesAt) ? TableForm.Plain : Converter is null ? TableForm.Closed : TableForm.Converted;

    /// <summary>The stored table that has the rows now.</summary>
    public BoundTable BoundIn(TableTransaction tables)
    {
        if (IsFormer && MigratesAt > 0 && tables.Copying?.Version != MigratesAt
            && TableScope.TablesOf(release.Handlers) is not null)
            throw new InvalidOperationException($"Only a migration of version {MigratesAt} can read the Former {Name}");
        return IsHiddenIn(tables) ? tables.Copying!.Hidden[Name]
            : IsFormer || FormIn(tables.Catalog) != TableForm.Closed ? tables.Binding[Name]
            : throw tables.Pause($"the table {Name} refuses requests", MigratesAt);
    }

    /// <summary>The <see cref="Converter"/>, as long as the rows are stored in their old form.</summary>
    public RowConverter? ConverterIn(TableTransaction tables) =>
        FormIn(tables.Catalog) == TableForm.Converted && !IsHiddenIn(tables) ? Converter : null;

    public long Count()
    {
        Current.CheckMayRead();
        return Current.SizeOf(BoundIn(Current).Stored).Rows;
    }

    public bool Contains(object key) => Look(Current, key).Old is not null;

    public object? Get(object key)
    {
        var tables = Current;
        if (Look(tables, key).Old is { } found)
            return Give(tables, found);
        if (IsWatched(tables))
            tables.Origins.Misses();
        return null;
    }

    /// <param name="key">The key of the row.</param>
    /// <param name="row">The row.</param>
    /// <param name="isExact">True for a correction, which states the hidden values that the row keeps.</param>
    public void Set(object key, object row, bool isExact = false)
    {
        ArgumentNullException.ThrowIfNull(row);
        ArgumentNullException.ThrowIfNull(key);
        var tables = ToChange();
        var table = BoundIn(tables);
        var ((name, old), json) = (Find(tables, table, key), release.Format.WriteValue(key, keyType));
        if (table.KeyIn(name).Length > TableLimits.KeyBytes)
            throw tables.Fail(
                CommandFailedException.TooLarge($"a key of {Name} has more than {TableLimits.KeyBytes} bytes"));
        if (_hasEnumKey && KeyBytes.HasUnnamedEnum(StoredJson.Parse(json), shape.Parts[0]))
            throw tables.Fail(new($"the key {key} of {Name} has a number that is no member of its enum"));
        if (old is not null && tables.Copying?.Seen.Contains(name) == false)
            throw tables.Fail(new(
                $"its migration gives the key {key} to a second row of {Name}. To combine the two, read that row "
                + "first"));
        if (old is null)
            Sequence?.Uses(tables, (long)key);
        if (tables.Copying is null)
            release.References.CheckSet(tables, this);
        var converter = ConverterIn(tables);
        var stored = converter?.Former ?? this;
        var value = converter?.Back(tables, json, old, row) ?? row;
        var written = stored.Store(tables, table, name, json, old, value);
        if (tables.Copying is null
            && (stored.NewFault(tables, table, old, (key, json), (value, written))
                ?? (DerivedIndexes.AreIn(row) ? StaleIndex(tables, old, row) : null)) is { } problem)
            throw tables.Fail(new($"a row of {Name} cannot be set: {problem}"));
        tables.Copying?.Written.Add((table, new(0, json, written)));
        tables.TablesUsed?.Add(Name);
        tables.Writes(stored.Shape, isExact || !tables.HasMetUnknown
            ? null
            : HiddenMark.In(row, written, table.Row, tables.Binding.Schema, converter is not null));
    }

    /// <param name="key">The key of the row.</param>
    /// <param name="cascades">False for a correction, which names each row that it removes.</param>
    public bool Remove(object key, bool cascades = true)
    {
        var tables = ToChange();
        var (name, old) = Find(tables, key);
        if (old is null)
        {
            tables.MissesRemoval(name);
            return false;
        }

        var table = BoundIn(tables);
        if (!table.Row.KnowsAll)
            Project(tables, table.Complete(TableRow.Of(old)), table.Row, (record, path) =>
            {
                tables.RemovesHidden(record, path);
                if (ConverterIn(tables) is not null)
                    tables.RemovesHidden(rowType, path);    // the handler would move the row in its new form
            });
        Delete(tables, old, cascades && tables.Copying is null);
        return true;
    }

    /// <summary>Removes a stored row that no handler has got.</summary>
    public void Delete(TableTransaction tables, Row row, bool cascades)
    {
        Sequence?.Uses(tables, (long)KeyIn(tables, row));
        tables.Replace(BoundIn(tables), row, row, null);
        if (cascades)
            release.References.Cascade(tables, this, row);
    }

    /// <param name="property">The properties of an index, or none for the order of the keys.</param>
    /// <param name="kind">Whether they are of the key, or that of an index of words.</param>
    public TableScan Seek(LambdaExpression[] property, IndexKind kind = IndexKind.Plain)
    {
        var (tables, table) = (Current, BoundIn(Current));
        if (property.Length == 0)
            return new(this, tables, null, tables.Rows.Changes.Copy());
        var wanted = indexes.GetValueOrDefault(IndexedMembers.NameOf(property, kind)).Index
            ?? throw new ArgumentException(IndexedMembers.Missing("table", rowType, property, kind), nameof(property));
        ConverterIn(tables)?.Indexes.CheckSearch(tables, wanted);

        // An index that becomes unique is built anew, and the old one has the same order.
        var index = table.Indexes.Select(one => one.Index).Where(one => one.Order == wanted.Order)
            .MinBy(one => (tables.BuildOf(one) is not null, one.Name != wanted.Name))!;
        return tables.BuildOf(index) is not { } build
            ? new(this, tables, index, tables.Rows.Changes.Copy())
            : throw tables.Fail(TableFailure.NotNow(build.IsStuck
                ? $"the index {index.Name} could not be built: see raft status"
                : $"the index {index.Name} is being built: {build.RowsDone} of {tables.SizeOf(table.Stored).Rows} rows "
                    + "are done"));
    }

    /// <summary>The <see cref="KeyBytes"/> of a bound.</summary>
    /// <param name="bound">The bound.</param>
    /// <param name="own">The shape of what it is compared with. A property can give an enum other names.</param>
    /// <param name="folded">The position of the part whose case is folded, which is 0 for a lone string.</param>
    /// <param name="values">Gets the start of the bound and of each value in it that is not null.</param>
    public ReadOnlySpan<byte> BytesOf(
        object? bound, Shape own, int folded, List<(int Start, Shape Shape)>? values = null) =>
        WriteBound(new CompactWriter(), bound, own, folded, values).Written.Span;

    /// <summary>Reads the first of a row's values in an index.</summary>
    public object ValueOf(TableTransaction tables, TableIndex index, IndexValue value)
    {
        var own = index.ValuesIn(shape).First()!;
        var stored = Array.Find(BoundIn(tables).Indexes, one => one.Index.Id == index.Id).Columns[0];
        var (complete, shapes) = (StoredJson.BytesOf(value.First).ToArray(), new ShapePair(stored, own));
        var json = Project(tables, complete, shapes, tables.MeetsHidden);
        var (read, problem) = release.Format.Read("", json, own.Source!);
        return read is not null
            ? Watch(tables, read, shapes, () => complete, isConverted: false)
            : throw tables.Fail(TableFailure.NeedsUpgrade($"this release cannot read {index.Name}: {problem}"));
    }

    /// <summary>A row as this form writes it, whatever nulls it has.</summary>
    public JsonElement JsonOf(object row) =>
        StoredJson.Parse(release.Format.WriteValue(row, rowType, refusesNull: false));

    public object KeyIn(TableTransaction tables, Row row) => KeyOf(tables, TableRow.Of(row).Key);

    public object KeyOf(TableTransaction tables, ReadOnlyMemory<byte> json) =>
        Read(tables, json, BoundIn(tables).Key, keyType);

    /// <summary>The same as <see cref="RowIn"/>, for a row that a handler gets and may put elsewhere.</summary>
    public object Give(TableTransaction tables, Row row)
    {
        tables.TablesUsed?.Add(Name);
        return tables.Binding.KnowsUpTo is null ? RowIn(tables, row) : Watch(tables, BoundIn(tables), row);
    }

    public object RowIn(TableTransaction tables, Row row)
    {
        if (ConverterIn(tables) is { } converter)
            return converter.Read(tables, row);
        var table = BoundIn(tables);
        tables.Copying?.Seen.Add(row);
        return Read(tables, table.Complete(TableRow.Of(row)), table.Row, rowType);
    }

    /// <summary>Why this form cannot hold a stored row as it is, or null. It reads nothing else.</summary>
    public string? ProblemOf(TableTransaction tables, BoundTable table, Row row)
    {
        try
        {
            using var culture = InvariantScope.Begin();
            Read(tables, TableRow.Of(row).Key, table.Key, keyType);
            release.Format.WriteValue(Read(tables, table.Complete(TableRow.Of(row)), table.Row, rowType), rowType);
            return null;
        }
        catch (Exception wrong) when (wrong is not OutOfMemoryException)
        {
            return wrong.Message;
        }
    }

    private static ReadOnlyMemory<byte> Project(
        TableTransaction tables, ReadOnlyMemory<byte> complete, ShapePair shapes, Action<Type, string> onHidden)
    {
        try
        {
            return StoredJson.Project(complete, shapes, onHidden).Json;
        }
        catch (CommandFailedException unknown)
        {
            throw tables.Fail(unknown);
        }
    }

    /// <summary>Refuses a null where none is declared, unless another release has stored one in this row.</summary>
    private byte[] ToStore(TableTransaction tables, BoundTable table, Row? old, object row)
    {
        try
        {
            return release.Format.WriteValue(row, rowType);
        }
        catch (ArgumentException) when (old is not null)
        {
            var before = Read(tables, table.Complete(TableRow.Of(old)), table.Row, rowType);
            return release.Format.WriteValue(row, rowType, refusesNull: !HasUndeclaredNull(before));
        }
    }

    public bool HasUndeclaredNull(object row)
    {
        try
        {
            release.Format.WriteValue(row, rowType);
            return false;
        }
        catch (ArgumentException)
        {
            return true;
        }
    }

    private CompactWriter WriteBound(
        CompactWriter to, object? value, Shape own, int folded, List<(int, Shape)>? values)
    {
        if (value is null)
            return to.Byte(KeyBytes.Null);
        values?.Add((to.Written.Length, own));
        if (folded == 0 && own.Kind == ShapeKind.Atom)
            return to.TextKey(IndexedText.Fold((string)value));
        if (own.Kind == ShapeKind.Atom)
            return to.UsualKey(value, own)
                ?? to.Key(StoredJson.Parse(release.Format.WriteValue(value, own.Source!)), own);
        to.Byte(KeyBytes.NotNull);
        if (own.Kind == ShapeKind.Enum)
            return to.Characters(own.Parts.FirstOrDefault(one => one.CodeName == $"{value}")?.Name ?? $"{value}")
                .Byte(0);
        foreach (var (at, (member, part)) in StoredRecord.Of(value.GetType()).Members.Zip(own.Parts).Index())
            WriteBound(to, member.Field.GetValue(value), part, at == folded ? 0 : -1, values);
        return to;
    }

    private object Watch(TableTransaction tables, BoundTable table, Row row) => Watch(
        tables, RowIn(tables, row), table.Row, () => table.Complete(TableRow.Of(row)), ConverterIn(tables) is not null);

    private static bool IsWatched(TableTransaction tables) =>
        tables is { IsInBackground: false, Copying: null, Binding.KnowsUpTo: not null };

    private static object Watch(
        TableTransaction tables, object value, ShapePair shapes, Func<ReadOnlyMemory<byte>> complete, bool isConverted)
    {
        if (IsWatched(tables))
            tables.Origins.Add(() => HiddenMark.In(value, complete(), shapes, tables.Binding.Schema, isConverted));
        return value;
    }

    public TableTransaction ToChange()
    {
        var tables = Current;
        if (tables.Copying is null)
            HandlerScope.ToChange(release.Handlers);
        if (tables.Copying?.Targets.Contains(Name) == false || IsFormer)
            throw new InvalidOperationException(
                "A migration can change only the tables in its argument into, and nothing can change a Former. "
                + $"This code changes {Name}");
        return tables;
    }

    /// <summary>
    /// A migration's function sees its own new tables, and those of earlier versions in the same copy.
    /// </summary>
    private bool IsHiddenIn(TableTransaction tables) => !IsFormer && tables.Copying is { } call
        && FormIn(tables.Catalog) switch
        {
            TableForm.Closed => MigratesAt <= call.Version,
            TableForm.Converted => MigratesAt < call.Version,
            _ => false,
        };

    private (Row Key, Row? Old) Look(TableTransaction tables, object key)
    {
        var found = Find(tables, key);
        tables.Copying?.Seen.Add(found.Key);
        return found;
    }

    public (Row Key, Row? Old) Find(TableTransaction tables, object key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Find(tables, BoundIn(tables), key);
    }

    private (Row Key, Row? Old) Find(TableTransaction tables, BoundTable table, object key)
    {
        var name = new CompactWriter(24).Raw(table.Stored.Prefix);
        if (name.UsualKey(key, table.Key.Stored) is null)
            name.Key(StoredJson.Parse(release.Format.WriteValue(key, keyType)), table.Key.Stored);
        var wanted = Row.Key(TableHead.Data, name.Written);
        return (wanted, tables.Charge(tables.Rows.Find(wanted)));
    }

    private object Read(TableTransaction tables, ReadOnlyMemory<byte> complete, ShapePair shapes, Type type)
    {
        var (value, problem) = release.Format.Read(
            "", shapes.KnowsAll ? complete : Project(tables, complete, shapes, tables.MeetsHidden), type);
        if (value is null)
            throw tables.Fail(TableFailure.NeedsUpgrade($"this release cannot read a row of {Name}: {problem}"));
        if (!tables.IsInBackground)
            tables.Inherits(ValueFaults.In(release.Format, value, type, complete.Span));
        return value;
    }

    private string? StaleIndex(TableTransaction tables, Row? replaced, object row) =>
        DerivedIndexes.ProblemOf(row, () => replaced is null ? null : RowIn(tables, replaced));

    /// <summary>The first fault that is neither in the replaced row nor in any other that was read; or null.</summary>
    private string? NewFault(
        TableTransaction tables, BoundTable table, Row? replaced, (object Value, byte[] Json) key,
        (object Value, ReadOnlyMemory<byte> Json) row)
    {
        var ofKey = ValueFaults.In(release.Format, key.Value, keyType, key.Json);
        var ofRow = ValueFaults.In(release.Format, row.Value, rowType, row.Json.Span);
        if (ofKey.Count + ofRow.Count == 0)
            return null;
        if (replaced is not null)
        {
            Read(tables, TableRow.Of(replaced).Key, table.Key, keyType);
            Read(tables, table.Complete(TableRow.Of(replaced)), table.Row, rowType);
        }

        return ofKey.Concat(ofRow).FirstOrDefault(tables.IsNew)?.Problem;
    }

    /// <summary>Writes a row of this form, in place of an old one or of none. Returns its JSON.</summary>
    public ReadOnlyMemory<byte> Store(
        TableTransaction tables, BoundTable table, Row name, ReadOnlyMemory<byte> key, Row? old, object row)
    {
        var format = release.Format;
        ReadOnlyMemory<byte> json = ToStore(tables, table, old, row);
        try
        {
            if (format.HasConverter(rowType) && format.Read("", json, rowType) is var (copy, problem)
                && (copy is null ? problem : ValueComparer.OfMessage(row, copy)) is { } difference)
                throw new CommandFailedException($"a row of {Name} does not read back as it was written: {difference}");
            if (!table.Row.KnowsAll)
                json = old is null
                    ? StoredJson.Complete(json, table.Row.Stored, StoredJson.Present)
                    : StoredJson.Carry(json, table.Complete(TableRow.Of(old)), table.Row);
            if (!table.Row.KnowsAll && old is not null)
                StoredJson.Project(json, table.Row, tables.MeetsHidden);
            if (json.Length > TableLimits.RowBytes)
                throw CommandFailedException.TooLarge(
                    $"a row of {Name} has {json.Length} bytes, and the limit is {TableLimits.RowBytes}. Move its "
                    + "collections into a table of their own");
            tables.Replace(table, name, old, new(tables.Catalog.Revision, key, json));
            return json;
        }
        catch (Exception broken)
        {
            // The row may be in some of its indexes already.
            throw tables.Fail(
                broken as CommandFailedException ?? new($"a row of {Name} cannot be set: {broken.Message}"));
        }
    }
}
