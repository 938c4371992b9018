using Raft.Actors.Machines;
using static Raft.Actors.Machines.CorrectionOutcome;

namespace Raft.Specs.Pure.Tables.Corrections;

/// <summary>What lines do to rows, alone, in chains, and when they are run again.</summary>
public sealed class CorrectionSpecs : CorrectionBench
{
    private readonly RaftTable<int, User> _users;

    public CorrectionSpecs() => Load(_users = Deploy<User>(), 3, key => new($"m{key}", key));

    [Fact]
    public void A_line_inserts_changes_and_deletes_rows_with_their_indexes()
    {
        Assert.Equal(
            [Applied], Correct(Line(Row(1, U(1, 1), U(1, 9)), Row(2, U(2, 2), null), Row(4, null, U(2, 0)))));

        Assert.Equal([4, 3, 1], Keys(() => _users.Seek(user => user.Age)));
        Assert.Equal([4], Keys(() => _users.Seek(user => user.Mail).At("m2")));
        Assert.Equal((3, new User("m1", 9)), Read(() => (_users.Count, _users[1])));
    }

    [Fact]
    public void The_result_names_the_user_and_the_reason()
    {
        var result = TableResult.Read(Append(OrderOf(Line(Row(1, U(1, 1), null)))).Payload, Index - 1);

        Assert.Equal("correction by ana: ticket 7", TypedBytes.NameIn(result.Cause.Command));
    }

    [Fact]
    public void One_conflict_leaves_the_whole_line_out()
    {
        var first = Row(1, U(1, 1), U(1, 9));

        Assert.Equal(
            "items 2 has other values than 'before': $.Age is 2, and not 5",
            Conflict(Line(first, Row(2, U(2, 5), U(2, 9)))));
        Assert.Equal("items 2 exists already", Conflict(Line(first, Row(2, null, U(7, 7)))));
        Assert.Contains("2 has the same values as 3", Conflict(Line(first, Row(2, U(2, 2), U(3, 2)))));
        Assert.Contains("5 has the same values as 4", Conflict(Line(Row(4, null, U(7, 0)), Row(5, null, U(7, 0)))));
    }

    [Fact]
    public void A_missing_row_does_not_count_as_deleted_because_its_key_or_shard_may_be_wrong() =>
        Assert.Equal("items 9 does not exist", Conflict(Line(Row(9, U(1, 1), null))));

    [Fact]
    public void The_rows_of_a_line_can_swap_their_unique_values()
    {
        Assert.Equal([Applied], Correct(Line(Row(1, U(1, 1), U(2, 1)), Row(2, U(2, 2), U(1, 2)))));

        Assert.Equal([2, 1, 3], Keys(() => _users.Seek(user => user.Mail)));
    }

    [Fact]
    public void A_chain_is_applied_once_also_if_it_returns_to_its_beginning()
    {
        string[] lines = [Age(1, 2), Age(2, 1), Age(1, 2), Age(2, 3)];

        Assert.Equal([Applied, Applied, Applied, Applied], Correct(lines));
        Assert.Equal(3, Read(() => _users[1].Age));
        Do(() => _users.Set(1, new("m1", 1)));
        var again = Answers(lines);

        Assert.All(again, answer => Assert.Equal(AppliedEarlier, answer.Outcome));
        Assert.Contains("change its \"note\"", again[0].Detail);
        Assert.Equal(1, Read(() => _users[1].Age));
    }

    [Fact]
    public void A_line_of_an_earlier_file_applies_again_after_another_line_with_its_row()
    {
        Correct(Age(1, 2));

        Assert.Equal([Applied, Applied], Correct(Age(2, 1), Age(1, 2)));
        Assert.Equal(2, Read(() => _users[1].Age));
    }

    [Fact]
    public void An_edited_file_applies_only_its_new_lines()
    {
        Correct(Age(1, 2), Age(2, 1));

        var reformatted = LineWith("", Row(1, "{ 'Age': 1, 'Mail': '\\u006d1' }", U(1, 2)));
        var repeated = LineWith("'note':'again',", Row(1, U(1, 1), U(1, 2)));

        Assert.Equal([AppliedEarlier, AppliedEarlier, Applied], Correct(reformatted, Age(2, 1), repeated));
    }

    [Fact]
    public void A_line_is_skipped_if_an_earlier_one_with_its_row_was_not_applied()
    {
        var answers = Answers(Line(Row(1, U(1, 1), U(1, 2)), Row(2, null, U(7, 7))), Age(1, 5));

        Assert.Equal([CorrectionOutcome.Conflict, Skipped], answers.Select(answer => answer.Outcome));
        Assert.StartsWith("it builds on line 1, which has items 1 too", answers[1].Detail);
    }

    [Fact]
    public void No_chain_continues_over_a_value_that_someone_else_has_written() =>
        Assert.Equal([NotNeeded, Skipped], Correct(Age(7, 1), Age(1, 5)));

    [Fact]
    public void A_line_without_a_changed_value_says_so_and_stays_done()
    {
        Assert.Equal([NoChange, Applied], Correct(Age(1, 1), Age(1, 2)));
        Assert.Equal([AppliedEarlier, AppliedEarlier], Correct(Age(1, 1), Age(1, 2)));
    }

    [Fact]
    public void Receipts_are_removed_after_their_time()
    {
        Correct(Age(1, 2));
        ClockMs += Corrector.ReceiptMs;
        FinishChores();
        Assert.Equal([AppliedEarlier], Correct(Age(1, 2)));

        ClockMs += 5000;
        Assert.True(Engine.HasChore(ClockMs));
        FinishChores();

        Assert.Equal([NotNeeded], Correct(Age(1, 2)));
    }

