using Microsoft.Extensions.Configuration;
using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// The work of <see cref="BesidePostgres"/>, <see cref="LargeTables"/>, <see cref="TableMigration"/> and
/// <see cref="QueryBurst"/>.
/// </summary>
internal sealed class Reservations : RaftTableMachine
{
    public const int Products = 100_000, Customers = 100_000, FirstStock = 1_000_000_000, Batch = 1000;
    public const int ScannedRows = 5000;

    /// <summary>Loaded items leave this much room between their keys, so that random ones fall between them.</summary>
    public const long Gap = 1 << 20;

    private static readonly string Text = new('x', 245);

    public Reservations(IConfiguration settings)
    {
        var (products, orders) = (Table<int, Product>("products"), Table<Guid, Order>("orders"));
        if (settings.GetValue<bool>("migrates"))
            Migrate(
                2, Items((owner, due) => new DecimalItem(owner, due, Text)),
                (Item old) => new DecimalItem(old.Owner, old.Due, old.Text),
                back: item => new Item(item.Owner, (long)item.Due, item.Text));
        else
            Items((owner, due) => new Item(owner, due, Text));
        Command((Reserve one) =>
        {
            var product = products[one.Product];
            if (product.Stock < one.Count)
                return false;
            products.Set(one.Product, product with { Stock = product.Stock - one.Count });
            orders.Set(one.Id, new(one.Customer, one.Product, one.Count));
            return true;
        });
        Command((Stock batch) =>
        {
            for (var id = batch.First; id < batch.First + Batch; id++)
                products.Set(id, new($"product {id}", FirstStock));
        });
        Query((Find one) => products[one.Product]);
        Query((Scan _) => products.Seek().Take(ScannedRows).Sum(one => (long)one.Value.Stock));
        Query(
            (Totals _) => (orders.Count, products.Seek().Sum(one => (long)FirstStock - one.Value.Stock)),
            inBackground: true);
    }

    private RaftTable<long, TItem> Items<TItem>(Func<long, long, TItem> create)
        where TItem : notnull
    {
        var items = Table<long, TItem>("items");
        Command((LoadItems batch) =>
        {
            for (var key = batch.First * Gap; key < (batch.First + Batch) * Gap; key += Gap)
                items.Set(key, create(key, key));
        });
        Command((Put one) => items.Set(one.Key, create(one.Owner, one.Due)));
        Query((Has one) => items.ContainsKey(one.Key));
        return items;
    }

    public sealed record Product(string Name, int Stock);

    public sealed record Order([RaftIndex] int Customer, int Product, int Count);

    public sealed record Item([RaftIndex] long Owner, [RaftIndex] long Due, string Text);

    public sealed record DecimalItem([RaftIndex] long Owner, [RaftIndex] decimal Due, string Text);

    [RaftType("reserve")]
    public sealed record Reserve([RaftOnce] Guid Id, int Customer, int Product, int Count) : IRaftCommand<bool>
    {
        public static Reserve Among(int products) =>
            new(Guid.CreateVersion7(), Random.Shared.Next(Customers), Random.Shared.Next(products), 1);
    }

    [RaftType("stock")] public sealed record Stock(int First) : IRaftCommand;

    [RaftType("load-items")] public sealed record LoadItems(long First) : IRaftCommand;

    [RaftType("put-item")] public sealed record Put(long Key, long Owner, long Due) : IRaftCommand;

    [RaftType("find-product")] public sealed record Find(int Product) : IRaftQuery<Product>;

    [RaftType("scan-products")] public sealed record Scan : IRaftQuery<long>;

    [RaftType("has-item")] public sealed record Has(long Key) : IRaftQuery<bool>;

    [RaftType("totals")] public sealed record Totals : IRaftQuery<(long Orders, long Reserved)>;
}
