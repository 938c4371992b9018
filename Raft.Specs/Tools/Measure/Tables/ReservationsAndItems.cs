using Microsoft.Extensions.Configuration;
using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>Adds the large table of <see cref="LargeTables"/> and <see cref="TableMigration"/>.</summary>
internal sealed class ReservationsAndItems : Reservations
{
    /// <summary>Loaded items leave this much room between their keys, so that random ones fall between them.</summary>
    public const long Gap = 1 << 20;

    private static readonly string Text = new('x', 245);

    public ReservationsAndItems(IConfiguration settings)
    {
        if (settings.GetValue<int>("release") == 2)
            Migrate(
                2, Items((owner, due) => new DecimalItem(owner, due, Text)),
                (Item old) => new DecimalItem(old.Owner, old.Due, old.Text),
                back: item => new Item(item.Owner, (long)item.Due, item.Text));
        else
            Items((owner, due) => new Item(owner, due, Text));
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
        return items;
    }

    public sealed record Item([RaftIndex] long Owner, [RaftIndex] long Due, string Text);

    public sealed record DecimalItem([RaftIndex] long Owner, [RaftIndex] decimal Due, string Text);

    [RaftType("load-items")] public sealed record LoadItems(long First) : IRaftCommand;

    [RaftType("put-item")] public sealed record Put(long Key, long Owner, long Due) : IRaftCommand;
}
