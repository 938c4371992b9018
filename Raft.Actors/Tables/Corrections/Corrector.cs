using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Carries out a <see cref="CorrectionOrder"/> on the leader. It sets and removes rows as a handler does, so the result
/// is an ordinary one. Values cannot tell whether a line has been applied, because a later line or command may change
/// them back. So each line leaves a receipt.
/// </summary>
internal sealed class Corrector(
    TableRelease release, TableTransaction tables, CorrectionOrder order, string? history, long clockMs)
{
    /// <summary>How long a line is recognised.</summary>
    public const long ReceiptMs = 30 * TimeSpan.MillisecondsPerDay;

    /// <summary>The first word of a correction's name in the log.</summary>
    public const string CommandName = "correction";

    private readonly CorrectionCheck _check = new(release, tables.Binding, order.Shard, history);
    private readonly CorrectionRequest _request = order.Request;

    private bool IsDry => _request.Mode == CorrectionMode.DryRun;

    /// <summary>What the log calls the result.</summary>
    public string Name => _request.Mode == CorrectionMode.Apply
        ? $"{CommandName} by {order.User}: {_request.Reason}"
        : "a trial of corrections";

    public static bool IsNameOfOne(string name) => name.StartsWith($"{CommandName} by ", StringComparison.Ordinal);

    /// <summary>Returns the bytes of a <see cref="CorrectionAnswer"/>.</summary>
    /// <exception cref="CommandFailedException">The line must wait, for example for room on the disks.</exception>
    public ReadOnlyMemory<byte> Run()
    {
        using var scope = new TableScope(release.Handlers, tables, PendingWork.Empty, new(0, 0, clockMs));
        var savepoint = tables.Rows.Changes.Copy();
        var answer = Answer(savepoint);
        if (IsDry || answer.Outcome is not (CorrectionOutcome.Applied or CorrectionOutcome.NoChange))
            tables.RollBack(savepoint);
        var reply = answer.Write();
        tables.CheckSize(reply.Length);
        return reply;
    }

    private static string Describe(FoundRow conflict)
    {
        var (row, now) = (conflict.Row, conflict.Json);
        if (row.Before is null || now is null)
            return $"{row.Given} {(now is null ? "does not exist" : "exists already")}";
        var values = CorrectionJson.Differences(now, row.Before, isExact: false).Take(3).Select(value =>
            $"{value.Path} is {Correction.Quote(value.One ?? "missing")}, and not "
            + Correction.Quote(value.Other ?? "missing"));
        return $"{row.Given} has other values than \"before\": {string.Join("; ", values)}";
    }

    private static IndexValues ValuesOf(CheckedRow row, JsonElement? state) =>
        new(CorrectionCheck.BytesOf(row.Given.Key), state ?? default);

    /// <summary>The values that a row has in one of its states, and not in the other.</summary>
    private static IEnumerable<(TableIndex Index, IndexValue Value)> OnlyIn(CheckedRow row, bool isAfter) =>
        from one in row.Table.Indexes
        where one.Index.HasRules
        let before = ValuesOf(row, row.Before).In(one.Index, one.Columns)
        let after = ValuesOf(row, row.After).In(one.Index, one.Columns)
        from value in isAfter ? IndexValues.Except(after, before) : IndexValues.Except(before, after)
        select (one.Index, value);

    private CorrectionAnswer Answer(RowChanges savepoint)
    {
        if (!order.After.All(earlier => ReceiptOf(earlier).Exists()))
            return new(CorrectionOutcome.Skipped);
        List<CheckedRow> rows = [];
        foreach (var (at, line) in _request.Lines.Index())
        {
            try
            {
                rows = _check.Of(line);
            }
            catch (FormatException wrong)
            {
                return new(CorrectionOutcome.Invalid, wrong.Message, at + 1);
            }
        }

        if (_request.Mode == CorrectionMode.Check)
            return new(CorrectionOutcome.Checked);
        try
        {
            return Apply(rows, savepoint) with { Values = IsDry ? UniqueValuesOf(rows) : null };
        }
        catch (Exception refused) when (refused
            is not (OutOfMemoryException or CommandFailedException { IsTemporary: true, TooOld: null }))
        {
            // A user's converter can throw anything, and no line may stop the leader.
            tables.Rows.ThrowIfDiskFailed();
            var why = refused is CommandFailedException ? refused.Message : $"{refused.GetType()}: {refused.Message}";
            var fits = tables.Rows.Changes.Bytes <= tables.MaxResultBytes;
            return new(CorrectionOutcome.Conflict, why, Values: IsDry && fits ? UniqueValuesOf(rows) : null);
        }
    }

    private CorrectionAnswer Apply(List<CheckedRow> rows, RowChanges savepoint)
    {
        foreach (var row in _request.Assumed?.Rows ?? [])
            Assume(row);
        tables.References.Forget();
        var found = rows.ConvertAll(Find);
        var conflict = found.Find(one => !StoredJson.AreEqual(one.Json, one.Row.Before));
        var changed = found.FindAll(one => !StoredJson.AreEqual(one.Row.Before, one.Row.After, isExact: true));
        var receipt = ReceiptOf(order.Id);
        if (receipt.Exists())
            return new(CorrectionOutcome.AppliedEarlier, conflict is not null || changed.Count == 0 ? null
                : "it was applied earlier, and its rows have the old values again. To repeat it, change its \"note\"");

        // A row that is missing may also have another key or shard, so it proves no deletion.
        if (conflict is not null)
            return found.All(one => StoredJson.AreEqual(one.Json, one.Row.After))
                && found.Any(one => one.Old is not null)
                ? new(CorrectionOutcome.NotNeeded)
                : new(CorrectionOutcome.Conflict, Describe(conflict));

        // Rows may swap the values of a unique index, so all of them free theirs first.
        foreach (var (row, _, json) in changed)
            new IndexEntries(tables, row.Table, row.Name).Free(ValuesOf(row, json), ValuesOf(row, row.After));
        foreach (var (row, old, _) in changed)
        {
            if (row.Value is null)
                release.References.CheckRemove(tables, row.Access);
            else
                release.References.CheckSet(tables, row.Access);
            if (row.Value is null)
                row.Access.Remove(row.Key, cascades: false);
            else if (_request.Lines[0].IsUndo)
                tables.Replace(row.Table, row.Name, old, StoredFormOf(row.Given, row.Table));
            else
                row.Access.Set(row.Key, row.Value, isExact: true);
        }

        tables.CheckReferences();
        Receipts.Undo(tables.Rows, _request.Lines[0].Receipt);
        receipt.Keep(default);
        tables.CheckSize(more: 1024);           // the name and the reply
        TableGrowth.Check(tables, savepoint, PendingWork.Empty with { Touched = [] });
        return new(changed.Count > 0 ? CorrectionOutcome.Applied : CorrectionOutcome.NoChange);
    }

    private Receipts ReceiptOf(LineId id) => Receipts.OfCorrection(tables, id.Hash, id.Lineage, clockMs, ReceiptMs);

    private FoundRow Find(CheckedRow row) => tables.Rows.Find(row.Name) is { } old
        ? new(row, old, StoredJson.Parse(row.Table.Complete(TableRow.Of(old))))
        : new(row, null, null);

    /// <summary>Only some of the earlier lines are here, so their rows need not be unique among the others.</summary>
    private void Assume(CorrectedRow row)
    {
        var (table, name) = _check.PlaceOf(row);
        var indexes = table.Indexes.Select(one => (one.Index with { IsUnique = false }, one.Columns));
        tables.Replace(table with { Indexes = [.. indexes] }, name, tables.Rows.Find(name), StoredFormOf(row, table));
    }

    private TableRow? StoredFormOf(CorrectedRow row, BoundTable table) => row.After is { } after
        ? new(tables.Catalog.Revision, CorrectionCheck.BytesOf(row.Key), CorrectionCheck.Complete(after, table))
        : null;

    /// <summary>
    /// What later lines of a dry run must know of these rows. A parent that comes or goes frees its key for the
    /// children that take it, and a child that comes or goes does the same for the removal of its parent.
    /// </summary>
    private List<UniqueValue> UniqueValuesOf(List<CheckedRow> rows)
    {
        var all = new List<UniqueValue>();
        foreach (var (at, row) in rows.Index())
        {
            foreach (var (isAfter, (index, value)) in ((bool[])[false, true]).SelectMany(
                isAfter => OnlyIn(row, isAfter), ValueTuple.Create))
            {
                if (index.IsUnique)
                    Add(value.Bytes, isTaken: isAfter);
                if (index.Parent is not null)
                    AddLink(index, value.Key, isParent: false, needsOthers: isAfter);
            }

            foreach (var reference in row.Before is null != row.After is null ? row.Table.Referrers : [])
                AddLink(reference, row.Table.KeyIn(row.Name), isParent: true, needsOthers: row.After is null);

            void AddLink(TableIndex reference, ReadOnlyMemory<byte> key, bool isParent, bool needsOthers)
            {
                Add(Link(isParent), isTaken: false);
                if (needsOthers)
                    Add(Link(!isParent), isTaken: true);

                ReadOnlySpan<byte> Link(bool ofParent) =>
                    new CompactWriter().Number(0).Text(reference.Parent!).Flag(ofParent).Raw(key.Span).Written.Span;
            }

            void Add(ReadOnlySpan<byte> value, bool isTaken) => all.Add(
                new(at, (long)CorrectionJson.HashOf(new CompactWriter().Number(order.Shard).Raw(value)), isTaken));
        }

        return all;
    }

    /// <summary>A row of the line, with what is stored under its key.</summary>
    private sealed record FoundRow(CheckedRow Row, Row? Old, JsonElement? Json);
}
