using Akka.Configuration;
using Akka.Event;
using Microsoft.Data.Sqlite;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Security;

namespace Raft.Actors.Storage;

/// <summary>
/// One connection to a SQLite file. A committed transaction is durable, and readers do not wait for writers.
/// </summary>
internal static class SqliteFile
{
    /// <summary>The endings of the files that lie beside a database.</summary>
    public static readonly string[] Companions = ["-wal", "-shm", "-journal", ClosingNote.Ending];

    private const int UsualPageBytes = 4096, UsualLogBytes = 4_000 << 10;

    // These files are written at their end, and read only at a start. SQLite's default would hold 2 MB of old pages.
    private const int CacheKiB = 512;

    private const int NotOpened = 14;           // SQLITE_CANTOPEN
    private const int NoSuchColumn = 1, ReadOnly = 8, Damaged = 11, NoDatabase = 26;
    private const int LeastUnusedBytes = 2 << 20, BytesPerStep = 8 << 20;

    /// <summary>Prepares a new connection to any database that we write: a journal, the snapshots or a state.</summary>
    /// <param name="file">The path of the database.</param>
    /// <param name="pageBytes">The size of a page, if the file is new.</param>
    /// <param name="run">Executes statements on the connection.</param>
    public static void SetUp(string file, int pageBytes, Action<string> run)
    {
        // A commit waits for its fsync, also the one that creates the file. macOS needs fullfsync for that.
        run("PRAGMA synchronous = FULL; PRAGMA fullfsync = ON");
        if (new FileInfo(file + "-wal") is { Exists: true, Length: > 0 } log)
        {
            // The last connection did not close. If its fsync failed, the system shows a commit that the disk lacks,
            // and a checkpoint of that commit could not be repeated after a power failure. The lock keeps writers out.
            run("BEGIN IMMEDIATE");
            DurableFile.Rewrite(log.FullName);
            run("ROLLBACK; PRAGMA wal_checkpoint(TRUNCATE)");
        }

        // INCREMENTAL lets the file return single pages. In WAL mode a commit is one append, and blocks no reader.
        run($"PRAGMA page_size = {pageBytes}; PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL");
    }

    /// <summary>Deletes a database. Its log goes last, because without it the file has an older content.</summary>
    public static void Delete(string file)
    {
        foreach (var ending in Companions.Prepend(""))
            DurableFile.Delete(file + ending);
    }

    /// <summary>The advice for a file that cannot be opened.</summary>
    public static string CannotOpen(string section, string file) =>
        $"{section}.connection-string: {file} cannot be opened. Its folder must exist, and this process must be able "
        + "to write there";

    /// <summary>The connection string of a file. Its path may have any characters.</summary>
    public static string ConnectionTo(string file) =>
        new SqliteConnectionStringBuilder { DataSource = file }.ToString();

    /// <summary>The file in a plug-in's settings, or null if the database is in memory.</summary>
    /// <param name="config">The settings of the plug-in.</param>
    /// <param name="section">The default path of these settings, for error messages.</param>
    /// <exception cref="ConfigurationException">The connection string is missing or not valid.</exception>
    public static string? PathOf(Config config, string section)
    {
        var settings = Read(config, section);
        var isInMemory = settings.Mode == SqliteOpenMode.Memory || settings.DataSource is "" or ":memory:";
        return isInMemory ? null : settings.DataSource;
    }

    /// <summary>As <see cref="PathOf"/>, resolved as the driver does: it also takes URIs and a base folder.</summary>
    public static string? FullPathOf(Config config, string section)
    {
        const string Scheme = "file:", Macro = "|DataDirectory|";
        if (PathOf(config, section) is not { } source)
            return null;
        if (source.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            var name = source.Split('?', '#')[0];
            if (name[Scheme.Length..] is "" or ":memory:" || source.Contains("=memory", StringComparison.Ordinal)
                || source.Contains("vfs=memdb", StringComparison.Ordinal))
                return null;
            return Path.GetFullPath(name.StartsWith("file://", StringComparison.OrdinalIgnoreCase)
                ? new Uri(name.Replace("//localhost/", "///", StringComparison.Ordinal)).LocalPath
                : Uri.UnescapeDataString(name[Scheme.Length..]));
        }

        return Path.GetFullPath(AppDomain.CurrentDomain.GetData("DataDirectory") is string { Length: > 0 } folder
            ? Path.Combine(folder, source.Replace(Macro, "", StringComparison.OrdinalIgnoreCase))
            : source);
    }

    /// <summary>The file that SQLite uses for a symbolic link, or null if the path is no link.</summary>
    /// <exception cref="IOException">The link leads to a place where no database can be.</exception>
    public static string? TargetOf(string file)
    {
        if (new FileInfo(file).LinkTarget is not { } target)
            return null;
        try
        {
            using var connection = OpenDamaged(file);
            return connection.DataSource == file ? null : connection.DataSource;
        }
        catch (SqliteException closed)
        {
            throw new IOException($"it is a link to {target}", closed);
        }
    }

