using System.Diagnostics;
using Npgsql;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Tools.Measure.Invoices;
using static Raft.Specs.Tools.Measure.InvoiceService;

namespace Raft.Specs.Tools.Measure;

/// <summary>The <see cref="Invoices"/> in PostgreSQL, with two standbys of which one must sync.</summary>
internal sealed class BulkPostgres(long rows) : IBulkSide
{
    private readonly PostgresServer _server = new() { Options = ["-c", "shared_buffers=512MB"] };
    private readonly TempFolder _folder = TempFolder.Create("bulk");
    private NpgsqlConnectionStringBuilder _address = null!;
    private NpgsqlDataSource? _source;
    private string _cents = "cents";

    public string Name => "PostgreSQL";

    public async Task Start()
    {
        await _server.Start();
        _address = new(await _server.NewDatabase()) { MaxAutoPrepare = 20, NoResetOnClose = true, CommandTimeout = 0 };
        _source = NpgsqlDataSource.Create(_address);
        await Execute("""
            CREATE TABLE invoices (
                id bigint PRIMARY KEY, customer text, due date, cents int, region text, code text, note text);
            CREATE INDEX ON invoices (customer, id);
            CREATE INDEX ON invoices (due);
            """);
        await _server.AddStandbys(2);
    }

    public Task<long> Call(InvoiceCall kind, long from, long to) => Repeat(from, to, at => kind switch
    {
        InvoiceCall.Load => Insert(at),
        InvoiceCall.Update => InBatch("UPDATE invoices SET cents = cents + 1, due = due + 1", at),
        InvoiceCall.Delete => InBatch("DELETE FROM invoices", at),
        InvoiceCall.Scan => Number($"SELECT sum({_cents})::bigint FROM invoices WHERE region = $1", Region),
        InvoiceCall.Count => Number("SELECT count(*) FROM invoices WHERE due < $1", Deadline),
        InvoiceCall.Sum => Number("SELECT sum(cents) FROM invoices WHERE due < $1", Deadline),
        _ => Page(CustomerOf(at, rows)),
    });

    public async Task Settle()
    {
        await Execute("VACUUM ANALYZE invoices");
        await Execute("CHECKPOINT");
        await ProcessUsage.WhenQuiet(_server.ProcessIds);
    }

    public Task<double> BackUp() => Time(() => RunTool("pg_basebackup", "-D", "backup", "-c", "fast"));

    public Task<double> Export() => Time(() => RunTool("pg_dump", "-Fc", "-Z0", "-f", "dump", _address.Database!));

    /// <summary>A backfill, which takes no long lock: a trigger fills the new column of each touched row.</summary>
    public Task<double> Migrate() => Time(async () =>
    {
        await Execute("""
            ALTER TABLE invoices ADD amount numeric;
            CREATE FUNCTION fill() RETURNS trigger AS $$ BEGIN new.amount = new.cents / 100.0; RETURN new; END $$
                LANGUAGE plpgsql;
            CREATE TRIGGER fill BEFORE INSERT OR UPDATE ON invoices FOR EACH ROW EXECUTE FUNCTION fill();
            """);
        await Repeat(0, rows / RowsOfAWrite, at => InBatch("UPDATE invoices SET id = id", at));
        await Execute("DROP TRIGGER fill ON invoices; ALTER TABLE invoices DROP cents");
        await Execute("VACUUM invoices");
        _cents = "amount * 100";
    });

    public Task<double> BuildIndex() => Time(() => Execute("CREATE INDEX CONCURRENTLY ON invoices (code)"));

    public async ValueTask DisposeAsync()
    {
        await (_source?.DisposeAsync() ?? default);
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    private static async Task<double> Time(Func<Task> work)
    {
        var clock = Stopwatch.StartNew();
        await work();
        return clock.Elapsed.TotalSeconds;
    }

    private Task<string> RunTool(string program, params string[] arguments) => Tool.Run(
        _folder, $"{PostgresServer.Programs}/{program}",
        ["-h", _address.Host!, "-p", $"{_address.Port}", "-U", _address.Username!, .. arguments]);

    private Task<long> Insert(long number)
    {
        var batch = BatchOf(number, rows);
        return Execute(
            "INSERT INTO invoices SELECT * FROM unnest($1, $2, $3, $4, $5, $6, $7)",
            batch.Select((_, at) => (number * RowsOfAWrite) + at).ToArray(), Column(row => row.Customer),
            Column(row => row.Due), Column(row => row.Cents), Column(row => row.Region), Column(row => row.Code),
            Column(row => row.Note));

        T[] Column<T>(Converter<Invoice, T> part) => Array.ConvertAll(batch, part);
    }

    private Task<long> InBatch(string sql, long number) =>
        Execute($"{sql} WHERE id >= $1 AND id < $2", number * RowsOfAWrite, (number + 1) * RowsOfAWrite);

    private async Task<long> Page(string customer)
    {
        await using var select =
            CommandOf($"SELECT * FROM invoices WHERE customer = $1 ORDER BY id LIMIT {PageSize}", [customer]);
        await using var row = await select.ExecuteReaderAsync();
        var sum = 0L;
        while (await row.ReadAsync())
            sum += row.GetInt64(0) + InvoiceIn(row).Cents;
        return sum;

        static Invoice InvoiceIn(NpgsqlDataReader row) => new(
            row.GetString(1), row.GetFieldValue<DateOnly>(2), row.GetInt32(3), row.GetString(4), row.GetString(5),
            row.GetString(6));
    }

    private async Task<long> Execute(string sql, params object[] values)
    {
        await using var command = CommandOf(sql, values);
        return await command.ExecuteNonQueryAsync();
    }

    private async Task<long> Number(string sql, object value)
    {
        await using var command = CommandOf(sql, [value]);
        return (long)(await command.ExecuteScalarAsync())!;
    }

    private NpgsqlCommand CommandOf(string sql, object[] values)
    {
        var command = _source!.CreateCommand(sql);
        Array.ForEach(values, value => command.Parameters.AddWithValue(value));
        return command;
    }
}
