using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>
/// Two releases of a service with tables. Their frozen folder has rows of both, in a snapshot and in the log, with
/// indexes, receipts, a timer, and a pending effect. That of 0.7.0 and 0.8.0 also has a fill that is stuck at a row.
/// </summary>
internal static class FrozenTables
{
    public const string Folder = "tables";

    public enum Stage { Open, Paid }

    /// <summary>A key with the usual kinds of value, because each has its own stored bytes.</summary>
    public static Key KeyOf(int number) =>
        new(number - 2, "ü", Guid.AllBitsSet, -1.50m, new(2020, 2, 29), DateTimeOffset.UnixEpoch, Stage.Paid);

    public static async Task<int> Run(string folder)
    {
        var data = Path.Combine(folder, Folder);
        await Use<First>(data, async (client, group) =>
        {
            await client.Send(new Place("a", 1, Net: 10));
            await client.Send(new Place("b", 2, Net: 0));
            await group.Client.TakeSnapshot(TimeSpan.FromMinutes(1));
        });
        await Use<Second>(data, (client, _) => client.Send(new Place("c", 3, Net: 5)));
        return 0;
    }

    /// <summary>Runs the only node for the time of some work.</summary>
    public static async Task Use<TMachine>(string data, Func<IRaftClient<TMachine>, RaftGroup, Task> work)
        where TMachine : RaftTableMachine
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Configuration.AddCommandLine(
            ["--raft:node=node-1", "--raft:members:node-1=127.0.0.1:21883", $"--raft:dataFolder={data}"]);
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon("akka.remote.dot-netty.tcp.port = 0", HoconAddMode.Prepend)
            .WithRaftGroup<TMachine>(Folder, builder.Configuration.GetSection("raft")));
        using var host = builder.Build();
        await host.StartAsync();
        try
        {
            var group = RaftGroups.Get(host.Services.GetRequiredService<Akka.Actor.ActorSystem>()).Find(Folder)!;
            await work(group.Client.For<TMachine>(TimeSpan.FromMinutes(1)), group);
        }
        finally
        {
            await host.StopAsync();
        }
    }

    public sealed record Key(
        long Number, string Text, Guid Id, decimal Price, DateOnly Day, DateTimeOffset Time, Stage Stage);

    public sealed record Order([RaftIndex(Unique = true)] int Net);

    public sealed record TaxedOrder([RaftIndex(Unique = true)] int Net, int Vat = 19, int? Share = null);

    [RaftType("place")] public sealed record Place([RaftOnce] string Request, int Number, int Net) : IRaftCommand<long>;

    [RaftType("all")] public sealed record All : IRaftQuery<RaftList<TaxedOrder>>;

    [RaftType("mail")] public sealed record Mail(int Number) : IRaftEffect;

    public sealed class First : RaftTableMachine
    {
        public First()
        {
            var orders = Table<Key, Order>("orders");
            Succeeds(2);
            Command((Place place) =>
            {
                orders.Set(KeyOf(place.Number), new(place.Net));
                StartTimer("again", TimeSpan.FromDays(1), place);
                return orders.Count;
            });
        }
    }

    public sealed class Second : RaftTableMachine
    {
        public Second()
        {
            var orders = Table<Key, TaxedOrder>("orders");
            Succeeds(2);
            Command((Place place) =>
            {
                orders.Set(KeyOf(place.Number), new(place.Net, Vat: 7));
                Emit(new Mail(place.Number));
                return orders.Count;
            });
            Query(RaftList<TaxedOrder> (All _) => [.. orders.Seek(order => order.Net).Select(item => item.Value)]);
            Effect((Mail _, RaftEffectRun _) => Task.FromException(new IOException("the mail server is down")));
        }
    }
}
