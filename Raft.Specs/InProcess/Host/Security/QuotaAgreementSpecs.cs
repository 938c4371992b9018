using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.Pure.Stores.KeyValue;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>Two nodes without a replicated history: one has applied the log, and one has restored a snapshot.</summary>
public sealed class QuotaAgreementSpecs : IDisposable
{
    private const long SnapshotIndex = 7;

    private readonly IDurableStateMachine _applied = NewMachine();
    private readonly IDurableStateMachine _restored = NewMachine();

    public QuotaAgreementSpecs()
    {
        _applied.Apply(new(3, 1), KeyValueCodec.Encode(new KeyValueCommand.Put("a", new byte[1])));
        _applied.Apply(new(4, 1), KeyValueCodec.Encode(new KeyValueCommand.Put("b", new byte[1])));
        _applied.Apply(new(5, 1), KeyValueCodec.Encode(new KeyValueCommand.Delete("b")));
        _applied.Apply(new(6, 1), UserJson.Encode(new UserCommand.SetQuota("small/", 10)));
    }

    public void Dispose()
    {
        _applied.Dispose();
        _restored.Dispose();
    }

    [Fact]
    public void Both_answer_a_read_with_the_revision_of_the_last_change_also_if_that_was_a_delete()
    {
        Restore(_applied.Abilities.LastChange());

        Assert.Equal((5, 5), (RevisionOf(_applied), RevisionOf(_restored)));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(0)]                             // a snapshot of 0.1.0
    public void Both_have_the_same_state_after_a_transaction_over_the_quota(long lastChange)
    {
        Restore(lastChange);
        var command = KeyValueCodec.Encode(new KeyValueCommand.Execute(Transaction.Of(
            new Operation.Read(new RangeRead(KeyRange.Of("a")) { Revision = SnapshotIndex }),
            new Operation.Put("small/x"u8.ToArray(), new byte[20]))));

        Assert.Equal(
            KeyValueCodec.DecodeAnswer(_applied.Apply(new(8, 1), command)),
            KeyValueCodec.DecodeAnswer(_restored.Apply(new(8, 1), command)));
        Assert.Equal(DurableStore.BytesOf(_applied.Capture()), DurableStore.BytesOf(_restored.Capture()));
    }

    /// <summary>0.1.0 brought transactions, and checks the lease first. Its log must keep its results.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_put_over_the_quota_whose_lease_is_gone_is_refused_for_its_lease(int level)
    {
        var command = KeyValueCodec.Encode(new KeyValueCommand.Execute(
            Transaction.Of(new Operation.Put("small/x"u8.ToArray(), new byte[20]) { Lease = 9 })));

        Assert.Equal(
            new KeyValueAnswer.Rejected(StoreProblem.NoSuchLease, 8),
            KeyValueCodec.DecodeAnswer(_applied.Apply(new(8, 1) { Level = level }, command)));
    }

    private static HostMachine NewMachine() => new(new KeyValueMachine(), new UserView(TimeProvider.System));

    private static long RevisionOf(IStateMachine machine) => Assert.IsType<KeyValueAnswer.Ranged>(
        KeyValueCodec.DecodeAnswer(
            machine.Query(KeyValueCodec.Encode(new KeyValueQuery.Range(new RangeRead(KeyRange.All)))))).Revision;

    private void Restore(long lastChange)
    {
        _restored.Abilities.BeforeRestore!(lastChange);
        _restored.Restore(new MemoryStream(DurableStore.BytesOf(_applied.Capture())), SnapshotIndex);
    }
}
