using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Recovery;

/// <summary>What the offline tools write to a journal.</summary>
public sealed class RecoveryEventsSpecs
{
    private static readonly Member[] Members =
        [.. Enumerable.Range(1, 3).Select(i => new Member(new NodeId($"n{i}"), $"host{i}:1"))];

    private static readonly NodeId Me = Members[0].Node;

    private static readonly DateTimeOffset Time = new(2026, 12, 24, 11, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_survivor_becomes_the_only_voter_in_a_new_term_and_a_new_epoch()
    {
        var ledger = Survivor();
        var epoch = ledger.Configuration.Epoch;

        var events = RecoveryEvents.Of(ledger, Me, new(Members), "two disks broke", default);
        foreach (var happened in events)
            ledger.Apply(happened);

        Assert.Equal("two disks broke", Assert.IsType<RecoveryForced>(events[0]).Note);
        Assert.Equal((8, 4), (ledger.Term, ledger.Log.LastIndex));
        Assert.Equal("voters(n1) learners(n2 n3) target(n1 n2 n3)", ledger.Configuration.ToString());
        Assert.Equal(77, ledger.Configuration.Members[Me].Incarnation);
        Assert.Equal(ClusterConfiguration.EpochAfter(epoch, 77), ledger.Configuration.Epoch);
        Assert.Equal(3000, ledger.Log[4].ClockMs);
    }

    [Fact]
    public void A_survivor_that_has_left_or_is_leaving_is_told_from_a_voter_and_a_learner()
    {
        NodeId[] all = [.. Members.Select(one => one.Node)], others = all[1..];

        Assert.Contains("the members are n2, n3.", Removal(ClusterConfiguration.Of(Members[1..])));
        Assert.Contains("the members are n2, n3.", Removal(ClusterConfiguration.Create(Members, others, all, null)));
        Assert.Null(Removal(ClusterConfiguration.Create(Members, others, all, null, [Me])));
        Assert.Null(Removal(ClusterConfiguration.Create(Members, others, [], null)));
        Assert.Null(Removal(ClusterConfiguration.Of(Members)));
        Assert.Null(Removal(ClusterConfiguration.Empty));

        static string? Removal(ClusterConfiguration last) => RecoveryEvents.RemovalOf(last, Me);
    }

    [Fact]
    public void A_survivor_alone_waits_for_nobody()
    {
        var entry = GroupBootstrap.Entry(Survivor(), Me, [Members[0]], epoch: 5);

        Assert.Null(entry.Configuration!.Target);
    }

    [Fact]
    public void A_survivor_with_priority_zero_can_be_elected()
    {
        var entry = GroupBootstrap.Entry(Survivor(), Me, [Members[0] with { Priority = 0 }, Members[1]], epoch: 5);

        Assert.Equal(1, entry.Configuration!.Members[Me].Priority);
    }

    [Fact]
    public void Neither_an_empty_journal_nor_another_node_can_be_recovered()
    {
        Assert.Throws<InvalidDataException>(() => RecoveryEvents.Of(new Ledger(), Me, new(Members), "", default));
        Assert.Throws<InvalidDataException>(() => RecoveryEvents.Of(Survivor(), Me, new(Members[1..]), "", default));
    }

    [Fact]
    public void A_moved_member_has_its_new_address_in_all_configurations_of_the_log()
    {
        var ledger = Survivor();
        var more = ClusterConfiguration.Of(Members).In(ledger.Configuration.Epoch).At(new(2, 0));
        ledger.Apply(new EntriesAppended(3, [Entry(4, EntryKind.Configuration) with { Configuration = more }]));

        ledger.Apply(RecoveryEvents.Move(ledger, [new Member(Members[1].Node, "new:1")], "another network"));

        Assert.Equal(2, ledger.Configuration.Level);
        Assert.Equal(["host1:1", "new:1", "host3:1"], ledger.Configuration.Members.Values.Select(m => m.Address));
        Assert.Equal(ledger.Configuration, ledger.Log[4].Configuration);
        Assert.Equal("new:1", ledger.ConfigurationAt(0).Members[Members[1].Node].Address);
        Assert.Equal((4, 7), (ledger.Log.LastIndex, ledger.Term));
        Assert.Throws<InvalidDataException>(() => RecoveryEvents.Move(ledger, [new Member(new("n9"), "x:1")], ""));
        Assert.Throws<InvalidDataException>(() => RecoveryEvents.Move(new Ledger(), Members, ""));
    }

    [Fact]
    public void Only_a_command_that_is_in_the_log_can_be_skipped()
    {
        var log = Survivor().Log;

        Assert.Equal(new EntrySkipped(2, "why"), RecoveryEvents.Skip(log, 2, "why"));
        Assert.Contains("is not a command but a NoOp", Refusal(log, 3), StringComparison.Ordinal);
        Assert.Contains("the log ends at entry 3", Refusal(log, 4), StringComparison.Ordinal);
        log.CompactTo(2);
        Assert.Contains("it is in a snapshot", Refusal(log, 2), StringComparison.Ordinal);
    }

    [Fact]
    public void A_restored_node_has_the_state_of_the_backup_and_neither_its_vote_nor_its_log()
    {
        var taken = new SnapshotHeader(2, 7, 2000, ClusterConfiguration.Of(Members), 10, 99);
        var backup = new LedgerSnapshot(
            new NodeBootstrapped("old", Members[2].Node, 5, taken.Configuration), 7, Members[1].Node, taken,
            [Entry(3, EntryKind.Command)], default)
        {
            PreviousImage = 4,
            PreviousPosition = 40,
        };

        var restored = RestoredRecord.Of(backup, Disk(77), new(Members[..1]), Time);

        Assert.Equal("voters(n1)", restored.Snapshot.Configuration.ToString());
        Assert.True(restored.Snapshot.Configuration.Epoch > taken.Configuration.Epoch);
        Assert.Equal(taken, restored.Snapshot with { Configuration = taken.Configuration });
        Assert.Equal(
            new NodeBootstrapped("new", Me, 77, restored.Snapshot.Configuration) { StartIndex = backup.Snapshot.Index },
            restored.Bootstrap with { FirstPosition = 0 });
        Assert.Equal(PositionBase.OfTime(Time), restored.Bootstrap.FirstPosition);
        Assert.Equal((null, 0, 0), (restored.VotedFor, restored.PreviousImage, restored.PreviousPosition));
        Assert.Empty(restored.Tail);
        // All nodes of the new cluster must come to the same epoch.
        Assert.Equal(
            restored.Snapshot.Configuration.Epoch,
            RestoredRecord.Of(backup, Disk(78), new(Members[..1]), Time.AddMinutes(1))
                .Snapshot.Configuration.Epoch);
    }

    private static string Refusal(EntryLog log, long index) =>
        Assert.Throws<InvalidDataException>(() => RecoveryEvents.Skip(log, index, "")).Message;

    private static NodeBootstrapped Disk(long incarnation) => new("new", Me, incarnation, ClusterConfiguration.Empty);

    private static Ledger Survivor()
    {
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 77, ClusterConfiguration.Of(Members)));
        ledger.Apply(new TermStarted(7));
        ledger.Apply(new EntriesAppended(
            0, [Entry(1, EntryKind.Command), Entry(2, EntryKind.Command), Entry(3, EntryKind.NoOp)]));
        return ledger;
    }

    private static LogEntry Entry(long index, EntryKind kind) =>
        new() { Index = index, Term = 7, Kind = kind, ClockMs = index * 1000 };
}
