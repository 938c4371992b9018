using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Raft.Actors.Machines;

// The code in table-recipes.md and read-models.md.
namespace TableRecipes;

public sealed record Customer([RaftIndex] string Name, decimal Credit);

[RaftType("load")] public sealed record Load(RaftList<RaftItem<long, Customer>> Rows) : IRaftCommand;
[RaftType("loaded")] public sealed record LastLoaded : IRaftQuery<long>;

[RaftType("rename")] public sealed record Rename(long Id, string Name) : IRaftCommand;
[RaftType("forget")] public sealed record Forget(long Id) : IRaftCommand;
[RaftType("list")] public sealed record ListCustomers(string? Next) : IRaftQuery<RaftPage<RaftItem<long, Customer>>>;

public sealed class Customers : RaftTableMachine
{
    public Customers()
    {
        var customers = Table<long, Customer>("customers");
        var cursors = Table<string, long>("cursors");

        Query((LastLoaded _) => Cursor());
        Command((Load load) =>
        {
            var last = Cursor();
            foreach (var (id, customer) in load.Rows.Where(row => row.Key > last))
                customers.Set(id, customer);
            cursors.Set("customers", Math.Max(last, load.Rows[^1].Key));
        });

        long Cursor() => cursors.TryGetValue("customers", out var id) ? id : long.MinValue;

        Command((Rename rename) => customers.Set(rename.Id, customers[rename.Id] with { Name = rename.Name }));
        Command((Forget forget) => { customers.Remove(forget.Id); });
        Query((ListCustomers list) => customers.Seek().Page(500, list.Next));
    }
}

public static class Postgres
{
    public static async Task LoadCustomers(NpgsqlDataSource source, IRaftClient<Customers> target)
    {
        var after = await target.Read(new LastLoaded());
        await target.Import(Rows(), batch => new Load(batch));

        async IAsyncEnumerable<RaftItem<long, Customer>> Rows()
        {
            await using var select = source.CreateCommand(
                "SELECT id, name, credit FROM customers WHERE id > $1 ORDER BY id");
            select.Parameters.AddWithValue(after);
            await using var rows = await select.ExecuteReaderAsync();
            while (await rows.ReadAsync())
                yield return new(rows.GetInt64(0), new(rows.GetString(1), rows.GetDecimal(2)));
        }
    }

    public static ulong CopyCustomers(string export, NpgsqlDataSource target)
    {
        using var file = new SqliteConnection($"Data Source={export};Mode=ReadOnly;Pooling=False");
        file.Open();
        using var select = new SqliteCommand("SELECT _key, Name, _json -> '$.Credit' FROM customers", file);
        using var rows = select.ExecuteReader();

        using var postgres = target.OpenConnection();
        using var copy = postgres.BeginBinaryImport("COPY customers (id, name, credit) FROM STDIN (FORMAT BINARY)");
        while (rows.Read())
            copy.WriteRow(rows.GetInt64(0), rows.GetString(1), rows.GetDecimal(2));
        return copy.Complete();
    }
}

public sealed class CustomerNames(IRaftClient<Customers> customers) : BackgroundService
{
    public ConcurrentDictionary<long, string> Names { get; private set; } = new();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var change in customers.RowChanges(stoppingToken))
        {
            if (change.Missed)
                Names = await LoadAll(stoppingToken);
            foreach (var (id, customer, isRemoved) in change.Of<long, Customer>("customers"))
            {
                if (isRemoved)
                    Names.TryRemove(id, out _);
                else
                    Names[id] = customer.Name;
            }
        }
    }

    private async Task<ConcurrentDictionary<long, string>> LoadAll(CancellationToken cancel)
    {
        var names = new ConcurrentDictionary<long, string>();
        for (string? next = null; ;)
        {
            // An exception would stop the host, so wait if the group has no leader.
            if ((await customers.TryRead(new ListCustomers(next), cancel: cancel)).Value is not { } page)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), cancel);
                continue;
            }

            foreach (var (id, customer) in page.Items)
                names[id] = customer.Name;
            if ((next = page.Next) is null)
                return names;
        }
    }
}
