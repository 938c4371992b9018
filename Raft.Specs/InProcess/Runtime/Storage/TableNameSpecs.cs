using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>A node finds its tables under any name, and leaves the application's alone.</summary>
public sealed class TableNameSpecs : IAsyncLifetime
{
    private const string Tables = "SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY name";

    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Tables_with_other_names_are_read_and_written_and_keep_their_names()
    {
        await FillAndRename();

        await Write("y");
        Assert.Null((await _node.Recover()).Damage);

        await AssertHas("x", "y");
        Assert.Equal(["my events", "numbers"], _node.Rows(Tables));
        Assert.Equal(["images"], _node.Rows(Tables, _node.Snapshots));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("order-1")]
    [InlineData("raft-trip-1")]
    public async Task Tables_with_the_usual_names_and_without_nodes_stay_as_they_are(string? actor)
    {
        await FillAndRename();
        AddUsualTables(actor is null ? "0" : "1", $"'{actor}'", serializer: "1");
        var (events, snapshots) = (_node.Rows("SELECT * FROM event_journal"), Snapshots());

        await Write("y");

        await AssertHas("x", "y");
        Assert.Equal(events, _node.Rows("SELECT * FROM event_journal"));
        Assert.Equal(snapshots, Snapshots());

        IReadOnlyList<string> Snapshots() => _node.Rows("SELECT * FROM snapshot", _node.Snapshots);
    }

    [Fact]
    public async Task A_new_node_takes_the_usual_names_beside_the_tables_of_an_application()
    {
        await FillAndRename();
        Run(_node.Journal, "UPDATE [my events] SET persistence_id = 'order-1'; DELETE FROM numbers");
        SqliteFile.Delete(_node.Snapshots);
        Directory.Delete(_node.Snapshots + "-copies", recursive: true);
        var events = _node.Rows("SELECT * FROM [my events]");

        await Write("y");

        await AssertHas("y");
        Assert.Equal(events, _node.Rows("SELECT * FROM [my events]"));
        Assert.NotEmpty(_node.Rows("SELECT * FROM event_journal"));
    }

    [Fact]
    public async Task A_journal_whose_events_are_all_deleted_is_found_by_its_numbers()
    {
        await FillAndRename();
        AddUsualTables("0", "''", "1");
        Run(_node.Journal, $"DELETE FROM [my events]; INSERT INTO numbers VALUES ('{DiskNode.PersistenceId}', 7)");

        using var file = DiskNode.Open(_node.Journal);

        Assert.Equal(new TableNames("my events", "numbers"), TableNames.OfJournal(file));
    }

    [Fact]
    public async Task A_file_with_nodes_in_two_tables_is_refused_until_the_wrong_rows_are_deleted()
    {
        await FillAndRename();
        AddUsualTables("1", "persistence_id", "serializer_id");

        foreach (var (file, tables, wrong) in new[]
        {
            (_node.Snapshots, "images and snapshot", "snapshot"),
            (_node.Journal, "my events and event_journal", "event_journal"),
        })
        {
            _node.Start();
            var reason = await _node.ReasonOfEnd();
            await _node.Stop();
            Assert.Contains($"has data of nodes in the tables {tables}", reason);
            Assert.Contains(tables, (await Assert.ThrowsAsync<InvalidDataException>(_node.Recover)).Message);
            var remedy = reason[reason.IndexOf("DELETE", StringComparison.Ordinal)..].Split(". See")[0];
            Run(file, remedy.Replace("WRONG_TABLE", wrong, StringComparison.Ordinal));
        }

        await AssertHas("x");
    }

    private static void Run(string file, string sql)
    {
        using var connection = DiskNode.Open(file);
        connection.Run(sql);
    }

    /// <summary>Adds tables with the usual names, and with changed copies of some rows.</summary>
    private void AddUsualTables(string rows, string id, string serializer)
    {
        var columns = $"{id} AS persistence_id, sequence_nr, manifest, payload, {serializer} AS serializer_id";
        Run(_node.Journal, $"""
            CREATE TABLE event_journal AS SELECT {columns}, is_deleted FROM [my events] LIMIT {rows};
            CREATE TABLE journal_metadata AS SELECT * FROM numbers LIMIT 0;
            CREATE TABLE orders (id, persistence_id)
            """);
        Run(_node.Snapshots, $"CREATE TABLE snapshot AS SELECT {columns}, created_at FROM images LIMIT {rows}");
    }

    private async Task FillAndRename()
    {
        await Write("x");
        Run(_node.Journal, "ALTER TABLE event_journal RENAME TO [my events]");
        Run(_node.Journal, "ALTER TABLE journal_metadata RENAME TO numbers");
        Run(_node.Snapshots, "ALTER TABLE snapshot RENAME TO images");
    }

    /// <summary>Leaves one key in a snapshot, and one in the journal.</summary>
    private async Task Write(string key)
    {
        _node.Start();
        await _node.Set(key, "1");
        await _node.Snapshot();
        await _node.Set($"{key}-later", "1");
        await _node.Stop();
    }

    private async Task AssertHas(params string[] keys)
    {
        _node.Start();
        foreach (var key in keys)
            Assert.Equal(("1", "1"), (await _node.Get(key), await _node.Get($"{key}-later")));
        await _node.Stop();
    }
}
