using Raft.Actors.Consensus;

namespace Raft.Actors.Storage.State;

/// <summary>The file of a state machine, as a <see cref="StateFolder{TFile}"/> sees it.</summary>
internal interface IStateFile : IDisposable
{
    /// <summary>The position of the last commit, or 0 if the file has no whole state.</summary>
    long Position { get; }

    /// <summary>
    /// Checks what the checksums of the rows cannot show: that a search finds each row. This reads the whole file, so
    /// afterwards each page has its checksum.
    /// </summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    void Verify();

    /// <summary>Calls <see cref="Verify"/>, unless the checksums of all pages are known already.</summary>
    void VerifyAtStart() => Verify();
}

/// <summary>
/// Writes the state of a machine into a SQLite file. The machine gives the tables and writes their rows. Each commit
/// also replaces the head: one record that begins with the position of the state. One thread at a time writes, while
/// others read the last commit with connections of their own.
/// </summary>
internal sealed class StateFile : IDisposable
{
    // SQLite stores an item of more than a quarter of a page outside of its page, and uses a whole page for the rest.
    private const int PageBytes = 8192;

    private const string HeadTable =
        "CREATE TABLE IF NOT EXISTS state (id INTEGER PRIMARY KEY, head BLOB NOT NULL, checksum INTEGER NOT NULL);";

    private const long WriterCacheBytes = 16 << 20;
    private const long LeastUnusedPages = 512, LeastStepPages = 128, MostSteps = 64;

    private readonly string _path;
    private WriteStamp _stamp;                  // of the last transaction
    private long _checkpointed;                 // the generation that the last complete checkpoint has ended
    private long _pinnedLogBytes, _unusedBytes;
    private bool _knowsAllPages;

    private StateFile(string path, string tables, SavedChecksums? saved)
    {
        (_path, Writer) = (path, new Database(path, WriterCacheBytes, DatabaseChecksums.Of(saved)));
        try
        {
            SqliteFile.SetUp(path, PageBytes, Writer.Run);
            Writer.Run("PRAGMA wal_autocheckpoint = 0");        // Commit empties the log itself
            Writer.Run($"BEGIN; {tables}; {HeadTable} COMMIT");
            Writer.Checksums.Begin((int)Writer.Number("PRAGMA page_size"));
            (Position, _stamp) = (Writer.ReadHead()?.Read7BitEncodedInt64() ?? 0, WriteStamp.Read(Writer));
            (_checkpointed, _knowsAllPages) = (_stamp.Generation, Position == 0);
            if (saved is not null && !_stamp.Fits(saved, Position, Writer))
                throw new InvalidDataException("The saved checksums are outdated.");
        }
        catch
        {
            Writer.Dispose();
            throw;
        }
    }

    /// <summary>The connection that writes. Readers get theirs from <see cref="Database.Another"/>.</summary>
    public Database Writer { get; }

    /// <inheritdoc cref="IStateFile.Position"/>
    public long Position { get; private set; }

    /// <summary>The size of SQLite's log if a view has kept it from being emptied, or 0. Any thread may ask.</summary>
    public long PinnedLogBytes => Volatile.Read(ref _pinnedLogBytes);

    /// <summary>The size of the free pages, as of the last commit. Any thread may ask.</summary>
    public long UnusedBytes => Volatile.Read(ref _unusedBytes);

