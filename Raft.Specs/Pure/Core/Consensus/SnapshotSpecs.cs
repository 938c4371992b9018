using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Sending a snapshot to a follower that lacks entries from before the leader's log (§7).</summary>
public sealed class SnapshotSpecs
{
    private static readonly TimeSpan Now = Start + Ms(5050);
    private static readonly byte[] Image = [.. Enumerable.Range(0, 100).Select(i => (byte)i)];
    private static readonly SnapshotHeader Header = new(20, 2, 0, Voters(3), Image.Length, Crc32C.Of(Image));

    private static InstallSnapshot Chunk(int offset, int length = 40, long round = 1) =>
        new(2, Header, offset, Image.AsMemory(offset, Math.Min(length, Image.Length - offset)),
            Crc32C.Of(Image.AsSpan(offset, Math.Min(length, Image.Length - offset))), round);

    /// <summary>
    /// A leader whose log begins after its snapshot, and a follower that lacks entries in the snapshot.
    /// </summary>
    private static Leader Compacted(ConsensusSettings? settings = null)
    {
        var leader = Leader(term: 1, log: [.. Enumerable.Repeat(1L, 20)], settings: settings);
        Done(leader.Receive(Other, new AppendReply(2, true, 21, 0, 0, 1, 1)));
        Done(leader.On(new SnapshotSaved(Header with { Term = 1 }, RetainFrom: 15), Now));
        return leader;
    }

    private static SnapshotReply Stored(long nextOffset, long round = 1) => new(2, 20, nextOffset, false, round);

    /// <summary>A follower gets a chunk, and its disk stores what it writes.</summary>
    private static Turn Takes(Follower follower, InstallSnapshot chunk)
    {
        var turn = follower.Receive(Other, chunk);
        return turn.Part is { } part ? follower.On(new PartStored(part.Header!, part.End), Now) : turn;
    }

    private static Turn Refuses(Leader leader) =>
        leader.Receive(Third, new AppendReply(2, false, 20, 0, 1, 1, leader.Peers[Third].Request), Now);

    [Theory]
    [InlineData(20, 5, 1_000, 15)]
    [InlineData(20, 100, 1_000, 0)]
    [InlineData(20, 0, 1_000, 20)]
    [InlineData(20, 100, 0, 20)]
    [InlineData(20, 100, 35, 17)]
    [InlineData(10, 100, 35, 7)]
    [InlineData(25, 100, 1_000, 25)]
    public void A_tail_has_at_most_the_allowed_entries_and_bytes(long upTo, int entries, long tens, long start)
    {
        var log = new EntryLog();
        log.Replace(0, [.. Enumerable.Range(1, 20).Select(
            i => new LogEntry { Index = i, Term = 1, Kind = EntryKind.Command, Payload = new byte[100] })]);
        var each = log[1].SizeBytes;

        Assert.Equal(start, log.StartOfTail(upTo, entries, tens * each / 10));
    }

    [Fact]
    public void A_follower_behind_the_log_gets_a_window_of_chunks_and_more_when_it_has_stored_them()
    {
        var leader = Compacted(new ConsensusSettings { SnapshotChunkBytes = 20, WindowMessages = 2 });

        Assert.Equal([(0L, 20), (20, 20)], Refuses(leader).Chunks.Select(c => (c.Offset, c.Length)));
        Assert.Equal(ProgressState.Snapshot, leader.Peers[Third].State);

        Assert.Empty(leader.On(HeartbeatDue.Instance, Now + Ms(100)).Chunks);
        Assert.Equal([40L], leader.Receive(Third, Stored(20), Now + Ms(110)).Chunks.Select(c => c.Offset));
        Assert.Equal([60L, 80], leader.Receive(Third, Stored(60), Now + Ms(120)).Chunks.Select(c => c.Offset));
    }

