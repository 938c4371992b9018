using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// The base class of a replicated state machine whose state is typed tables on disk. The constructor declares the
/// tables, and registers a handler for each command, query and effect. A command is atomic: if its handler throws, no
/// row, timer or effect changes.
/// </summary>
/// <remarks>
/// Only the leader runs a command's handler, and the log holds what it wrote. So a release can change a handler without
/// changing stored data, and handlers may use the clock, random values and configuration. A handler can run for a
/// command that is then not committed, so it must not do I/O or keep anything outside the tables.
/// </remarks>
[SuppressMessage("Design", "CA1063", Justification = "Only the node disposes of it, and subclasses add nothing")]
[SuppressMessage("Usage", "CA1816", Justification = "It has no finalizer")]
[SuppressMessage("Design", "CA1033", Justification = "Only the node calls these members")]
public abstract class RaftTableMachine : RaftMachine, IDurableStateMachine
{
    private readonly TableRelease _release;
    private readonly Lazy<TableEngine> _engine;
    private ShardPlace? _shard;

    /// <summary>Creates a state machine.</summary>
    /// <param name="json">Options with your converters and naming policy, or null. Use one static instance.</param>
    protected RaftTableMachine(JsonSerializerOptions? json = null)
        : base(json)
    {
        _release = new TableRelease(Handlers);
        _engine = new(() => new TableEngine(
            this, _release, _release.Close(FirstVersion, GetType()) with { FoundsAtOldest = FoundsAtOldest }));
    }

    /// <inheritdoc cref="TableSchema.FoundsAtOldest"/>
    internal bool FoundsAtOldest { get; set; }

    /// <summary>The tables measure themselves.</summary>
    protected sealed override long? EstimatedBytes => null;

    /// <summary>The constructor must have ended.</summary>
    internal TableEngine Engine => _engine.Value;

    internal sealed override IMachineRunner Runner => Engine;

    private protected override bool KeepsReceipts => true;

    long IDurableStateMachine.UncommittedBytes => Engine.Disk.UncommittedBytes;

    /// <summary>Declares a table. Mark properties of its rows with <see cref="RaftIndexAttribute"/>.</summary>
    /// <typeparam name="TKey">A string, number, enum, GUID or date, or a tuple or a sealed record of these.</typeparam>
    /// <typeparam name="TRow">An immutable record, or another storable type.</typeparam>
    /// <param name="name">The stored name, which never changes: 1 to 64 ASCII letters, digits, '-' or '_'.</param>
    /// <exception cref="InvalidOperationException">A type cannot be stored. The message has the remedy.</exception>
    protected RaftTable<TKey, TRow> Table<TKey, TRow>(string name)
        where TKey : notnull
        where TRow : notnull => new(_release.AddTable(name, typeof(TKey), typeof(TRow)));

    /// <summary>Declares the sequence that hands out the keys of a table. Any release can add or remove it.</summary>
    /// <param name="table">The table.</param>
    /// <param name="first">The lowest id, to leave room for rows that are imported later.</param>
    /// <exception cref="InvalidOperationException">The table has a sequence already, or is a Former.</exception>
    protected RaftSequence Sequence<TRow>(RaftTable<long, TRow> table, long first = 1)
        where TRow : notnull
    {
        ArgumentNullException.ThrowIfNull(table);
        ArgumentOutOfRangeException.ThrowIfLessThan(first, 1);
        Handlers.CheckIsOpen();
        return table.Access is { Sequence: null, IsFormer: false } access
            ? new(access.Sequence = new(_release, access, first, () => _shard))
            : throw new InvalidOperationException($"{table.Access.Name} has a sequence already, or is a Former");
    }

    /// <summary>
    /// Registers a job, which changes any number of rows in small atomic steps. Its command only starts it, and gets a
    /// <see cref="RaftJob"/> by which a caller can wait for it. <b>A job as a whole is not atomic:</b> other requests
    /// run between its steps.
    /// </summary>
    /// <remarks>
    /// It visits each row that stays in the range exactly once, and no row twice. It follows the order of the range,
    /// but rows that are added or moved meanwhile can come last. It goes on after elections, restarts and releases. If
    /// a row fails, it waits there as a problem, and tries again.
    /// </remarks>
    /// <param name="range">
    /// Returns a range of a table or of one of its indexes. Each step calls it again, so it cannot read rows.
    /// </param>
    /// <param name="step">Gets the command, a key and its row, and can do all that a command's handler can.</param>
    /// <exception cref="InvalidOperationException">A type cannot be stored, or has a handler already.</exception>
    protected void Job<TJob, TBound, TKey, TRow>(
        Func<TJob, RaftRange<TBound, RaftItem<TKey, TRow>>> range, Action<TJob, TKey, TRow> step)
        where TJob : IRaftJob
    {
        ArgumentNullException.ThrowIfNull(range);
        ArgumentNullException.ThrowIfNull(step);
        Handlers.CheckIsNotAsync(step, typeof(TJob));
        Command((TJob job) => StartJob(job));
        _release.Jobs[TypeNames.KeyOf(typeof(TJob))] = new(
            job => (range((TJob)job) as TableRange<TBound, RaftItem<TKey, TRow>>)?.Scan
                ?? throw new InvalidOperationException($"The range of {typeof(TJob).Name} must be one of a table"),
            (job, key, row) => step((TJob)job, (TKey)key, (TRow)row), step);
    }

