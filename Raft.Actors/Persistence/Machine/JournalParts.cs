using Raft.Actors.Machines;
using Raft.Actors.Storage.State;
using static Raft.Persistence.Machine.JournalOutcome;

namespace Raft.Persistence.Machine;

/// <summary>
/// Uploads and snapshots. Each part belongs to exactly one of them, and its number is never used again. So a reader
/// that fetches parts one by one cannot mix two snapshots.
/// </summary>
internal sealed class JournalParts(RowStore<JournalHead> rows, long clockMs)
{
    public JournalResult Add(JournalOperation.AddPart part)
    {
        var old = part.Upload == 0 ? null : rows.View.Find(JournalTables.Uploads, default, part.Upload);
        if (part.Upload != 0 && old is null)
            return new(Expired);
        var upload = old is null ? new Upload(default, part.Expected, 0) : Upload.Of(old);
        if (upload.Expected > JournalLimits.Parts || upload.Parts.Count == upload.Expected)
            return new(Invalid);
        var parts = Extend(old is null ? Reserve(upload.Expected) : upload.Parts, part.Bytes);
        rows.Put(new Upload(parts, upload.Expected, clockMs).ToRow(), old);
        rows.Head.Chores += old is null ? 1 : 0;
        return new(Done, parts.First);
    }

    public JournalResult Save(JournalOperation.SaveSnapshot save)
    {
        if ((save.Upload == 0 ? Extend(Reserve(1), save.Bytes) : Take(save.Upload)) is not { } parts)
            return new(Expired);
        var old = rows.View.Find(JournalTables.Snapshots, save.Id, save.Number);
        if (old is not null)
            Remove(SnapshotEntry.Read(old.Value).Parts);
        var entry = new SnapshotEntry(parts, save.Ticks);
        rows.Put(new Row(JournalTables.Snapshots, save.Id, save.Number, entry.ToBytes()), old);
        return new(Done);
    }

    /// <summary>Removes a whole upload and returns its bytes: none if they are too many, null without it.</summary>
    public ReadOnlyMemory<byte>? Join(long upload)
    {
        if (Take(upload) is not { } parts)
            return null;
        var fits = parts.Sum.Bytes <= JournalLimits.OperationBytes;
        var whole = new CompactWriter(fits ? (int)parts.Sum.Bytes : 0);
        foreach (var number in fits ? parts.Numbers : [])
            whole.Raw(rows.View.Get(JournalTables.Parts, number).Value.Span);
        Remove(parts);
        return whole.Written;
    }

    public JournalResult Drop(long upload)
    {
        if (rows.View.Find(JournalTables.Uploads, default, upload) is { } row)
            Remove(End(row));
        return new(Done);
    }

    /// <summary>Removes the oldest upload if its sender has given it up.</summary>
    public void Expire(long afterMs)
    {
        if (rows.View.From(Row.Key(JournalTables.Uploads)).FirstOrDefault() is { } row
            && clockMs - Upload.Of(row).ClockMs > afterMs)
            Remove(End(row));
    }

    public void Remove(PartRange parts) =>
        rows.Remove(parts.Numbers.Select(number => Row.Key(JournalTables.Parts, default, number)), parts.Sum);

    private PartRange Reserve(long count) => new((rows.Head.LastPart += count) - count + 1, 0, default);

    private PartRange Extend(PartRange parts, ReadOnlyMemory<byte> bytes)
    {
        var row = new Row(JournalTables.Parts, default, parts.First + parts.Count, bytes);
        rows.Put(row);
        return new PartRange(parts.First, parts.Count + 1, parts.Sum + row.Sum);
    }

    private PartRange? Take(long number) => rows.View.Find(JournalTables.Uploads, default, number) is { } row
        && Upload.Of(row) is var whole && whole.Parts.Count == whole.Expected ? End(row) : null;

    private PartRange End(Row upload)
    {
        rows.Remove(upload);
        rows.Head.Chores--;
        return Upload.Of(upload).Parts;
    }
}
