using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A follower of a large state gets what it missed, although the leader has taken snapshots since.</summary>
public sealed class LogArchiveSpecs
{
    private const int ValueBytes = 900, PartBytes = 4000, Every = 10;
    private const int EntryBytes = ValueBytes + RegisterCommand.Length + LogEntry.OverheadBytes;

    /// <summary>The number of entries that are as large as the state.</summary>
    private const int StateEntries = Ballast.Bytes / EntryBytes;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly SimulatedCluster _cluster = new(
        3, settings: new ConsensusSettings { SnapshotChunkBytes = PartBytes }, user: new Ballast())
    {
        SnapshotEvery = Every,
        Adjusts = settings => settings with { ArchivePartBytes = PartBytes, TransferLogBytes = 20 * EntryBytes },
    };

    private readonly SimulatedNode _follower;
    private readonly HashSet<long> _images = [];
    private long _entryBytes;
    private long _writes;

    public LogArchiveSpecs()
    {
        var leader = _cluster.Elect();
        _cluster.Run(Second);
        _follower = _cluster.All.First(node => node != leader);
        Write(3 * Every);
        _follower.Crash();
        _cluster.Run(5 * Second);               // the leader keeps more for a follower that has just answered
        _cluster.Delivers = (_, to, message) =>
        {
            if (to == _follower.Id && _follower.IsUp && message is AppendEntries append)
                _entryBytes += append.Entries.Sum(entry => entry.SizeBytes);
            if (to == _follower.Id && _follower.IsUp && message is InstallSnapshot chunk)
                _images.Add(chunk.Snapshot.Index);
            return true;
        };
    }

    private SimulatedNode Leader => _cluster.Elect();

    private SimulatedNode Other => _cluster.All.Single(node => node != Leader && node != _follower);

    private long ArchiveBytes => Leader.Disk.Archive.Files.Values.Sum(file => file.Length);

    [Fact]
    public void A_follower_that_missed_a_third_of_the_state_gets_those_entries_once()
    {
        Write(StateEntries / 3);
        Assert.InRange(Leader.Replica.Ledger.Log.LastIndex - Leader.Replica.Ledger.Log.BaseIndex, 0, Every);

        CatchUp();

        Assert.Empty(_images);
        Assert.InRange(_entryBytes / EntryBytes, StateEntries / 3, (StateEntries / 3) + Every);
    }

    [Fact]
    public void The_next_leader_has_the_entries_too_also_after_a_restart_of_all_nodes()
    {
        Write(40);
        var (first, next) = (Leader, Other);
        first.Crash();
        next.Crash();
        _cluster.Restart(first);
        _cluster.Restart(next);
        next.EndElectionTimeout();
        Assert.Same(next, Leader);
        Write(40);

        CatchUp();

        Assert.Empty(_images);
        Assert.InRange(_entryBytes / EntryBytes, 80, 80 + Every);
    }

    [Fact]
    public void A_former_leader_gets_only_the_entries_after_the_last_common_one()
    {
        CatchUp();
        _cluster.Ask(Leader, new TransferLeadership(_follower.Id));
        _cluster.Run(Second);
        _follower.Configure(_cluster.SettingsOf(_follower.Id) with { SnapshotEveryEntries = 1000 });
        Write(50);
        _cluster.Isolate(_follower);
        for (var i = 0; i < 3; i++)
            _cluster.Propose(_follower, "lost");
        _cluster.Run(3 * Second);
        _follower.Crash();
        _cluster.Heal();
        Write(30);
        _entryBytes = 0;

        CatchUp();

        Assert.Empty(_images);
        Assert.InRange(_entryBytes / EntryBytes, 30, 30 + Every);
    }

    [Fact]
    public void A_follower_that_missed_more_gets_a_snapshot_and_the_archive_stays_small()
    {
        Write(StateEntries / 2);
        Assert.InRange(ArchiveBytes, Ballast.Bytes * 0.3, (Ballast.Bytes * 0.34) + PartBytes);

        CatchUp();

        Assert.Single(_images);
    }

