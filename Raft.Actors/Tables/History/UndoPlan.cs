using System.Collections.Immutable;
using System.Text;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>A command that an operator wants to take back.</summary>
/// <param name="Position">Its position.</param>
/// <param name="UtcMs">Its time of day, or 0.</param>
/// <param name="Name">Its name.</param>
/// <param name="Rows">The rows that it has written.</param>
/// <param name="Work">See <see cref="LoggedCommand.Work"/>. No correction changes those.</param>
internal sealed record UndoStep(
    long Position, long UtcMs, string Name, ImmutableArray<LoggedRow> Rows, ImmutableArray<string> Work)
{
    /// <summary>Why it cannot be taken back, or null.</summary>
    public string? Obstacle { get; init; }

    /// <summary>The correction that takes it back; null if it stays, or has changed no value.</summary>
    public Correction? Line { get; init; }

    /// <inheritdoc cref="LoggedCommand.MissedRemovals"/>
    public ImmutableArray<ReadOnlyMemory<byte>> Missed { get; init; } = [];

    /// <inheritdoc cref="LoggedCommand.Receipt"/>
    public ReadOnlyMemory<byte> Receipt { get; init; }

    /// <summary>Its own position, or for the step of a job that of the command with which the jobs began.</summary>
    public long Origin { get; init; }

    public override string ToString() =>
        $"{Name}{Correction.AtPosition}{Position}{(UtcMs > 0 ? $" ({RestorePoint.TextOf(UtcMs)})" : "")}";

    public static UndoStep Read(ReadOnlyMemory<byte> bytes)
    {
        var from = new CompactReader(bytes);
        return new(
            from.Number(), from.Number(), from.Text(),
            from.List((ref rest) => new LoggedRow(rest.Blob(), ReadRow(rest.Blob()), ReadRow(rest.Blob()))),
            from.Texts())
        {
            Missed = from.List((ref rest) => rest.Blob()),
            Receipt = from.Blob(),
            Origin = from.Number(),
        };

        static TableRow? ReadRow(ReadOnlyMemory<byte> row) => row.IsEmpty ? null : TableRow.Read(row);
    }

    public ReadOnlyMemory<byte> Write() => new CompactWriter().Number(Position).Number(UtcMs).Text(Name)
        .List(Rows, (to, row) => to.Blob(row.Name.Span).Blob((row.Before?.Write() ?? default).Span)
            .Blob((row.After?.Write() ?? default).Span))
        .Texts(Work).List(Missed, (to, name) => to.Blob(name.Span)).Blob(Receipt.Span).Number(Origin).Written;
}

/// <summary>
/// Decides which of the chosen commands of one shard can be taken back. It goes through them backwards, and takes each
/// back as a whole, unless a later write that stays has touched one of its rows. Comparing values would not do: a later
/// command may have stored the same value on purpose. A command stays too if a later version has changed one of its
/// tables, if it is too large for one correction, or if a unique index or a reference would refuse its former rows.
/// </summary>
/// <param name="scratch">A folder for what does not fit into memory, or null.</param>
internal sealed class UndoPlan(string? scratch) : IDisposable
{
    // Meta has the chosen commands by their number. Data has each of their rows, with the last write that stays.
    private readonly ScratchRows<TableHead> _notes = new(scratch is null ? null : Path.Combine(scratch, "undo"));

    // By the id of a table: the last result at which a version has changed the meaning of its rows.
    private readonly Dictionary<long, (long Position, string What)> _borders = [];

    // By their ids: the running jobs that chosen commands have started.
    private readonly SortedDictionary<long, (JobOrder Order, long Origin)> _jobs = [];

    // By their origins: the receipts of commands that have started jobs. The first change of a row will free one.
    private readonly Dictionary<long, ReadOnlyMemory<byte>> _receipts = [];

    private long _count;

    /// <summary>Whether nothing is chosen so far, so that later results do not matter.</summary>
    public bool IsEmpty => _count == 0 && _jobs.Count == 0;

    /// <summary>
    /// Whether a restore has ended this history. A job that runs at its end then never ends in it, so its steps so far
    /// are taken back.
    /// </summary>
    public bool HasSuccessor { get; init; }

    /// <summary>The chosen jobs that have not ended so far.</summary>
    public IEnumerable<JobOrder> RunningJobs => _jobs.Values.Select(job => job.Order);

