using Raft.Actors.Client;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>When the leader writes an entry for leases.</summary>
public sealed class LeaseClockSpecs
{
    private readonly LeaseClock _clock = new();

    [Fact]
    public void After_a_restore_a_lease_has_no_more_time_left_than_its_TTL()
    {
        using KeyValueMachine first = new(), restored = new();
        first.Apply(new(1, 1, 0), KeyValueCodec.Encode(new KeyValueCommand.Grant(7, 5000)));
        first.Apply(new(2, 1, 4000), KeyValueCodec.Encode(new KeyValueCommand.Renew([7])));

        restored.Restore(new MemoryStream(DurableStore.BytesOf(first.Capture())), 2);

        var query = KeyValueCodec.Encode(new KeyValueQuery.LeaseTime(7, WithKeys: false));
        var answer = KeyValueCodec.DecodeAnswer(restored.Query(query));
        Assert.Equal(5000, Assert.IsType<KeyValueAnswer.LeaseTime>(answer).Lease.LeftMs);
    }

    [Theory]
    [InlineData(3, 60_000, 10_000, 60_000)]
    [InlineData(4, 60_000, 10_000, 50_000)]
    [InlineData(4, 60_000, 59_000, 5_000)]
    [InlineData(4, 60_000, 61_000, 5_000)]
    [InlineData(4, 2_000, 1_500, 2_000)]
    public void A_new_term_gives_a_grace_period_from_level_4_on_and_the_whole_TTL_before(
        int level, long timeToLiveMs, long termAtMs, long leftMs)
    {
        using KeyValueMachine first = new(), restored = new();
        var other = KeyValueCodec.Encode(new KeyValueCommand.Renew([8]));
        first.Apply(new(1, 1, 0) { Level = level }, KeyValueCodec.Encode(new KeyValueCommand.Grant(7, timeToLiveMs)));

        first.Apply(new(2, 2, termAtMs) { Level = level }, other);

        restored.Restore(new MemoryStream(DurableStore.BytesOf(first.Capture())), 2);
        var query = KeyValueCodec.Encode(new KeyValueQuery.LeaseTime(7, WithKeys: false));
        Assert.All([first, restored], machine =>
        {
            var time = Assert.IsType<KeyValueAnswer.LeaseTime>(KeyValueCodec.DecodeAnswer(machine.Query(query)));
            Assert.Equal(termAtMs + leftMs, time.ClockMs + time.Lease.LeftMs);
        });
    }

    [Theory]
    [InlineData(2_000, 2_000)]
    [InlineData(20_000, 5_000)]
    [InlineData(300_000, 30_000)]
    [InlineData(86_400_000, 60_000)]
    public void A_quiet_cluster_records_its_clock_so_that_the_next_leader_continues_it(long timeToLiveMs, long quietMs)
    {
        using var machine = new KeyValueMachine();
        var leases = ((IStateMachine)machine).Abilities.Leases!;
        Assert.Null(leases.DueMs(1));

        machine.Apply(new(1, 1, 100), KeyValueCodec.Encode(new KeyValueCommand.Grant(7, timeToLiveMs)));

        Assert.Equal(100 + quietMs, leases.DueMs(1));
        Assert.Equal(0, leases.DueMs(2));
    }

    [Fact]
    public void The_time_left_needs_one_entry_in_a_term_and_then_follows_this_clock()
    {
        Assert.Null(LeftMs(atMs: 0));
        Assert.Equal(900_000, LeftMs(atMs: 100, isJustWritten: true));
        Assert.Equal(890_000, LeftMs(atMs: 10_100));

        Assert.Null(LeftMs(atMs: 600_100));
        Assert.Null(LeftMs(atMs: 20_000, term: 2));
    }

    private long? LeftMs(long atMs, long term = 1, bool isJustWritten = false) => _clock.LeftMs(
        new KeyValueAnswer.LeaseTime(new KeyValueAnswer.Leased(7, 900_000, 900_000, []), 5000, term, 1),
        TimeSpan.FromMilliseconds(atMs), isJustWritten);
}
