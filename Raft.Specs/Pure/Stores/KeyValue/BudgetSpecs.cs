using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using static Raft.Specs.Pure.Stores.KeyValue.TestStore;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>A command has one budget for all its parts. Over it, the command changes nothing.</summary>
[LargeData]
public sealed class BudgetSpecs : IDisposable
{
    private readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Reads_and_previous_values_share_the_limit_of_the_result()
    {
        _store.Fill("a", 11, MiB);
        var delete = new Operation.Delete(KeyRange.Prefix("a")) { WithPrevious = true };

        IsRefused(StoreProblem.ResultTooLarge, Transaction.Of(Read("a"), Many([Read("a")]).Then[0], delete));
        Assert.IsType<KeyValueAnswer.Executed>(_store.Run(Read("a"), delete));
    }

    [Fact]
    public void Conditions_and_reads_share_the_limit_of_visited_keys()
    {
        _store.Fill("a", 4096);
        var exist = new Condition(KeyRange.Prefix("a"), ConditionTarget.Version, ConditionOrder.Greater, 0);
        var none = new Operation.Read(new RangeRead(KeyRange.Prefix("a")) { MinModified = long.MaxValue });
        Transaction With(int reads) =>
            new([.. Enumerable.Repeat(exist, 32)], [.. Enumerable.Repeat(none, reads), Put("b")], []);

        IsRefused(StoreProblem.TooManyKeys, With(reads: 32));
        Assert.IsType<KeyValueAnswer.Executed>(_store.Run(With(reads: 31)));
    }

    [Fact]
    public void Counts_cost_keys_too()
    {
        _store.Fill("a", 1);
        var count = new Operation.Read(new RangeRead(KeyRange.All) { CountOnly = true });

        IsRefused(StoreProblem.TooManyKeys, Many([.. Enumerable.Repeat(count, 513), Put("b")]));
    }

    [Fact]
    public void Values_count_as_loaded_also_if_the_result_has_only_keys()
    {
        _store.Fill("a", 16, MiB);
        var keys = new Operation.Read(new RangeRead(KeyRange.All) { KeysOnly = true });

        IsRefused(StoreProblem.TooManyBytes, Many([.. Enumerable.Repeat(keys, 16), Put("b")]));
    }

    [Fact]
    public void Single_deletes_and_kept_values_count_as_changes()
    {
        _store.Fill("a", 128, MiB);
        var keys = Enumerable.Range(0, 128).Select(key => $"a{key:D6}").ToList();

        IsRefused(StoreProblem.TooManyOperations, Many(keys.Select(key => new Operation.Delete(KeyRange.Of(key)))));
        IsRefused(StoreProblem.TooManyOperations, Many(keys[..64].Select(key => Put(key) with { KeepValue = true })));
    }

    [Fact]
    public void A_kept_value_stays_on_the_disk()
    {
        using var store = new TestStore(isOnDisk: true);
        store.Fill("a", 3, MiB);
        store.Commit();

        store.Run(Put("a000001") with { KeepValue = true });

        Assert.InRange(((IDurableStateMachine)store.Machine).UncommittedBytes, 1, 1000);
        store.Commit();
        var read = Assert.IsType<KeyValueAnswer.Executed>(store.Run(Read("a000001"))).Result.Results[0];
        var item = Assert.Single(Assert.IsType<OperationResult.Read>(read).Range.Items);
        Assert.Equal((MiB, 2), (item.Value.Length, item.Version));
    }

    [Fact]
    public void Long_keys_must_differ_early()
    {
        var same = new string('k', StoreLimits.MaxCommonPrefixBytes);
        _store.Run(Put("a"));
        IsRefused(StoreProblem.CommonPrefixTooLong, Transaction.Of(Put($"{same}1"), Put($"{same}2")));
        Assert.IsType<KeyValueAnswer.Executed>(_store.Run(Put(same), Put($"{same}1"), Put($"{same[1..]}a2")));

        IsRefused(StoreProblem.CommonPrefixTooLong, Transaction.Of(Put($"{same}2")));
        Assert.IsType<KeyValueAnswer.Executed>(_store.Run(Put($"{same}1")));
    }

    [Fact]
    public void A_lease_takes_only_keys_whose_end_fits_into_one_command()
    {
        _store.Apply(new KeyValueCommand.Grant(7, 1000));
        _store.Fill("a", 127, MiB, lease: 7);

        IsRefused(StoreProblem.LeaseTooLarge, Transaction.Of(Put("b", MiB) with { Lease = 7 }));
        Assert.IsType<KeyValueAnswer.Executed>(_store.Run(Put("a000000", MiB) with { Lease = 7 }));
        _store.Run(new Operation.Delete(KeyRange.Of("a000001")));
        Assert.IsType<KeyValueAnswer.Executed>(_store.Run(Put("b", MiB) with { Lease = 7 }));
    }

