using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Consensus;

public sealed class PreferredLeaderSpecs
{
    [Theory]
    [InlineData("a", "ab", 'b')]
    [InlineData("abd", "abcd", 'c')]
    [InlineData("abcde", "abde", 'c')]
    public void After_a_change_each_shard_prefers_the_leader_that_a_founding_would(string from, string to, char host)
    {
        for (var shard = 0; shard < 20; shard++)
        {
            var before = Of(from).PreferLeader(shard).Members;
            var now = ClusterConfiguration.Of(
                Of(to).Members.Select(one => before.GetValueOrDefault(one.Key, one.Value)));

            Assert.True(PreferredLeader.FollowsTurns(now, shard, new NodeId($"{host}")));
            if (PreferredLeader.Change(now, PreferredLeader.ByTurn(now.Voters, shard)) is { } change)
                now = ClusterConfiguration.Of(change.Members);

            Assert.Equal(Of(to).PreferLeader(shard), now);
        }
    }

    [Theory]
    [InlineData(new[] { 1, 2, 1 })]
    [InlineData(new[] { 5, 1, 1 })]
    [InlineData(new[] { 2, 1, 0 })]
    public void Other_priorities_are_those_of_a_user(int[] priorities) => Assert.False(PreferredLeader.FollowsTurns(
        ClusterConfiguration.Of(Of("abc").Members.Values.Select((one, i) => one with { Priority = priorities[i] })),
        shard: 0, new NodeId("d")));

    private static ClusterConfiguration Of(string names) =>
        ClusterConfiguration.Of(names.Select(name => new Member(new NodeId($"{name}"), $"{name}:1")));
}
