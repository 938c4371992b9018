using System.Collections.Immutable;
using Raft.Actors.Machines;

namespace Warehouse;

/// <summary>A read model on each node: the products that are sold out, whichever node has sold the last item.</summary>
public sealed class StockWatcher(IRaftClient<Inventory> inventory) : BackgroundService
{
    public ImmutableHashSet<string> SoldOut { get; private set; } = [];

    public async Task Follow(CancellationToken cancel)
    {
        await foreach (var change in inventory.Changes(cancel))
        {
            var products = change.State.Products;
            SoldOut = change switch
            {
                { Command: null } => [.. products.Where(one => one.Value.Free == 0).Select(one => one.Key)],
                { Command: Reserve last, Reply: 0L } => SoldOut.Add(last.Sku),
                _ => SoldOut.Except(SoldOut.Where(sku => products[sku].Free > 0)),
            };
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Follow(stoppingToken);
}
