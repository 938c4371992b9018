using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Npgsql;
using static Raft.Specs.Tools.Measure.Reservations;

namespace Raft.Specs.Tools.Measure;

/// <summary>The <see cref="Reservations"/> in PostgreSQL, through one pool of connections.</summary>
internal sealed class PostgresShop : IAsyncDisposable
{
    private readonly NpgsqlDataSource _source;
    private readonly PooledDbContextFactory<Shop> _contexts;

    public PostgresShop(string database, int connections)
    {
        _source = NpgsqlDataSource.Create(
            $"{database};Maximum Pool Size={connections};Max Auto Prepare=20;No Reset On Close=true");
        _contexts = new(new DbContextOptionsBuilder<Shop>().UseNpgsql(_source).EnableServiceProviderCaching(false)
            .EnableThreadSafetyChecks(false).Options);
    }

    public async Task Create()
    {
        await using var shop = _contexts.CreateDbContext();
        await using var create = _source.CreateCommand(shop.Database.GenerateCreateScript() + $"""
            INSERT INTO "Products" SELECT id, 'product ' || id, {FirstStock} FROM generate_series(0, {Products - 1}) id;
            ANALYZE "Products";
            CREATE FUNCTION reserve(id uuid, customer int, product int, count int) RETURNS bool AS $$
            BEGIN
                INSERT INTO "Receipts" VALUES (id) ON CONFLICT DO NOTHING;
                IF NOT FOUND THEN RETURN true; END IF;
                INSERT INTO "Orders" VALUES (id, customer, product, count);
                UPDATE "Products" SET "Stock" = "Stock" - count WHERE "Id" = product AND "Stock" >= count;
                IF NOT FOUND THEN RAISE 'out of stock'; END IF;
                RETURN true;
            END $$ LANGUAGE plpgsql;
            """);
        await create.ExecuteNonQueryAsync();
    }

    public async Task<bool> CallFunction(Reserve one)
    {
        await using var call = _source.CreateCommand("SELECT reserve($1, $2, $3, $4)");
        call.Parameters.Add(new NpgsqlParameter<Guid> { TypedValue = one.Id });
        foreach (var number in (int[])[one.Customer, one.Product, one.Count])
            call.Parameters.Add(new NpgsqlParameter<int> { TypedValue = number });
        return await call.ExecuteScalarAsync() is true;
    }

    /// <summary>The receipt's key refuses a repetition. The product comes last, so that its lock is short.</summary>
    public async Task<bool> UseEntities(Reserve one)
    {
        await using var shop = _contexts.CreateDbContext();
        await using var transaction = await shop.Database.BeginTransactionAsync();
        shop.Database.AutoSavepointsEnabled = false;
        shop.AddRange(new ReceiptRow(one.Id), new OrderRow(one.Id, one.Customer, one.Product, one.Count));
        await shop.SaveChangesAsync();
        if (await shop.Products.Where(row => row.Id == one.Product && row.Stock >= one.Count)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Stock, row => row.Stock - one.Count)) == 0)
            return false;
        await transaction.CommitAsync();
        return true;
    }

    public async Task<bool> Select(int product)
    {
        await using var select = _source.CreateCommand("""SELECT "Name", "Stock" FROM "Products" WHERE "Id" = $1""");
        select.Parameters.Add(new NpgsqlParameter<int> { TypedValue = product });
        await using var row = await select.ExecuteReaderAsync();
        return await row.ReadAsync() && new Product(row.GetString(0), row.GetInt32(1)).Stock > 0;
    }

    /// <summary>The number of orders, and that of the reserved items.</summary>
    public async Task<long[]> Totals()
    {
        await using var shop = _contexts.CreateDbContext();
        return [await shop.Orders.LongCountAsync(), await shop.Products.SumAsync(row => (long)FirstStock - row.Stock)];
    }

    public ValueTask DisposeAsync() => _source.DisposeAsync();

    public sealed record ProductRow(int Id, string Name, int Stock);

    public sealed record ReceiptRow(Guid Id);

    [Index(nameof(Customer))]
    public sealed record OrderRow(Guid Id, int Customer, int Product, int Count);

    public sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
    {
        public DbSet<ProductRow> Products => Set<ProductRow>();

        public DbSet<ReceiptRow> Receipts => Set<ReceiptRow>();

        public DbSet<OrderRow> Orders => Set<OrderRow>();
    }
}
