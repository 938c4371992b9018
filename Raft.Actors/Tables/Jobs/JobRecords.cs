using Raft.Actors.Driver;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Begins and ends the jobs of an application. A running one is a <see cref="TableJob"/> like any background work. Each
/// also has a row of its own, which holds its command while it runs, and its outcome afterwards.
/// </summary>
internal sealed class JobRecords(TableTransaction tables)
{
    /// <summary>Ids from here on are those of no table and no index.</summary>
    private const long FirstIdOfMarks = 1L << 62;

    private static readonly byte[] Prefix = [(byte)MetaKind.Job];

    /// <summary>The prefix of the entries that name the rows which a job's own steps have added ahead of it.</summary>
    public static byte[] MarksOf(JobOrder order) => KeyBytes.PrefixOf(FirstIdOfMarks | order.Id);

    /// <summary>The place of a job's shard in its set.</summary>
    public static int ShardOf(long id, int shards) => (int)(Math.Max(0, id) % shards);

    /// <summary>Starts a job, which the present command takes back if it fails.</summary>
    /// <param name="job">The job without its order.</param>
    /// <param name="name">See <see cref="JobOrder.Name"/>.</param>
    /// <param name="command">The stored command of a job that visits rows; or nothing.</param>
    /// <param name="position">The position of the present entry. Positions never repeat, even after a restore.</param>
    /// <param name="shard">The group's place in its set, or null.</param>
    public TableJob Start(TableJob job, string name, ReadOnlyMemory<byte> command, long position, ShardPlace? shard)
    {
        if (!tables.HasSafeDefaults)
            throw tables.Fail(TableFailure.NotNow("a job needs RaftAkka 0.9.0 on all members"));

        // Steps have as many places again, or the jobs that wait behind one could keep it from ever ending.
        var most = TableLimits.RunningJobs * (tables.Stepping is null ? 1 : 2);
        if (tables.Jobs.Count(one => one.Order is not null) >= most)
            throw tables.Fail(TooMany(most));
        var last = tables.Rows.Between(TableHead.Meta, Prefix, KeyBytes.After(Prefix), true, tables.Rows.Changes)
            .Select(Record.Of).FirstOrDefault();
        var (index, count) = (shard?.Index ?? 0, shard?.Count ?? 1);
        var least = Math.Max(position, last.Id + 1);
        var id = least + ((index + count - (least % count)) % count);
        job = job with { Order = new(id, name, tables.CommandName) };
        Put(new(id, last.Ordinal + 1, RaftJobState.Running, 0, command));
        tables.SetJobs([.. tables.Jobs, job]);

        // Each start forgets more than one, so those that ran for long go too.
        var forgotten = tables.Rows.WithPrefix(TableHead.Meta, Prefix)
            .TakeWhile(row => Record.Of(row).Ordinal <= last.Ordinal - TableLimits.RememberedJobs)
            .Where(row => Record.Of(row).State != RaftJobState.Running).Take(2);
        forgotten.ToList().ForEach(tables.Rows.Delete);
        tables.CheckSize();
        return job;
    }

    /// <summary>Ends a job, and has its marks erased.</summary>
    public RaftJob End(TableJob job, RaftJobState state)
    {
        var order = job.Order!;
        Put(Find(order.Id)!.Value with { State = state, RowsDone = job.RowsDone, Command = default });
        tables.SetJob(job, tables.Rows.WithPrefix(TableHead.Entries, MarksOf(order)).Any()
            ? new(JobKind.EraseIndex, FirstIdOfMarks | order.Id, $"the notes of job {order.Id}")
            : null);
        return new(order.Id, state, job.RowsDone);
    }

    /// <summary>Returns the state afterwards. A job that has ended stays as it is.</summary>
    /// <exception cref="CommandFailedException">There is no such job.</exception>
    public RaftJob Cancel(long id) => Running(id) is { } job
        ? End(job, RaftJobState.Cancelled)
        : StateOf(id) ?? throw new CommandFailedException($"there is no job {id}");

    /// <summary>Null for a job that is unknown, or that has ended long ago.</summary>
    public RaftJob? StateOf(long id) => Running(id) is { } job ? job.Shown
        : Find(id) is { } ended ? new(id, ended.State, ended.RowsDone)
        : null;

    public ReadOnlyMemory<byte> CommandOf(JobOrder order) => Find(order.Id)!.Value.Command;

    private static Row KeyOf(long id) => MetaRows.Key(MetaKind.Job, 0, new CompactWriter().Integer(id).Written.Span);

    /// <summary>A job that waited for room while no other can make any would wait for ever, and unnoticed.</summary>
    private CommandFailedException TooMany(int most)
    {
        var reason = $"{most} jobs have not ended yet: see raft tables";
        if (tables.Stepping is not { } own)
            return TableFailure.NotNow(reason);
        var heads = tables.Jobs
            .Where(job => job.Kind == JobKind.Visit || job.Order?.Halt is JobHalt.None or JobHalt.Waits)
            .DistinctBy(job => job.Lane).Where(job => job.Lane != own.Lane).ToList();
        return heads.Exists(job => !job.IsStuck) ? TableFailure.NotNow(reason)
            : heads is [var stuck, ..] ? CommandFailedException.TooLarge($"{reason}. The {stuck} holds them up")
            : CommandFailedException.TooLarge(
                $"{reason}. Those of one type run in their order, so cancel this one, and let it start fewer, or of "
                + "another type");
    }

    private TableJob? Running(long id) => tables.Jobs.FirstOrDefault(job => job.Order?.Id == id);

    private Record? Find(long id) => tables.Rows.Find(KeyOf(id)) is { } row ? Record.Of(row) : null;

    private void Put(Record job) => tables.Rows.Put(KeyOf(job.Id).With(
        new CompactWriter().Number(job.Id).Number(job.Ordinal).Byte((byte)job.State).Number(job.RowsDone)
            .Blob(job.Command.Span).Written));

    /// <summary>The row of a job. Its ordinal counts the jobs of the group.</summary>
    private readonly record struct Record(
        long Id, long Ordinal, RaftJobState State, long RowsDone, ReadOnlyMemory<byte> Command)
    {
        public static Record Of(Row row)
        {
            var from = new CompactReader(row.Value);
            return new(from.Number(), from.Number(), (RaftJobState)from.Byte(), from.Number(), from.Blob());
        }
    }
}
