using Raft.Actors.Machines;
using static Raft.Actors.Machines.CorrectionOutcome;

namespace Raft.Specs.Pure.Tables.Corrections;

/// <summary>Corrections keep references and the indexes of collections.</summary>
public sealed class CorrectedReferenceSpecs : CorrectionBench
{
    private const string Root = "{'Parent':null}", Child = "{'Parent':1}";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_line_leaves_no_orphan_and_never_cascades_and_a_dry_run_knows_its_earlier_lines(bool isDry)
    {
        Deploy<Node>();

        var answers = Run(
            isDry, Line(Row(9, null, Child)), Line(Row(2, null, Child), Row(1, null, Root)), Line(Row(3, null, Child)),
            Line(Row(2, Child, null)), Line(Row(1, Root, null)));

        Assert.Equal(
            [CorrectionOutcome.Conflict, Applied, Applied, Applied, CorrectionOutcome.Conflict],
            answers.Select(answer => answer.Outcome));
        Assert.EndsWith("because items 3 refers to it", answers[^1].Detail);
    }

    [Fact]
    public void Two_rows_swap_a_unique_item_and_keep_their_others()
    {
        var users = Deploy<User>();
        Load(users, 2, key => new([$"own{key}", $"{key}"]));

        Assert.Equal([Applied], Correct(Line(Row(1, Of(1, 1), Of(1, 2)), Row(2, Of(2, 2), Of(2, 1)))));

        string[] names = ["1", "2", "own1", "own2"];
        Assert.Equal([2, 1, 1, 2], names.SelectMany(name => Keys(() => users.Seek(one => one.Names).At(name))));

        static string Of(int own, int other) => $"{{'Names':['own{own}','{other}']}}";
    }

    private sealed record Node([RaftReferences("items", OnDelete = OnDelete.Cascade)] int? Parent);

    private sealed record User([RaftIndex(Unique = true)] RaftList<string> Names);
}
