using System.Collections.Immutable;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>The kinds of background work, the most urgent first but for a copy. The numbers are stored.</summary>
internal enum JobKind : byte
{
    Build = 0,

    /// <summary>A fill of version 0.8.0 or earlier. It never runs: see <see cref="UnfinishedFills"/>.</summary>
    Fill = 1,
    EraseValues = 2,
    EraseTable = 3,
    EraseIndex = 4,

    /// <summary>The migrations up to a version. It comes right after the builds.</summary>
    Copy = 5,

    /// <summary>Looks for the orphans of a new reference.</summary>
    CheckParents = 6,

    /// <summary>A job of the application.</summary>
    Visit = 7,

    /// <summary>The removal of a row with its children. Its end is the bytes of that row's key.</summary>
    Remove = 8,
}

/// <summary>
/// Work that passes through many rows in small entries. It is replicated, so any leader continues it.
/// </summary>
/// <param name="Kind">The kind of work.</param>
/// <param name="Id">The id of its index or table; 0 for a job of the application.</param>
/// <param name="Subject">The name of that, or the path of a fill's property.</param>
/// <param name="Version">The version of a fill or a copy.</param>
internal sealed record TableJob(JobKind Kind, long Id, string Subject, int Version = 0)
{
    /// <summary>The <see cref="RetryMs"/> of a job that waits for an operator.</summary>
    public const long Never = long.MaxValue;

    // A fill has the number of its pass in the same byte, and a copy its phase.
    private const byte DuplicatesMark = byte.MaxValue, UncheckedMark = 1;

    /// <summary>The name of the last row that is done, or for a job of the application, what its plan stores.</summary>
    public ReadOnlyMemory<byte> Cursor { get; init; }

    /// <summary>The name of the last row to do, or nothing before that is known. New rows could outrun a job.</summary>
    public ReadOnlyMemory<byte> End { get; init; }

    public long RowsDone { get; init; }

    /// <summary>The rows that violate an index, or why the next row cannot be done.</summary>
    public ImmutableArray<string> Problems { get; init; } = [];

    /// <summary>The cluster's time of the next try after a failure, or 0.</summary>
    public long RetryMs { get; init; }

    public bool IsStuck => RetryMs != 0;

    /// <summary>
    /// Whether a build keeps duplicates in its index, which stays up to date after a failure. A leader below
    /// <see cref="Protocol.FeatureLevel.SafeDefaults"/> does neither.
    /// </summary>
    public bool KeepsDuplicates { get; init; }

    /// <summary>Whether it is a failed build whose entries are outdated, so that it has to begin again.</summary>
    public bool IsAbandoned => Kind == JobKind.Build && IsStuck && !KeepsDuplicates;

    /// <summary>Whether it is a failed build whose index nevertheless knows each value that is taken.</summary>
    public bool KnowsAllValues => IsStuck && KeepsDuplicates && !End.IsEmpty;

    /// <summary>Whether it is a migration that <see cref="UnfinishedFills"/> holds back.</summary>
    public bool AwaitsFill => Kind == JobKind.Copy && RetryMs == Never;

    /// <summary>Whether it erases a whole table or index.</summary>
    public bool IsErasure => Kind is JobKind.EraseTable or JobKind.EraseIndex;

    public bool Grows => Kind == JobKind.Build || Phase is MigrationPhase.Copying or MigrationPhase.Activated;

    /// <summary>The phase of a copy, and otherwise null.</summary>
    public MigrationPhase? Phase { get; init; }

    /// <summary>For a copy that has begun: where it writes. Otherwise null.</summary>
    public CopyPlace? Place { get; init; }

    /// <summary>For a job of the application: who has started it. Otherwise null.</summary>
    public JobOrder? Order { get; init; }

    /// <summary>Whether it is a removal that must pass its check before it removes anything.</summary>
    public bool IsUnchecked { get; init; }

    /// <summary>Such a job as its callers see it.</summary>
    public RaftJob Shown => new(
        Order!.Id,
        Order.Halt == JobHalt.None ? RaftJobState.Running
            : Order.Halt == JobHalt.Failed ? RaftJobState.Failed : RaftJobState.Waiting,
        RowsDone);

    /// <summary>Lanes take turns. The library's work is one, and so are the application's jobs of each type.</summary>
    public (string? Name, string? Table) Lane => Order is null ? default : (Order.Name, Subject);

