using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Protocol;

public sealed class MemberRulesSpecs
{
    [Theory]
    [InlineData("node-1:4001", true)]
    [InlineData("[::1]:4001", true)]
    [InlineData("akka.tcp://raft@10.0.0.1:4001", true)]
    [InlineData("akka.tcp://10.0.0.1:4001", false)]
    [InlineData("akka.tcp://raft@10.0.0.1", false)]
    [InlineData("://raft@10.0.0.1:4001", false)]
    [InlineData("10.0.0.1", false)]
    [InlineData("not an address:4001", false)]
    [InlineData("node-1:0", false)]
    [InlineData("node-1:99999", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void An_address_has_a_host_and_a_port(string? text, bool isValid) =>
        Assert.Equal(isValid, MemberRules.IsAddress(text));

    [Theory]
    [InlineData(MemberRules.MaxMembers, null)]
    [InlineData(MemberRules.MaxMembers + 1, "there are 101 members, and the limit is 100")]
    public void A_configuration_has_a_limited_size(int members, string? problem) => Assert.Equal(
        problem,
        MemberRules.FindProblem(
            [.. Enumerable.Range(1, members).Select(i => new Member(new NodeId($"n{i}"), $"host{i}:1"))]));
}
