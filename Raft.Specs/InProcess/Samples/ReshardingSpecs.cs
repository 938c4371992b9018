using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs.Tools.Fixtures;
using Shop;
using Shop.Resharding;
using NewBank = Shop.Resharding.Bank;
using OldBank = Shop.TableGuides.Bank;

namespace Raft.Specs.InProcess.Samples;

/// <summary>The steps of resharding.md, on one host.</summary>
public sealed class ReshardingSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("resharding");
    private readonly int _port = FreePort.Next();

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_group_is_copied_into_shards_and_a_late_copy_overwrites_nothing()
    {
        var amounts = Enumerable.Range(1, 120).Select(amount => (long)amount).ToArray();
        using (var before = await Start((services, section) => services.AddRaftGroup<OldBank>("bank", section)))
        {
            var bank = before.Services.GetRequiredService<IRaftClient<OldBank>>();
            await Task.WhenAll(amounts.Select(amount => bank.Send(new Deposit($"{amount}", amount))));
            await before.StopAsync();
        }

        using var host = await Start(BothBanks.Add);
        var copy = ActivatorUtilities.CreateInstance<BankCopy>(host.Services);
        var shards = host.Services.GetRequiredKeyedService<IRaftClient<NewBank>>("accounts");
        Assert.Equal(0, await shards.Read(new BalanceOf("7")));

        await copy.Run();
        await copy.Run();

        Assert.Equal(amounts, await Task.WhenAll(amounts.Select(amount => shards.Read(new BalanceOf($"{amount}")))));
        await shards.Send(new Deposit("7", 1));
        await Assert.ThrowsAsync<InvalidOperationException>(copy.Run);
        Assert.Equal(8, await shards.Read(new BalanceOf("7")));
        await host.StopAsync();
    }

    private async Task<IHost> Start(Action<IServiceCollection, IConfigurationSection> add)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings
        {
            DisableDefaults = true,
            Args = ["--raft:node=a", $"--raft:members:a=127.0.0.1:{_port}", $"--raft:dataFolder={_folder}"],
        });
        add(builder.Services, builder.Configuration.GetSection("raft"));
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