    /// <summary>
    /// The job that takes the next step, or null: the first in the list whose turn it is in its lane. Removals pass
    /// one that needs an operator, but not one that only waits. No job of the application runs on hold.
    /// </summary>
    public static TableJob? Next(ImmutableArray<TableJob> jobs, long clockMs, bool mayGrow, bool isOnHold)
    {
        if (jobs.IsEmpty)
            return null;
        var own = jobs.Where(job => job.Order is null && job.RetryMs <= clockMs && (mayGrow || !job.Grows))
            .Where(job => job.Kind != JobKind.Copy || (job.Grows && ReferenceEquals(job, CopyIn(jobs))))
            .MinBy(job => job.Kind == JobKind.Copy ? JobKind.Fill : job.Kind);
        var waiting = new HashSet<(string?, string?)>();
        foreach (var job in jobs.Where(job => job.Order is null ? ReferenceEquals(job, own) : !isOnHold))
        {
            if (job.RetryMs <= clockMs && !waiting.Contains(job.Lane))
                return job;
            if (job.Order!.Halt == JobHalt.Waits)
                waiting.Add(job.Lane);
        }

        return null;
    }

    /// <summary>The present copy, or null. Only version 0.8.0 has queued further ones behind it.</summary>
    public static TableJob? CopyIn(ImmutableArray<TableJob> jobs) =>
        jobs.IsEmpty ? null : jobs.FirstOrDefault(job => job.Kind == JobKind.Copy);

    /// <summary>The phase of the migrations of a version.</summary>
    public static MigrationPhase PhaseOf(int version, TableCatalog catalog, ImmutableArray<TableJob> jobs) =>
        catalog.HasSwitched(version) ? MigrationPhase.Switched
        : version <= catalog.Version ? MigrationPhase.Activated
        : CopyIn(jobs) is { } copy && version <= copy.Version ? copy.Phase!.Value
        : MigrationPhase.Declared;

    public static ImmutableArray<TableJob> ReadAll(ReadOnlyMemory<byte> bytes)
    {
        var all = new CompactReader(bytes);
        return all.List((ref from) =>
        {
            var job = new TableJob((JobKind)from.Byte(), from.Number(), from.Text(), (int)from.Number())
            {
                Cursor = from.Blob(),
                End = from.Blob(),
                RowsDone = from.Number(),
                Problems = from.Texts(),
                RetryMs = from.Number(),
            };
            var mark = from.Byte();
            return job.Kind switch
            {
                JobKind.Copy => job with { Phase = (MigrationPhase)mark, Place = CopyPlace.Read(ref from) },
                JobKind.Visit or JobKind.Remove =>
                    job with { Order = JobOrder.Read(ref from), IsUnchecked = mark == UncheckedMark },
                _ => job with { KeepsDuplicates = mark == DuplicatesMark },
            };
        });
    }

    public static ReadOnlyMemory<byte> WriteAll(ImmutableArray<TableJob> jobs) => new CompactWriter()
        .List(jobs, (to, job) =>
        {
            to.Byte((byte)job.Kind).Number(job.Id).Text(job.Subject).Number(job.Version).Blob(job.Cursor.Span)
                .Blob(job.End.Span).Number(job.RowsDone).Texts(job.Problems).Number(job.RetryMs)
                .Byte(job.KeepsDuplicates ? DuplicatesMark : job.IsUnchecked ? UncheckedMark : (byte)(job.Phase ?? 0));
            if (job.Kind == JobKind.Copy)
                CopyPlace.Write(to, job.Place);
            job.Order?.WriteTo(to);
        })
        .Written;

    /// <summary>Whether it is the same job. A step of the application can start others, or have that undone.</summary>
    public bool Is(TableJob other) =>
        ReferenceEquals(this, other) || (Order is not null && Order.Id == other.Order?.Id);

    public bool EndsBefore(Row row) => !End.IsEmpty && row.Name.Span.SequenceCompareTo(End.Span) > 0;

    /// <summary>Whether the job will not come to a row any more.</summary>
    public bool Misses(Row row) =>
        Phase == MigrationPhase.Ready || row.Name.Span.SequenceCompareTo(Cursor.Span) <= 0 || EndsBefore(row);

    public override string ToString() => Kind switch
    {
        JobKind.Build => $"build of {Subject}",
        JobKind.Fill => $"fill of {Subject}",
        JobKind.Copy => $"migration of {Subject} to version {Version}",
        JobKind.EraseValues => $"erasure of dropped values in {Subject}",
        JobKind.CheckParents => $"check of {Subject}",
        JobKind.Visit or JobKind.Remove => FormattableString.Invariant($"job {Order!.Id} ({Order.Name} in {Subject})"),
        _ => $"erasure of {Subject}",
    };
}
