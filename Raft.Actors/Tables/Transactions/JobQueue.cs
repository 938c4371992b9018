using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The jobs of one <see cref="TableJob.Lane"/> that wait for their turn. They are rows on disk, so a long queue costs
/// no memory, and takes no room from another lane. Only the jobs in front of it are in the list of running jobs.
/// </summary>
/// <param name="rows">The rows.</param>
/// <param name="member">Any job of the lane.</param>
internal sealed class JobQueue(RowTransaction rows, TableJob member)
{
    /// <summary>The row with the length. The name of each entry begins with its name.</summary>
    private readonly Row _head = MetaRows.Key(
        MetaKind.JobQueue, 0, new CompactWriter().Text(member.Order!.Name).Text(member.Subject).Written.Span);

    public long Length
    {
        get => NumberIn(rows.Find(_head)) ?? 0;
        set => rows.Put(value == 0 ? _head : With(_head, value));
    }

    /// <summary>The id of the job whose turn comes next, or null.</summary>
    public long? First => NumberIn(rows.WithPrefix(TableHead.Meta, _head.Name.ToArray(), _head.Name).FirstOrDefault());

    /// <summary>The id of the removal of a row, or null.</summary>
    /// <param name="key">The <see cref="KeyBytes"/> of its key.</param>
    public long? RemovalOf(ReadOnlyMemory<byte> key) => NumberIn(rows.Find(EntryAt(key)));

    public void Add(TableJob job)
    {
        rows.Put(With(EntryOf(job), job.Order!.Id));
        Length++;
    }

    public void Remove(TableJob job)
    {
        rows.Put(EntryOf(job));
        Length--;
    }

    private static long? NumberIn(Row? row) => row is null ? null : new CompactReader(row.Value).Number();

    private static Row With(Row key, long number) => key.With(new CompactWriter().Number(number).Written);

    /// <summary>Removals need no order, but each new child must be able to find that of its parent.</summary>
    private Row EntryOf(TableJob job) =>
        EntryAt(job.Kind == JobKind.Remove ? job.End : new CompactWriter().Integer(job.Order!.Id).Written);

    private Row EntryAt(ReadOnlyMemory<byte> place) =>
        Row.Key(TableHead.Meta, (byte[])[.. _head.Name.Span, 0, .. place.Span]);
}
