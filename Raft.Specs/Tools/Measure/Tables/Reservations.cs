using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>Orders that reserve products. It is also compiled with the last release.</summary>
internal class Reservations : RaftTableMachine
{
    public const int Products = 100_000, Customers = 100_000, FirstStock = 1_000_000_000, Batch = 1000;
    public const int ScannedRows = 5000;

    public Reservations()
    {
        var (products, orders) = (Table<int, Product>("products"), Table<Guid, Order>("orders"));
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

    public sealed record Product(string Name, int Stock);

    public sealed record Order([RaftIndex] int Customer, int Product, int Count);

    [RaftType("reserve")]
    public sealed record Reserve([RaftOnce] Guid Id, int Customer, int Product, int Count) : IRaftCommand<bool>
    {
        public static Reserve Among(int products) =>
            new(Guid.CreateVersion7(), Random.Shared.Next(Customers), Random.Shared.Next(products), 1);
    }

    [RaftType("stock")] public sealed record Stock(int First) : IRaftCommand;

    [RaftType("find-product")] public sealed record Find(int Product) : IRaftQuery<Product>;

    [RaftType("scan-products")] public sealed record Scan : IRaftQuery<long>;

    [RaftType("totals")] public sealed record Totals : IRaftQuery<(long Orders, long Reserved)>;
}
