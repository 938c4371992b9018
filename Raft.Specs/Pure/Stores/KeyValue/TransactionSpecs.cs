using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>What the random commands of <see cref="StoreModelSpecs"/> do not show, or show only seldom.</summary>
public sealed class TransactionSpecs : IDisposable
{
    private readonly KeyValueMachine _machine = new();
    private long _index = 10;
    private long _clockMs;
    private int _level;

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void Two_branches_may_write_the_same_key_and_one_branch_may_not()
    {
        var nested = new Operation.Nested(new Transaction([], [Put("a", "1")], [Put("a", "2"), Delete("b")]));

        Assert.IsType<KeyValueAnswer.Executed>(Run(nested));
        Assert.Equal(StoreProblem.DuplicateKey, Rejection(Run(nested, Put("a", "3"))));
        Assert.Equal(StoreProblem.DuplicateKey, Rejection(Run(nested, new Operation.Delete(KeyRange.Prefix("a")))));
        Assert.IsType<KeyValueAnswer.Executed>(Run(Delete("b"), new Operation.Delete(KeyRange.Prefix("b"))));
    }

    [Fact]
    public void A_nested_transaction_has_the_operations_that_its_parent_leaves()
    {
        Operation[] puts = [.. Enumerable.Range(0, 127).Select(number => Put($"{number}", ""))];
        var one = new Operation.Nested(Transaction.Of(Put("x", "")));
        var two = new Operation.Nested(Transaction.Of(Put("x", ""), Put("y", "")));

        Assert.Equal(StoreProblem.TooManyOperations, Rejection(Run([.. puts, one])));
        Assert.IsType<KeyValueAnswer.Executed>(Run([.. puts[..^1], one]));
        Assert.Equal(StoreProblem.TooManyOperations, Rejection(Run([.. puts[..^1], two])));
        Assert.Equal(StoreProblem.TooManyOperations, Rejection(Run([.. puts, Put("x", ""), Put("y", "")])));
    }

    [Fact]
    public void An_impossible_operation_prevents_the_writes_before_it()
    {
        Assert.Equal(StoreProblem.NoSuchLease, Rejection(Run(Put("a", "1"), Put("b", "1") with { Lease = 9 })));
        Assert.Equal(StoreProblem.NoSuchKey, Rejection(Run(Put("a", "1"), Put("b", "") with { KeepValue = true })));
        Assert.Equal(0, _machine.Count);
    }

    [Fact]
    public void All_that_needs_a_key_a_valid_time_or_only_one_lease_is_refused()
    {
        Operation[] invalid =
        [
            Put("", "1"), Delete(""), new Operation.Read(new RangeRead(KeyRange.Of(""))),
            Put("a", "1") with { KeepValue = true }, Put("a", "1") with { TimeToLiveMs = 999 },
            Put("a", "1") with { KeepLease = true, Lease = 1 }, Put("a", "1") with { TimeToLiveMs = 2000, Lease = 1 },
        ];

        Assert.All(invalid, operation => Assert.Equal(StoreProblem.InvalidRequest, Rejection(Run(operation))));
        Assert.IsType<KeyValueAnswer.Executed>(Run(new Operation.Delete(KeyRange.All)));
    }

    [Fact]
    public void The_end_of_a_lease_deletes_its_keys_in_one_revision()
    {
        Apply(new KeyValueCommand.Grant(7, 2000));
        Run(Put("a", "1") with { Lease = 7 }, Put("b", "1") with { Lease = 7 }, Put("c", "1"));

        Apply(new KeyValueCommand.EndLeases(), afterMs: 1999);
        Assert.Equal(3, _machine.Count);
        Apply(new KeyValueCommand.EndLeases(), afterMs: 1);

        Assert.Equal(1, _machine.Count);
        var changes = _machine.ReadChanges(_index - 1, 10).Changes;
        Assert.Equal(["a", "b"], changes.Select(change => Encoding.UTF8.GetString(change.Either.Key)));
        Assert.All(changes, change => Assert.Equal((_index, null), (change.At.Index, change.After)));
    }

    [Fact]
    public void The_own_lease_of_a_key_ends_with_the_key()
    {
        Run(Put("a", "1") with { TimeToLiveMs = 2000 }, Put("b", "1") with { TimeToLiveMs = 2000 });
        Assert.Equal(2, Leases().Count);

        Run(Delete("a"));
        Run(Put("b", "2"));

        Assert.Empty(Leases());
    }

    [Fact]
    public void A_page_of_changes_has_each_revision_whole()
    {
        Run(Put("a", "1"), Put("b", "1"), Put("c", "1"));
        var before = _index;
        Run(Put("d", "1"));

        var page = _machine.ReadChanges(before - 1, 2);

        Assert.Equal((3, before), (page.Changes.Count, page.UpTo));
    }