    /// <summary>Opens a damaged file without any check, to read what is left of it.</summary>
    public static SqliteConnection OpenDamaged(string file)
    {
        var connection = new SqliteConnection($"{ConnectionTo(file)};Pooling=False");
        connection.Open();
        return connection;
    }

    /// <summary>Says if <see cref="Open"/> could not make a file private. The data must stay usable there.</summary>
    public static void WarnIfPublic(this SqliteConnection file, ILoggingAdapter log)
    {
        if (OwnFile.IsPublic(file.DataSource))
            log.Warning(
                "Every user of this machine has access to {0}, and the node cannot change its mode. Give it to the "
                + "user {1}, or mount its file system with a private mode", file.DataSource, Environment.UserName);
    }

    /// <summary>Opens the file and creates missing tables.</summary>
    /// <param name="config">The settings of the plug-in, with <c>connection-string</c>.</param>
    /// <param name="section">The default path of these settings, for error messages.</param>
    /// <param name="createTables">Creates them, once the file is verified.</param>
    /// <param name="logBytes">The usual size of the write-ahead log.</param>
    /// <param name="file">Another file than that of the settings, or null.</param>
    /// <exception cref="ConfigurationException">
    /// The connection string is missing or not valid, or its file cannot be opened.
    /// </exception>
    /// <exception cref="SqliteException">The file is not a database.</exception>
    /// <exception cref="InvalidDataException">The file or its write-ahead log is damaged.</exception>
    public static SqliteConnection Open(
        Config config, string section, Action<SqliteConnection> createTables, int logBytes = UsualLogBytes,
        string? file = null)
    {
        RemovedSettings.CheckPlugin(config, section);
        var settings = Read(config, section);
        var pageBytes = PageBytesOf(config, section);
        settings.DataSource = file ?? settings.DataSource;
        // A pool would keep the file open after the plug-in has stopped.
        var connection = new SqliteConnection(settings.ToString());
        try
        {
            // Opening reads nothing yet. It resolves links, and SQLite keeps the log beside their target.
            connection.Open();
            if (connection.DataSource.Length > 0)
                Restrict(connection.DataSource);
            WriteAheadLog.Check(connection.DataSource);
            RollbackJournal.Check(connection.DataSource);
            ClosingNote.CheckAndDelete(connection.DataSource);
            if (file is null)                   // any other file is written once, and then renamed
                WriteAheadLog.KeepFile(connection.Handle!);
            SetUp(connection.DataSource, pageBytes, connection.Run);
            connection.LimitLog(logBytes);
            connection.Run($"PRAGMA cache_size = -{CacheKiB}");
            connection.Verify();
            createTables(connection);
            connection.Rebuild();
            return connection;
        }
        catch (SqliteException closed) when (closed.SqliteErrorCode == NotOpened)
        {
            connection.Dispose();
            throw new ConfigurationException(CannotOpen(section, settings.DataSource), closed);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Closes a connection that <see cref="Open"/> has made to the file of a plug-in's settings.</summary>
    public static void Close(SqliteConnection connection)
    {
        var file = connection.DataSource;
        connection.Dispose();
        if (file.Length > 0)
            ClosingNote.Write(file);
    }

    /// <summary>
    /// Makes the commit that fills this number of bytes run a checkpoint, after which the log starts again. Only a
    /// larger transaction makes its file longer, and without a limit the file would stay so. A commit is faster if it
    /// does not make the file longer.
    /// </summary>
    public static void LimitLog(this SqliteConnection connection, int bytes) => connection.Run(
        $"PRAGMA wal_autocheckpoint = {bytes / connection.PageBytes()}; PRAGMA journal_size_limit = {bytes / 13 * 14}");

    /// <summary>The size of the file's pages.</summary>
    public static int PageBytes(this SqliteConnection connection) => (int)connection.Number("page_size");

    /// <summary>A journal's stamp, in the two numbers of the header that SQLite leaves to the application.</summary>
    public static JournalStamp StampOf(this SqliteConnection connection) =>
        new((int)connection.Number("application_id"), (int)connection.Number("user_version"));

    /// <summary>
    /// Whether the content of a file can have caused a failure to read it. A flipped bit can also rename a column,
    /// change the type of a value, or mark the file as read-only.
    /// </summary>
    public static bool IsDamage(Exception failure) => failure is SqliteException sqlite
        ? sqlite.SqliteErrorCode is NoSuchColumn or ReadOnly or Damaged or NoDatabase
        : failure is not (IOException or UnauthorizedAccessException or OutOfMemoryException);

    /// <summary>
    /// Returns unused pages to the file system if they are more than three fifths of the file. It does so in steps,
    /// because other requests wait meanwhile. Under steady load each snapshot frees half of the journal, and new events
    /// soon need those pages: to return them, SQLite would have to move the other half.
    /// </summary>
    /// <param name="connection">The file.</param>
    /// <param name="keepsRoom">Whether new events will need the pages. They do not if a replica has moved away.</param>
    /// <returns>Whether another step is due.</returns>
    public static bool Shrink(this SqliteConnection connection, bool keepsRoom = true)
    {
        var (unused, canShrink) = connection.Pages(keepsRoom);
        if (unused == 0 || !canShrink)
            return false;
        using var command = connection.CreateCommand();
        command.CommandText = $"PRAGMA incremental_vacuum({Math.Min(unused, BytesPerStep / connection.PageBytes())})";
        using (var pages = command.ExecuteReader())
        {
            while (pages.Read())
            {
                // It frees a page for each row.
            }
        }

        if (connection.Pages(keepsRoom).Unused is > 0 and var left && left < unused)
            return true;
        connection.Run("PRAGMA wal_checkpoint(PASSIVE)");       // only this makes the file shorter
        return false;
    }

    /// <summary>
    /// Compares the indexes with the rows. A damaged index can hide the last records, and then no checksum is wrong.
    /// </summary>
    private static void Verify(this SqliteConnection connection)
    {
        using var check = connection.Prepare("PRAGMA integrity_check(1)", 0);
        if ($"{check.ExecuteScalar()}" is not "ok" and var problem)
            throw DamagedFileException.Of(
                connection.DataSource,
                $"{problem.Split('\n')[^1]}. Check the disk. Then remove this node from the cluster, and add it again "
                + "with an empty data folder. If no other node has the data, keep the folder, and restore a backup");
    }

    /// <summary>Rebuilds a file of an older version that is mostly empty. It could never shrink.</summary>
    private static void Rebuild(this SqliteConnection connection)
    {
        var (unused, canShrink) = connection.Pages();
        if (unused == 0 || canShrink)
            return;
        try
        {
            connection.Run("VACUUM");
        }
        catch (SqliteException)
        {
            // The disk may have no space for the copy. The next start tries again.
        }
    }

    /// <summary>
    /// The number of unused pages, or 0 if they are worth less than the work; and whether the file can return them.
    /// </summary>
    private static (long Unused, bool CanShrink) Pages(this SqliteConnection connection, bool keepsRoom = true)
    {
        var unused = connection.Number("freelist_count");
        var isWorthIt = unused * connection.PageBytes() > LeastUnusedBytes
            && (!keepsRoom || unused > connection.Number("page_count") * 3 / 5);
        return (isWorthIt ? unused : 0, connection.Number("auto_vacuum") != 0);
    }

    private static long Number(this SqliteConnection connection, string pragma)
    {
        using var command = connection.CreateCommand();
        command.CommandText = $"PRAGMA {pragma}";
        return (long)command.ExecuteScalar()!;
    }

    /// <summary>The size of a page of a new file, by the settings of its plug-in.</summary>
    public static int PageBytesOf(Config config, string section)
    {
        const string Key = "page-size";
        if (!config.HasPath(Key))
            return UsualPageBytes;
        var reader = new SettingsReader(config, section);
        var bytes = (int)reader.Size(Key, 4 << 10, 64 << 10);
        return int.IsPow2(bytes) ? bytes : throw reader.Bad(Key, "must be 4KiB, 8KiB, 16KiB, 32KiB or 64KiB");
    }

    /// <summary>Executes a statement without parameters.</summary>
    public static void Run(this SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    /// <summary>Creates a statement with the parameters <c>@0</c>, <c>@1</c> and so on.</summary>
    public static SqliteCommand Prepare(this SqliteConnection connection, string sql, int parameters)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        for (var i = 0; i < parameters; i++)
            command.Parameters.Add(new SqliteParameter { ParameterName = $"@{i}" });
        return command;
    }

    /// <summary>Sets the values of a statement's parameters.</summary>
    public static SqliteCommand With(this SqliteCommand command, params ReadOnlySpan<object> values)
    {
        for (var i = 0; i < values.Length; i++)
            command.Parameters[i].Value = values[i];
        return command;
    }

    private static SqliteConnectionStringBuilder Read(Config config, string section)
    {
        var text = config.GetString("connection-string", "");
        if (string.IsNullOrWhiteSpace(text))
        {
            throw new ConfigurationException(
                $"{section}.connection-string is empty: set the file, for example \"Data Source=data/raft.db\"");
        }

        try
        {
            return new SqliteConnectionStringBuilder(text) { Pooling = false };
        }
        catch (ArgumentException wrong)
        {
            throw new ConfigurationException($"{section}.connection-string: {wrong.Message}", wrong);
        }
    }

    /// <summary>
    /// Makes a file private, with all that is named after it, and the replicas that were set aside. Their folder may
    /// have other files of the application. SQLite gives the files that it creates the mode of the database.
    /// </summary>
    private static void Restrict(string file)
    {
        var (folder, options) = (Path.GetDirectoryName(file)!, new EnumerationOptions { IgnoreInaccessible = true });
        foreach (var own in Directory.GetFileSystemEntries(folder, $"{Path.GetFileName(file)}-*", options)
            .Append(file).Append(Path.Combine(folder, NearbyFolders.SetAside)))
            _ = OwnFile.Restrict(own);
    }
}
