using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>What a node concludes from the hashes of the members.</summary>
public sealed class DifferencesSpecs
{
    private readonly Differences _differences = new();
    private ClusterConfiguration _members = Voters(3);

    [Theory]
    [InlineData(3, "AAA", "")]
    [InlineData(3, "AAB", "n3 outvoted")]
    [InlineData(3, "AB", "n1 n2 undecided")]
    [InlineData(3, "ABC", "n1 n2 n3 undecided")]
    [InlineData(2, "AB", "n1 n2 undecided")]
    [InlineData(2, "ABB", "n1 n2 n3 undecided")]        // a learner does not break the tie
    [InlineData(1, "ABB", "n2 n3 outvoted")]
    [InlineData(4, "AABB", "n1 n2 n3 n4 undecided")]
    [InlineData(5, "ABACA", "n2 n4 outvoted")]
    public void Only_a_majority_of_the_voters_outvotes_a_member(int voters, string states, string expected)
    {
        _members = Voters(voters);

        States(7, states);

        Assert.Equal(expected, Verdict());
        Assert.Equal(expected.EndsWith("outvoted", StringComparison.Ordinal), _differences.Stopped.Any());
    }

    [Fact]
    public void Hashes_of_other_indexes_and_of_other_versions_are_not_compared()
    {
        Report(1, new Checkpoint(7, 1, 1));
        Report(2, new Checkpoint(8, 2, 2));
        Report(3, new Checkpoint(7, 3, 3), level: 5);

        Assert.Equal("", Verdict());
    }

    [Fact]
    public void A_difference_in_states_ends_at_a_later_index_and_not_by_a_late_report()
    {
        States(7, "AAB");
        States(6, "CCC");
        Assert.Equal("n3 outvoted", Verdict());

        States(8, "DDD");

        Assert.Equal("", Verdict());
        Assert.Empty(_differences.Stopped);
    }

    [Fact]
    public void A_difference_in_results_stays_until_the_member_starts_again()
    {
        Results(7, "AAB");
        Results(8, "CCC");
        Report(2, new Checkpoint(8, 'C', null), life: 2);
        Assert.Equal("n3 outvoted", Verdict());

        Report(3, new Checkpoint(8, 'C', null), life: 2);

        Assert.Equal("", Verdict());
    }

    [Fact]
    public void A_member_that_differs_outvotes_no_other()
    {
        Results(7, "AAB");

        Results(8, "CDC");

        Assert.Equal([Node(3)], _differences.Stopped);
        Assert.Equal("n1 n2 n3 undecided", Verdict());
    }

    [Fact]
    public void The_majority_changes_when_a_witness_restarts_with_the_state_of_the_minority()
    {
        States(7, "AAB");

        Report(2, new Checkpoint(7, null, 'B'), life: 2);

        Assert.Equal("n1 outvoted", Verdict());
    }

    [Fact]
    public void A_difference_ends_with_the_removal_of_its_member()
    {
        States(7, "AAB");

        _differences.KeepOnly(ClusterConfiguration.Of(_members.Members.Values.Take(2)), Node(1));

        Assert.Equal("", Verdict());
    }

    [Theory]
    [InlineData(3, "Aw Bw Bc", "n1 n2 n3 undecided")]
    [InlineData(3, "Aw Bo Bo", "n2 n3 outvoted")]
    [InlineData(5, "Aw Bw Bc Bw Bw", "n1 outvoted")]
    public void Only_witnesses_outvote_a_member(int voters, string members, string expected)
    {
        Standings(voters, members);

        Assert.Equal(expected, Verdict());
    }

    [Theory]
    [InlineData(3, "Ao Aw", true)]
    [InlineData(3, "Ao Ac Bw", false)]
    [InlineData(3, "Ao Ao Bw", false)]
    [InlineData(2, "Ao Bw", false)]
    [InlineData(1, "Ao Aw", false)]                     // the second one is a learner
    [InlineData(3, "Ac Aw", false)]
    [InlineData(3, "Ac Aw Ac", true)]
    [InlineData(5, "Ac Aw Aw Aw", true)]
    [InlineData(2, "Ac Ao", false)]
    public void A_member_becomes_a_witness_only_by_independent_agreement(int voters, string members, bool expected)
    {
        Standings(voters, members);

        Assert.Equal(expected, _differences.Judge(Node(1), _members).IsWitness);
    }

    /// <summary>Each word has the hash of a member, and whether it is a witness, a copy or outvoted.</summary>
    private void Standings(int voters, string members)
    {
        _members = Voters(voters);
        foreach (var (at, word) in members.Split(' ').Index())
        {
            var report = new HashReport(Node(at + 1), 1, 4, StopsServing: true, [new Checkpoint(7, null, word[0])]);
            _differences.Add(report with { DivergedAt = word[1] == 'o' ? 5 : 0, IsCopy = word[1] == 'c' }, _members);
        }
    }

    private static NodeId Node(int number) => new($"n{number}");

    private static ClusterConfiguration Voters(int count) => ClusterConfiguration.Create(
        Enumerable.Range(1, 5).Select(number => new Member(Node(number), $"n{number}:1")),
        Enumerable.Range(1, count).Select(Node));

    private void States(long index, string hashes)
    {
        for (var at = 0; at < hashes.Length; at++)
            Report(at + 1, new Checkpoint(index, null, hashes[at]));
    }

    private void Results(long index, string hashes)
    {
        for (var at = 0; at < hashes.Length; at++)
            Report(at + 1, new Checkpoint(index, hashes[at], null));
    }

    private void Report(int node, Checkpoint checkpoint, long life = 1, int level = 4) =>
        _differences.Add(new HashReport(Node(node), life, level, StopsServing: true, [checkpoint]), _members);

    private string Verdict() => _differences.SeenBy(Node(1)) is { } found
        ? $"{string.Join(' ', found.Nodes)} {(found.HasMajority ? "outvoted" : "undecided")}"
        : "";
}
