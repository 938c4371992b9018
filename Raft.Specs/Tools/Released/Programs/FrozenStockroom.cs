using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using static Raft.Specs.Released.Errands;

namespace Raft.Specs.Released;

/// <summary>
/// Writes the frozen folder and the backup of a <see cref="Stockroom"/> whose index build has taken one step.
/// Its snapshot and its log each have a receipt, timers of both kinds and an open effect.
/// </summary>
internal static class FrozenStockroom
{
    /// <summary>The name of the group, which is also that of its folder, and the name of its backup.</summary>
    public const string Group = "stockroom", BackupFile = "stockroom.raft";

    /// <summary>The folders in it. Only 0.7.0 and 0.8.0 had the journal in one of its own.</summary>
    public const string JournalFolder = "other-disk", NodeFolder = "node";

    public const string InSnapshot = "in the snapshot", InLog = "in the log";

    /// <summary>The shelf to which the first and the last item move during the build.</summary>
    public const int NewShelf = 9;

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    public static async Task<int> Run(string frozen)
    {
        var (folder, bytes) = (Path.Combine(frozen, Group), 0L);
        await Use(folder, () => new Stockroom.First(), maxBytes: null, async node =>
        {
            await node.For<Stockroom.First>(MaxWait).Send(new Stockroom.Stock());
            await LeaveErrands(node, InSnapshot);
            bytes = await BytesOf(node);
            if (await node.TakeSnapshot(MaxWait) is not CommandAnswer.Committed and var answer)
                throw new InvalidOperationException($"no snapshot was taken: {answer}");
        });
        static TableErrands InThreeSteps() => StepSize.Limit(new Stockroom.Third(isMailDown: true), Stockroom.Rows / 3);
        await Use(folder, InThreeSteps, RoomForOneStep(bytes), async node =>
        {
            await Paused(node, RoomForOneStep(bytes));
            foreach (var number in (int[])[0, Stockroom.Rows - 1])
                await node.For<Stockroom.Third>(MaxWait).Send(new Stockroom.Shelve(number, NewShelf));
            await LeaveErrands(node, InLog);
        });

        // A backup takes a snapshot, so it is made from a copy.
        var copy = Directory.CreateTempSubdirectory("raft-stockroom-").FullName;
        foreach (var file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(copy, Path.GetRelativePath(folder, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        await Use(copy, () => new Stockroom.Third(isMailDown: true), maxBytes: 1, async node =>
        {
            await node.For<TableErrands>(MaxWait).Read(new AllNotes());     // until it has applied its log
            using var backup = await node.Backup(MaxWait);
            await backup.SaveTo(Path.Combine(frozen, BackupFile));
        });
        Directory.Delete(copy, recursive: true);
        return 0;
    }

    /// <summary>The system of the only node. Builds pause near <paramref name="maxBytes"/>.</summary>
    public static ActorSystem SystemIn(string folder, long? maxBytes = null)
    {
        return ActorSystem.Create("shop", $$"""
            akka.loglevel = WARNING
            raft {
              node = node-1
              members.node-1 = "127.0.0.1:21882"
              journal.connection-string = "Data Source={{Made(NodeFolder)}}/journal.db"
              snapshots.connection-string = "Data Source={{Made(NodeFolder)}}/snapshots.db"
              {{(maxBytes is null ? "" : $"max-state-size = {maxBytes}B")}}
            }
            """);

        string Made(string name) => Directory.CreateDirectory(Path.Combine(folder, name)).FullName.Replace('\\', '/');
    }

    /// <summary>Runs the only node for the time of some work.</summary>
    public static async Task Use(string folder, Func<TableErrands> machine, long? maxBytes, Func<RaftClient, Task> work)
    {
        using var system = SystemIn(folder, maxBytes);
        try
        {
            await work(RaftGroups.Get(system).Start(Group, machine).Client);
        }
        finally
        {
            await system.Terminate();
        }
    }

    private static async Task LeaveErrands(RaftClient node, string where)
    {
        var errands = node.For<TableErrands>(MaxWait);
        await errands.Send(new TableErrands.NoteOnce(where));
        await errands.Send(new Remind($"held {where}", HeldMs));
        await errands.Send(new TableErrands.RemindAt($"held by the clock {where}"));
        await errands.Send(new Post(where));
    }

    /// <summary>Work pauses at 15/16 of the limit. A new catalog adds under 2,000 bytes, and a step more.</summary>
    private static long RoomForOneStep(long bytes) => (bytes + 2_000) / 15 * 16;

    private static async Task<long> BytesOf(RaftClient node) => (await node.Status(MaxWait)).StateBytes ?? 0;

    /// <summary>Waits until a step has used up the room, and returns the size of the state.</summary>
    private static async Task<long> Paused(RaftClient node, long maxBytes)
    {
        // The node runs in real time, and a released version has no event for a paused step.
        using var late = new CancellationTokenSource(MaxWait);
        while (await BytesOf(node) < maxBytes / 16 * 15)
            await Task.Delay(50, late.Token);
        return await BytesOf(node);
    }
}