    [Fact]
    public void A_newer_snapshot_of_the_leader_does_not_end_a_transfer()
    {
        var leader = Compacted(new ConsensusSettings { SnapshotChunkBytes = 20, WindowMessages = 1 });
        Refuses(leader);
        Done(leader.On(new SnapshotSaved(Header with { Index = 21, Term = 2, Checksum = 9 }, RetainFrom: 20), Now));

        var next = Assert.Single(leader.Receive(Third, Stored(20), Now + Ms(10)).Chunks);

        Assert.Equal((20, 20), (next.Snapshot.Index, next.Offset));
    }

    [Fact]
    public void A_follower_with_a_part_of_the_snapshot_gets_the_rest()
    {
        var leader = Compacted(new ConsensusSettings { SnapshotChunkBytes = 20, WindowMessages = 1 });
        Refuses(leader);

        Assert.Equal([80L], leader.Receive(Third, Stored(80), Now + Ms(10)).Chunks.Select(c => c.Offset));
    }

    [Fact]
    public void Lost_chunks_are_sent_again_from_the_offset_of_the_follower()
    {
        var leader = Compacted();
        Refuses(leader);
        Done(leader.Receive(Third, Stored(40), Now));
        var at = Now;
        var again = new List<ChunkWanted>();
        while (at < Now + Ms(900))
        {
            at += Ms(100);
            var beat = leader.On(HeartbeatDue.Instance, at);
            again.AddRange(beat.Chunks);
            leader.Receive(Other, new AppendReply(2, true, 21, 0, 0, beat.Sent<AppendEntries>(Other).Round, 1), at);
        }

        var probe = Assert.Single(again);
        Assert.Equal((100, 0), (probe.Offset, probe.Length));
        Assert.Equal(40, Assert.Single(leader.Receive(Third, Stored(40, probe.Round), at).Chunks).Offset);
    }

    [Fact]
    public void An_answer_without_progress_causes_a_probe_and_only_the_answer_to_that_a_resend()
    {
        var leader = Compacted(new ConsensusSettings { SnapshotChunkBytes = 20 });
        Refuses(leader);

        Assert.Empty(leader.Receive(Third, Stored(0), Now + Ms(10)).Chunks);
        var probe = Assert.Single(leader.On(HeartbeatDue.Instance, Now + Ms(110)).Chunks);
        Assert.Equal(0, probe.Length);
        Assert.Empty(leader.Receive(Third, Stored(0), Now + Ms(120)).Chunks);

        Assert.Equal([0L], leader.Receive(Third, Stored(0, probe.Round), Now + Ms(130)).Chunks.Select(c => c.Offset));
        Assert.Empty(leader.Receive(Third, Stored(0, probe.Round), Now + Ms(140)).Chunks);
        Assert.Equal(4, leader.Receive(Third, Stored(20, probe.Round), Now + Ms(150)).Chunks.Count);
    }

    [Fact]
    public void The_leader_asks_again_if_a_follower_with_all_chunks_does_not_answer()
    {
        var leader = Compacted();
        Refuses(leader);
        Done(leader.Receive(Third, Stored(100), Now));

        var asked = Assert.Single(leader.On(HeartbeatDue.Instance, Now + Ms(600)).Chunks);

        Assert.Equal((100L, 0), (asked.Offset, asked.Length));
    }

    [Fact]
    public void The_entries_kept_before_a_snapshot_serve_slow_followers()
    {
        var leader = Compacted();

        var turn = leader.Receive(Third, new AppendReply(2, false, 20, 0, 17, 1, leader.Peers[Third].Request), Now);

        Assert.Empty(turn.Chunks);
        Assert.Equal(17, turn.Sent<AppendEntries>(Third).PrevLogIndex + 1);
    }

    [Fact]
    public void A_follower_with_the_snapshot_continues_from_it_and_gets_no_other_one()
    {
        var leader = Compacted();
        Refuses(leader);

        var turn = leader.Receive(Third, new SnapshotReply(2, 20, 100, true, 1), Now);

        Assert.Empty(turn.Chunks);
        Assert.Equal(20, turn.Sent<AppendEntries>(Third).PrevLogIndex);
        Assert.Equal(ProgressState.Replicate, leader.Peers[Third].State);
    }