    /// <summary>Starts a job from the handler of another command. If that command fails, there is no job.</summary>
    /// <param name="job">A command that is registered with <see cref="Job"/>.</param>
    protected RaftJob StartJob(IRaftJob job)
    {
        ArgumentNullException.ThrowIfNull(job);
        return new JobStarts(_release, _shard).Visit(job);
    }

    /// <summary>
    /// Starts a job that removes a row with all that refers to it by a cascade, however much that is. From now on
    /// those rows take no new references and cannot leave. Each goes after its children, so no request sees an orphan.
    /// </summary>
    /// <param name="table">The table.</param>
    /// <param name="key">The key of the row.</param>
    /// <exception cref="CommandFailedException">Another row refers to it without a cascade.</exception>
    protected RaftJob StartRemoval<TKey, TRow>(RaftTable<TKey, TRow> table, TKey key)
        where TKey : notnull
        where TRow : notnull
    {
        ArgumentNullException.ThrowIfNull(table);
        return new JobStarts(_release, _shard).Removal(table.Access, key);
    }

    /// <summary>
    /// Says that this release lacks a stored name on purpose, and that no name which it adds is meant to replace it.
    /// The stored values stay. A release that needs this line is refused with a message that has it.
    /// </summary>
    /// <param name="path">Such as <c>orders</c>, <c>orders.Lines.Note</c> or <c>command:place.Note</c>.</param>
    protected void Unrelated(string path) => _release.AddUnrelated(path);

    /// <summary>
    /// Says that this release declares a name again that an earlier one has removed, and wants its old values. They
    /// were not updated meanwhile. Keep this line as long as you may restore a backup from before it.
    /// </summary>
    /// <param name="path">Such as <c>orders</c> or <c>orders.Note</c>.</param>
    protected void Revive(string path) => _release.AddRevived(path);

    /// <summary>
    /// States the default with which a property was added, after you have edited that default. The rows of a backup
    /// from before the property then get this value. The catalog refuses a release whose line is missing or wrong.
    /// </summary>
    /// <param name="path">Such as <c>orders.VatPercent</c> or <c>command:place.VatPercent</c>.</param>
    /// <param name="value">The first default, which is converted to the property's type.</param>
    protected void FirstDefault(string path, object? value) => _release.AddFirstDefault(path, value);

    /// <summary>
    /// Says that clients, timers, jobs and effects from before a property mean its first default, even where that
    /// replaces a stored value. A refusal that needs this line names it. Keep it as long as such senders exist, also in
    /// a backup that you may restore.
    /// </summary>
    /// <param name="path">Such as <c>command:expire.Reason</c>.</param>
    protected void AcceptDefault(string path) => _release.AcceptDefault(path);

    /// <summary>
    /// Changes the record of a table's rows, in one release and without a pause. Handlers see only the new record.
    /// Until you activate the version, rows are stored as the old one, so you can roll back. The activation converts
    /// and checks them in the background, and switches only if none has failed.
    /// </summary>
    /// <remarks>
    /// Some requests wait for that switch: a row that changes when it is converted back and forth, and the use of an
    /// index that the two records do not share. The functions may use only their argument.
    /// </remarks>
    /// <param name="version">2 for the first release with migrations or drops, 3 for the next, and so on.</param>
    /// <param name="table">The table, declared with the new record.</param>
    /// <param name="convert">Converts the record of the previous release, which you keep under another name.</param>
    /// <param name="back">Converts a new record back.</param>
    /// <param name="discards">
    /// The old values that may not come back from both functions, such as <c>orders.Note</c>. Any other fails the copy.
    /// </param>
    /// <exception cref="InvalidOperationException">A type cannot be stored, or the table has a migration.</exception>
    protected void Migrate<TKey, TOld, TRow>(
        int version, RaftTable<TKey, TRow> table, Func<TOld, TRow> convert, Func<TRow, TOld> back,
        IEnumerable<string>? discards = null)
        where TKey : notnull
        where TOld : notnull
        where TRow : notnull
    {
        ArgumentNullException.ThrowIfNull(table);
        ArgumentNullException.ThrowIfNull(convert);
        ArgumentNullException.ThrowIfNull(back);
        var former = _release.AddFormer(table.Access.Name, typeof(TKey), typeof(TOld));
        table.Access.Converter =
            new(_release, former, table.Access, old => convert((TOld)old), row => back((TRow)row));
        _release.AddMigration(new(version, former, [table.Access], convert, [.. discards ?? []]));
    }

