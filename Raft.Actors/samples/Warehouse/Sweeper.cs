using Akka.Hosting;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Hosting;

namespace Warehouse;

/// <summary>Lets reservations expire. Each node starts it, and it runs only on the leader.</summary>
public sealed class Sweeper(IRequiredActor<Inventory> inventory) : BackgroundService
{
    public static Task Run(RaftGroup group, CancellationToken stop) => group.Leadership.RunWhileLeader(async cancel =>
    {
        var client = new TypedClient<Command, StockOf, Count>(group);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(5), group.Time);
        while (await timer.WaitForNextTickAsync(cancel))
            await client.Execute(new ExpireReservations(), TimeSpan.FromSeconds(5), cancel);
    }, stop);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken) =>
        await Run(await inventory.GetRaftGroup(stoppingToken), stoppingToken);
}
