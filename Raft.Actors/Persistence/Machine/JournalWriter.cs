using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;
using static Raft.Persistence.Machine.JournalOperation;
using static Raft.Persistence.Machine.JournalOutcome;

namespace Raft.Persistence.Machine;

/// <summary>Applies one command. It gives each event its offset, so none can appear behind a reader.</summary>
internal sealed class JournalWriter(
    RowStore<JournalHead> rows, CommandContext context, JournalLives? lives, JournalLimits limits)
{
    private const int EpochShift = 40;

    private readonly JournalParts _parts = new(rows, context.ClockMs);

    private JournalDeletes Deletes => field ??= new(rows, _parts, limits.DeleteStep);

    public List<JournalResult> Apply(List<JournalOperation?> operations)
    {
        EnterEpoch(ref rows.Head);
        List<JournalResult> results = new(operations.Count);
        Guard? guard = null;
        Expect? expect = null;
        foreach (var operation in operations)
        {
            results.Add(Apply(operation, guard, expect));
            guard = operation as Guard;
            if (guard is null && context.Level >= Expect.Level)
                expect = operation as Expect;
        }

        if (rows.Head.Chores > 0)
        {
            _parts.Expire(limits.UploadMs);
            Deletes.PurgeLittle();
        }

        return results;
    }

    /// <summary>
    /// After a restore, projections may have seen offsets that are lost. So the counters jump over all of those, to
    /// the position that the clock has given the log. Logs of version 0.3.0 have none, and jump by the epochs.
    /// </summary>
    private void EnterEpoch(ref JournalHead head)
    {
        var epochs = context.Epoch - head.Epoch;
        if (epochs > 0)
            (head.LastOffset, head.LastPart, head.Epoch) = (Jump(head.LastOffset), Jump(head.LastPart), context.Epoch);

        long Jump(long counter) => context.ClockedEpoch is null
            ? ((counter >> EpochShift) + epochs) << EpochShift
            : PositionBase.After(counter, context.Index);
    }

    private JournalResult Apply(JournalOperation? operation, Guard? guard, Expect? expect = null) => operation switch
    {
        Guard or Forget when lives is null => new(Invalid),
        Guard => new(Done),
        Expect => new(context.Level < Expect.Level ? Invalid : Done),
        Append or DeleteEvents or DeleteSnapshots or Forget when rows.Head.IsImporting => new(Importing),
        _ when Refusal(operation, guard) is { } refusal => Refuse(operation, refusal),
        ImportEvents or ImportHighest or EndImport when !rows.Head.IsImporting => new(InUse),
        Append append => Store(append),
        DeleteEvents delete => Deletes.Delete(delete),
        DeleteSnapshots delete => Deletes.Delete(delete),
        Forget forget => Fence(forget, expect) ?? Deletes.Forget(forget.Id),
        Purge => Deletes.PurgeAny(),
        SaveSnapshot save => _parts.Save(save),
        AddPart part => _parts.Add(part),
        RunUpload run => _parts.Join(run.Upload) is not { } bytes ? new(Expired)
            : Apply(Read(bytes) is (Append or ImportEvents) and var inner ? inner : null, guard),
        DropUpload drop => _parts.Drop(drop.Upload),
        BeginImport => Begin(ref rows.Head),
        ImportEvents import => Import(import),
        ImportHighest import => Raise(import.Id, import.Highest, []),
        EndImport end => End(ref rows.Head, end),
        _ => new(Invalid),
    };

    /// <summary>Why an operation does not fit the present life of its id, or null.</summary>
    private JournalOutcome? Refusal(JournalOperation? operation, Guard? guard)
    {
        if (lives is not { } rules || operation is not IOfId subject || (guard is null && rows.Head.Chores == 0))
            return null;
        var row = rows.View.Find(JournalTables.Entities, subject.Id);
        var head = EntityHead.Of(row);
        if (guard is null)
            return head.IsEnding && operation.MayGrow ? Fenced : null;
        if (rules.IsLost(guard.KnownAt))
            return Restored;
        if (row is null || head.IsEnding)       // to forget an id twice does no harm
            return operation is Forget ? null : Forgotten;
        return head.Born > guard.KnownAt ? Forgotten : null;
    }

    /// <summary>The refusal of an actor that would forget events which it has never seen, or null.</summary>
    private JournalResult? Fence(Forget forget, Expect? expect) =>
        expect is not null && rows.View.Find(JournalTables.Entities, forget.Id) is { } row
        && EntityHead.Of(row) is { IsEnding: false, Highest: var highest } && highest != expect.Highest
            ? new(Fenced, highest)
            : null;

    private JournalResult Refuse(JournalOperation? operation, JournalOutcome refusal)
    {
        if (operation is SaveSnapshot { Upload: > 0 and var upload })
            _parts.Drop(upload);
        return new(refusal);
    }

    private JournalResult Store(Append append)
    {
        var number = append.After;
        foreach (var one in append.Events)
        {
            if (one.Number <= number || !one.Id.Span.SequenceEqual(append.Id.Span))
                return new(Invalid);
            number = one.Number;
        }

        return append.Last < number ? new(Invalid) : Raise(append.Id, append.Last, append.Events, append.After);
    }

    /// <summary>Adds events of one id at the next offsets, and raises its highest number.</summary>
    private JournalResult Raise(
        ReadOnlyMemory<byte> id, long highest, IReadOnlyList<JournalEvent> events, long? expected = null)
    {
        var old = rows.View.Find(JournalTables.Entities, id);
        var head = old is null ? new EntityHead { Born = lives?.Position ?? 0 } : EntityHead.Of(old);
        if (expected is { } known && known != head.Highest)
            return new(Fenced, head.Highest);
        // The rows of an id share one copy of it. Otherwise each comparison in their tree would read another command.
        id = old is not null && !old.Name.Equals(id) ? old.Name : id.ToArray();
        if (!head.IsListed && events.Count > 0)
        {
            rows.Put(new Row(JournalTables.Ids, default, rows.Head.LastOffset + 1, id));
            head = head with { IsListed = true, FirstOffset = lives is null ? 0 : rows.Head.LastOffset + 1 };
        }

        foreach (var one in events)
        {
            var offset = ++rows.Head.LastOffset;
            rows.Put(new Row(JournalTables.Events, default, offset, one.Bytes));
            rows.Put(new Row(JournalTables.Numbers, id, one.Number, JournalFields.ValueOf(offset)));
            foreach (var tag in one.Tags)
                rows.Put(new Row(JournalTables.Tags, tag, offset, default));
        }

        rows.Put((head with { Highest = Math.Max(head.Highest, highest) }).ToRow(id), old);
        return new(Done);
    }

    private JournalResult Import(ImportEvents import)
    {
        foreach (var (one, offset) in import.Events.Zip(import.Offsets))
        {
            var highest = EntityHead.Of(rows.View.Find(JournalTables.Entities, one.Id)).Highest;
            if (offset <= rows.Head.LastOffset
                || (one.Number <= highest && rows.View.Find(JournalTables.Numbers, one.Id, one.Number) is not null))
                return new(Invalid, offset);
            rows.Head.LastOffset = offset - 1;
            Raise(one.Id, one.Number, [one]);
        }

        return new(Done);
    }

    private static JournalResult Begin(ref JournalHead head)
    {
        if (head.Rows == default)
            (head.IsImporting, head.LastOffset) = (true, 0);
        return new(head.IsImporting ? Done : InUse, head.LastOffset);
    }

    private static JournalResult End(ref JournalHead head, EndImport end)
    {
        (head.IsImporting, head.LastOffset) = (false, Math.Max(head.LastOffset, end.LastOffset));
        return new(Done);
    }
}
