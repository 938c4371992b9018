using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Specs.InProcess.Runtime.Node;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>A node with the real SQLite journal: its rows, its recovery and the size of its files.</summary>
public sealed class JournalSpecs : IAsyncLifetime
{
    private const string Kept =
        $"SELECT sequence_nr FROM snapshot WHERE persistence_id = '{DiskNode.PersistenceId}'";

    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Terms_votes_and_entries_are_rows_of_event_journal()
    {
        _node.Start();
        await _node.Set("x", "1");
        await _node.Stop();

        var rows = _node.Rows(
            "SELECT persistence_id, serializer_id, manifest, sequence_nr FROM event_journal ORDER BY ordering");
        Assert.All(rows, r => Assert.StartsWith($"{DiskNode.PersistenceId}|{RaftSerializer.SerializerId}|", r));
        Assert.Equal(Enumerable.Range(1, rows.Count), rows.Select(r => int.Parse(r.Split('|')[3])));
        var written = rows.Select(r => r.Split('|')[2]).ToHashSet();
        RaftEvent[] kinds =
            [Bootstrap, new TermStarted(1), new VoteCast(1, Bootstrap.Node), new EntriesAppended(0, [])];
        foreach (var kind in kinds)
            Assert.Contains(RaftCodec.ManifestOf(kind), written);
    }

    [Fact]
    public async Task A_restart_recovers_term_log_and_content()
    {
        _node.Start();
        for (var i = 0; i < 20; i++)
            await _node.Set($"k{i}", $"{i}");
        var before = await _node.Group.Client.Status(DiskNode.MaxWait);
        await _node.Stop();

        _node.Start();
        Assert.Equal("19", await _node.Get("k19"));

        var after = await _node.Group.Client.Status(DiskNode.MaxWait);
        Assert.True(after.Term > before.Term);
        Assert.Equal(20, KeyValues.ContentOf(_node.Machine).Count);
    }

    [Fact]
    public async Task A_restart_recovers_from_a_snapshot_and_the_later_events()
    {
        _node.Start();
        await _node.Set("x", "before");
        await _node.Set("y", "before");
        await _node.Snapshot();
        await _node.Set("x", "after");
        await _node.Stop();

        Assert.Single(_node.Rows(Kept, _node.Snapshots));
        _node.Start();

        Assert.Equal("after", await _node.Get("x"));
        Assert.Equal("before", await _node.Get("y"));
    }

    [Fact]
    public async Task The_files_stay_small_while_one_key_is_overwritten_many_times()
    {
        const string Often = "snapshot { every-entries = 100, retain-entries = 10 }";
        _node.Start(Often);
        await Overwrite(1500);
        await _node.Stop();
        var (journal, snapshots) = (SizeOf(_node.Journal), SizeOf(_node.Snapshots));

        _node.Start(Often);
        await Overwrite(3000);
        await _node.Stop();

        // The node keeps two. If it stops directly after a third one was saved, the oldest still exists.
        Assert.InRange(_node.Rows(Kept, _node.Snapshots).Count, 2, 3);
        Assert.InRange(_node.Rows("SELECT sequence_nr FROM event_journal").Count, 0, 300);
        Assert.InRange(SizeOf(_node.Journal), 0, journal * 2);
        Assert.InRange(SizeOf(_node.Snapshots), 0, snapshots * 2);
    }

    /// <summary>The node keeps two images. Each restart once left one more.</summary>
    [Fact]
    public async Task Restarts_leave_no_images()
    {
        for (var life = 1; life <= 6; life++)
        {
            _node.Start();
            await _node.Set("x", new string((char)('a' + life), 600_000));
            await _node.Snapshot();
            await _node.Stop();
        }

        Assert.InRange(_node.Images.Count, 1, 3);
    }

    [Fact]
    public async Task Parallel_commands_become_far_fewer_rows_than_entries()
    {
        _node.Start();
        await _node.Set("warm", "up");
        await Task.WhenAll(Enumerable.Range(0, 2000).Select(i => _node.Set($"k{i % 7}", $"{i}")));
        var entries = (await _node.Group.Client.Status(DiskNode.MaxWait)).LastIndex;
        await _node.Stop();

        Assert.True(entries >= 2000);
        Assert.InRange(_node.Rows("SELECT sequence_nr FROM event_journal").Count, 1, 500);
    }

    private static NodeBootstrapped Bootstrap => new("c", new NodeId("n1"), 1, ClusterConfiguration.Empty);

    private static long SizeOf(string file) => new FileInfo(file).Length;

    private async Task Overwrite(int times)
    {
        for (var left = times; left > 0; left -= 20)
            await Task.WhenAll(Enumerable.Range(0, 20).Select(i => _node.Set("x", $"{left - i}")));
    }
}