    /// <summary>Takes the next result of the log, from the first chosen one up to its end.</summary>
    /// <param name="command">The result.</param>
    /// <param name="isChosen">Whether to take it back. The steps of a job follow its start instead.</param>
    public void Add(LoggedCommand command, bool isChosen)
    {
        var job = command.StepOf?.Id ?? 0;
        isChosen = job > 0 ? _jobs.ContainsKey(job) : isChosen;
        var origin = isChosen && job > 0 ? _jobs[job].Origin : command.Position;
        foreach (var started in isChosen ? command.StartedJobs : [])
        {
            _jobs[started.Id] = (started, origin);
            if (job == 0)
                _receipts[origin] = command.Receipt;
        }

        var receipt = command.Rows.Exists(row => !row.IsSame) && _receipts.Remove(origin, out var ofStart)
            ? ofStart
            : command.Receipt;
        foreach (var ended in command.EndedJobs)
            _jobs.Remove(ended.Id);
        NoteBorders(command.Before.Catalog, command.After.Catalog, command.Position);
        var step = new UndoStep(command.Position, command.UtcMs, command.Name, [], []);
        if (isChosen && !command.IsBackground && (command.Rows.Count > 0 || command.Work.Any()))
        {
            step = step with
            {
                Rows = [.. command.Rows],
                Work = [.. command.Work],
                Missed = [.. command.MissedRemovals],
                Receipt = receipt,
                Origin = origin,
            };
            _notes.Add(Row.Key(TableHead.Meta, default, ++_count).With(step.Write()));
            foreach (var key in command.Rows.Select(row => KeyOf(row.Name)).Where(key => _notes.View.Find(key) is null))
                _notes.Add(key.With(default));
        }
        else
            Keep(step, command.Rows, isChosen ? [] : command.MissedRemovals);
        _notes.Spill();
    }

    /// <summary>The chosen commands, the latest first. Enumerate them once, after the end of the log.</summary>
    /// <param name="end">The tables at that end.</param>
    /// <param name="shard">Their shard.</param>
    /// <exception cref="InvalidDataException">A chosen job still runs there, and can end later.</exception>
    public IEnumerable<UndoStep> Steps(RolledTables end, ShardHistory shard)
    {
        if (!HasSuccessor && RunningJobs.FirstOrDefault() is { } job)
            throw new InvalidDataException(
                $"job {job.Id} of {job.Command} still runs or waits where the log ends, so its later steps would stay. "
                + $"End it with raft tables --cancel-job {job.Id}, release any hold, and repeat this when the log "
                + "backup has its end, or after a restore its next full backup");
        var (uniques, lines) = (new UndoneUniques(end, _notes), new UndoLines(shard, end.Tables));
        var references = new UndoneReferences(end, _notes);
        var partlyKept = _jobs.Values.Select(running => running.Origin).ToHashSet();
        for (var number = _count; number > 0; number--)
        {
            var step = UndoStep.Read(_notes.View.Find(Row.Key(TableHead.Meta, default, number))!.Value);
            var obstacle = step.Rows.Select(row => LaterVersion(row, step.Position))
                .Concat(step.Rows.Select(row => LaterWrite(row, step.Position, end.Tables)))
                .OfType<string>().FirstOrDefault();

            // A job that ran again would change the rows of its remaining steps twice.
            var line = obstacle is not null ? null
                : lines.Of(partlyKept.Contains(step.Origin) ? step with { Receipt = default } : step);
            obstacle ??= UndoLines.Obstacle(line) ?? references.Obstacle(step) ?? uniques.TakeBack(step);
            if (obstacle is not null && step.Origin != step.Position)
                partlyKept.Add(step.Origin);
            if (obstacle is not null)
                Keep(step, step.Rows, step.Missed);
            else
                references.TakeBack(step);
            _notes.Spill();
            yield return step with { Obstacle = obstacle, Line = obstacle is null ? line : null };
        }
    }

    public void Dispose() => _notes.Dispose();

    /// <summary>A copy, because the name shares its bytes with the log.</summary>
    private static Row KeyOf(ReadOnlyMemory<byte> name) => Row.Key(TableHead.Data, name.ToArray());

    private void NoteBorders(TableCatalog before, TableCatalog after, long position)
    {
        if ((before.Version, before.CompleteVersion) == (after.Version, after.CompleteVersion))
            return;
        foreach (var step in after.Steps)
        {
            var hasEnded = step.Version > before.CompleteVersion && step.Version <= after.CompleteVersion;
            if ((step.Version > before.Version || hasEnded)
                && before.Tables.FirstOrDefault(table => table.Name == step.Table) is { } changed)
                _borders[changed.Id] = (position, $"version {step.Version} has changed {changed.Name}");
        }
    }

    private string? LaterVersion(LoggedRow row, long position) =>
        _borders.GetValueOrDefault(new CompactReader(row.Name).Number()) is var border && border.Position > position
            ? $"{border.What} after it, at position {border.Position}"
            : null;

    /// <summary>Notes a write that stays, for those of its rows that a chosen command has written.</summary>
    private void Keep(UndoStep write, IEnumerable<LoggedRow> rows, IEnumerable<ReadOnlyMemory<byte>> missed)
    {
        foreach (var key in rows.Select(row => row.Name).Concat(missed).Select(KeyOf))
        {
            if (_notes.View.Find(key) is { } known && !(LastWriteOf(known)?.Position > write.Position))
                _notes.Put(key.With((write with { Rows = [], Work = [], Missed = [], Receipt = default }).Write()));
        }
    }

    private static UndoStep? LastWriteOf(Row note) => note.Value.IsEmpty ? null : UndoStep.Read(note.Value);

    private string? LaterWrite(LoggedRow row, long position, StoredTables tables) =>
        LastWriteOf(_notes.View.Find(KeyOf(row.Name))!) is { } later && later.Position > position
            ? $"{later} has written {tables.Of(row.Name)!.Stored.Name} "
                + $"{Correction.Quote(Encoding.UTF8.GetString(row.Key.Span))} since, and stays"
            : null;
}
