using Raft.Actors.Backups;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>Tables without a node, whose backups and log files a spec writes by hand. Times are in seconds.</summary>
public abstract class HistoryBench : TableBench
{
    private static readonly NodeId Node = new("leader");
    private static readonly ClusterConfiguration Members =
        ClusterConfiguration.Of([new(Node, "leader:1")]).At(new(FeatureLevel.Tables, 0));

    private long _copied;

    private protected MemoryFolder Folder { get; } = new();

    private protected long HistoryId { get; set; } = 1;

    private protected GroupHistory Stored => Assert.Single(Folder.Histories);

    private LedgerSnapshot Record =>
        new(new("bench", Node, 0, Members), 1, null, new(Index, 1, ClockMs, Members, 0, 0), [], default)
        {
            History = new(HistoryId, 0),
        };

    private protected static string Refusal(Func<object> work) => Assert.Throws<InvalidDataException>(work).Message;

    private protected void DoAt(long? seconds, Action handler)
    {
        BatchUtcMs = seconds * 1000;
        Do(handler);
    }

    private protected string BackUp(long seconds)
    {
        using var image = new MemoryStream();
        Applier.WriteFirstHead(image, Index);
        image.Write(Image());
        using var backup = MemoryFolder.BackupOf(Record, image.ToArray());
        return Folder.Add(seconds * 1000, StoredBackup.Extension, MemoryFolder.BytesOf(backup));
    }

    /// <summary>Copies the entries since the last file, or those after an index.</summary>
    private protected string Copy(long seconds, ulong? hash = null, long? after = null)
    {
        _copied = after ?? _copied;
        using var file = new MemoryStream();
        file.Write(LogFile.FirstLine);
        var history = StoredBackup.CursorOf(Record).History;
        var copy = new ShardCopy(file, 0, new(history, _copied), [Node], new(seconds * 1000, Index));
        copy.Receive(new LogPage(1, Index, Index, [.. Log.Skip((int)_copied)])
        {
            Applied = new(history, Index, hash ?? Engine.StateHash, 0),
        });
        new LogFile(MemoryFolder.Group, 0, [copy.Section!]).WriteList(file);
        _copied = Index;
        return Folder.Add(seconds * 1000, LogFile.Extension, file.ToArray());
    }

    private protected long IndexAt(long seconds) => Stored.IndexesAt(new(seconds * 1000))[0];
}
