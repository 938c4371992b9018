using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Host.Nodes;
using Raft.Specs.InProcess.Runtime.Node;
using Raft.Specs.Processes;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>What a node finds in its folder besides its own data, with real files.</summary>
public sealed class FolderSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();
    private readonly TempFolder _folder = TempFolder.Create("folder #1 100%");

    private string Own => Path.GetDirectoryName(_node.Journal)!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _folder.Dispose();
        return _node.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_renamed_node_founds_nothing_beside_its_data_unless_it_is_told_to(bool hasSnapshot)
    {
        await Fill(hasSnapshot);

        _node.Name = "n2";
        _node.Start();
        var problem = await Veto();
        await _node.Stop();
        _node.Start("ignore-other-data = on");
        await _node.Set("y", "2");
        await _node.Stop();
        _node.Name = "n1";
        _node.Start();

        Assert.Contains("its data folder has the data of the node n1", problem);
        await _node.Set("z", "3");
        Assert.Equal(("1", null), (await _node.Get("x"), await _node.Get("y")));
    }

    [Fact]
    public async Task A_node_that_has_only_started_leaves_no_data()
    {
        _node.Start("join = on");
        await _node.Group.Client.Status(DiskNode.MaxWait);
        await _node.Stop();

        Assert.Empty(StoredNodes.In(Own).List());
        Assert.NotEmpty(_node.Rows("SELECT sequence_nr FROM event_journal"));
    }

    [Fact]
    public async Task After_an_interrupted_restore_the_node_founds_nothing_and_the_restore_can_be_repeated()
    {
        await using var other = new DiskNode();
        other.Start();
        await other.Set("x", new string('b', 600_000));
        using var backup = await other.Group.Client.Backup(DiskNode.MaxWait);
        using var broken = new Backup(backup.Snapshot, new FailingStream());
        await Assert.ThrowsAsync<IOException>(() => _node.Restore(broken));

        _node.Start();
        var problem = await Veto();
        await _node.Stop();
        await _node.Restore(backup);

        Assert.Contains("has an unfinished restore of the node n1", problem);
        Assert.Empty(Directory.GetFiles(Own, "*.restoring"));
        for (var life = 0; life < 2; life++)
        {
            _node.Start();
            await _node.Set("y", "1");
            Assert.Equal(600_000, (await _node.Get("x"))?.Length);
            await _node.Snapshot();
            await _node.Stop();
        }
    }

    [Fact]
    public async Task A_group_is_listed_in_any_letter_case_and_the_listing_changes_no_file()
    {
        await Fill(hasSnapshot: true);
        var folder = CopyTo("n1");
        var files = Directory.GetFiles(folder);

        Assert.Equal([new StoredNode(DiskNode.PersistenceId, "n1")], StoredNodes.In(folder).List("DiSk"));
        Assert.Empty(StoredNodes.In(folder).List("dis"));
        Assert.Equal(files, Directory.GetFiles(folder));
    }

    [Fact]
    public async Task A_folder_beside_that_of_a_store_counts_unless_its_node_runs()
    {
        await Fill(hasSnapshot: false);
        var (sibling, own) = (CopyTo("n1"), Path.Combine(_folder, "n2"));

        Assert.Equal("n1", Assert.Single(DataFolder.Beside(own, "n2", "disk")).Sibling);
        Assert.Empty(DataFolder.Beside(own, "set-by-hand", "disk"));
        using (DataFolder.Open(sibling))
            Assert.Empty(DataFolder.Beside(own, "n2", "disk"));
        await File.WriteAllTextAsync(Path.Combine(sibling, "journal.db"), new string('?', 10_000));
        Assert.Equal(StoredKind.Unreadable, Assert.Single(DataFolder.Beside(own, "n2", "disk")).Kind);
    }

    [Theory]
    [InlineData("new/raft", "new", "the folder raft inside its data folder has the data of the node n1")]
    [InlineData("data", "data/raft", "the parent of its data folder has")]
    [InlineData("new/raft/n1", "new/n1", "the folder raft/n1 beside its own has")]
    [InlineData("data/n1", "data/raft/n1", "the folder n1 one level above its own has")]
    [InlineData("data/set-aside", "data", null)]
    [InlineData("data/set-aside/n1", "data/n1", null)]
    [InlineData("data.old", "data", null)]
    [InlineData("data/n1.old", "data/n1", null)]
    public async Task A_node_finds_its_data_one_level_off_unless_it_is_put_aside_or_in_use(
        string stored, string used, string? finding)
    {
        await Fill(hasSnapshot: false);
        var folder = CopyTo(stored);

        // The shards of a set all look at once.
        var doubts = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(Veto)));
        using var running = FileLock.Take(Path.Combine(folder, "journal.db.lock"));

        Assert.All(doubts, veto => Assert.Equal(finding, veto?[..(finding?.Length ?? 0)]));
        Assert.Null(Veto());

        string? Veto() => EmptyNodeCheck.Of(
            "disk", new("n1"), StoredNodes.In(Path.Combine(_folder, used)).ListAround("disk", new("n1")));
    }

    [Fact]
    public async Task A_node_does_not_start_while_its_journal_is_missing()
    {
        await Fill(hasSnapshot: true);
        File.Move(_node.Journal, _node.Journal + ".away");

        DataFolder.Open(Own).Dispose();
        _node.Start();
        Assert.Contains("journal.db is missing, although", await _node.ReasonOfEnd());
        var added = RaftGroups.Get(_node.System).Start("added", _node.Group.Settings, () => new KeyValueMachine());
        await Assert.ThrowsAsync<RaftNodeFailedException>(() => added.Stopped.WaitAsync(DiskNode.MaxWait));
        await Akka.Persistence.Persistence.Instance.Apply(_node.System).CheckJournalHealthAsync(SqliteJournal.Section);
        await _node.Stop();

        File.Move(_node.Journal + ".away", _node.Journal);      // fails if the node has created the file
        _node.Start();
        Assert.Equal("1", await _node.Get("x"));
    }

    [UnixTheory]
    [InlineData("")]
    [InlineData("-wal")]
    public async Task A_node_whose_journal_is_deleted_acknowledges_no_more_writes(string ending)
    {
        _node.Start();
        await _node.Set("x", "1");

        File.Delete(_node.Journal + ending);

        Assert.IsNotType<CommandAnswer.Committed>(
            await _node.Group.Client.Execute(KeyValues.Put("x", "2"), TimeSpan.FromSeconds(5)));
        Assert.Contains($"journal.db{ending} has been deleted", await _node.ReasonOfEnd());
    }

    [UnixFact]
    public async Task A_node_that_writes_nothing_stops_too_when_its_folder_is_replaced()
    {
        await Fill(hasSnapshot: false);
        _node.Start();
        await _node.Get("x");

        Directory.Move(Own, Path.Combine(_folder, "hidden"));

        Assert.Contains("hidden by a mount", await _node.ReasonOfEnd());
    }

    [UnixTheory]
    [InlineData(10)]
    [InlineData(600_000)]
    public async Task A_snapshot_writes_nothing_to_a_volume_that_is_mounted_over_its_folder(int stateBytes)
    {
        _node.Start();
        await _node.Set("x", new string('a', stateBytes));
        Directory.Move(Own, Path.Combine(_folder, "hidden"));
        Directory.CreateDirectory(Own);

        // The node tries a failed snapshot again, so no answer comes.
        var answer = await _node.Group.Client.Order(TakeSnapshot.Instance, TimeSpan.FromSeconds(1));
        await _node.Stop();

        Assert.IsNotType<CommandAnswer.Committed>(answer);
        Assert.Empty(Directory.GetFileSystemEntries(Own));
    }

    private async Task Fill(bool hasSnapshot)
    {
        _node.Start();
        await _node.Set("x", "1");
        for (var n = 0; hasSnapshot && n < 3; n++)
        {
            await _node.Set("filler", $"{n}");
            await _node.Snapshot();
        }

        await _node.Stop();
    }

    private string CopyTo(string name)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder, name)).FullName;
        foreach (var file in new[] { _node.Journal, _node.Snapshots })
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        return folder;
    }

    /// <summary>The problem of the running node, which must not lead even when it is told to.</summary>
    private async Task<string?> Veto()
    {
        await _node.Group.Client.Status(DiskNode.MaxWait);
        _node.Group.Node.Tell(Actors.Consensus.CampaignNow.Instance, null);
        var status = await _node.Group.Client.Status(DiskNode.MaxWait);
        Assert.Equal((NodeRole.Follower, 0), (status.Role, status.Term));
        Assert.Equal(status.Problem(), Actors.Hosting.NodeChecks.Ready(_node.Group).Description);
        return status.Problem();
    }

    private sealed class FailingStream : MemoryStream
    {
        public override void CopyTo(Stream destination, int bufferSize)
        {
            destination.Write(new byte[400_000]);
            throw new IOException("the backup's disk has failed");
        }
    }
}
