using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Groups.Shards.Placement;
using Raft.Specs.Processes.Shipped;
using Raft.Specs.Tools.Fixtures;
using Reporting;

namespace Raft.Specs.InProcess.Host.Migration;

/// <summary>A placed set of tables, whose hosts each lack a shard, and the real readers of its export.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ExportUnderLoadSpecs
{
    private const int Shards = 4;

    [ProgramFact("sqlite3")]
    public async Task Sqlite3_and_EF_Core_find_exactly_the_commands_up_to_the_position_of_each_shard()
    {
        await using var set = new PlacedHosts(size: 4, Shards)
        {
            Services = services => services.AddRaftClient<Orders>("bank"),
            OtherMachine = (akka, section) => akka.WithRaftShards<Orders>("bank", Shards, section, KeyOf),
        };
        await set.Found(0, 1, 2, 3);
        await using var elsewhere = new ServiceCollection().AddSingleton(set.SystemOf(1))
            .AddRaftShardsClient<Orders>("bank", Shards, [$"akka.tcp://shop@{set.AddressOf(0)}"], KeyOf)
            .BuildServiceProvider();
        var (remote, file) = (elsewhere.GetRequiredService<IRaftClient<Orders>>(), $"{set.Shop.Folder}/orders.db");
        var (done, enough) = (new ConcurrentBag<(int Shard, long Index, Place Place)>(), int.MaxValue);
        var writers = Task.WhenAll(Enumerable.Range(0, 3 * Shards).Select(Write));
        await Wait.Until("each shard has rows", () =>
            writers.IsCompleted || done.CountBy(one => one.Shard).Count(shard => shard.Value > 100) == Shards);

        await set.Online(0, "export", "--output", file);
        Volatile.Write(ref enough, done.Count + 50);
        await writers;

        var positions = (await Sqlite3("SELECT position FROM _export ORDER BY shard")).Select(long.Parse).ToList();
        var held = done.Where(one => one.Index <= positions[one.Shard]).OrderBy(one => one.Shard).ToList();
        Assert.InRange(held.Count, 100 * Shards, done.Count - 50);
        Assert.Equal(["ok"], await Sqlite3("PRAGMA integrity_check"));
        Assert.Equal(
            held.GroupBy(one => one.Shard, one => one.Place.Order.Net).Select(all => $"{all.Count()}|{all.Sum():F2}"),
            await Sqlite3("SELECT count(*), printf('%.2f', sum(Net)) FROM orders GROUP BY _shard ORDER BY _shard"));
        CompareWithEfCore(file, held.ConvertAll(one => one.Place));

        var counts = done.CountBy(one => one.Shard).OrderBy(shard => shard.Key).Select(shard => (long)shard.Value);
        Assert.Equal(counts, await remote.ReadAll(new CountOrders()));
        Assert.Equal(counts, await set.Shop[3].GetRequiredService<IRaftClient<Orders>>().ReadAll(new CountOrders()));
        var viewer =
            await CliRun.Run("export", "--output", $"{file}2", "--nodes", set.Shop.Root(), "--token", "viewer");
        Assert.Contains("need the policy 'admins'", viewer.Error);
        Assert.Single(Directory.GetFiles(set.Shop.Folder, "orders.db*"));

        async Task<string[]> Sqlite3(string sql) =>
            (await Tool.Run(set.Shop.Folder, "sqlite3", file, sql)).Trim().Split('\n');

        async Task Write(int writer)
        {
            for (var random = new Random(writer); done.Count < Volatile.Read(ref enough);)
            {
                var placed = DateTimeOffset.UnixEpoch.AddSeconds(random.Next(999) / 2.0).ToOffset(new(writer, 0, 0));
                var place = new Place(
                    Guid.NewGuid(), new(set.Accounts[writer % Shards], random.Next(2000) / 100m, placed));
                var answer = Assert.IsType<CommandAnswer.Committed>((await remote.TrySend(place)).Outcome);
                done.Add((writer % Shards, answer.Index, place));
            }
        }
    }

    private static string KeyOf(object request) => ((Place)request).Order.Customer;

    private static void CompareWithEfCore(string file, List<Place> held)
    {
        using var reports = new Reports(file);
        var (id, time, rows) = (held[0].Id, held[0].Order.Placed.UtcDateTime, reports.Orders);
        Assert.Equal((held.Count, held.Sum(one => one.Order.Net)), (rows.Count(), rows.Sum(row => row.Net)));
        Assert.Equal(held.Count(one => one.Order.Net > 9.5m), rows.Count(row => row.Net > 9.5m));
        Assert.Equal(held.Count(one => one.Order.Placed <= time), rows.Count(row => row.Placed <= time));
        Assert.Equal(new(id, held[0].Order.Customer, held[0].Order.Net, time), rows.Single(row => row.Id == id));
    }

    private sealed record Order([RaftIndex] string Customer, decimal Net, [RaftIndex] DateTimeOffset Placed);

    [RaftType("place")]
    private sealed record Place(Guid Id, Order Order) : IRaftCommand;

    [RaftType("count")]
    private sealed record CountOrders : IRaftQuery<long>;

    private sealed class Orders : RaftTableMachine
    {
        public Orders()
        {
            var orders = Table<Guid, Order>("orders");
            Command((Place place) => orders.Set(place.Id, place.Order));
            Query((CountOrders _) => orders.Count);
        }
    }
}