    [Fact]
    public void A_line_sees_the_uncommitted_commands_before_it()
    {
        Append(() => _users.Set(1, new("m1", 50)));
        Append(OrderOf(Age(1, 2)));
        ApplyNext();

        Assert.Contains("$.Age is 50", System.Text.Encoding.UTF8.GetString(ApplyNext().Span));
        Assert.Equal(50, Read(() => _users[1].Age));
    }

    [Fact]
    public void A_line_waits_for_room_unless_it_frees_some_and_keeps_to_the_size_of_a_command()
    {
        WhyFull = "the disks are full";
        Assert.Equal(WhyFull, Waits(() => Commit(OrderOf(Line(Row(4, null, U(4, 4)))))));
        Assert.Equal([Applied], Correct(Line(Row(3, U(3, 3), null))));

        (WhyFull, MaxCommandBytes) = (null, 2000);
        var many = Enumerable.Range(10, 50).Select(key => Row(key, null, U(key, key)));
        Assert.Contains("raft.max-command-size", Conflict(Line([.. many])));
    }

    [Fact]
    public void Many_lines_share_a_request_and_each_has_its_own_entry()
    {
        var lines = Enumerable.Range(1, 255).Select(age => Age(age, age + 1)).ToArray();

        Assert.All(Run(isDry: false, lines), answer => Assert.Equal(Applied, answer.Outcome));

        // 1, 2, 4 and so on up to 64 lines, and twice 64.
        Assert.Equal((9, 256), (Requests, Read(() => _users[1].Age)));
        Assert.Equal(255, Log.Count(entry => entry.Payload.Span.IndexOf("correction by ana"u8) >= 0));
    }

    [Fact]
    public void A_line_that_overtakes_another_does_not_run_before_it()
    {
        Reorder = Array.Reverse;
        string[] lines = [Age(1, 2), Line(Row(2, U(2, 2), null)), Line(Row(4, null, U(2, 4)))];

        Assert.Equal([Applied, Applied, Applied], Correct(lines));
    }

    /// <summary>The model is a dictionary. Few keys and values give many chains, conflicts and duplicates.</summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Random_files_agree_with_a_model_and_their_dry_runs_also_if_answers_are_lost_and_lines_overtake()
    {
        var outcomes = new HashSet<CorrectionOutcome>();
        for (var seed = 1; seed <= 150; seed++)
        {
            var (random, model) = (new Random(seed), Stored());
            var (lines, expected, blocked) = (new List<string>(), new List<bool>(), new HashSet<int>());
            for (var left = random.Next(1, 12); left > 0; left--)
            {
                var rows = Enumerable.Range(0, random.Next(1, 4)).Select(_ => random.Next(8)).Distinct().Select(key =>
                    (Key: key, Before: random.Next(12) == 0 ? Any() : model.GetValueOrDefault(key), After: Any()))
                    .ToList();
                lines.Add(LineWith(
                    $"'history':'h1','note':'{seed}',",
                    [.. rows.Select(row => Row(row.Key, JsonOf(row.Before), JsonOf(row.After)))]));
                var next = model.Where(old => !rows.Exists(row => row.Key == old.Key)).ToDictionary();
                rows.FindAll(row => row.After is not null).ForEach(row => next[row.Key] = row.After!);
                expected.Add(next.Values.DistinctBy(user => user.Mail).Count() == next.Count
                    && rows.TrueForAll(row => row.Before == model.GetValueOrDefault(row.Key))
                    && !blocked.Overlaps(rows.Select(row => row.Key)));
                model = expected[^1] ? next : model;
                blocked.UnionWith(expected[^1] ? [] : rows.Select(row => row.Key));
            }

            var foreseen = Run(isDry: true, [.. lines]);
            LosesAnswer = () => random.Next(4) == 0;
            Reorder = places => random.Shuffle(places.AsSpan(random.Next(places.Length)));
            var answers = Run(isDry: false, [.. lines]);

            outcomes.UnionWith(answers.Select(answer => answer.Outcome));
            Assert.True(expected.SequenceEqual(foreseen.Select(one => one.IsDone)), $"the dry run of seed {seed}");
            Assert.True(expected.SequenceEqual(answers.Select(one => one.IsDone)), $"the run of seed {seed}");
            Assert.Equal(model, Stored());
            Assert.Equal(
                model.OrderBy(one => one.Value.Mail, StringComparer.Ordinal).Select(one => one.Key),
                Keys(() => _users.Seek(user => user.Mail)));
            var done = lines.Where((_, at) => expected[at]).ToArray();
            Assert.All(done.Length > 0 ? Correct(done) : [], outcome => Assert.Equal(AppliedEarlier, outcome));

            User? Any() => random.Next(4) == 0 ? null : new($"m{random.Next(9)}", random.Next(2));
        }

        Assert.Superset(
            new HashSet<CorrectionOutcome>([Applied, AppliedEarlier, NoChange, CorrectionOutcome.Conflict, Skipped]),
            outcomes);

        static string? JsonOf(User? user) => user is null ? null : $"{{'Mail':'{user.Mail}','Age':{user.Age}}}";

        Dictionary<int, User> Stored() => Read(() => _users.Seek().ToDictionary(item => item.Key, item => item.Value));
    }

    private static string U(int mail, int age) => $"{{'Mail':'m{mail}','Age':{age}}}";

    private static string Age(int before, int after) => Line(Row(1, U(1, before), U(1, after)));

    private sealed record User([RaftIndex(Unique = true)] string Mail, [RaftIndex] int Age);
}