    /// <summary>Opens a file, and creates it if it does not exist.</summary>
    /// <param name="path">The path.</param>
    /// <param name="tables">Creates the machine's tables and indexes if they do not exist.</param>
    /// <param name="owner">Creates what owns the file. If it throws, the file is closed.</param>
    public static T Open<T>(string path, string tables, Func<StateFile, T> owner)
    {
        var file = Open(path, tables);
        try
        {
            return owner(file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="IStateFile.VerifyAtStart"/>
    public void VerifyAtStart(Action verify)
    {
        // A start reads a snapshot with the whole state anyway, and can replace a damaged file from it.
        if (!_knowsAllPages || (_stamp.Since, _stamp.Position) == (0, Position))
            verify();
        _knowsAllPages = true;
        MeasureUnused();
        try
        {
            Change(() => { });
        }
        catch (IOException)
        {
            // A node must start on a full disk too. Its next commit saves the checksums.
        }
    }

    /// <summary>Writes rows of a state that is not whole yet.</summary>
    public void Load(Action writeRows)
    {
        InTransaction(writeRows);
        Writer.Checkpoint();
    }

    /// <summary>Writes changes atomically and durably. After a failure the same call can be repeated.</summary>
    /// <param name="since">The position of the commit to which the changes belong.</param>
    /// <param name="position">The position of the state with the changes.</param>
    /// <param name="writeRows">Writes them with <see cref="Writer"/>.</param>
    /// <param name="writeHead">Writes the position as a 7-bit encoded number, and then the rest of the head.</param>
    public void Commit(long since, long position, Action writeRows, Action<BinaryWriter> writeHead)
    {
        // The last call can have failed after its transaction.
        if (Position != position)
        {
            InvariantViolation.Unless(
                since == Position,
                $"the disk has the state at {Position}, and the changes since {since} do not lead from it");
            Stamped(since, position, () =>
            {
                writeRows();
                Writer.WriteRecord(StateRecords.Head, writeHead);
            });
        }

        Position = position;
        Checkpoint();
        MeasureUnused();
        if (IsMostlyUnused())
            Shrink();
        Writer.Run("PRAGMA shrink_memory");     // the caches of many idle groups would add up
    }

    /// <summary>
    /// Returns all unused space to the file system. The pages that move pass through the log, so this goes in steps: a
    /// disk that is almost full has no room for all of them. Steps are in vain while a view keeps the log.
    /// </summary>
    public void Shrink()
    {
        var step = Math.Max(LeastStepPages, Writer.Number("PRAGMA page_count") / MostSteps);
        for (var left = Writer.Number("PRAGMA freelist_count"); left > step && PinnedLogBytes == 0; left -= step)
            Change(() => Writer.Run(FormattableString.Invariant($"PRAGMA incremental_vacuum({step})")));
        Change(() => Writer.Run("PRAGMA incremental_vacuum"));
        MeasureUnused();
    }

    /// <summary>Empties SQLite's log if a view has kept the last commit from doing so.</summary>
    public void EmptyLog()
    {
        if (Writer.Checksums.NeedLog || PinnedLogBytes > 0)
            Checkpoint();
    }

    public void Dispose() => Writer.Dispose();

    private static StateFile Open(string path, string tables)
    {
        RollbackJournal.Check(path);
        if (CheckedFiles.IsAvailable && SavedChecksums.Read(path) is { } saved)
        {
            // Any release changes the first page when it opens the file. The other checksums are still evidence then.
            if ((With(saved, false) ?? With(saved with { Pages = [0, .. saved.Pages.Skip(1)] }, true)) is { } file)
                return file;

            // No release sets a stamp back. But a file that is whole at an earlier position can still catch up.
            using var found = new StateFile(path, tables, null);
            if (found.Position == saved.Position
                && found._stamp.Generation is > 0 and var own && own < saved.Generation)
                throw found.Writer.DamageOf("a page has kept its older content");
        }

        DurableFile.Delete(SavedChecksums.PathOf(path));
        return new(path, tables, null);

        StateFile? With(SavedChecksums checksums, bool needsCheck)
        {
            try
            {
                return new(path, tables, checksums) { _knowsAllPages = !needsCheck };
            }
            catch (InvalidDataException)
            {
                return null;                    // this proves no damage: an earlier release may have used the file
            }
        }
    }

    /// <summary>Changes the file, but not its state.</summary>
    private void Change(Action write)
    {
        if (Position == 0)
            return;                             // an earlier release would take the stamp for the head
        Stamped(_stamp.Position == Position ? _stamp.Since : Position, Position, write);
        Checkpoint();
    }

    private void Stamped(long since, long position, Action write)
    {
        var stamp = new WriteStamp(_checkpointed + 1, since, position);
        InTransaction(() =>
        {
            write();
            stamp.Write(Writer);
        });
        (_stamp, Writer.Checksums.NeedLog) = (stamp, true);
    }

    private void Checkpoint() =>
        Volatile.Write(ref _pinnedLogBytes, TryCheckpoint() ? 0 : new FileInfo($"{_path}-wal").Length);

    /// <summary>Saves the checksums after the file has all pages of the log, and before it empties that.</summary>
    private bool TryCheckpoint()
    {
        if (!Writer.Checkpoint(keepsLog: true))
            return false;
        var pages = Writer.Checksums.Main;
        _checkpointed = _stamp.Generation;
        if (_knowsAllPages && CheckedFiles.IsAvailable)
            new SavedChecksums(_checkpointed, Position, pages.PageBytes, pages.ToArray()).Write(_path);
        Writer.Checksums.NeedLog = false;
        return Writer.Checkpoint();
    }

    private void InTransaction(Action write)
    {
        Writer.Run("BEGIN IMMEDIATE");
        try
        {
            write();
            Writer.Run("COMMIT");
        }
        catch (Exception failure)
        {
            if (Writer.IsInTransaction)
                Writer.Run("ROLLBACK");
            // If the log has filled the disk, the journal needs that room back.
            if (failure is IOException && !Writer.Checksums.NeedLog)
                Writer.Checkpoint();
            throw;
        }
    }

    private void MeasureUnused() =>
        Volatile.Write(ref _unusedBytes, Writer.Number("PRAGMA freelist_count") * Writer.Number("PRAGMA page_size"));

    /// <summary>Whether the file has more unused pages than used ones. New data soon needs fewer of them.</summary>
    private bool IsMostlyUnused() => Writer.Number("PRAGMA freelist_count") is > LeastUnusedPages and var unused
        && unused > Writer.Number("PRAGMA page_count") / 2;
}
