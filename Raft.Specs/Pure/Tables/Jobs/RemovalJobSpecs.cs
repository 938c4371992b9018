using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

public sealed class RemovalJobSpecs : JobBench
{
    private readonly RaftTable<int, Node> _nodes;

    public RemovalJobSpecs() => _nodes = Deploy<Node>();

    [Fact]
    public void Each_row_goes_after_its_children_and_the_first_takes_no_new_ones()
    {
        Load(_nodes, 40, key => new(key == 1 ? null : key / 2));
        var job = Start(() => Machine.Removes(_nodes, 2));

        Assert.EndsWith("which is being removed", Fails(() => Do(() => _nodes.Set(41, new(2)))));
        Assert.Equal(job.Id, Start(() => Machine.Removes(_nodes, 2)).Id);
        for (; StateOf(job)!.State == RaftJobState.Running; Step())
            Assert.True(Read(() => _nodes.Seek().All(one => one.Value.Parent is not { } up || _nodes.ContainsKey(up))));

        Assert.Equal((RaftJobState.Done, 24), Finish(job));
        Assert.Equal(16, Read(() => _nodes.Count));
    }

    [Fact]
    public void A_cycle_goes_as_a_whole_after_all_that_hangs_on_it()
    {
        Load(_nodes, 20, key => new(key < 3 ? key + 1 : key == 3 ? 1 : 3));

        Assert.Equal(RaftJobState.Done, Finish(Start(() => Machine.Removes(_nodes, 1))).State);
        Assert.Equal(0, Read(() => _nodes.Count));
    }

