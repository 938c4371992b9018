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
    /// <summary>The two parts of a queue. Removals that have failed wait behind all others.</summary>
    private const byte Fresh = 0, Failed = 1;

    /// <summary>The row with the length. The name of each entry begins with its name.</summary>
    private readonly Row _head = MetaRows.Key(
        MetaKind.JobQueue, 0, new CompactWriter().Text(member.Order!.Name).Text(member.Subject).Written.Span);

    public long Length
    {
        get => NumberIn(rows.Find(_head)) ?? 0;
        set => rows.Put(value == 0 ? _head : With(_head, value));
    }

    /// <summary>The id of the job whose turn comes next, or null.</summary>
    public long? First => FirstIn(Fresh) ?? FirstIn(Failed);

    /// <summary>The same for the place of a job. Failed removals follow it in a circle, so each gets a try.</summary>
    public long? After(TableJob job) => FirstIn(Fresh) ?? FirstIn(Failed, EntryAt(Failed, job.End).Name) ?? First;

    /// <summary>The id of the removal of a row, or null.</summary>
    /// <param name="key">The <see cref="KeyBytes"/> of its key.</param>
    public long? RemovalOf(ReadOnlyMemory<byte> key) =>
        Length == 0 ? null : NumberIn(rows.Find(EntryAt(Fresh, key)) ?? rows.Find(EntryAt(Failed, key)));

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

    private long? FirstIn(byte part, ReadOnlyMemory<byte> after = default) =>
        NumberIn(rows.WithPrefix(TableHead.Meta, EntryAt(part, default).Name.ToArray(), after).FirstOrDefault());

    /// <summary>Removals need no order, but each new child must be able to find that of its parent.</summary>
    private Row EntryOf(TableJob job) => EntryAt(
        job.Order!.Halt == JobHalt.Failed ? Failed : Fresh,
        job.Kind == JobKind.Remove ? job.End : new CompactWriter().Integer(job.Order.Id).Written);

    private Row EntryAt(byte part, ReadOnlyMemory<byte> place) =>
        Row.Key(TableHead.Meta, (byte[])[.. _head.Name.Span, part, .. place.Span]);
}
