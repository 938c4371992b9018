using System.Globalization;
using Raft.Actors.Protocol;
using SQLitePCL;

namespace Raft.Actors.Storage.State;

/// <summary>
/// A connection to a SQLite file. Only one thread at a time may use it. It calls SQLite directly, because ADO.NET takes
/// several times as long for a small statement.
/// </summary>
internal sealed class Database : IDisposable
{
    private const int Damaged = 11, NoDatabase = 26;        // SQLITE_CORRUPT, SQLITE_NOTADB
    private const int OneThread = 0x8000;                   // SQLITE_OPEN_NOMUTEX
    private const int PatienceMs = 1000;

    private readonly sqlite3 _handle;
    private readonly string _file;
    private readonly bool _isWritable;

    /// <param name="file">The path. The file is created if it does not exist.</param>
    /// <param name="cacheBytes">The memory for pages of the file.</param>
    /// <param name="checksums">Those of the pages. All connections to a file have the same.</param>
    public Database(string file, long cacheBytes, DatabaseChecksums checksums)
    {
        (_file, Checksums) = (file, checksums);
        var code = CheckedFiles.Connect(
            file, raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_CREATE | OneThread, checksums, out _handle);
        try
        {
            Check(code);
            _isWritable = raw.sqlite3_db_readonly(_handle, "main") == 0;    // before SQLite believes the header
            Check(raw.sqlite3_busy_timeout(_handle, PatienceMs));
            var kibibytes = Math.Max(1024, cacheBytes / 1024);
            Run(string.Create(CultureInfo.InvariantCulture, $"PRAGMA cache_size = -{kibibytes}"));
        }
        catch
        {
            _handle.Dispose();
            throw;
        }
    }

    /// <summary>The checksums of the pages.</summary>
    public DatabaseChecksums Checksums { get; }

    /// <summary>Whether a transaction has begun.</summary>
    public bool IsInTransaction => raw.sqlite3_get_autocommit(_handle) == 0;

    /// <summary>The number of rows that the last statement has written or deleted.</summary>
    public int ChangedRows => raw.sqlite3_changes(_handle);

    /// <summary>Opens another connection to the file. Any thread may call this.</summary>
    public Database Another(long cacheBytes) => new(_file, cacheBytes, Checksums);

    /// <summary>Executes statements without results.</summary>
    public void Run(string sql) => Check(raw.sqlite3_exec(_handle, sql));

    /// <summary>Executes a statement and returns the first number of its result.</summary>
    public long Number(string sql)
    {
        using var statement = Prepare(sql);
        return statement.Step() ? statement.Number(0) : 0;
    }

    /// <summary>Prepares a statement.</summary>
    public Statement Prepare(string sql)
    {
        Check(raw.sqlite3_prepare_v2(_handle, sql, out var statement));
        return new Statement(this, statement);
    }

    /// <summary>Writes the log into the file and empties it, as far as no view needs it.</summary>
    /// <returns>Whether no view was in the way.</returns>
    public bool Checkpoint(bool keepsLog = false)
    {
        var mode = keepsLog ? raw.SQLITE_CHECKPOINT_FULL : raw.SQLITE_CHECKPOINT_TRUNCATE;
        var code = raw.sqlite3_wal_checkpoint_v2(_handle, null, mode, out _, out _);
        if (code != raw.SQLITE_BUSY)
            Check(code);
        return code != raw.SQLITE_BUSY;
    }

    /// <summary>Throws if a call has failed.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    /// <exception cref="IOException">The file cannot be read or written.</exception>
    public void Check(int code)
    {
        if (code is raw.SQLITE_OK or raw.SQLITE_ROW or raw.SQLITE_DONE)
            return;
        var problem = _handle.IsInvalid ? $"code {code}" : raw.sqlite3_errmsg(_handle).utf8_to_string();
        // All statements fit a sound file. A flipped bit can rename a column, or mark a writable file as read-only.
        throw (code & 0xFF) is Damaged or NoDatabase or raw.SQLITE_ERROR
            || (code == raw.SQLITE_READONLY && raw.sqlite3_extended_errcode(_handle) == code && _isWritable)
            ? DamageOf(problem)
            : new IOException($"{_file} cannot be read or written: {problem}");
    }

    /// <summary>The error for a damaged file.</summary>
    public InvalidDataException DamageOf(string problem) => DamagedFileException.Of(_file, problem);

    public void Dispose()
    {
        if (_handle.IsClosed)
            return;
        // The last connection would empty the log, and that may be the one of a backup.
        if (Checksums.NeedLog)
            raw.sqlite3_db_config(_handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _);
        else
            WriteAheadLog.KeepFile(_handle);
        _handle.Dispose();
    }
}

/// <summary>A prepared statement. Its parameters begin with 1, and the columns of a row with 0.</summary>
internal sealed class Statement(Database database, sqlite3_stmt handle) : IDisposable
{
    public Statement Bind(int parameter, ReadOnlySpan<byte> value)
    {
        database.Check(raw.sqlite3_bind_blob(handle, parameter, value));
        return this;
    }

    /// <summary>Binds a number, or nothing.</summary>
    public Statement Bind(int parameter, long? value)
    {
        database.Check(value is { } number
            ? raw.sqlite3_bind_int64(handle, parameter, number)
            : raw.sqlite3_bind_null(handle, parameter));
        return this;
    }

    /// <summary>Goes to the next row. Returns false after the last one.</summary>
    public bool Step()
    {
        var code = raw.sqlite3_step(handle);
        database.Check(code);
        return code == raw.SQLITE_ROW;
    }

    /// <summary>Executes a statement without rows, and prepares it for the next time.</summary>
    public void Execute()
    {
        try
        {
            Step();
        }
        finally
        {
            Reset();
        }
    }

    /// <summary>The bytes of a column. They are valid until the next call.</summary>
    public ReadOnlySpan<byte> Blob(int column) => raw.sqlite3_column_blob(handle, column);

    public long Number(int column) => raw.sqlite3_column_int64(handle, column);

    /// <summary>Ends the execution. It also ends the view of the file that the statement has.</summary>
    public void Reset() => raw.sqlite3_reset(handle);

    public void Dispose() => handle.Dispose();
}