    /// <summary>
    /// Gives a table a new key, or splits or merges tables. <b>The new tables refuse requests temporarily from the
    /// rollout until the switch.</b> The rows are copied and checked as soon as all members have the release. You
    /// can roll back until you activate the version, which switches to the new tables and erases the former one.
    /// </summary>
    /// <param name="version">2 for the first release with migrations or drops, 3 for the next, and so on.</param>
    /// <param name="from">A table of <see cref="Former"/>. Several of one version are copied in their order.</param>
    /// <param name="into">The new tables. They begin empty, also if one has the name of a former table.</param>
    /// <param name="copy">
    /// Gets the key and the row of each former row, and sets rows in the new tables. It can read all tables. It must
    /// read a row before it replaces it, so that two old keys cannot give one new key by accident.
    /// </param>
    /// <param name="discards">
    /// The old values that the function may ignore, such as <c>orders.Note</c>. Any other fails the copy. The name of
    /// the table alone lets it set nothing for some rows.
    /// </param>
    /// <exception cref="InvalidOperationException">A table has another migration.</exception>
    protected void Migrate<TKey, TOld>(
        int version, RaftTable<TKey, TOld> from, IEnumerable<RaftTable> into, Action<TKey, TOld> copy,
        IEnumerable<string>? discards = null)
        where TKey : notnull
        where TOld : notnull
    {
        ArgumentNullException.ThrowIfNull(from);
        ArgumentNullException.ThrowIfNull(into);
        ArgumentNullException.ThrowIfNull(copy);
        TableAccess[] targets = [.. into.Select(table => table.Access).Distinct()];
        _release.AddMigration(new(version, from.Access, targets, copy, [.. discards ?? []])
        {
            Copy = (key, row) => copy((TKey)key, (TOld)row),
        });
    }

    /// <summary>Declares a table as the previous release has it. Only a migration can read it.</summary>
    /// <typeparam name="TKey">The type of its keys in that release.</typeparam>
    /// <typeparam name="TRow">The record of its rows in that release, under another name.</typeparam>
    /// <param name="name">Its stored name.</param>
    /// <exception cref="InvalidOperationException">A type cannot be stored. The message has the remedy.</exception>
    protected RaftTable<TKey, TRow> Former<TKey, TRow>(string name)
        where TKey : notnull
        where TRow : notnull => new(_release.AddFormer(name, typeof(TKey), typeof(TRow)));

    /// <summary>
    /// Erases a table or a property that this release no longer declares, when you activate a version. Until then the
    /// values stay, and you can roll back. Afterwards, earlier releases are refused.
    /// </summary>
    /// <param name="version">2 for the first release with migrations or drops, 3 for the next, and so on.</param>
    /// <param name="path">Such as <c>orders</c>, <c>orders.Lines.Note</c> or <c>command:place.Note</c>.</param>
    protected void Drop(int version, string path) => _release.AddStep(new(version, StepKind.Drop, path));

    /// <summary>Erases a property that has never had a default, in the same way.</summary>
    /// <param name="version">2 for the first release with migrations or drops, 3 for the next, and so on.</param>
    /// <param name="path">Such as <c>orders.Fee</c>.</param>
    /// <param name="meanwhile">Its value in new data until the activation, for releases that still read it.</param>
    protected void Drop<T>(int version, string path, T meanwhile) =>
        _release.AddStep(new(version, StepKind.Drop, path, _release.DescribeValue(meanwhile, typeof(T), path)));

    /// <inheritdoc cref="TableRelease.CheckForShard"/>
    internal void BecomeShard(ShardPlace place)
    {
        _release.CheckForShard();
        _shard = place;
    }

    LevelRequest IStateMachine.RequestLevel(ReadOnlyMemory<byte> command, int logLevel) =>
        new(FeatureLevel.Tables, IsRequired: true);

    void IStateMachine.Restore(Stream image, long index) => Engine.Load(disk => disk.Restore(image, index));

    long IDurableStateMachine.Open(string folder, long memoryBytes) => Engine.Open(folder);

    IStateChanges? IDurableStateMachine.CaptureChanges(long index) => Engine.Disk.CaptureChanges(index);

    IMachineView IDurableStateMachine.OpenView() => Engine.Disk.OpenView();

    void IDurableStateMachine.Resume(Stream changes, long index) => Engine.Load(disk => disk.Resume(changes, index));

    void IDisposable.Dispose()
    {
        if (_engine.IsValueCreated)
            Engine.Close();
    }
}