    [Fact]
    public void Leases_that_expire_together_end_in_several_entries_and_each_one_whole()
    {
        foreach (var lease in (int[])[1, 2])
        {
            _store.Apply(new KeyValueCommand.Grant(lease, 1000));
            _store.Fill($"{lease}", 65, MiB, lease);
        }

        _store.ClockMs = 1000;
        _store.Apply(new KeyValueCommand.EndLeases());
        Assert.Equal(65, _store.Machine.Count);
        var large = _store.Index;
        Assert.Equal(65, _store.Machine.ReadChanges(large - 1, 1).Changes.Count);
        _store.Apply(new KeyValueCommand.Renew([]));
        Assert.Equal(large + 1, _store.Machine.ReadChanges(large - 1, 1).Compacted);    // it has made room
        _store.Apply(new KeyValueCommand.EndLeases());
        Assert.Equal(0, _store.Machine.Count);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Leases_count_for_the_size_of_the_store_and_have_a_limit()
    {
        var grant = new KeyValueCommand.Grant(0, 1000);
        Assert.True(_store.Machine.MayGrow(KeyValueCodec.Encode(grant)));
        var leases = SpecRun.Size(10, StoreLimits.MaxLeases);
        for (var lease = 0; lease < leases; lease++)
            _store.ApplyBytes(grant);

        Assert.Equal(leases * 128L, _store.Machine.StateBytes);
        var isFull = leases == StoreLimits.MaxLeases;
        Assert.Equal(isFull, _store.Apply(grant) is KeyValueAnswer.Rejected { Problem: StoreProblem.TooManyLeases });
        Assert.Equal(isFull, _store.Run(Put("a") with { TimeToLiveMs = 1000 }) is KeyValueAnswer.Rejected);
    }

    [Fact]
    public void Only_its_own_key_may_have_the_lease_of_a_time_to_live()
    {
        _store.Run(Put("a") with { TimeToLiveMs = 1000 });
        var own = _store.Index * 128;

        IsRefused(StoreProblem.LeaseOfAnotherKey, Transaction.Of(Put("b") with { Lease = own }));
        Assert.IsType<KeyValueAnswer.Executed>(_store.Run(Put("a") with { Lease = own }));
    }

    [Fact]
    public void A_key_that_got_such_a_lease_below_level_4_still_expires()
    {
        _store.Level = 3;
        _store.Run(Put("a") with { TimeToLiveMs = 1000 });
        _store.Run(Put("b") with { Lease = _store.Index * 128 });
        _store.Level = StoreLimits.SinceLevel;
        _store.Run(new Operation.Delete(KeyRange.Of("a")));

        _store.ClockMs = 1000;
        _store.Apply(new KeyValueCommand.EndLeases());

        Assert.Equal(0, _store.Machine.Count);
    }

    [Fact]
    public void A_revocation_can_require_that_no_key_has_joined_the_lease()
    {
        _store.Apply(new KeyValueCommand.Grant(7, 1000));
        var seen = _store.Machine.Revision;
        _store.Run(Put("a") with { Lease = 7 });

        var late = _store.Apply(new KeyValueCommand.Revoke(7, seen));

        Assert.Equal(StoreProblem.LeaseChanged, Assert.IsType<KeyValueAnswer.Rejected>(late).Problem);
        Assert.IsType<KeyValueAnswer.Done>(_store.Apply(new KeyValueCommand.Revoke(7, _store.Machine.Revision)));
    }

    [Fact]
    public void A_result_from_before_level_4_that_is_too_large_is_dropped_after_its_writes()
    {
        _store.Level = 3;
        _store.Fill("a", 8, MiB);
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<ResultDroppedException>(() => _store.Run(Many([.. Enumerable.Repeat(Read("a"), 40), Put("b")])));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 160 * MiB);
        Assert.Equal(9, _store.Machine.Count);
    }

    [Fact]
    public void A_lease_from_before_level_4_that_is_too_large_ends_without_its_values_in_the_history()
    {
        _store.Level = 3;
        _store.Apply(new KeyValueCommand.Grant(7, 1000));
        _store.Fill("a", 161, MiB, lease: 7);
        _store.Run(Put("kept"));
        var revoke = new KeyValueCommand.Revoke(7);

        _store.Apply(revoke);

        Assert.Equal((1, _store.Index), (_store.Machine.Count, _store.Machine.Revision));
        Assert.Equal(_store.Index + 1, _store.Machine.ReadChanges(_store.Index - 1, 1).Compacted);
        using var restored = new KeyValueMachine();
        restored.Restore(new MemoryStream(DurableStore.BytesOf(_store.Machine.Capture())), _store.Index);
        Assert.Equal(["kept"], restored.Capture().Select(item => item.Key));
    }

    private void IsRefused(StoreProblem problem, Transaction transaction)
    {
        var before = (_store.Machine.Revision, _store.Machine.StateBytes);
        Assert.Equal(problem, Assert.IsType<KeyValueAnswer.Rejected>(_store.Run(transaction)).Problem);
        Assert.Equal(before, (_store.Machine.Revision, _store.Machine.StateBytes));
    }
}
