using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

// The code in the README of the repository.
namespace Shop.Counting;

[RaftType("add")] public sealed record Add(long Amount);
public sealed record GetSum;
public sealed class Counter : TypedMachine<Add, GetSum, long, long>
{
    private long _sum;
    protected override long Apply(CommandContext context, Add command) => _sum += command.Amount;
    protected override long Query(GetSum query) => _sum;
    protected override long Capture() => _sum;
    protected override void Restore(long state) => _sum = state;
}

public static class CounterHost
{
    public static async Task<TypedAnswer<long>> Run(HostApplicationBuilder builder)
    {
        var raft = builder.Configuration.GetSection("raft");    // this node's name, the members, a data folder
        builder.Services.AddAkka("shop", akka => akka.WithRaftGroup<Counter>("counter", raft));
        using var host = builder.Build();
        await host.StartAsync();
        var counter = await host.Services.GetRequiredService<IRequiredActor<Counter>>().GetAsync();
        var result = await counter.Ask<TypedAnswer<long>>(new Add(4), TimeSpan.FromSeconds(15));
        await host.StopAsync();
        return result;
    }
}
