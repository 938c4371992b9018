using static Raft.Persistence.Machine.JournalOutcome;

namespace Raft.Persistence.Machine;

/// <summary>
/// The deletes of one command. They share a budget, so that no command delays a heartbeat. A delete of events is still
/// atomic for their actor: its head hides them at once, and the rows go in steps.
/// </summary>
internal sealed class JournalDeletes(RowStore rows, int budget)
{
    private const int BytesOfAStep = 16 << 10, TagsOfAStep = 8;

    private long _left = budget;

    public JournalResult Delete(JournalOperation.DeleteEvents delete)
    {
        var old = rows.View.Find(RowTable.Entities, delete.Id);
        var head = EntityHead.Of(old);
        var upTo = Math.Min(delete.UpTo, head.Highest);
        var purge = rows.View.Find(RowTable.Purges, delete.Id);
        if (upTo > head.DeletedTo)
        {
            rows.Put((head with { DeletedTo = upTo }).ToRow(delete.Id.ToArray()), old);
            if (purge is null)
            {
                rows.Put(purge = new Row(RowTable.Purges, delete.Id, 0, JournalFields.ValueOf(head.DeletedTo)));
                rows.Head.Chores++;
            }
        }

        return new(purge is null || Purge(purge) ? Done : Unfinished, upTo);
    }

    public JournalResult Delete(JournalOperation.DeleteSnapshots delete, JournalParts parts)
    {
        foreach (var row in rows.View.Range(RowTable.Snapshots, delete.Id, delete.Numbers.Least, delete.Numbers.Most))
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

    public JournalResult PurgeAny() => new(rows.View.From(Row.Key(RowTable.Purges)).All(Purge) ? Done : Unfinished);

    /// <summary>Each command does a little, so a delete also ends if its caller has crashed.</summary>
    public void PurgeLittle()
    {
        _left = (_left + 15) / 16;
        PurgeAny();
    }

    /// <summary>Returns whether all deleted events of the id are gone.</summary>
    private bool Purge(Row purge)
    {
        var (id, done) = (purge.Name, JournalFields.NumberIn(purge));
        var deletedTo = EntityHead.Of(rows.View.Find(RowTable.Entities, id)).DeletedTo;
        foreach (var number in rows.View.Range(RowTable.Numbers, id, done + 1, deletedTo))
        {
            if (_left <= 0)
            {
                rows.Put(new Row(RowTable.Purges, id, 0, JournalFields.ValueOf(number.Number - 1)), purge);
                return false;
            }

            var stored = rows.View.Get(RowTable.Events, JournalFields.NumberIn(number));
            var tags = JournalEvent.Read(stored.Value)!.Tags;
            // A copy of the name, so that the deleted row does not keep the event in memory.
            foreach (var tag in tags)
                rows.Remove(new Row(RowTable.Tags, tag.ToArray(), stored.Number, default));
            rows.Remove(stored);
            rows.Remove(number);
            _left -= 1 + (stored.Value.Length / BytesOfAStep) + (tags.Length / TagsOfAStep);
        }

        rows.Remove(purge);
        rows.Head.Chores--;
        return true;
    }
}
