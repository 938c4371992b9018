using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary><c>raft.members</c> of n1, beside the members that it has stored.</summary>
public sealed class MemberListSpecs
{
    [Theory]
    [InlineData("1 2 3", "1 2 3", "")]
    [InlineData("1 2 3", "", "")]
    [InlineData("", "1 2 3", "")]
    [InlineData("1", "1 2 3", "join = on")]
    [InlineData("1 2", "2", "join = on")]
    [InlineData("1", "1 2 3", "autopilot.enabled = on")]
    [InlineData("1 4", "1 2 3", "autopilot.enabled = on, join = on")]
    public void A_harmless_list_gets_no_warning(string listed, string stored, string more) =>
        Assert.Null(Warning(listed, stored, more));

    [Theory]
    [InlineData("1 2 3", "1", "", "Not in the cluster: n2, n3.", "raft add n2 host:2")]
    [InlineData("1 2 3", "1 2", "join = on", "Not in the cluster: n3.", "correct raft.members")]
    [InlineData("1", "1 2 3", "founders = all", "Not in the setting: n2, n3.", "set raft.founders = none")]
    [InlineData("1 2", "1 2", "members.n2 = \"new:2\"", "another address: n2 at host:2.", "raft add n2 new:2")]
    public void A_difference_is_named_with_its_remedy(
        string listed, string stored, string more, string difference, string remedy) =>
        Assert.All(
            [difference, remedy],
            text => Assert.Contains(text, Warning(listed, stored, more), StringComparison.Ordinal));

    private static string? Warning(string listed, string stored, string more)
    {
        var members = string.Concat(Members(listed).Select(one => $"members.{one.Node} = \"{one.Address}\"\n"));
        var config = ConfigurationFactory.ParseString($"raft {{ node = n1\n{members}{more} }}")
            .WithFallback(RaftSettings.DefaultConfig());
        return MemberListCheck.Warning(
            RaftSettings.Create(config.GetConfig("raft")),
            stored.Length == 0 ? ClusterConfiguration.Empty : ClusterConfiguration.Of(Members(stored)));
    }

    private static List<Member> Members(string numbers) =>
        [.. numbers.Where(char.IsDigit).Select(n => new Member(new NodeId($"n{n}"), $"host:{n}"))];
}
