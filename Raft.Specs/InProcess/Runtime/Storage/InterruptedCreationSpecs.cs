using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Raft.Actors.Driver;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>The power fails while a new node creates its databases.</summary>
public sealed class InterruptedCreationSpecs : IAsyncLifetime
{
    private const int PageBytes = 4096;

    private readonly DiskNode _node = new();

    private StoredNodes Files => StoredNodes.In(Path.GetDirectoryName(_node.Journal)!);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task The_folder_counts_as_empty_and_the_node_starts(bool isJournal, bool hasLog)
    {
        var file = isJournal ? _node.Journal : _node.Snapshots;
        Interrupt(file, hasLog ? "PRAGMA auto_vacuum = INCREMENTAL" : "", pagesLeft: 1);
        if (hasLog)
            await File.WriteAllBytesAsync(file + "-wal", new byte[WriteAheadLog.HeaderSize]);

        Assert.Empty(Files.List());
        _node.Start();
        await _node.Set("x", "1");
        Assert.Equal("1", await _node.Get("x"));
    }

    [Theory]
    [InlineData("CREATE TABLE earlier (x)", 1, true)]
    [InlineData("", 2, true)]
    [InlineData("", 1, false)]
    public void A_damaged_file_that_may_have_had_data_still_stops_the_node(
        string committed, int pagesLeft, bool hasHeader)
    {
        Interrupt(_node.Snapshots, committed, pagesLeft);
        if (!hasHeader)
            File.WriteAllBytes(_node.Snapshots + "-journal", []);

        Assert.Equal(StoredKind.Unreadable, Assert.Single(Files.List()).Kind);
        Assert.Throws<ConfigurationException>(() => Files.Guard!.RequireFile(DiskNode.PersistenceId));
    }

    [Fact]
    public void A_file_of_one_page_may_have_data_in_its_log()
    {
        Interrupt(_node.Snapshots, "PRAGMA auto_vacuum = INCREMENTAL", pagesLeft: 1);
        File.WriteAllBytes(_node.Snapshots + "-wal", new byte[3 * PageBytes]);

        Assert.Throws<ConfigurationException>(() => Files.Guard!.RequireFile(DiskNode.PersistenceId));
    }

    /// <summary>The first pass of a copy has met the creation, and the second one has deleted nothing.</summary>
    [Fact]
    public async Task The_rollback_journal_of_an_earlier_copy_does_not_empty_the_journal()
    {
        _node.Start();
        await _node.Set("x", "1");
        await _node.Stop();
        var whole = await File.ReadAllBytesAsync(_node.Journal);
        LeaveJournal(_node.Journal);

        _node.Start();

        Assert.Contains("copy it again into an empty folder", await _node.ReasonOfEnd());
        Assert.Equal(whole, OpenFile.Read(_node.Journal));
    }

    /// <summary>Puts the rollback journal of an open transaction beside a file.</summary>
    internal static void LeaveJournal(string file, string committed = "")
    {
        using var folder = TempFolder.Create("creation");
        var source = Path.Combine(folder, "source.db");
        using var connection = new SqliteConnection($"{SqliteFile.ConnectionTo(source)};Pooling=False");
        connection.Open();
        // Without syncs, SQLite completes the header of the journal at once.
        connection.Run($"PRAGMA synchronous = OFF; PRAGMA page_size = {PageBytes}; {committed}");
        connection.Run("BEGIN; PRAGMA user_version = 1");
        using var journal = File.Open(source + "-journal", FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var copy = File.Create(file + "-journal");
        journal.CopyTo(copy);
    }

    /// <summary>Leaves a rollback journal, and pages that never reached the disk.</summary>
    private static void Interrupt(string file, string committed, int pagesLeft)
    {
        LeaveJournal(file, committed);
        File.WriteAllBytes(file, new byte[pagesLeft * PageBytes]);
    }
}