    [Fact]
    public void A_new_leader_gives_each_lease_its_full_time_again()
    {
        Apply(new KeyValueCommand.Grant(7, 2000));
        Apply(new KeyValueCommand.EndLeases(), afterMs: 1500, term: 2);
        Apply(new KeyValueCommand.EndLeases(), afterMs: 1999, term: 2);
        Assert.Equal([7], Leases());

        Apply(new KeyValueCommand.EndLeases(), afterMs: 1, term: 2);
        Assert.Empty(Leases());
    }

    [Theory]
    [InlineData(2, 32)]
    [InlineData(3, 64)]
    public void The_history_has_the_limit_of_the_logs_level_and_keeps_the_last_revision(int level, int mebibytes)
    {
        _level = level;
        var large = new byte[1 << 20];
        for (var number = 0; number < 100; number++)
            Run(new Operation.Put("a"u8.ToArray(), large), new Operation.Put("b"u8.ToArray(), large));

        var changes = _machine.ReadChanges(_index - 200, int.MaxValue);
        Assert.Empty(changes.Changes);
        var kept = _machine.ReadChanges(changes.Compacted - 1, int.MaxValue).Changes;
        var bytes = kept.Sum(change => change.OldBytes + (level < 3 ? 0 : change.NewBytes));
        Assert.InRange(bytes, (mebibytes - 5) << 20, mebibytes << 20);
    }

    [Fact]
    public void A_transaction_deletes_only_what_fits_into_memory_since_level_3()
    {
        _level = 3;
        var large = new byte[1 << 20];
        for (var number = 0; number < 130; number++)
            Run(new Operation.Put(new[] { (byte)number }, large));

        Assert.Equal(StoreProblem.TooManyOperations, Rejection(Run(new Operation.Delete(KeyRange.All))));
        var half = new byte[] { 65 };
        Assert.Equal(
            StoreProblem.TooManyOperations,
            Rejection(Run(
                new Operation.Delete(KeyRange.From(half)), new Operation.Delete(KeyRange.Between(default, half)))));
        _level = 2;
        Assert.IsType<KeyValueAnswer.Executed>(Run(new Operation.Delete(KeyRange.All)));
        Assert.Equal(0, _machine.Count);
    }

    [Fact]
    public void A_store_without_transactions_has_the_bytes_of_the_first_version_and_the_order_of_texts()
    {
        string[] keys = ["\U00010000", "\uFFFF", "a"];
        foreach (var key in keys)
            Apply(new KeyValueCommand.Put(key, default));
        Assert.Equal(1, Image()[0]);
        Assert.Equal(["a", "\U00010000", "\uFFFF"], _machine.Capture().Select(item => item.Key));

        Apply(new KeyValueCommand.EndLeases());

        Assert.Equal(2, Image()[0]);
        Assert.Equal(["a", "\uFFFF", "\U00010000"], _machine.Capture().Select(item => item.Key));
    }

    [Fact]
    public void Lists_of_texts_leave_out_keys_that_are_no_texts()
    {
        Run(new Operation.Put(new byte[] { 0xFF }, default), Put("a", "1"));

        Assert.Equal(["a"], _machine.Capture().Select(item => item.Key));
        var list = _machine.Query(KeyValueCodec.Encode(new KeyValueQuery.List("", 10, "")));
        Assert.Single(Assert.IsType<KeyValueAnswer.Listed>(KeyValueCodec.DecodeAnswer(list)).Items);
    }

    private static Operation.Put Put(string key, string value) =>
        new(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value));

    private static Operation.Delete Delete(string key) => new(KeyRange.Of(key));

    private static StoreProblem Rejection(KeyValueAnswer answer) =>
        Assert.IsType<KeyValueAnswer.Rejected>(answer).Problem;

    private KeyValueAnswer Run(params Operation[] operations) =>
        Apply(new KeyValueCommand.Execute(Transaction.Of(operations)));

    private KeyValueAnswer Apply(KeyValueCommand command, long afterMs = 0, long term = 1) =>
        KeyValueCodec.DecodeAnswer(_machine.Apply(
            new CommandContext(++_index, term, _clockMs += afterMs) { Level = _level }, KeyValueCodec.Encode(command)));

    private IReadOnlyList<long> Leases() => Assert.IsType<KeyValueAnswer.Leases>(
        KeyValueCodec.DecodeAnswer(_machine.Query(KeyValueCodec.Encode(new KeyValueQuery.Leases())))).Ids;

    private byte[] Image()
    {
        using var bytes = new MemoryStream();
        _machine.Capture().WriteTo(bytes);
        return bytes.ToArray();
    }
}
