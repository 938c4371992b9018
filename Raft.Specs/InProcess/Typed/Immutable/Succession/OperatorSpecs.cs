using System.Net;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.AspNetCore;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>An operator activates the shards of an application with the raft command.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OperatorSpecs
{
    [Fact]
    public async Task All_shards_are_rehearsed_before_the_first_is_activated()
    {
        var conversions = 0;
        await using var shop = await Upgraded(what =>
        {
            if (what == "state" && Interlocked.Increment(ref conversions) == 2)
                throw new FormatException("a bug");
        });
        var billing = shop[0].GetRequiredService<IRaftClient<V3.Billing>>();
        Assert.False(await billing.IsActive(3));

        var failed = await RunOn("billing", shop, "activate", "3");
        Assert.True(failed.Code == 1 && failed.Error.Contains("a bug", StringComparison.Ordinal), failed.Error);
        Assert.Equal(
            "The conversion works. Version 2 is active. Version 3 can be activated.\n",
            (await RunOn("billing", shop, "activate", "3", "--dry-run")).Output);
        Assert.Contains("Version 3 can be activated", (await Run(shop, "status")).Error, StringComparison.Ordinal);

        var one = await Wait.For(
            "the first shard has its snapshot", () => Run(shop, "activate", "3"),
            result => !result.Output.Contains("Keep the previous class", StringComparison.Ordinal));
        Assert.Equal(
            "billing-1, one of 2 shards: Version 3 is active. This shard needs no earlier class, but keep it until no "
            + "other shard does.\n", one.Output);
        Assert.Contains("Some shards already run version 3", (await Run(shop, "status")).Error);
        Assert.False(await billing.IsActive(3));
        await billing.Activate(3);
        Assert.True(await billing.IsActive(3));
        await Wait.Until("no shard needs the old class", async () => (await billing.Versions()).Oldest == 3);
        Assert.Contains("you can delete it", (await Run(shop, "status")).Error, StringComparison.Ordinal);
        foreach (var path in (string[])["0/activate", "x/activate", "3/activate?dryRun=1", "3/activate?shards=2"])
        {
            using var answer = await shop.Send("POST", $"/groups/billing-1/v1/version/{path}");
            Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        }
    }

    [Fact]
    public async Task A_rehearsal_warns_that_an_activation_would_make_the_changed_past_of_any_shard_final()
    {
        await using var shop = await Upgraded(_ => { });
        var second = RaftGroups.Get(shop[0].GetRequiredService<ActorSystem>()).Find("billing-2")!;
        second.Link.Health.Report(this, [new(ProblemCode.ReplayDiffers, second.Settings.Node, "It has changed.")]);

        var rehearsal = await RunOn("billing", shop, "activate", "3", "--dry-run");

        Assert.Contains("has changed the past of billing-2", rehearsal.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_stopped_shard_does_not_hide_that_a_version_is_not_active()
    {
        await using var shop = await Upgraded(_ => { });

        await RaftGroups.Get(shop[0].GetRequiredService<ActorSystem>()).Find("billing-1")!.Stop();

        Assert.False(await shop[0].GetRequiredService<IRaftClient<V3.Billing>>().IsActive(3));
    }

    [Fact]
    public async Task A_restore_says_that_its_backup_is_from_before_an_activation()
    {
        await using var shop = await Upgraded(_ => { });
        var file = Path.Combine(shop.Folder, "billing.raft");
        Assert.Equal(0, (await Run(shop, "backup", file, "--timeout", "60s")).Code);
        await shop[0].GetRequiredService<IRaftClient<V3.Billing>>().Activate(3);

        Assert.Contains("The backup has version 2", (await Run(shop, "restore", file, "--yes")).Error);
        var shard = RaftGroups.Get(shop[0].GetRequiredService<ActorSystem>()).Find("billing-2")!;
        var later = new ReplicaRequest(shard.Settings.ClusterId, shard.Name, shard.Settings.Node, ShardStep.Check, 1);
        var report = await RaftGroups.Get(shard.System).Keeper.Serve(later with { BackupLevel = 1004 });
        Assert.StartsWith("the backup is from a later release", report.Problem);
    }

    [Fact]
    public async Task A_process_with_only_some_shards_does_not_answer_for_the_set()
    {
        await using var shop = await new ShopCluster().Start();
        var orders = shop.Group(0);
        RaftGroups.Get(orders.System).StartShard("billing", 1, 3, orders.Settings, () => new V2.Billing(new(), false));

        var refused = await RunOn("billing", shop, "activate", "2");

        Assert.True(refused.Code == 1, refused.Output + refused.Error);
        Assert.Contains("lacks billing-2, billing-3", refused.Error, StringComparison.Ordinal);
        await Wait.For(
            "the status of the one shard", () => Run(shop, "status"),
            status => status.Error.Contains("billing-1, one of 3 shards: Version 2", StringComparison.Ordinal));
    }

    /// <summary>An application with the third release, and two shards with subscriptions of version 2.</summary>
    internal static async Task<ShopCluster> Upgraded(Action<string> check)
    {
        var isUpgraded = false;
        ShopCluster shop = null!;
        shop = new ShopCluster
        {
            HasNodes = false,
            Services = services => _ = isUpgraded
                ? Add<V3.Billing>(services.AddSingleton(check).AddTransient(_ => new V2.Billing(new(), false)))
                : Add<V2.Billing>(services),
        };
        await shop.Start(0);
        foreach (var email in (string[])["ana", "bob", "kim", "max"])    // two for each shard
            await shop[0].GetRequiredService<IRaftClient<V2.Billing>>().Send(new V2.Subscribe(email, "Oslo", 1));
        await shop.Stop(0);
        isUpgraded = true;
        await shop.Start(0);
        return shop;

        IServiceCollection Add<T>(IServiceCollection services)
            where T : RaftMachine
        {
            var raft = new ConfigurationBuilder().AddJsonFile(shop.Settings)
                .AddCommandLine(["--raft:node=n0", $"--raft:dataFolder={shop.Data(0)}"]).Build().GetSection("raft");
            services.AddSingleton<Provider>().AddAkka("shop", akka => akka.WithRaftRemoting()
                .WithRaftShards<T>("billing", 2, raft, request => ((V2.Subscribe)request).Email));
            return services.AddRaftClient<T>("billing");
        }
    }

    private static Task<CliRun> Run(ShopCluster shop, params string[] arguments) => RunOn("billing-1", shop, arguments);

    private static Task<CliRun> RunOn(string group, ShopCluster shop, params string[] arguments) =>
        CliRun.Run([.. arguments, "--nodes", shop.Root(), "--group", group, "--token", "admin"]);
}
