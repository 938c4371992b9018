using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

namespace Shop;

public static class Hosted
{
    public static IHost Build(string[] args)
    {
        var builder = Host.CreateApplicationBuilder(args);
        builder.Services.AddRaftGroup<Bank>("bank", builder.Configuration.GetSection("raft"));
        builder.Services.AddHostedService<Teller>();
        return builder.Build();
    }
}

public sealed class Teller(IRaftClient<Bank> bank) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var answer = await bank.TrySend(new Deposit("ana", 4), stoppingToken);
        Console.WriteLine(answer.IsCommitted ? $"ana has {answer.Value}" : $"{answer.Outcome}");
    }
}
