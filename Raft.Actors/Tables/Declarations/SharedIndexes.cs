using System.Collections;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The indexes of a table whose rows are converted. The old form's index can answer for one of the new record if the
/// function keeps its values, but only all rows can show that: a search would simply not find a row whose value
/// changes. So each node passes through the stored rows once, and then checks each row that is written.
/// </summary>
internal sealed class SharedIndexes
{
    private const int RowsOfAStep = 1000, BytesOfAStep = 4 << 20;

    private readonly TableAccess _former, _table;
    private readonly Func<object, object?> _tryConvert;

    /// <summary>The indexes that both records have, with the members that they sort by.</summary>
    private readonly List<(TableIndex Index, bool HadRules, DeclaredIndex Old, DeclaredIndex New)> _shared;

    private volatile Pass _pass = new();

    /// <param name="former">The table with the old record.</param>
    /// <param name="table">The table with the new one.</param>
    /// <param name="tryConvert">Converts a row, or returns null.</param>
    public SharedIndexes(TableAccess former, TableAccess table, Func<object, object?> tryConvert)
    {
        (_former, _table, _tryConvert) = (former, table, tryConvert);
        _shared =
        [
            .. from own in table.Indexes
               from old in former.Indexes.Where(one => LayoutOf(former, one.Index) == LayoutOf(table, own.Index))
               select (own.Index, old.Index.Enforces(own.Index), old.Declared, own.Declared),
        ];

        static (string, IndexKind, string) LayoutOf(TableAccess table, TableIndex index) =>
            (index.Order, index.Kind, string.Join(',', index.ValuesIn(table.Shape).Select(TableCatalog.LayoutOf)));
    }

    /// <summary>The lists whose order the switch does not change: see <see cref="TableStep.KeptLists"/>.</summary>
    public IEnumerable<string> Lists => _shared.Select(one => one.Index.Order);

    /// <summary>The indexes of the new record that no stored one can stand for.</summary>
    public IEnumerable<TableIndex> Waiting =>
        _table.Indexes.Select(one => one.Index).Where(index => !IsEnforced(index));

    /// <summary>Whether this node has checked all rows, or has found one whose value changes.</summary>
    public bool IsChecked => _shared.Count == 0 || _pass is { IsComplete: true } or { Changed: not null };

    /// <summary>The rows were replaced, or written while they could not be read.</summary>
    public void Forget() => _pass = new();

    /// <summary>Checks the next rows. One thread at a time may call it, with committed rows only.</summary>
    public void Step(Func<Func<TableTransaction, bool>, bool> read)
    {
        // The view must be younger than the pass.
        var pass = _pass;
        pass.IsComplete = read(tables =>
        {
            if (_table.FormIn(tables.Catalog) != TableForm.Converted)
                return true;
            if (tables.Binding.Fit != TableFit.Fits)
                return false;                   // the view is from before this release's declaration
            var (count, bytes) = (0, 0);
            foreach (var row in tables.Rows.WithPrefix(TableHead.Data, PrefixIn(tables), pass.Cursor))
            {
                Check(pass, tables, row);
                (pass.Cursor, bytes) = (row.Name, bytes + row.Value.Length);
                if (++count == RowsOfAStep || bytes > BytesOfAStep)
                    return false;
            }

            return true;
        });
    }

    /// <summary>Checks the rows of a result, which any release may have written.</summary>
    public void Note(TableState after, Row[] rows)
    {
        if (_shared.Count == 0 || _table.FormIn(after.Binding.Catalog) != TableForm.Converted)
            return;
        if (after.Binding.Fit != TableFit.Fits)
        {
            Forget();
            return;
        }

        var tables = new TableTransaction(new(default), after);
        foreach (var row in rows)
        {
            if (row.Table == TableHead.Data && !row.IsDeleted && row.Name.Span.StartsWith(PrefixIn(tables)))
                Check(_pass, tables, row);
        }
    }

    /// <exception cref="CommandFailedException">No stored index can answer for this one.</exception>
    public void CheckSearch(TableTransaction tables, TableIndex index)
    {
        if (!_shared.Exists(one => one.Index == index))
            throw tables.Pause($"the index {index.Name} cannot be searched", _table.MigratesAt);
        CheckTrusted(tables);
    }

    /// <exception cref="CommandFailedException">No stored index keeps the rules of this one.</exception>
    public void CheckRules(TableTransaction tables, TableIndex index)
    {
        if (!IsEnforced(index))
            throw tables.Pause($"the index {index.Name} cannot be used", _table.MigratesAt);
        CheckTrusted(tables);
    }

