using Raft.AspNetCore;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>The advice for a set, where it differs from that for a group.</summary>
public sealed class SetAdviceSpecs
{
    private static readonly ShardMemberBody A = new("a", "a:1", "voter", null, 9);
    private static readonly ShardMemberBody B = new("b", "b:1", "voter", null, 9);

    [Fact]
    public void A_host_that_answers_for_another_shard_is_not_given_up()
    {
        var silent = new GroupProblemBody("member-silent", "warning", "b", "Silent.", "Start it.", "raft remove b");

        var problem = ProblemOf([A, B with { AppliedIndex = null }], silent);

        Assert.Null(problem.Command);
        Assert.Contains("raft restore FILE --group bank-2", problem.Remedy);
    }

    [Theory]
    [InlineData(true, "raft add b b:1 --replace b --group bank")]
    [InlineData(false, "raft add b b:1 --group bank")]
    public void A_host_with_another_history_in_one_shard_joins_all_shards_again(bool isMember, string command)
    {
        var stranger = new GroupProblemBody(
            "other-history", "critical", "b", "Ignored.", "Empty it.", isMember ? "raft add b --group bank-2" : null);

        var problem = ProblemOf(isMember ? [A, B] : [A], stranger);

        Assert.Equal(command, problem.Command);
        Assert.Contains("whole folder", problem.Remedy);
    }

    [Fact]
    public void A_shard_that_a_replaced_disk_misses_is_named_with_its_cure() => Assert.Contains(
        "b is no member of bank-2. If it belongs there",
        SetSummary.Of(
            "bank", "b", new("b", "b:1", Replaces: "b"),
            [new("bank-1", ShardChangeBody.Done), new("bank-2", ShardChangeBody.Skipped)]).Summary);

    [Fact]
    public void Shards_that_lack_a_third_voter_are_named_if_the_others_have_one()
    {
        var bare = new ShardBody("bank-1", "a", 1, 9, [A, B], []);
        var whole = new ShardBody("bank-2", "a", 1, 9, [A, B, A with { Node = "c" }], []);

        Assert.Contains("one failure stops bank-1:", SetSummary.Of(new("bank", 2), [bare, whole]).Summary);
        Assert.EndsWith("none has a problem", SetSummary.Of(new("bank", 1), [bare]).Summary);
    }

    private static SetProblemBody ProblemOf(ShardMemberBody[] members, GroupProblemBody problem)
    {
        ShardBody[] shards = [new("bank-1", "a", 1, 9, [A, B], []), new("bank-2", "a", 1, 9, members, [problem])];
        return Assert.Single(SetSummary.Of(new("bank", 2), shards).Problems);
    }
}
