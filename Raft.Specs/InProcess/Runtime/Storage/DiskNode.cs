using System.Text;
using Akka.Actor;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.InProcess.Runtime.Node;
using static Raft.Actors.Hosting.HoconText;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// A single node with the real SQLite journal and snapshot store in its own files. It runs in real time. A spec waits
/// for answers or for the end of the node, up to <see cref="MaxWait"/>.
/// </summary>
internal sealed class DiskNode : IAsyncLifetime
{
    /// <summary>The limit for a busy machine.</summary>
    public static readonly TimeSpan MaxWait = GroupHosts.MaxWait;

    /// <summary>The name of the node in the journal and the snapshot store.</summary>
    public const string PersistenceId = "raft-disk-n1";

    private readonly TempFolder _folder = TempFolder.Create("storage");
    private GroupHosts? _host;
    private ActorSystem? _offline;
    private RaftGroup? _group;
    private RaftGroup? _settled;

    /// <summary>The file of the journal.</summary>
    public string Journal => Path.Combine(_folder, "journal.db");

    /// <summary>The file of the snapshots.</summary>
    public string Snapshots => Path.Combine(_folder, "snapshots.db");

    /// <summary>The files with large images of the state machine.</summary>
    public IReadOnlyList<string> Images =>
        Directory.Exists(Snapshots + "-images")
            ? Directory.GetFiles(Snapshots + "-images", "image-*", SearchOption.AllDirectories)
            : [];

    /// <summary>The actor system of the running group.</summary>
    public ActorSystem System => _host?.Systems[0] ?? throw new InvalidOperationException("the node is not started");

    /// <summary>The running group.</summary>
    public RaftGroup Group => _group ?? throw new InvalidOperationException("the node is not started");

    /// <summary>The state machine since the last start, unless <see cref="OtherMachine"/> is set.</summary>
    public KeyValueMachine Machine { get; private set; } = new();

    /// <summary>Creates another state machine for each start, or null.</summary>
    public Func<IStateMachine>? OtherMachine { get; init; }

    /// <summary>The name with which the node starts.</summary>
    public string Name { get; set; } = "n1";

    /// <summary>Starts the node.</summary>
    /// <param name="settings">HOCON for the section <c>raft</c>. It overrides the settings of the spec.</param>
    /// <param name="journalOptions">More options in the connection string of the journal.</param>
    /// <param name="more">HOCON outside of that section.</param>
    public void Start(string settings = "", string journalOptions = "", string more = "")
    {
        _host = StartHost(settings, journalOptions, more);
        _group = _host[0].Start("disk", SettingsOf(System), NewMachine);
    }

    /// <summary>Skips an entry of the stopped node, as <c>raft recover --skip</c> does.</summary>
    public Task<JournalReport> Skip(long index) => Offline(node => node.Skip(index, "a spec"));

    /// <summary>Makes the stopped node a cluster of its own, as <c>raft recover</c> does.</summary>
    public Task<JournalReport> Recover() =>
        Offline(node => node.Recover([new Member(new NodeId("n1"), "localhost:1")], "a spec"));

    /// <summary>Checks the files of the stopped node, as <c>raft log</c> and <c>raft recover</c> do.</summary>
    public Task<JournalReport> Check() => Offline(node => node.Read(_ => { }));

    /// <summary>Applies the files of the stopped node, as <c>raft log --format raftos</c> does.</summary>
    public Task<JournalReport> Replay(IStateMachine machine) => Offline(node => node.Replay(machine));

    /// <summary>Restores a backup on the stopped node, as <c>raft restore</c> does.</summary>
    public Task<JournalReport> Restore(Raft.Actors.Client.Backup backup) =>
        Offline(node => node.Restore(backup, [new Member(new NodeId("n1"), "localhost:1")]));

    /// <summary>
    /// Changes the files of the stopped node as if the last version had written them: it had no files for images.
    /// </summary>
    public Task<JournalReport> Age() => Offline(async node =>
    {
        var system = _offline!;
        var settings = SettingsOf(system);
        var store = Akka.Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(settings.SnapshotPluginId);
        var latest = await store.Ask<LoadSnapshotResult>(
            new LoadSnapshot(PersistenceId, SnapshotSelectionCriteria.Latest, long.MaxValue), MaxWait);
        var snapshot = (LedgerSnapshot)latest.Snapshot.Snapshot;
        var images = PluginImages.Of(system, RaftNode.NameOnDisk("disk", settings.Node), settings);
        using (var image = images.Open(snapshot))
            new PluginImages(system, store, PersistenceId, MaxWait).Complete(7, image);
        var old = new SaveSnapshot(latest.Snapshot.Metadata, snapshot with { ImageNumber = 7 });
        Assert.IsType<SaveSnapshotSuccess>(await store.Ask<object>(old, MaxWait));
        Directory.Delete(Snapshots + "-images", recursive: true);
        return await node.Read(_ => { });
    });

