using System.Text.Json.Nodes;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>The lists that show what a group holds, and the orders for an effect.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ContentsSpecs
{
    private const string Failure = "It was not sent (IOException: the carrier <b>is closed</b>)";

    [Fact]
    public async Task The_state_is_a_tree_whose_collections_come_in_parts()
    {
        var many = SpecRun.Size(5000, 1_000_000);
        await using var shop = await new ShopCluster().Start();
        await shop.Orders().Send(new PlaceOrder("a/b~c", 3));
        await shop.Orders().Send(new PlaceMany(many));

        var top = await shop.Json("/v1/state");
        var end = await shop.Json($"/v1/state?path=/Numbered&from={many - 3}&count=2");

        Assert.Equal(["Shop ", "ById 1", $"Numbered {many}"], Rows(top, "key", "items"));
        Assert.Equal("a/b~c → {Seats: 3, Notes: [\"paid\"]}", Rows(top, "preview")[1]);
        Assert.Matches(@"(?s)^0 → 0\n1 → -1\n.{200,240}\n…$", Rows(top, "preview")[2]);
        Assert.InRange(top.ToJsonString().Length, 500, 5000);
        Assert.Equal([$"{many - 3} {3 - many}", $"{many - 2} {2 - many}"], Rows(end, "key", "json"));
        Assert.Equal((many - 1, many), ((int)end["next"]!, (int)end["total"]!));
        Assert.Equal(
            ["Seats 3", "Notes [\"paid\"]"], Rows(await shop.Json("/v1/state?path=/ById/a~1b~0c"), "key", "json"));
        Assert.Equal([$"{1 - many}"], Rows(await shop.Json($"/v1/state?path=/Numbered/{many - 1}"), "json"));
        Assert.Equal(404, (int)(await shop.Json("/v1/state?path=/ById/nobody"))["status"]!);
        Assert.Equal(404, (int)(await shop.Json("/v1/journal/ids"))["status"]!);
    }

    [Fact]
    public async Task Through_a_follower_an_operator_sees_why_an_effect_is_stuck_and_retries_it_or_gives_it_up()
    {
        await using var shop = await new ShopCluster(3).Start();
        await shop.Orders().Send(new PlaceOrder("ana", 1, Ships: true));
        await shop.Orders().Send(new PlaceOrder("bob", 1, Ships: true));
        var node = shop.Follower();

        var stuck = await Wait.For(
            "both have failed", () => shop.Json("/v1/effects", node),
            list => Rows(list, "lastError").Count(error => error.EndsWith(Failure)) == 2);
        var overview = await Wait.For(
            "the overview has it", () => shop.Overview(node),
            groups => Rows(groups, "health") is ["degraded"] && Rows(groups, "problem")[0].Contains(Failure));
        var (ids, timers) = (Rows(stuck, "id"), await shop.Json("/v1/timers", node));
        await shop.Json($"/v1/effects/{ids[1]}", node, "DELETE");
        await Wait.For(
            "no attempt runs", () => shop.Json($"/v1/effects/{ids[0]}/retry", node, "POST"),
            answer => (int?)answer["status"] != 409);
        var log = (await shop.Raft(node, "log")).Output;
        shop.Carrier.IsOpen = true;
        await Wait.For("none is left", () => shop.Json("/v1/effects", node), list => (int?)list["total"] == 0);

        Assert.Equal(["ship {\"Id\":\"ana\"}", "ship {\"Id\":\"bob\"}"], Rows(stuck, "type", "json"));
        Assert.Equal(["follower"], Rows(overview, "role"));
        Assert.Equal(["remind ana", "remind bob"], Rows(timers, "name"));
        Assert.InRange((long)timers["items"]![0]!["dueInMs"]! / 60_000, 290, 300);
        Assert.Contains($"the admin gives up the effect {ids[1]}", log, StringComparison.Ordinal);
        Assert.Contains($"the admin retries the effect {ids[0]}", log, StringComparison.Ordinal);
        Assert.Equal(["ana"], shop.Carrier.Shipped.Distinct());
        Assert.Equal(404, (int)(await shop.Json($"/v1/effects/{ids[1]}", node, "DELETE"))["status"]!);
    }

    [Fact]
    public async Task Through_a_follower_an_operator_counts_the_failing_effects_and_gives_up_several()
    {
        await using var shop = await new ShopCluster(3).Start();
        foreach (var name in (string[])["ana", "bob", "eve"])
            await shop.Orders().Send(new PlaceOrder(name, 1, Ships: true));
        var node = shop.Follower();

        var activity = await Wait.For(
            "all have failed, and the follower has them", () => shop.Json("/v1/activity", node),
            now => (int?)now["failingEffects"] == 3 && (int?)now["effects"] == 3);
        var part = await Wait.For(
            "they pause", () => shop.Json("/v1/effects?failing=true&from=1", node),
            list => Rows(list, "nextAttemptInMs") is [not ("" or "0"), not ("" or "0")]);
        var ids = Rows(part, "id");
        var results = await GiveUp($$"""{"ids":["{{ids[0]}}","orders-1-9","{{ids[1]}}","{{ids[0]}}"]}""");

        Assert.Equal((3, 3), ((int)activity["timers"]!, (int)activity["effects"]!));
        Assert.InRange((int)activity["leader"]!["commands"]!, 3, 6);
        Assert.InRange((double)activity["leader"]!["commandMs"]!, 0.01, Wait.Limit.TotalMilliseconds);
        Assert.Equal(["{\"Id\":\"bob\"}", "{\"Id\":\"eve\"}"], Rows(part, "json"));
        Assert.Equal([$"{ids[0]} 200", "orders-1-9 404", $"{ids[1]} 200"], Rows(results, "id", "status"));
        Assert.Equal(["{\"Id\":\"ana\"}"], Rows(await shop.Json("/v1/effects", node), "json"));
        await Wait.For("one fails", () => shop.Json("/v1/activity", node), now => (int?)now["failingEffects"] == 1);
        foreach (var wrong in (string[])["{}", "[]", """{"ids":[]}""", """{"ids":[null]}""", """{"ids":[1]}"""])
            Assert.Equal(400, (int?)(await GiveUp(wrong))["status"]);

        async Task<JsonNode> GiveUp(string json)
        {
            using var answer = await shop.Post("/groups/orders/v1/effects/give-up?timeout=60s", json, node);
            return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
        }
    }

    [Fact]
    public async Task The_latest_commands_come_first_and_each_can_be_read_whole()
    {
        await using var shop = await new ShopCluster().Start();
        var ids = "abcd".Select(letter => new string(letter, 400_000)).ToList();
        foreach (var id in ids)
            await shop.Orders().Send(new PlaceOrder(id, 1));

        // The node appends entries of its own soon after its start, so they can come between the orders or after them.
        var all = await shop.Json("/v1/commands");
        var orders = Rows(all, "index").Zip(Rows(all, "text"), (index, text) => (Index: index, Text: text))
            .Where(entry => entry.Text.StartsWith("order ", StringComparison.Ordinal)).ToList();
        var latest = await shop.Json($"/v1/commands?count=2&from={orders[0].Index}");
        var earlier = await shop.Json($"/v1/commands?from={latest["next"]}");
        var whole = await shop.Json($"/v1/commands/{orders[0].Index}");

        Assert.Equal("dcba", string.Concat(orders.Select(order => order.Text[100])));
        Assert.InRange(all.ToJsonString().Length, 8000, 12_000);
        Assert.Equal(2, latest["items"]!.AsArray().Count);
        Assert.Equal(
            Rows(all, "index").SkipWhile(index => index != orders[0].Index),
            Rows(latest, "index").Concat(Rows(earlier, "index")));
        Assert.Equal("1", Rows(earlier, "index")[^1]);
        Assert.Equal($$"""order {"Id":"{{ids[3]}}","Seats":1,"Ships":false}""", (string?)whole["text"]);
        foreach (var wrong in (string[])["0", "999", "-1", "x"])
            Assert.Equal(404, (int?)(await shop.Json($"/v1/commands/{wrong}"))["status"]);
    }

    [Fact]
    public async Task A_retry_is_refused_while_an_attempt_runs()
    {
        await using var shop = await new ShopCluster().Start();
        shop.Carrier.Hangs = true;
        await shop.Orders().Send(new PlaceOrder("ana", 1, Ships: true));
        var effects = await Wait.For(
            "it runs", () => shop.Json("/v1/effects"), list => Rows(list, "running") is ["true"]);

        var answer = await shop.Json($"/v1/effects/{Rows(effects, "id")[0]}/retry", method: "POST");

        Assert.Equal(409, (int?)answer["status"]);
        Assert.Contains("is running", $"{answer["detail"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_journal_shows_its_largest_ids_and_their_events_and_snapshots()
    {
        await using var shop = await new ShopCluster { IsJournal = true }.Start();
        string[] few = ["one", "two", "three"], many = [.. Enumerable.Range(1, 12_000).Select(n => $"e{n}")];
        await shop.Persist("a small", [few]);
        await shop.Persist("busy", [many]);
        await shop.Persist("only/snapshot", new string('x', 5000));
        await shop.Persist("zoe", few, "her state");

        var events = await shop.Json("/v1/journal/events?id=a%20small&count=2");

        Assert.Equal(
            ["busy 12000 0", "only/snapshot 0 1", "zoe 3 1", "a small 3 0"],
            Rows(await shop.Json("/v1/journal/ids"), "id", "events", "snapshots"));
        Assert.Equal(["1", "2"], Rows(events, "sequenceNr"));
        Assert.Contains("two", Rows(events, "text")[1], StringComparison.Ordinal);
        Assert.Equal(
            ["3"], Rows(await shop.Json($"/v1/journal/events?id=a%20small&from={events["next"]}"), "sequenceNr"));
        Assert.Matches(
            "^3 .*her state", Rows(await shop.Json("/v1/journal/snapshots?id=zoe"), "sequenceNr", "text")[0]);
        Assert.Matches("save snapshot 3 of zoe", (await shop.Raft(0, "log", "--count", "5")).Output);
    }

    [Theory]
    [InlineData("/v1/groups")]
    [InlineData("/groups/orders/v1/status")]
    public async Task A_process_without_a_node_tells_a_client_to_try_another_one(string path)
    {
        await using var shop = new ShopCluster { HasNodes = false };
        await shop.Start(0);

        using var answer = await shop.Send("GET", path);

        Assert.Equal((503, TimeSpan.Zero), ((int)answer.StatusCode, answer.Headers.RetryAfter?.Delta));
        Assert.Contains("has no node", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    private static List<string> Rows(JsonNode list, params string[] fields) =>
        [.. (list["items"]?.AsArray() ?? []).Select(item => string.Join(' ', fields.Select(field => item![field])))];
}
