using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Client;
using Raft.Actors.Hosting;

namespace Shop;

public static class Hosted
{
    public static IHost Build(string[] args)
    {
        var builder = Host.CreateApplicationBuilder(args);
        builder.Services.AddAkka("shop", akka => akka
            .WithRaftGroup<Bank>("bank", builder.Configuration.GetSection("raft")));
        builder.Services.AddHostedService<Teller>();
        return builder.Build();
    }
}

public sealed class Teller(IRequiredActor<Bank> node) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var group = await node.GetRaftGroup(stoppingToken);
        var bank = new TypedClient<Deposit, BalanceOf, Balance>(group);
        var answer = await bank.Execute(new Deposit("ana", 4), TimeSpan.FromSeconds(30), stoppingToken);
        Console.WriteLine(answer.IsCommitted ? $"ana has {answer.Value!.Amount}" : $"{answer.Outcome}");
    }
}
