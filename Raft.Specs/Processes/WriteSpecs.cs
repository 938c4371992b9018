using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.Data.Sqlite;
using Raft.Actors.Machines;
using Raft.Host.Api;
using Raft.Specs.InProcess.Runtime.Storage;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>Writes to three real processes. No spec of this class stops a node, so they share one cluster.</summary>
public sealed class WriteSpecs(WriteSpecs.ThreeNodes nodes) : IClassFixture<WriteSpecs.ThreeNodes>
{
    private readonly ProcessCluster _cluster = nodes.Cluster;

    [Fact]
    public async Task A_value_set_on_one_node_is_read_on_every_node()
    {
        foreach (var node in _cluster.Running)
        {
            using var put = await _cluster.Put(node, $"key-{node}", $"value-{node}");
            Assert.Equal(HttpStatusCode.OK, put.StatusCode);
        }

        foreach (var node in _cluster.Running)
        {
            for (var n = 1; n <= 3; n++)
                Assert.Equal($"value-{n}", await _cluster.Get(node, $"key-{n}"));
        }
    }

    [Fact]
    public async Task A_value_on_standard_input_that_is_too_large_is_refused_without_a_wrong_size()
    {
        await using var set = HostProcess.Start("set", "large", "--nodes", _cluster.Nodes);

        set.Type(new string('x', KeyValueLimits.MaxValueBytes));
        set.CloseInput();

        Assert.Equal(2, await set.Exit(ProcessCluster.MaxWait));
        Assert.Equal("raft: The value has more than 1048576 bytes.\n", set.Error);
    }

    /// <summary>A commit returns after its fsync: see <see cref="SqliteJournalSpecs"/>.</summary>
    [Fact]
    public async Task A_write_is_committed_on_the_disks_of_a_majority_before_it_is_acknowledged()
    {
        const int writes = 30;
        var journals = _cluster.Running.Select(_cluster.JournalOf).ToList();
        var (commits, seen) = (0, journals.ConvertAll(WriteAheadFile.Commits));

        for (var n = 0; n < writes; n++)
        {
            var value = $"only-write-{n:D3}";
            using var put = await _cluster.Put(1 + (n % 3), "key", value, "?timeout=60s");
            var disks = journals.Count(journal => WriteAheadFile.Contains(journal, Encoding.UTF8.GetBytes(value)));
            Assert.Equal(HttpStatusCode.OK, put.StatusCode);
            Assert.InRange(disks, 2, 3);

            // SQLite sometimes resets the file, and then the count begins again.
            var now = journals.ConvertAll(WriteAheadFile.Commits);
            commits += now.Zip(seen, (count, last) => count < last ? count : count - last).Sum();
            seen = now;
        }

        Assert.InRange(commits, 2 * writes, int.MaxValue);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Writes_from_64_connections_succeed_once_each_in_far_fewer_journal_rows()
    {
        const int connections = 64;
        var writes = SpecRun.Size(quick: 2_000, all: 10_000);
        var leader = await _cluster.Leader();
        using var client = new HttpClient(new SocketsHttpHandler { MaxConnectionsPerServer = connections })
        {
            BaseAddress = _cluster.AddressOf(leader),
            Timeout = TimeSpan.FromMinutes(2),
        };
        var indexes = new long[writes];
        var before = RowsOf(_cluster.JournalOf(leader));

        await Parallel.ForAsync(
            0, writes, new ParallelOptions { MaxDegreeOfParallelism = connections }, async (n, cancel) =>
            {
                using var answer = await client.PutAsync(
                    new Uri($"/v1/kv/row-{n:D5}?timeout=60s", UriKind.Relative),
                    new ByteArrayContent(Encoding.UTF8.GetBytes($"value-{n}")), cancel);
                var body = await answer.Content.ReadAsByteArrayAsync(cancel);
                Assert.True(answer.IsSuccessStatusCode, Encoding.UTF8.GetString(body));
                indexes[n] = JsonSerializer.Deserialize(body, ApiJson.Bodies.WrittenBody)!.Index;
            });

        Assert.Equal(writes, indexes.Distinct().Count());
        Assert.Equal(writes, (await _cluster.Items(leader, "row-")).Count);
        Assert.InRange(RowsOf(_cluster.JournalOf(leader)) - before, 1, writes / 4);
    }

    private static long RowsOf(string journal)
    {
        var builder = new SqliteConnectionStringBuilder
        {
            DataSource = journal,
            Mode = SqliteOpenMode.ReadOnly,
            Pooling = false,
        };
        using var connection = new SqliteConnection(builder.ToString());
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT COUNT(*) FROM event_journal";
        return (long)command.ExecuteScalar()!;
    }

    /// <summary>The cluster of the specs in this class.</summary>
    public sealed class ThreeNodes : IAsyncLifetime
    {
        internal ProcessCluster Cluster { get; private set; } = null!;

        public async Task InitializeAsync() => Cluster = await ProcessCluster.Start(3);

        public async Task DisposeAsync() => await Cluster.DisposeAsync();
    }
}
