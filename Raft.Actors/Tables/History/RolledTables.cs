using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The tables of one shard, while a full backup is rolled forward through its log. Results need no code of the
/// application. The nodes' own <see cref="Applier"/> runs them, so the sessions and the cluster's clock follow too, and
/// a repeated command is skipped as it was then.
/// </summary>
internal sealed class RolledTables : IDisposable
{
    /// <summary>Rows share their bytes with the log's records, so their own size is no limit for the memory.</summary>
    private const long MostLogInMemory = 64 << 20;

    private readonly ShardHistory _history;
    private readonly HistoryFiles _files;
    private readonly Machine _machine;
    private readonly Applier _applier;
    private readonly LedgerSnapshot _record;
    private ClusterConfiguration _members;
    private long _term, _logBytes;

    /// <exception cref="InvalidDataException">The backup is damaged.</exception>
    public RolledTables(ShardHistory history, StoredBackup from, HistoryFiles files)
    {
        (_history, _files, _record) = (history, files, from.Record);
        (_term, _members) = (_record.Snapshot.Term, _record.Snapshot.Configuration);
        files.Begin($"checking {from.File}", from.Length);
        using var backup = from.Open(files.Open(from.File));
        _applier = new(_machine = new(new(files.Scratch is { } folder ? Path.Combine(folder, "rows") : null)));
        try
        {
            files.Begin($"loading the backup of {history.Name}", from.Length);
            _applier.Restore(backup.Image, backup.Configuration);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public long Index => _applier.AppliedIndex;

    /// <summary>The size and the hash of the rows, and the position of the last result.</summary>
    public TableHead Head => _machine.Rows.Head;

    public StoredTables Tables => _machine.Tables;

    public RowView<TableHead> View => _machine.Rows.View;

    /// <summary>Applies the log up to an index.</summary>
    /// <param name="index">The index.</param>
    /// <param name="watch">Gets each result, or is null.</param>
    /// <exception cref="InvalidDataException">The files do not lead there.</exception>
    public void RollTo(long index, Action<LoggedCommand>? watch = null)
    {
        var (chain, differs) = (_history.Chain(Index, index), default(LogSection));
        _machine.Watch = watch;
        _files.Begin($"applying the log of {_history.Name}", chain.Sum(section => section.Bytes));
        foreach (var section in chain)
        {
            foreach (var entry in _history.Entries(section).Where(one => one.Index > Index))
            {
                if (entry.Index > index)
                    break;
                Apply(entry, section);
            }

            // A node whose rows had diverged has given a wrong hash, so a later one that agrees clears the log.
            if (section.Last == Index && section.StateHash is { } hash)
                differs = hash == Head.StateHash ? null : differs ?? section;
        }

        if (differs is not null)
            throw new InvalidDataException(
                $"the backup and its log give other rows than {_history.Name} had at the end of {differs.File}. The "
                + "folder may have files of a copy of the cluster, or a full backup of a node that had diverged. Move "
                + "those away, or choose an earlier time");
    }

    /// <summary>Turns the present state into an ordinary backup.</summary>
    /// <param name="image">An empty file for its image, which the backup then owns.</param>
    /// <param name="utcMs">The time that was asked for, or null.</param>
    public Backup Save(Stream image, long? utcMs)
    {
        _files.Begin($"writing the state of {_history.Name}", Head.Rows.Bytes);
        using (var state = (IMachineView)_applier.Capture())
            state.WriteTo(image);
        image.Position = 0;
        _files.Begin($"checking the state of {_history.Name}", image.Length);
        var header = new SnapshotHeader(Index, _term, _applier.ClockMs, _members, image.Length, Crc32C.Of(image));
        var takenMs = utcMs ?? Math.Max(_machine.LastUtcMs, _history.ProvenAt(Index));
        var record = _record with { Term = Math.Max(_record.Term, _term), Snapshot = header, TakenMs = takenMs };
        return new(record, image, Backup.GroupOf(_record));
    }

    public void Dispose() => _machine.Rows.Dispose();

    private void Apply(LogEntry entry, LogSection section)
    {
        try
        {
            _applier.Apply(entry);
        }
        catch (Exception odd) when (odd is InvalidDataException or TooOldException)
        {
            throw new InvalidDataException(
                $"position {_history.PositionAt(entry.Index)} in {section.File} " + (odd is TooOldException
                    ? "needs a newer version of the raft command"
                    : "does not continue the files before it. It may be from a copy of the cluster"),
                odd);
        }

        (_term, _members) = (entry.Term, entry.Configuration ?? _members);
        if ((_logBytes += entry.SizeBytes) < MostLogInMemory)
            return;
        _machine.Rows.Save();
        _logBytes = 0;
    }

    /// <summary>Only stores rows, as a <see cref="TableEngine"/> does on a follower.</summary>
    private sealed class Machine(ScratchRows<TableHead> rows) : IStateMachine
    {
        public ScratchRows<TableHead> Rows => rows;

        public StoredTables Tables { get; private set; } = new(TableCatalog.Empty);

        public Action<LoggedCommand>? Watch { get; set; }

        public long LastUtcMs { get; private set; }

        public int Level => int.MaxValue;

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            var (result, before) = (TableResult.Read(command, rows.Head.Position), Tables);
            var old = Array.ConvertAll(result.Rows, rows.Put);
            if (result.Erased is { } range)
                rows.Erase(range);
            (rows.Head.Position, LastUtcMs) = (context.Index, result.Cause.Stamp?.UtcMs ?? LastUtcMs);
            if (Array.Exists(result.Rows, row => MetaRows.KindOf(row) == MetaKind.Catalog))
                ReadCatalog();
            Watch?.Invoke(new(context.Index, result, old, before, Tables));
            return result.Failure is { } failure ? throw failure : result.Reply;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => throw new NotSupportedException();

        public IMachineImage Capture() => rows.Capture();

        public void Restore(Stream image)
        {
            rows.Restore(image);
            ReadCatalog();
        }

        private void ReadCatalog() =>
            Tables = new(TableCatalog.Read(rows.View.Find(MetaRows.Key(MetaKind.Catalog))?.Value ?? default));
    }
}
