using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Host.Api;
using Raft.Specs.InProcess.AspNetCore;
using Raft.Specs.InProcess.Groups.Shards.Placement;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Tables;

/// <summary><c>raft correct</c> against real hosts.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class CorrectionCommandSpecs
{
    private const string Route = "/groups/inventory/v1/corrections";

    private const string Tea = """{"rows":[{"table":"products","key":"tea","before":{"Free":7},"after":{"Free":8}}]}""";

    [Fact]
    public async Task The_query_of_the_manual_corrects_rows_once_and_a_conflict_gives_the_exit_code_1()
    {
        await using var shop = await Start(Allowing("admins"));
        var stock = shop[0].GetRequiredService<IRaftClient<Stock>>();
        await stock.Send(new Put("rum", 3));
        var (export, fix) = (Path.Combine(shop.Folder, "export.db"), Path.Combine(shop.Folder, "fix.jsonl"));
        await Raft(shop, "export", "--output", export);
        await File.WriteAllLinesAsync(fix, QueryOfTheManual(export));
        await stock.Send(new Put("rum", 4));

        var dry = await Raft(shop, "correct", fix, "--dry-run");
        Assert.Equal(7, await stock.Read(new FreeOf("tea")));
        var first = await Raft(shop, "correct", fix, "--reason", "ticket 7");
        var second = await Raft(shop, "correct", fix, "--reason", "ticket 8", "--json");

        Assert.Equal([ExitCode.NotFound], new[] { dry, first, second }.Select(run => run.Code).Distinct());
        Assert.Contains("line 2: products \"tea\": $.Free 7 -> 70", dry.Output);
        Assert.Contains("line 1 is not applied: products \"rum\" has other values", first.Output);
        Assert.Contains("2 lines: 1 applied, 1 in conflict", first.Output);
        Assert.Contains("""{"outcome":"appliedEarlier","line":2}""", second.Output);
        Assert.Equal((70, 4), (await stock.Read(new FreeOf("tea")), await stock.Read(new FreeOf("rum"))));
        Assert.Contains(shop.Log.All, line => Regex.IsMatch(line, "the admin has sent a corr.*Applied .*: ticket 7"));
    }

    [Fact]
    public async Task A_damaged_or_foreign_file_and_a_wrong_request_change_nothing()
    {
        await using var shop = await Start(Allowing("admins"));

        foreach (var last in (string[])[Tea[..^1], Tea.Insert(1, "\"history\":\"0\","), Tea.Replace("8", "true")])
        {
            var run = await Correct(shop, $"{Tea}\n{last}");
            Assert.Equal((ExitCode.Usage, ""), (run.Code, run.Output));
            Assert.Matches(@"^raft: .*fix.jsonl: line 2: .*\. Nothing was changed\s*$", run.Error);
        }

        Assert.Contains("--reason is missing", (await Raft(shop, "correct", "fix.jsonl")).Error);
        using var forged = await shop.Post(Route, $$"""{"mode":"apply","reason":"a\nb","lines":[{{Tea}}]}""");
        Assert.Equal(HttpStatusCode.BadRequest, forged.StatusCode);
        Assert.Equal(7, await shop[0].GetRequiredService<IRaftClient<Stock>>().Read(new FreeOf("tea")));
    }

    [Theory]
    [InlineData(null, "admin", "Add .AllowCorrections(policy)")]
    [InlineData("fixers", "admin", "need the policy 'fixers'")]
    [InlineData("viewers", "viewer", "need the policy 'admins'")]
    public async Task A_user_needs_the_policy_for_corrections_and_that_of_an_administrator(
        string? policy, string role, string why)
    {
        await using var shop = await Start(Allowing(policy));

        var run = await Correct(shop, Tea, role);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(why, run.Error);
    }

    [Fact]
    public async Task A_host_does_not_start_with_a_policy_that_does_not_exist()
    {
        await using var shop = new ShopCluster
        {
            HasNodes = false,
            Map = app => app.MapRaft().AllowAnonymous().AllowCorrections("nobody"),
        };

        Assert.Contains("'nobody'", (await Assert.ThrowsAsync<InvalidOperationException>(() => shop.Start(0))).Message);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_placed_set_takes_lines_through_any_host_but_none_for_a_wrong_shard_or_from_before_a_restore()
    {
        await using var set = new PlacedHosts(size: 4, shards: 2)
        {
            Services = services => services.AddRaftClient<Stock>("bank"),
            OtherMachine = (akka, section) => akka.WithRaftShards<Stock>(
                "bank", 2, section, request => (request as Put)?.Sku ?? ((FreeOf)request).Sku),
        };
        set.Shop.Map = Allowing("admins");
        await set.Found(0, 1, 2, 3);
        var stock = set.Shop[0].GetRequiredService<IRaftClient<Stock>>();
        await Task.WhenAll(set.Accounts.Select(sku => stock.Send(new Put(sku, 1))));
        var (export, fix) = (Path.Combine(set.Shop.Folder, "export.db"), Path.Combine(set.Shop.Folder, "fix.jsonl"));
        await set.Online(0, "backup", set.Backup);
        await set.Online(0, "export", "--output", export);
        var lines = QueryOfTheManual(export);

        var routed = $"\"routingKey\":\"{set.Accounts[0]}\",";
        await File.WriteAllLinesAsync(fix, lines.Select(line => line.Insert(1, routed)));
        Assert.Contains("belongs to shard 1, and not to shard 2", (await Through(0)).Error);
        await File.WriteAllLinesAsync(fix, lines.Select(line => line.Replace("\"shard\":2", "\"shard\":1")));
        Assert.Contains("another group or shard", (await Through(0)).Error);
        await File.WriteAllLinesAsync(fix, lines);
        foreach (var host in set.Running)
            Assert.Contains(host == 0 ? "2 lines: 2 applied" : "2 applied earlier", (await Through(host)).Output);
        foreach (var sku in set.Accounts)
            Assert.Equal(10, await stock.Read(new FreeOf(sku)));
        await set.Online(0, "restore", set.Backup, "--group", "bank-2", "--yes");
        await set.Settled();
        Assert.Contains("line 2: it is for the history", (await Through(0)).Error);

        Task<CliRun> Through(int host) => CliRun.RunPatiently(
            "correct", fix, "--reason", "r", "--group", "bank", "--nodes", set.Shop.Root(host), "--token", "admin");
    }

    private static Action<WebApplication> Allowing(string? policy) => app =>
    {
        var routes = app.MapRaft("/ops/raft", adminPolicy: "admins").RequireAuthorization("viewers");
        if (policy is not null)
            routes.AllowCorrections(policy);
    };

    private static async Task<ShopCluster> Start(Action<WebApplication> map)
    {
        var shop = new ShopCluster
        {
            HasNodes = false,
            Map = map,
            Groups = (services, section) => services.AddRaftGroup<Stock>("inventory", section),
            Services = services =>
                services.AddAuthorizationBuilder().AddPolicy("fixers", policy => policy.RequireRole("fixer")),
        };
        await shop.Start();
        await shop[0].GetRequiredService<IRaftClient<Stock>>().Send(new Put("tea", 7));
        return shop;
    }

    private static Task<CliRun> Raft(ShopCluster shop, params string[] arguments) =>
        CliRun.RunPatiently([.. arguments, "--nodes", shop.Root(), "--token", "admin"]);

    private static async Task<CliRun> Correct(ShopCluster shop, string text, string role = "admin")
    {
        var fix = Path.Combine(shop.Folder, "fix.jsonl");
        await File.WriteAllTextAsync(fix, text);
        return await CliRun.RunPatiently("correct", fix, "--reason", "r", "--nodes", shop.Root(), "--token", role);
    }

    private static List<string> QueryOfTheManual(string export)
    {
        var page = File.ReadAllText(Path.Combine(Repository.Root, "Raft.Actors", "docs", "corrections.md"));
        using var database = new SqliteConnection($"Data Source={export};Pooling=false");
        database.Open();
        using var query = new SqliteCommand(page.Split("```sql")[1].Split("```")[0], database);
        using var rows = query.ExecuteReader();
        return [.. rows.Cast<System.Data.IDataRecord>().Select(row => row.GetString(0)).Order(StringComparer.Ordinal)];
    }

    [RaftType("put")]
    private sealed record Put(string Sku, int Free) : IRaftCommand;

    [RaftType("free-of")]
    private sealed record FreeOf(string Sku) : IRaftQuery<int>;

    private sealed record Product(int Free);

    private sealed class Stock : RaftTableMachine
    {
        public Stock()
        {
            var products = Table<string, Product>("products");
            Command((Put put) => products.Set(put.Sku, new(put.Free)));
            Query((FreeOf query) => products[query.Sku].Free);
        }
    }
}
