using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables.Corrections;

namespace Raft.Specs.Pure.Tables;

/// <summary>The ids that a table's sequence hands out.</summary>
public sealed class SequenceSpecs : CorrectionBench
{
    private RaftTable<long, int> _items = null!;
    private RaftSequence _ids = null!;

    [Fact]
    public void Ids_ascend_within_and_across_commands_and_a_failed_command_gives_them_back()
    {
        Start();
        Assert.Equal([1, 2, 3], Take(3));

        Fails(() => Do(() => throw new CommandFailedException($"not {_ids.Next()}")));
        Start();

        Assert.Equal([4], Take(1));
    }

    [Fact]
    public void A_command_continues_after_the_uncommitted_ones_unless_they_are_lost()
    {
        Start();
        List<long> seen = [];
        Append(() => seen.Add(_ids.Next()));
        Append(() => seen.Add(_ids.Next()));

        LoseUncommitted();

        Assert.Equal([1, 2, 1], [.. seen, .. Take(1)]);
    }

    [Fact]
    public void An_imported_id_is_skipped_also_in_the_same_command_and_after_its_row_is_gone()
    {
        Start();
        Do(() =>
        {
            _items.Set(-5, 0);
            _items.Set(40, 0);
            _items.Set(_ids.Next(), 0);
            _items.Set(300, 0);
        });
        Assert.Equal([-5, 40, 41, 300], Read(() => _items.Seek().Select(item => item.Key).ToArray()));

        Assert.Equal([CorrectionOutcome.Applied], Correct(Line(Row(300, "0", null))));

        Assert.Equal([301], Take(1));
    }

    [Fact]
    public void The_rows_of_a_correction_and_of_a_release_without_the_sequence_are_skipped()
    {
        Start();
        Assert.Equal([1], Take(1));
        Assert.Equal([CorrectionOutcome.Applied], Correct(Line(Row(2, null, "0"))));
        Assert.Equal([3], Take(1));
        SetWithoutSequence(128);
        Assert.Equal([129], Take(1));

        SetWithoutSequence(500);
        Do(() => _items.Remove(500));

        Assert.Equal([501], Take(1));
    }

    [Theory]
    [InlineData("items")]
    [InlineData("renamed")]
    public void A_migration_keeps_the_sequence_of_its_source_and_can_take_ids(string name)
    {
        Start();
        Do(() => _items.Set(_ids.Next(), 7));
        Take(9);

        Deploy(release =>
        {
            _ids = release.Numbers(_items = release.Has<long, int>(name));
            release.Copies(release.Had<long, int>(), [_items], (_, row) => _items.Set(_ids.Next(), row));
        });
        Activate();

        Assert.Equal(7, Read(() => _items[11]));
        Assert.Equal([12], Take(1));
    }

    [Fact]
    public void An_empty_table_keeps_its_sequence_under_a_new_name_when_its_migration_is_deleted()
    {
        Start();
        Take(5);
        Deploy(release => release.Copies(release.Had<long, int>(), [release.Has<long, int>("renamed")], (_, _) => { }));
        Activate();
        FinishChores();

        Deploy(release =>
        {
            _ids = release.Numbers(_items = release.Has<long, int>("renamed"));
            release.Follows(2);
        });

        Assert.Equal([6], Take(1));
    }

    [Fact]
    public void A_shard_begins_at_the_time_of_its_first_id_and_takes_turns_whatever_keys_it_has()
    {
        Start();
        Machine.BecomeShard(new("set", Index: 1, Count: 4));
        Do(() => Array.ForEach([99, 7_000_003, long.MaxValue], key => _items.Set(key, 0)));
        UtcMs = null;
        Assert.Contains("no time of day", Waits(() => Take(1)));

        UtcMs = 7000;
        Assert.Equal([7_000_006, 7_000_010], Take(2));

        UtcMs = null;
        Assert.Equal([7_000_014], Take(1));
    }

    [Fact]
    public void A_shard_counts_on_from_the_rows_that_it_gets_back_after_a_restore_even_if_they_are_gone()
    {
        Start();
        Machine.BecomeShard(new("set", Index: 0, Count: 2));
        Assert.Equal([1_000_001], Take(1));

        Do(() => _items.Set(1_050_001, 0));
        Do(() => _items.Remove(1_050_001));

        Assert.Equal([1_050_003], Take(1));
    }

    [Fact]
    public void A_shard_adds_the_time_to_its_first_id_because_its_group_has_begun_there()
    {
        Start(first: 5_000_000);
        Machine.BecomeShard(new("set", Index: 0, Count: 2));

        Assert.Equal([6_000_001], Take(1));
    }

    [Fact]
    public void A_table_that_begins_with_its_sequence_has_ids_while_a_reference_to_it_is_built()
    {
        RaftTable<int, Loose> notes = null!;
        Deploy(release =>
        {
            _ids = release.Numbers(release.Has<long, int>());
            notes = release.Has<int, Loose>("notes");
        });
        Load(notes, 9, _ => new(-1));
        Deploy(release =>
        {
            _ids = release.Numbers(release.Has<long, int>());
            release.Has<int, Note>("notes");
        });

        Assert.Equal([1], Take(1));
    }

    [Fact]
    public void The_id_of_a_missing_parent_is_not_handed_out_so_no_new_row_gets_its_orphans()
    {
        RaftTable<int, Loose> notes = null!;
        Deploy(release => (_items, notes) = (release.Has<long, int>(), release.Has<int, Loose>("notes")));
        Do(() => _items.Set(1, 0));
        Load(notes, 3, key => new(key));
        Deploy(release =>
        {
            _ids = release.Numbers(release.Has<long, int>());
            release.Has<int, Note>("notes");
        });

        Assert.Contains("must wait for the index notes:Item", Waits(() => Take(1)));
        FinishChores();

        Assert.Equal([4], Take(1));
    }

    [Fact]
    public void The_highest_id_does_not_wrap_around()
    {
        Start();
        Do(() => _items.Set(long.MaxValue, 0));

        Assert.Contains("has no id above", Fails(() => Take(1)));
    }

    [Fact]
    public void A_query_gets_no_id_and_a_table_no_second_sequence()
    {
        Start();

        Assert.Throws<InvalidOperationException>(() => Read(_ids.Next));
        Assert.Throws<InvalidOperationException>(() => new OpenTables(release =>
        {
            var items = release.Has<long, int>();
            release.Numbers(items);
            release.Numbers(items);
        }));
    }

    private void Start(long first = 1) =>
        Deploy(release => _ids = release.Numbers(_items = release.Has<long, int>(), first));

    private void SetWithoutSequence(long key)
    {
        Deploy(release => _items = release.Has<long, int>());
        Do(() => _items.Set(key, 0));
        Start();
    }

    private long[] Take(int count)
    {
        long[] ids = [];
        Do(() => ids = [.. Enumerable.Range(0, count).Select(_ => _ids.Next())]);
        return ids;
    }

    private sealed record Loose(long Item);

    private sealed record Note([RaftReferences("items")] long Item);
}
