using Raft.Actors.Storage.State;
using static Raft.Persistence.Machine.JournalOutcome;

namespace Raft.Persistence.Machine;

/// <summary>
/// The deletes of one command. They share a budget, so that no command delays a heartbeat. A delete of events is still
/// atomic for their actor: its head hides them at once, and the rows go in steps. So is the end of an id, whose head
/// goes last.
/// </summary>
internal sealed class JournalDeletes(RowStore<JournalHead> rows, JournalParts parts, int budget)
{
    private const int BytesOfAStep = 16 << 10, TagsOfAStep = 8;

    private long _left = budget;

    public JournalResult Delete(JournalOperation.DeleteEvents delete)
    {
        var old = rows.View.Find(JournalTables.Entities, delete.Id);
        var head = EntityHead.Of(old);
        var upTo = Math.Min(delete.UpTo, head.Highest);
        var purge = rows.View.Find(JournalTables.Purges, delete.Id);
        if (upTo > head.DeletedTo)
        {
            rows.Put((head with { DeletedTo = upTo }).ToRow(delete.Id.ToArray()), old);
            purge ??= BeginPurge(delete.Id, head);
        }

        return new(purge is null || Purge(purge) ? Done : Unfinished, upTo);
    }

    public JournalResult Forget(ReadOnlyMemory<byte> id)
    {
        var old = rows.View.Find(JournalTables.Entities, id);
        var head = EntityHead.Of(old);
        JournalIds.Remove(rows, id, head);
        rows.Put(new EntityHead(head.Highest, head.Highest, IsListed: false) { IsEnding = true }.ToRow(id), old);
        return new(Purge(rows.View.Find(JournalTables.Purges, id) ?? BeginPurge(id, head)) ? Done : Unfinished);
    }

    public JournalResult Delete(JournalOperation.DeleteSnapshots delete)
    {
        foreach (var row in rows.View.Range(
            JournalTables.Snapshots, delete.Id, delete.Numbers.Least, delete.Numbers.Most))
        {
            if (_left <= 0)
                return new(Unfinished, row.Number);
            var snapshot = SnapshotEntry.Read(row.Value);
            _left -= snapshot.Parts.Count;
            if (!delete.Ticks.Has(snapshot.Ticks))
                continue;
            parts.Remove(snapshot.Parts);
            rows.Remove(row);
        }

        return new(Done);
    }

    public JournalResult PurgeAny() => new(
        rows.View.From(Row.Key(JournalTables.Purges)).Where(row => row.Number != JournalIds.SweepNumber).All(Purge)
            ? Done
            : Unfinished);

    /// <summary>Each command does a little, so a delete also ends if its caller has crashed.</summary>
    public void PurgeLittle()
    {
        _left = (_left + 15) / 16;
        PurgeAny();
        JournalIds.Sweep(rows, _left);
    }

    private Row BeginPurge(ReadOnlyMemory<byte> id, EntityHead before)
    {
        var purge = new Row(JournalTables.Purges, id, 0, JournalFields.ValueOf(before.DeletedTo));
        rows.Put(purge);
        rows.Head.Chores++;
        return purge;
    }

    /// <summary>Returns whether all deleted events of the id are gone, and all its rows if it is forgotten.</summary>
    private bool Purge(Row purge)
    {
        var (id, done) = (purge.Name, JournalFields.NumberIn(purge));
        var entity = rows.View.Find(JournalTables.Entities, id);
        var head = EntityHead.Of(entity);
        foreach (var number in rows.View.Range(JournalTables.Numbers, id, done + 1, head.DeletedTo))
        {
            if (_left <= 0)
            {
                rows.Put(new Row(JournalTables.Purges, id, 0, JournalFields.ValueOf(number.Number - 1)), purge);
                return false;
            }

            var stored = rows.View.Get(JournalTables.Events, JournalFields.NumberIn(number));
            var tags = JournalEvent.Read(stored.Value)!.Tags;
            // A copy of the name, so that the deleted row does not keep the event in memory.
            foreach (var tag in tags)
                rows.Remove(new Row(JournalTables.Tags, tag.ToArray(), stored.Number, default));
            rows.Remove(stored);
            rows.Remove(number);
            _left -= 1 + (stored.Value.Length / BytesOfAStep) + (tags.Length / TagsOfAStep);
        }

        if (head.IsEnding)
        {
            if (Delete(new JournalOperation.DeleteSnapshots(id, Interval.All, Interval.All)).Outcome != Done)
                return false;
            rows.Remove(entity!);
        }

        rows.Remove(purge);
        rows.Head.Chores--;
        return true;
    }
}
