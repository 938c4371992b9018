using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>The routes and commands for the unhandled failures and the stored time of a RaftMachine.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class AdminRequestSpecs
{
    [Fact]
    public async Task The_command_lists_an_effect_that_was_given_up_and_dismisses_it()
    {
        await using var shop = await new ShopCluster().Start();
        await shop.Orders().Send(new PlaceOrder("ana", 1, Ships: true));
        var id = $"{(await shop.Json("/v1/effects"))["items"]![0]!["id"]}";
        await shop.Json($"/v1/effects/{id}", method: "DELETE");

        var listed = (await shop.Json("/v1/failures"))["items"]![0]!;
        var dismissed = await shop.Raft(0, "failures", "--dismiss");

        Assert.Equal(("givenUp", id, "ship"), ($"{listed["kind"]}", $"{listed["name"]}", $"{listed["type"]}"));
        Assert.Matches($@"^The effect 'ship' {id} .*: the admin has given it up\s+1 dismissed", dismissed.Output);
        Assert.StartsWith("no unhandled failures", (await shop.Raft(0, "failures")).Output);
        Assert.Contains("the admin dismisses the failures", (await shop.Raft(0, "log")).Output);
        Assert.Equal(400, (int?)(await shop.Json("/v1/failures?upTo=x", method: "DELETE"))["status"]);
    }

    [Fact]
    public async Task The_command_shows_and_resets_the_stored_time_and_is_not_for_the_store()
    {
        await using var shop = await new ShopCluster().Start();

        Assert.StartsWith("no command has read the time", (await shop.Raft(0, "clock")).Output);
        Assert.StartsWith("the stored time was not ahead", (await shop.Raft(0, "clock", "--reset")).Output);
        Assert.Matches(@"^the stored time is \d{4}-.*Z\s+the clock of n0 shows", (await shop.Raft(0, "clock")).Output);
        Assert.Contains("the admin resets the stored time", (await shop.Raft(0, "log")).Output);
        Assert.Equal(2, (await CliRun.Run("clock", "--nodes", $"127.0.0.1:{FreePort.Next()}")).Code);
    }
}
