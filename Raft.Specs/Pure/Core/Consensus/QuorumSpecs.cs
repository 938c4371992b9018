using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Compares the majorities with a simple count, over random configurations. Half of them are joint.</summary>
public sealed class QuorumSpecs
{
    private const int Cases = 3000;

    private static readonly NodeId[] Nodes = [.. Enumerable.Range(1, 9).Select(i => new NodeId($"n{i}"))];

    [Fact]
    public void Reached_is_the_highest_index_that_a_majority_of_each_configuration_has()
    {
        var random = new Random(1);
        for (var i = 0; i < Cases; i++)
        {
            var configuration = Draw(random);
            var held = Nodes.ToDictionary(n => n, _ => (long)random.Next(6));

            var expected = Enumerable.Range(0, 6).Last(n => IsMajority(configuration, v => held[v] >= n));

            Assert.Equal(expected, Quorum.Reached(configuration, v => held[v]));
        }
    }

    [Fact]
    public void An_election_is_won_or_lost_when_the_missing_votes_cannot_change_it()
    {
        var random = new Random(2);
        for (var i = 0; i < Cases; i++)
        {
            var configuration = Draw(random);
            var votes = Nodes.ToDictionary(
                n => n, _ => random.Next(3) switch { 0 => true, 1 => false, _ => (bool?)null });

            var atWorst = IsMajority(configuration, v => votes[v] ?? false);
            var atBest = IsMajority(configuration, v => votes[v] ?? true);
            var expected = atWorst ? VoteResult.Won : atBest ? VoteResult.Pending : VoteResult.Lost;

            Assert.Equal(expected, Quorum.Count(configuration, v => votes[v]));
        }
    }

    [Fact]
    public void Without_voters_there_is_no_quorum()
    {
        Assert.Equal(0, Quorum.Reached(ClusterConfiguration.Empty, _ => 9));
        Assert.Equal(VoteResult.Lost, Quorum.Count(ClusterConfiguration.Empty, _ => true));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 2)]
    [InlineData(4, 3)]
    [InlineData(5, 3)]
    [InlineData(6, 4)]
    public void Half_of_an_even_cluster_is_no_majority(int voters, int needed)
    {
        var configuration = Voters(voters);
        for (var have = 0; have <= voters; have++)
        {
            var reached = Quorum.Reached(configuration, v => int.Parse(v.Value[1..], null) <= have ? 7 : 0);
            Assert.Equal(have >= needed ? 7 : 0, reached);
        }
    }

    [Fact]
    public void A_joint_configuration_needs_both_majorities_for_an_entry()
    {
        var members = Voters(6).Members.Values.ToList();
        var joint = ClusterConfiguration.Create(
            members, [.. members.Take(3).Select(m => m.Node)], [.. members.Skip(3).Select(m => m.Node)]);

        Assert.Equal(0, Reached("n1", "n2", "n3", "n4"));
        Assert.Equal(0, Reached("n1", "n4", "n5", "n6"));
        Assert.Equal(9, Reached("n1", "n2", "n4", "n5"));

        long Reached(params string[] holders) => Quorum.Reached(joint, v => holders.Contains(v.Value) ? 9 : 0);
    }

    [Theory]
    [InlineData("n1 n2", "", VoteResult.Pending)]      // all of the new majority, none of the old one
    [InlineData("n4 n5", "", VoteResult.Pending)]
    [InlineData("n1 n2 n4 n5", "", VoteResult.Won)]
    [InlineData("n1 n2 n3", "n4 n5", VoteResult.Lost)] // no candidate wins without the old majority
    internal void While_joint_a_candidate_needs_both_majorities(string yes, string no, VoteResult result)
    {
        var members = Voters(6).Members.Values.ToList();
        var joint = ClusterConfiguration.Create(
            members, [.. members.Take(3).Select(m => m.Node)], [.. members.Skip(3).Select(m => m.Node)]);

        Assert.Equal(
            result, Quorum.Count(joint, v => yes.Contains(v.Value) ? true : no.Contains(v.Value) ? false : null));
    }

    private static bool IsMajority(ClusterConfiguration configuration, Func<NodeId, bool> says) =>
        configuration.Voters.Count(says) * 2 > configuration.Voters.Count
        && (!configuration.IsJoint || configuration.Outgoing.Count(says) * 2 > configuration.Outgoing.Count);

    private static ClusterConfiguration Draw(Random random)
    {
        var members = Nodes.Select(n => new Member(n, "host:1"));
        return ClusterConfiguration.Create(members, Some(), random.Next(2) == 0 ? null : Some());

        IEnumerable<NodeId> Some() => Nodes.OrderBy(_ => random.Next()).Take(1 + random.Next(5)).ToList();
    }
}
