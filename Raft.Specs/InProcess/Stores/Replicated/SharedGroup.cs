using Akka.Actor;
using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;

namespace Raft.Specs.Library.Replicated;

/// <summary>A group of one node that replicates containers, with its own disk. All specs of a class share it.</summary>
public sealed class SharedGroup : IDisposable
{
    // The election of a single node takes a few hundred milliseconds. The rest is for a busy machine.
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = TempFolder.Create("containers");

    public SharedGroup()
    {
        var config = ConfigurationFactory.ParseString(
            $$"""
            akka.loglevel = OFF
            raft {
              node = a
              members { a = "127.0.0.1:9101" }
              journal.connection-string = "Data Source={{_folder}}/journal.db"
              snapshots.connection-string = "Data Source={{_folder}}/snapshots.db"
            }
            """).WithFallback(RaftSettings.DefaultConfig());
        System = ActorSystem.Create("shared", config);
        Group = RaftGroups.For(System).Start(
            "shared", RaftSettings.Create(config.GetConfig("raft")), () => new ContainerMachine());
        Containers = new ReplicatedContainers(Group.Client, MaxWait);
    }

    public ActorSystem System { get; }

    public RaftGroup Group { get; }

    public ReplicatedContainers Containers { get; }

    public async Task<long> LogLength() => (await Group.Client.Status(MaxWait)).LastIndex;

    /// <summary>The commands after an index. A new leader and a new session add other kinds of entries.</summary>
    public async Task<IReadOnlyList<LogEntry>> CommandsAfter(long index) =>
        [.. (await Group.Client.ReadLog(index + 1, 100, MaxWait)).Entries.Where(e => e.Kind == EntryKind.Command)];

    public async Task<LogEntry> LastCommand() =>
        (await CommandsAfter(Math.Max(0, await LogLength() - 100)))[^1];

    public void Dispose()
    {
        CoordinatedShutdown.Get(System).Run(CoordinatedShutdown.ClrExitReason.Instance).Wait(MaxWait);
        SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }
}