    [Fact]
    public void Chunks_are_stored_in_order_and_an_unexpected_or_damaged_one_is_requested_again()
    {
        var follower = Follower(term: 2, log: [1]);
        Assert.Equal(40, Takes(follower, Chunk(0)).Sent<SnapshotReply>(Other).NextOffset);
        Assert.Equal(40, Takes(follower, Chunk(80)).Sent<SnapshotReply>(Other).NextOffset);
        Assert.Equal(40, Takes(follower, Chunk(0)).Sent<SnapshotReply>(Other).NextOffset);
        Assert.Equal(40, Takes(follower, Chunk(40) with { Checksum = 1 }).Sent<SnapshotReply>(Other).NextOffset);
        Assert.Equal(80, Takes(follower, Chunk(40)).Sent<SnapshotReply>(Other).NextOffset);

        var last = Takes(follower, Chunk(80));

        Assert.Equal(Header, last.Install!.Header);
        Assert.Empty(last.Promises);
    }

    [Fact]
    public void A_chunk_is_acknowledged_only_when_it_is_on_disk()
    {
        var follower = Follower(term: 2, log: [1]);

        var turn = follower.Receive(Other, Chunk(0));

        Assert.Equal((0, 40), (turn.Part!.Offset, turn.Part.End));
        Assert.Empty(turn.Promises);
    }

    [Fact]
    public void A_damaged_image_is_not_installed_and_is_requested_again_from_its_start()
    {
        var follower = Follower(term: 2, log: [1]);
        var wrong = Header with { Checksum = Header.Checksum + 1 };
        Takes(follower, Chunk(0, 60) with { Snapshot = wrong });

        var last = Takes(follower, Chunk(60, 60) with { Snapshot = wrong });

        Assert.Null(last.Install);
        Assert.Equal(0, last.Sent<SnapshotReply>(Other).NextOffset);
    }

    [Fact]
    public void An_image_with_a_repeated_last_chunk_replaces_the_log_once()
    {
        var follower = Follower(term: 2, log: [1, 1]);
        Assert.NotNull(Takes(follower, Chunk(0, 100)).Install);

        var again = follower.On(new PartStored(Header, Image.Length), Now);

        Assert.Null(again.Install);
    }

    [Fact]
    public void A_snapshot_is_acknowledged_only_when_it_is_on_disk_and_entries_that_follow_it_are_kept()
    {
        var follower = Follower(term: 2, log: [.. Enumerable.Repeat(1L, 19), 2, 2, 2]);
        var install = Takes(follower, Chunk(0, 100)).Install!;
        Assert.Equal([21L, 22], install.Tail.Select(e => e.Index));

        // The snapshot is about to replace the log. So the answer acknowledges no entries.
        var meanwhile = follower.Receive(Other, Append(2, 22, 2)).Sent<AppendReply>(Other);
        Assert.Equal((true, 0), (meanwhile.Success, meanwhile.MatchIndex));
        var saved = follower.On(new SnapshotInstalled(install.Header, install.Tail), Now);

        Assert.True(saved.Sent<SnapshotReply>(Other).Installed);
        Assert.Equal((20, 22), (follower.Replica.CommitIndex, follower.Replica.Ledger.Log.LastIndex));
    }

    [Fact]
    public void Every_chunk_resets_the_election_timer()
    {
        var follower = Follower(term: 2, log: [1]);
        for (var chunk = 0; chunk < 50; chunk++)
        {
            var at = Start + Ms(400 * (chunk + 1));
            Assert.Same(follower, follower.On(ElectionTimeout.Instance, at - Ms(1)).Role);
            follower.Receive(Other, Chunk(0, 1), at);
        }
    }

    [Fact]
    public void A_snapshot_of_entries_that_are_committed_here_changes_nothing()
    {
        var follower = Follower(term: 2, log: [.. Enumerable.Repeat(1L, 25)]);
        Done(follower.Receive(Other, Append(2, 25, 1, commit: 25)));

        var turn = follower.Receive(Other, Chunk(0));

        Assert.Null(turn.Install);
        Assert.True(turn.Sent<SnapshotReply>(Other).Installed);
        Assert.Equal(25, follower.Replica.Ledger.Log.LastIndex);
    }
}