    [Fact]
    public void A_reference_without_a_cascade_refuses_the_start()
    {
        Load(_nodes, 4, key => key == 4 ? new(null, Pin: 3) : new(key == 1 ? null : 1));

        Assert.EndsWith("because items 4 refers to it", Fails(() => Start(() => Machine.Removes(_nodes, 3))));
        Assert.EndsWith("because items 4 refers to it", Fails(() => Start(() => Machine.Removes(_nodes, 1))));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void An_obstacle_beyond_the_look_of_the_start_stops_the_job_before_it_removes_anything()
    {
        // Rows 2 to 20 pin a row that goes with them, and those after 6000 stay.
        LoadMany(6020, key => key is 1 or 6001 ? new(null)
            : key <= 6000 ? new(1, key <= 20 ? 21 : null) : new(null, key == 6020 ? 6000 : 6001));
        Engine.RowsOfAChore = 3;
        var job = Start(() => Machine.Removes(_nodes, 1));

        Assert.Equal((RaftJobState.Failed, 0), Finish(job));
        Assert.Equal(
            "items 6000 cannot be removed, because items 6020 refers to it", Assert.Single(Engine.Symptoms).Detail);
        Do(() => _nodes.Set(6020, new(null)));
        Engine.RowsOfAChore = 5000;
        Assert.Equal((RaftJobState.Done, 6000), Finish(job));
    }

    [Theory]
    [InlineData(4, null, 3)]    // a new obstacle
    [InlineData(4, 3, null)]    // a move into the removal
    [InlineData(3, 4, null)]    // a move out of it
    [InlineData(3, null, null)]
    public void No_row_enters_or_leaves_a_removal_at_any_depth(int key, int? parent, int? pin)
    {
        Load(_nodes, 4, one => new(one is 1 or 4 ? null : one - 1));
        var job = Start(() => Machine.Removes(_nodes, 1));

        Assert.EndsWith("which is being removed", Fails(() => Do(() => _nodes.Set(key, new(parent, pin)))));
        Do(() => _nodes.Set(3, new(2, Pin: 4)));
        Assert.Equal((RaftJobState.Done, 3), Finish(job));
    }

    [Fact]
    public void Nor_by_a_cascade_that_a_release_adds_meanwhile()
    {
        Load(_nodes, 5, key => new(key is 1 or 5 ? null : 1));
        Start(() => Machine.Removes(_nodes, 1));
        RaftTable<int, Loose> notes = null!;
        Deploy<Node>((release, _) => notes = release.Has<int, Loose>("notes"));
        Do(() => Array.ForEach([2, 5], key => notes.Set(key, new(key, null))));

        RaftTable<int, Note> linked = null!;
        Deploy<Node>((release, _) => linked = release.Has<int, Note>("notes"));

        Assert.EndsWith("which is being removed", Fails(() => Do(() => linked.Set(5, new(5, Answers: 2)))));
    }

    [Fact]
    public void A_command_can_save_a_row_before_it_starts_a_removal_and_not_afterwards()
    {
        Load(_nodes, 6, key => new(key is 1 or 6 ? null : Math.Min(key - 1, 3)));
        Start(() => Machine.Removes(_nodes, 6));

        Assert.EndsWith("which is being removed", Fails(() => Do(() => Save(4, then: 5))));
        Do(() => Save(4));
        FinishChores();
        Assert.Equal([4], Keys(_nodes.Seek));

        void Save(int first, int? then = null)
        {
            _nodes.Set(first, new(null));
            Machine.Removes(_nodes, 1);
            if (then is { } second)
                _nodes.Set(second, new(null));
        }
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_cascade_that_is_too_large_and_a_chain_that_is_too_long_for_a_command_name_their_remedies()
    {
        LoadMany(10_100, key => new(key is 1 or 10_100 ? null : key - 1));

        Assert.Contains("use StartRemoval", Fails(() => Do(() => _nodes.Remove(1))));
        MaxCommandBytes = 16 << 20;
        Assert.Matches("reads more than .* use StartRemoval", Fails(() => Do(() => _nodes.Remove(1))));
        Start(() => Machine.Removes(_nodes, 10_100));
        Assert.Contains("the rows above items 10099", Fails(() => Do(() => _nodes.Set(0, new(10_099)))));
    }

    [Fact]
    public void A_row_that_holds_another_is_no_obstacle_if_it_goes_too_and_each_small_cycle_goes_by_itself()
    {
        // Each question below the root pins its own answer, and the first of them also pins the root.
        Load(_nodes, 41, key => key == 1 ? new(null)
            : key % 2 == 0 ? new(1, key + 1) : new(key - 1, key == 3 ? 1 : null));
        MaxCommandBytes = 2000;

        Assert.Equal(RaftJobState.Done, Finish(Start(() => Machine.Removes(_nodes, 1))).State);
        Assert.Equal(0, Read(() => _nodes.Count));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_chain_that_is_too_long_names_a_row_whose_removal_lets_the_job_go_on()
    {
        LoadMany(7010, key => new(key == 1 ? null : key - 1));
        var job = Start(() => Machine.Removes(_nodes, 1));

        Assert.Equal((RaftJobState.Failed, 0), Finish(job));
        Assert.Contains("Remove items 7002", Assert.Single(Engine.Symptoms).Detail);
        Do(() => _nodes.Remove(7002));
        Assert.Equal((RaftJobState.Done, 7001), Finish(job));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_long_chain_without_cascades_names_the_reference_to_clear()
    {
        LoadMany(7100, key => new(key == 1 ? null : 1, key < 3 ? null : key - 1));
        var job = Start(() => Machine.Removes(_nodes, 1));

        Assert.Equal((RaftJobState.Failed, 0), Finish(job));
        var advice = Assert.Single(Engine.Symptoms).Detail!;
        Assert.Contains("Clear or change Pin in items ", advice);
        Do(() => _nodes.Set(int.Parse(advice.Split("Pin in items ")[1].Split(',')[0], provider: null), new(1)));
        Assert.Equal((RaftJobState.Done, 7100), Finish(job));
    }

    [Fact]
    public void A_new_row_with_the_same_key_waits_for_the_end_of_the_job()
    {
        Load(_nodes, 1, _ => new(null));
        var job = Start(() => Machine.Removes(_nodes, 1));
        Do(() => _nodes.Remove(1));

        Waits(() => Do(() => _nodes.Set(1, new(null))));
        Assert.Equal((RaftJobState.Done, 0), Finish(job));
        Assert.Equal(RaftJobState.Done, Start(() => Machine.Removes(_nodes, 1)).State);
        Do(() => _nodes.Set(1, new(null)));
    }

    private void LoadMany(int count, Func<int, Node> row)
    {
        Engine.RowsOfAChore = 5000;
        foreach (var keys in Enumerable.Range(1, count).Chunk(2000))
            Do(() => Array.ForEach(keys, key => _nodes.Set(key, row(key))));
    }

    private sealed record Loose(int Item, int? Answers);

    private sealed record Note(
        [RaftReferences("items", OnDelete = OnDelete.Cascade)] int Item,
        [RaftReferences("notes", OnDelete = OnDelete.Cascade)] int? Answers);

    private sealed record Node(
        [RaftReferences("items", OnDelete = OnDelete.Cascade)] int? Parent, [RaftReferences("items")] int? Pin = null);
}