    /// <summary>Refuses a write unless each unique index and reference of the new record can judge it.</summary>
    /// <param name="tables">The transaction.</param>
    /// <param name="before">Returns the replaced row in the new form, or none.</param>
    /// <param name="next">The new row.</param>
    public void CheckWrite(TableTransaction tables, Func<IndexValues> before, IndexValues next)
    {
        foreach (var index in _table.Indexes.Select(one => one.Index).Where(one => one.HasRules))
        {
            if (IsEnforced(index))
                CheckTrusted(tables);
            else if ((index.Parent is not null || !IsJudgedByCopy(tables)) && HasNewValue(index))
                throw tables.Pause($"the index {index.Name} takes no new value", _table.MigratesAt);
        }

        bool HasNewValue(TableIndex index)
        {
            Shape[] columns = [.. index.ValuesIn(_table.Shape).OfType<Shape>()];
            return Array.FindAll(next.In(index, columns), value => !value.HasNull) is [_, ..] values
                && IndexValues.Except(values, before().In(index, columns)) is [_, ..];
        }
    }

    /// <summary>How the function has changed the value of a shared index in a row, or null.</summary>
    public string? ChangeOf(object old, object row)
    {
        foreach (var (index, _, before, after) in _shared.Where(one => !one.Index.Is(IndexKind.OfKey)))
        {
            for (var at = 0; at < index.Columns.Length; at++)
            {
                if (!SortAlike(index, at, before.ValueIn(old, at), after.ValueIn(row, at)))
                    return $"its migration changes {index.Columns[at]}, so a search would use the old value. Remove "
                        + $"that [RaftIndex] from {_former.RowType.Name}, so that searches wait for the switch";
            }
        }

        return null;
    }

    private bool IsEnforced(TableIndex index) => _shared.Exists(one => one.Index == index && one.HadRules);

    /// <summary>
    /// A complete copy has the index. And without a way back, commands must be able to free a stuck one.
    /// </summary>
    private bool IsJudgedByCopy(TableTransaction tables) => tables.PhaseOf(_table.MigratesAt) switch
    {
        MigrationPhase.Ready => true,
        MigrationPhase.Activated => TableJob.CopyIn(tables.Jobs) is { IsStuck: true },
        _ => false,
    };

    private void CheckTrusted(TableTransaction tables)
    {
        if (_pass.Changed is { } key)
        {
            if (tables.Rows.Find(key) is { } row && ChangeIn(tables, row) is { } problem)
                throw tables.RefuseOnAllNodes(
                    $"no index of {_table.Name} can be used, because at {TableRow.Of(row).KeyText}, {problem}");
            Forget();                           // that row is corrected, and there may be others
        }

        // A query of a new group has a catalog before any row is stored.
        if (_pass is not { IsComplete: true, Changed: null } && tables.Before.Binding.Catalog.Revision > 0)
            throw tables.Fail(TableFailure.NotNow(
                $"this node is still checking that the migration of {_table.Name} keeps its indexed values"));
    }

    private byte[] PrefixIn(TableTransaction tables) => tables.Binding[_table.Name].Stored.Prefix;

    private void Check(Pass pass, TableTransaction tables, Row row)
    {
        if (pass.Changed is null && ChangeIn(tables, row) is not null)
            pass.Changed = row.CopyKey();
    }

    /// <summary>A row that cannot be converted has no new value, and fails each request that meets it.</summary>
    private string? ChangeIn(TableTransaction tables, Row row)
    {
        try
        {
            using var culture = InvariantScope.Begin();
            var old = _former.RowIn(tables.Aside(), row);
            return _tryConvert(old) is { } next ? ChangeOf(old, next) : null;
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>Whether an index has the same bytes for the values of a property in both forms.</summary>
    private bool SortAlike(TableIndex index, int column, object? old, object? next)
    {
        // Most functions pass the value on, and the bytes of these types do not depend on their property.
        if (old is string or int or long or Guid or DateOnly && old.Equals(next))
            return true;
        return column == 0 && index.Is(IndexKind.Items)
            ? ItemsOf(_former, old).SetEquals(ItemsOf(_table, next))
            : BytesOf(_former, old).SequenceEqual(BytesOf(_table, next));

        ReadOnlySpan<byte> BytesOf(TableAccess table, object? value)
        {
            Shape[] rest = [.. index.ValuesIn(table.Shape).Skip(column).OfType<Shape>()];
            return table.BytesOf(value, rest[0], index.FoldedIn(rest));
        }

        HashSet<string> ItemsOf(TableAccess table, object? items) =>
        [
            .. from object? item in (IEnumerable?)items ?? Array.Empty<object>()
               select Convert.ToBase64String(BytesOf(table, item)),
        ];
    }

    /// <summary>One pass through all rows. A step that outlives it changes nothing that is still read.</summary>
    private sealed class Pass
    {
        private volatile Row? _changed;
        private volatile bool _isComplete;

        public ReadOnlyMemory<byte> Cursor { get; set; }

        public bool IsComplete { get => _isComplete; set => _isComplete = value; }

        /// <summary>The key of a row whose indexed value the function changes, or null.</summary>
        public Row? Changed { get => _changed; set => _changed = value; }
    }
}