    [Theory]
    [InlineData(StateEntries, true)]
    [InlineData(StateEntries * 5 / 2, false)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void One_snapshot_is_enough_if_less_than_twice_the_state_is_written_during_it(int written, bool isEnough)
    {
        Write(StateEntries / 2);
        var counts = _cluster.Delivers!;
        _cluster.Delivers = (from, to, message) =>
            message is not InstallSnapshot { Offset: > PartBytes } && counts(from, to, message);
        _cluster.Restart(_follower);
        _cluster.Run(Second);

        Write(written);
        Assert.InRange(ArchiveBytes, 0, (2 * Ballast.Bytes) + PartBytes);
        _cluster.Delivers = counts;
        CatchUp();

        Assert.Equal(isEnough ? 1 : 2, _images.Count);
    }

    [Theory]
    [InlineData("bit")]
    [InlineData("file")]
    [InlineData("other file")]
    public void A_follower_gets_a_snapshot_if_the_archive_is_damaged(string damage)
    {
        Write(60);
        var files = Leader.Disk.Archive.Files;
        var name = NameOfPartAfter(60);
        if (damage == "bit")
            files[name][^100] ^= 1;
        else if (damage == "file")
            files.Remove(name);
        else
            files[name] = files[NameOfPartAfter(70)];

        CatchUp();

        Assert.Single(_images);
    }

    [Fact]
    public void A_full_disk_costs_the_archive_and_not_the_snapshot()
    {
        Leader.Disk.Archive.IsFull = true;
        Write(60);
        Assert.InRange(Leader.Replica.Snapshot!.Index, Leader.AppliedIndex - Every, Leader.AppliedIndex);

        CatchUp();

        Assert.Single(_images);
        Assert.Empty(Leader.Disk.Archive.Files);
    }

    [Fact]
    public void A_start_keeps_only_the_files_after_the_last_gap()
    {
        Write(60);
        var (node, gap) = (Other, Other.Replica.Archived.PartAfter(60)!);
        node.Crash();
        node.Disk.Archive.Delete(node.Disk.Archive.Files.Keys.Single(name => name.StartsWith($"{gap.After}-")));
        node.Disk.Archive.Write("notes.txt", []);

        _cluster.Restart(node);

        Assert.Equal(gap.Last, node.Replica.Archived.BaseIndex);
        Assert.Equal(node.Replica.Archived.Parts.Count, node.Disk.Archive.Files.Count);
    }

    [Theory]
    [InlineData(7, 0, 1)]
    [InlineData(8, 0, 0)]
    [InlineData(7, 1, 0)]
    public void Files_of_another_disk_or_epoch_are_not_used(long incarnation, long epoch, int found)
    {
        var store = new MemoryArchive();
        new ArchiveFiles(store, 7, 0).Write(
            new ArchivePart(4, 1, 5, 1, 64), [new LogEntry { Index = 5, Term = 1, Kind = EntryKind.NoOp }]);

        var parts = new ArchiveFiles(store, incarnation, epoch).Before(
            new SnapshotHeader(5, 1, 0, ClusterConfiguration.Empty, 0, 0));

        Assert.Equal(found, parts.Count);
    }

    [Fact]
    public void The_archive_is_deleted_when_an_operator_moves_the_members()
    {
        Write(30);
        var (node, members) = (Other, Other.Replica.Ledger.Configuration);
        node.Crash();
        node.Disk.Write([new RecoveryForced(members, "moved")]);

        _cluster.Restart(node);

        Assert.Empty(node.Disk.Archive.Files);
    }

    [Fact]
    public void A_follower_that_is_far_behind_takes_snapshots_before_its_memory_is_full()
    {
        _cluster.Restart(_follower);
        _follower.Replica.AnnouncedCommit = 1_000_000;

        Write(100);

        Assert.InRange(_follower.AppliedIndex - _follower.Replica.Ledger.Log.BaseIndex, 0, 20 + Every);
    }

    private string NameOfPartAfter(long index) => Leader.Disk.Archive.Files.Keys.Single(
        name => name.StartsWith($"{Leader.Replica.Archived.PartAfter(index)!.After}-"));

    private void Write(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var command = new RegisterCommand(++_writes, _writes, 1, _writes).ToBytes(new byte[ValueBytes]);
            _cluster.Ask(Leader, new ClientCommand(command));
            _cluster.Run(TimeSpan.FromMilliseconds(15));
        }
    }

    private void CatchUp()
    {
        if (!_follower.IsUp)
            _cluster.Restart(_follower);
        Assert.True(_cluster.RunUntil(() => _follower.AppliedIndex == _cluster.Leader?.AppliedIndex, 20 * Second));
        Assert.Equal(Leader.StateHash, _follower.StateHash);
    }
}