    private async Task<JournalReport> Offline(Func<OfflineNode, Task<JournalReport>> work)
    {
        await using var host = StartHost();
        _offline = host.Systems[0];
        return await work(new OfflineNode(_offline, "disk", SettingsOf(_offline)));
    }

    private static RaftSettings SettingsOf(ActorSystem system) =>
        RaftSettings.Create(system.Settings.Config.GetConfig("raft"));

    // The files are in the node's own folder, because they outlast each host.
    private GroupHosts StartHost(string settings = "", string journalOptions = "", string more = "") =>
        GroupHosts.Local(isMember: false, hocon: $$"""
            raft {
              node = {{Name}}
              members { {{Name}} = "localhost:1" }
              heartbeat-interval = 20ms
              election-timeout { min = 50ms, max = 100ms }
              journal.connection-string = {{Quote($"Data Source={Journal};Pooling=False{journalOptions}")}}
              snapshots.connection-string = {{Quote($"Data Source={Snapshots};Pooling=False")}}
              {{settings}}
            }
            {{more}}
            """);

    /// <summary>Writes a value and waits until it is committed.</summary>
    public async Task<CommandAnswer.Committed> Set(string key, string value)
    {
        await Settle();
        return Assert.IsType<CommandAnswer.Committed>(
            await Group.Client.Execute(KeyValues.Put(key, value), MaxWait));
    }

    /// <summary>
    /// Waits for the configuration that the first leader writes at its first heartbeat. On a busy machine it would come
    /// at any place between the entries of a spec.
    /// </summary>
    public async Task Settle()
    {
        using var patience = new CancellationTokenSource(MaxWait);
        while (_settled != Group && await Group.Client.Status(MaxWait, patience.Token) is var status
            && (status.Configuration.Members[status.Node].Incarnation == 0 || status.AppliedIndex < status.LastIndex))
            await Task.Yield();
        _settled = Group;
    }

    /// <summary>Does a linearizable read.</summary>
    public async Task<string?> Get(string key)
    {
        var read = KeyValues.Get(key);
        var answer = await Group.Client.Read(read.Query, ReadConsistency.Linearizable, MaxWait);
        return KeyValues.ValueOf(Assert.IsType<ReadAnswer.Value>(answer));
    }

    /// <summary>Takes a snapshot now.</summary>
    public async Task Snapshot() =>
        Assert.IsType<CommandAnswer.Committed>(await Group.Client.Order(TakeSnapshot.Instance, MaxWait));

    /// <summary>Waits until the node has ended by itself. Returns the reason.</summary>
    public async Task<string> ReasonOfEnd() =>
        (await Assert.ThrowsAsync<RaftNodeFailedException>(() => Group.Stopped.WaitAsync(MaxWait))).Message;

    /// <summary>Stops the node. The files stay.</summary>
    public async Task Stop()
    {
        if (_host is not { } host)
            return;
        (_host, _group) = (null, null);
        await host.DisposeAsync().AsTask().WaitAsync(MaxWait);
    }

    /// <summary>
    /// Runs a query on the file of the journal or another one. Returns the columns of each row, joined by a bar.
    /// </summary>
    public IReadOnlyList<string> Rows(string sql, string? file = null)
    {
        using var connection = Open(file ?? Journal);
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        using var reader = command.ExecuteReader();
        var rows = new List<string>();
        while (reader.Read())
            rows.Add(string.Join('|', Enumerable.Range(0, reader.FieldCount).Select(i => $"{reader.GetValue(i)}")));
        return rows;
    }

    /// <summary>Opens a connection as another process would.</summary>
    public static SqliteConnection Open(string file)
    {
        var connection = new SqliteConnection($"Data Source={file};Pooling=False");
        connection.Open();
        return connection;
    }

    /// <summary>Changes one bit in the middle of a row's payload with SQL.</summary>
    public static void FlipInRow(string file, string table, long sequenceNr)
    {
        using var connection = Open(file);
        using var read = connection.CreateCommand();
        read.CommandText = $"SELECT payload FROM {table} WHERE sequence_nr = {sequenceNr}";
        var bytes = Assert.IsType<byte[]>(read.ExecuteScalar());
        bytes[bytes.Length / 2] ^= 1;
        using var write = connection.CreateCommand();
        write.CommandText = $"UPDATE {table} SET payload = $bytes WHERE sequence_nr = {sequenceNr}";
        write.Parameters.AddWithValue("$bytes", bytes);
        Assert.Equal(1, write.ExecuteNonQuery());
    }

    /// <summary>Changes one bit of a text in a file, as a broken disk might.</summary>
    public static void FlipInFile(string file, string text)
    {
        var bytes = File.ReadAllBytes(file);
        var at = bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text));
        Assert.True(at >= 0, $"{text} is not in the file");
        bytes[at + 1] ^= 1;
        File.WriteAllBytes(file, bytes);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Stop();
        _folder.Dispose();
    }

    private IStateMachine NewMachine() => OtherMachine is { } make ? make() : Machine = new KeyValueMachine();
}
