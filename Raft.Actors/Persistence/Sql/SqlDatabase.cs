using System.Data;
using System.Data.Common;
using System.Globalization;

namespace Raft.Persistence;

/// <summary>A user's connection, and all that differs between SQLite and PostgreSQL.</summary>
internal sealed class SqlDatabase(DbConnection connection, bool isPostgres, CancellationToken cancel)
{
    private DbTransaction? _transaction;

    /// <summary>What an INSERT needs to set a generated column.</summary>
    public string Overriding => isPostgres ? "OVERRIDING SYSTEM VALUE" : "";

    public static async Task<SqlDatabase> Open(DbConnection connection, CancellationToken cancel)
    {
        var kind = connection.GetType().Name;
        if (kind is not ("NpgsqlConnection" or "SqliteConnection" or "SQLiteConnection"))
            throw new NotSupportedException($"The copy works with SQLite and PostgreSQL, and not with a {kind}.");
        if (connection.State == ConnectionState.Closed)
            await connection.OpenAsync(cancel).ConfigureAwait(false);
        return new SqlDatabase(connection, kind == "NpgsqlConnection", cancel);
    }

    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    public string NameOf(string? schema, string table) =>
        isPostgres && !string.IsNullOrEmpty(schema) ? $"{Quote(schema)}.{Quote(table)}" : Quote(table);

    public async Task<DbTransaction> Begin() =>
        _transaction = await connection.BeginTransactionAsync(cancel).ConfigureAwait(false);

    /// <summary>The columns of a table, or none if it does not exist.</summary>
    public async Task<HashSet<string>> ColumnsOf(string? schema, string table) => await (isPostgres
            ? Rows("SELECT attname::text FROM pg_attribute WHERE attrelid = to_regclass(@p0)", NameOf(schema, table))
            : Rows("SELECT name FROM pragma_table_info(@p0)", table))
        .Select(row => row.GetString(0)).ToHashSetAsync(StringComparer.OrdinalIgnoreCase).ConfigureAwait(false);

    /// <summary>The last ordering that the database has given out, also to a row that is gone; or 0.</summary>
    public async Task<long> LastGenerated(SqlTable events) => await (isPostgres
        ? Number(
            "SELECT pg_sequence_last_value(pg_get_serial_sequence(@p0, @p1)::regclass)", $"{events}",
            events.Columns["ordering"])
        : await HasSequences().ConfigureAwait(false)
            ? Number("SELECT seq FROM sqlite_sequence WHERE name = @p0", events.Name)
            : Task.FromResult(0L)).ConfigureAwait(false);

    /// <summary>Makes the database give out only higher orderings.</summary>
    public async Task ContinueAfter(SqlTable events, long last)
    {
        if (isPostgres)
            await Number(
                "SELECT setval(pg_get_serial_sequence(@p0, @p1), @p2)", $"{events}", events.Columns["ordering"], last)
                .ConfigureAwait(false);
        else if (await HasSequences().ConfigureAwait(false))
            await Number("UPDATE sqlite_sequence SET seq = @p1 WHERE name = @p0", events.Name, last)
                .ConfigureAwait(false);
    }

    /// <summary>Executes a statement. Returns the first number of its result, or 0.</summary>
    public async Task<long> Number(string sql, params object?[] values)
    {
        using var command = Command(sql, values);
        var result = await command.ExecuteScalarAsync(cancel).ConfigureAwait(false);
        return result is null or DBNull ? 0 : Convert.ToInt64(result, CultureInfo.InvariantCulture);
    }

    public async IAsyncEnumerable<DbDataReader> Rows(string sql, params object?[] values)
    {
        using var command = Command(sql, values);
        using var rows = await command.ExecuteReaderAsync(cancel).ConfigureAwait(false);
        while (await rows.ReadAsync(cancel).ConfigureAwait(false))
            yield return rows;
    }

    private async Task<bool> HasSequences() =>
        (await ColumnsOf(null, "sqlite_sequence").ConfigureAwait(false)).Count > 0;

    private DbCommand Command(string sql, object?[] values)
    {
        var command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (sql, _transaction);
        if (isPostgres)
            command.CommandTimeout = 0;         // it may sort a whole journal before the first row
        foreach (var (i, value) in values.Index())
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = ($"@p{i}", value ?? DBNull.Value);
            command.Parameters.Add(parameter);
        }

        return command;
    }
}
