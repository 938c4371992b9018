using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

// The code in the README of the repository.
namespace Shop.Counting;

[RaftType("add")] public sealed record Add(long Amount) : IRaftCommand<long>;

public sealed class Counter : RaftMachine<long>
{
    public Counter() : base(0) => Command((Add add) => State += add.Amount);
}

public static class CounterHost
{
    public static async Task<long> Run(HostApplicationBuilder builder)
    {
        var raft = builder.Configuration.GetSection("raft");    // this node's name, the members, a data folder
        builder.Services.AddAkka("shop", akka => akka.WithRaftGroup<Counter>("counter", raft));
        builder.Services.AddRaftClient<Counter>("counter");
        using var host = builder.Build();
        await host.StartAsync();
        var counter = host.Services.GetRequiredService<IRaftClient<Counter>>();
        long sum = await counter.Send(new Add(4));
        await host.StopAsync();
        return sum;
    }
}
