using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Autopilot;
using Raft.Actors.Configuration;
using Raft.Actors.Consensus;
using Shop;

namespace Raft.Specs.InProcess.Groups.Bootstrap;

/// <summary>Only a group on one computer bootstraps itself, unless an operator asks for it.</summary>
public sealed class FoundersRuleSpecs
{
    [Theory]
    [InlineData("auto", "127.0.0.1:2", nameof(Founders.All))]
    [InlineData("auto", "localhost:2", nameof(Founders.All))]
    [InlineData("auto", "[::1]:2", nameof(Founders.All))]
    [InlineData("auto", "10.0.0.2:1", nameof(Founders.None))]
    [InlineData("auto", "shop-1.shop:1", nameof(Founders.None))]
    [InlineData("all", "10.0.0.2:1", nameof(Founders.All))]
    [InlineData("none", "127.0.0.1:2", nameof(Founders.None))]
    [InlineData("majority", "127.0.0.1:2", nameof(Founders.Majority))]
    public void The_addresses_of_the_members_decide(string founders, string other, string rule) =>
        Assert.Equal(rule, $"{FoundersRule.Of(Node(founders, other), null, isSimulated: false)}");

    [Theory]
    [InlineData("127.0.0.1:1", 0, nameof(Founders.All))]
    [InlineData("10.0.0.1:1", 0, nameof(Founders.None))]
    [InlineData("127.0.0.1:1", 3, nameof(Founders.None))]
    public void Under_autopilot_the_founder_decides_and_a_placed_set_always_waits(
        string founder, int replicas, string rule)
    {
        var node = Node("auto", "127.0.0.1:2");
        node = node with { Shard = new("bank", 0, 2), Settings = node.Settings with { Replicas = replicas } };

        Assert.Equal(rule, $"{FoundersRule.Of(node, new AutopilotSettings { Founder = founder }, isSimulated: false)}");
    }

    [Fact]
    public void A_majority_of_servers_is_refused() => Assert.Contains(
        "raft bootstrap",
        Assert.Throws<RaftConfigException>(() => FoundersRule.Of(Node("majority", "10.0.0.2:1"), null, false)).Message);

    private static NodeRecipe Node(string founders, string other)
    {
        var config = ConfigurationFactory
            .ParseString($$"""raft { node = a, founders = {{founders}}, members { a = "127.0.0.1:1", b = "{{other}}" } }""")
            .WithFallback(RaftSettings.DefaultConfig());
        return new("bank", RaftSettings.Create(config.GetConfig("raft")), () => new Bank());
    }
}
