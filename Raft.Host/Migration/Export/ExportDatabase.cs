using SQLitePCL;

namespace Raft.Host.Migration;

/// <summary>
/// The SQLite file of an export while it is written. It needs no journal, no sync and no lock, because it gets its name
/// only when it is whole. It calls SQLite directly, so that a row's UTF-8 is bound as it is.
/// </summary>
internal sealed class ExportDatabase : IDisposable
{
    private readonly sqlite3 _handle;
    private readonly CancellationToken _cancel;
    private readonly CancellationTokenRegistration _interruption;

    static ExportDatabase() => Batteries_V2.Init();

    /// <param name="file">An empty file.</param>
    /// <param name="cancel">Also ends a statement that is running.</param>
    public ExportDatabase(string file, CancellationToken cancel)
    {
        var withoutLocks = OperatingSystem.IsWindows() ? "win32-none" : "unix-none";
        try
        {
            Check(raw.sqlite3_open_v2(
                file, out _handle, raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_NOMUTEX, withoutLocks));

            // The cache also limits the memory of each thread that sorts an index.
            Run("""
                PRAGMA page_size = 16384; PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF;
                PRAGMA cache_size = -16384; PRAGMA temp_store = FILE; PRAGMA threads = 2; BEGIN
                """);
        }
        catch
        {
            _handle?.Dispose();
            throw;
        }

        (_cancel, _interruption) = (cancel, cancel.Register(() => raw.sqlite3_interrupt(_handle)));
    }

    public void Run(string sql) => Check(raw.sqlite3_exec(_handle, sql));

    /// <summary>Prepares an <c>INSERT</c> with a parameter for each column.</summary>
    public sqlite3_stmt PrepareInsert(string table, int columns) =>
        Prepare($"INSERT INTO {SqlNames.Quote(table)} VALUES ({string.Join(", ", Enumerable.Repeat('?', columns))})");

    public sqlite3_stmt Prepare(string sql)
    {
        Check(raw.sqlite3_prepare_v2(_handle, sql, out var statement));
        return statement;
    }

    /// <summary>Executes a prepared statement, and sets its parameters to null again.</summary>
    public void Execute(sqlite3_stmt statement)
    {
        Check(raw.sqlite3_step(statement));
        raw.sqlite3_reset(statement);
        raw.sqlite3_clear_bindings(statement);
    }

    /// <summary>Inserts one row. Columns of numbers convert their text.</summary>
    public void Insert(string table, params string?[] values)
    {
        using var insert = PrepareInsert(table, values.Length);
        foreach (var (at, value) in values.Index().Where(one => one.Item is not null))
            Check(raw.sqlite3_bind_text(insert, at + 1, value));
        Execute(insert);
    }

    /// <exception cref="IOException">The call has failed.</exception>
    public void Check(int code)
    {
        _cancel.ThrowIfCancellationRequested();
        if (code is not (raw.SQLITE_OK or raw.SQLITE_DONE))
            throw new IOException(raw.sqlite3_errmsg(_handle).utf8_to_string() + (code == raw.SQLITE_FULL
                ? ". The file needs room, and so does TMPDIR, where its indexes are sorted"
                : ""));
    }

    public void Dispose()
    {
        _interruption.Dispose();
        _handle.Dispose();
    }
}

/// <summary>
/// The names in one namespace of SQL. SQL ignores case and JSON does not, so a name that is taken gets a number: no
/// name may keep an application's data from being exported.
/// </summary>
internal sealed class SqlNames
{
    private readonly HashSet<string> _taken = new(StringComparer.OrdinalIgnoreCase);

    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    public string Take(string wanted)
    {
        var isReserved = wanted.Length == 0 || wanted.StartsWith("sqlite_", StringComparison.OrdinalIgnoreCase);
        var stem = (isReserved ? "_" : "") + wanted.Replace('\0', '_');
        var name = stem;
        for (var number = 2; !_taken.Add(name); number++)
            name = $"{stem}_{number}";
        return name;
    }
}
