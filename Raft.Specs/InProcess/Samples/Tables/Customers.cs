using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Raft.Actors.Machines;

// The code in table-recipes.md and read-models.md.
namespace TableRecipes;

public sealed record Customer([RaftIndex] string Name, decimal Credit);

[RaftType("load")] public sealed record Load(long After, RaftList<RaftItem<long, Customer>> Rows) : IRaftCommand<long>;
[RaftType("loaded")] public sealed record LastLoaded : IRaftQuery<long>;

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
            if (load.After != Cursor())
                return Cursor();
            foreach (var (id, customer) in load.Rows)
                customers.Set(id, customer);
            cursors.Set("customers", load.Rows[^1].Key);
            return Cursor();
        });

        long Cursor() => cursors.TryGetValue("customers", out var last) ? last : long.MinValue;

        Command((Forget forget) => { customers.Remove(forget.Id); });
        Query((ListCustomers list) => customers.Seek().Page(500, list.Next));
    }
}

public static class Postgres
{
    public static async Task LoadCustomers(NpgsqlDataSource source, IRaftClient<Customers> target)
    {
        var after = await target.Read(new LastLoaded());
        while (await BatchAfter(after) is { Count: > 0 } batch)
            after = await target.Send(new Load(after, [.. batch]));

        async Task<List<RaftItem<long, Customer>>> BatchAfter(long id)
        {
            await using var select = source.CreateCommand(
                "SELECT id, name, credit FROM customers WHERE id > $1 ORDER BY id LIMIT 500");
            select.Parameters.AddWithValue(id);
            await using var rows = await select.ExecuteReaderAsync();
            List<RaftItem<long, Customer>> found = [];
            while (await rows.ReadAsync())
                found.Add(new(rows.GetInt64(0), new(rows.GetString(1), rows.GetDecimal(2))));
            return found;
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
