using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>
/// A state machine with its disk, used as a node uses it. It takes snapshots, and can crash before and after each
/// write: then the next state machine gets a copy of the files, the last durable snapshot, and the commands after it.
/// </summary>
internal sealed class DurableStore : IDisposable
{
    private readonly Random _random;
    private readonly long _memoryBytes;
    private readonly HistoryMaker _newMachine;
    private readonly List<(CommandContext Context, ReadOnlyMemory<byte> Command, byte[] Answer)> _log = [];
    private TempFolder _folder = TempFolder.InMemory();
    private Record _record = new([], 0, IsWhole: true);

    /// <param name="random">Decides when a crash happens.</param>
    /// <param name="memoryBytes">The most memory of the state: 0 for a state that is always on the disk.</param>
    /// <param name="newMachine">Creates the state machine.</param>
    public DurableStore(Random random, long memoryBytes, HistoryMaker? newMachine = null)
    {
        (_random, _memoryBytes, _newMachine) = (random, memoryBytes, newMachine ?? (() => new KeyValueMachine()));
        Machine = _newMachine();
        Machine.Open(_folder, memoryBytes);
    }

    public delegate KeyValueMachine HistoryMaker();

    public KeyValueMachine Machine { get; private set; }

    /// <summary>How many snapshots had only the changes.</summary>
    public int Commits { get; private set; }

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var answer = Machine.Apply(context, command);
        _log.Add((context, command, answer.ToArray()));
        return answer;
    }

    /// <summary>Takes a snapshot, which sometimes fails, and crashes sometimes.</summary>
    public void TakeSnapshot()
    {
        if (_log.Count == 0)
            return;
        var index = _log[^1].Context.Index;
        if (Machine.CaptureChanges(index) is not { } changes)
        {
            using var image = Machine.Capture();
            Save(new Record(BytesOf(image), index, IsWhole: true));
            return;
        }

        var record = new Record(BytesOf(changes), index, IsWhole: false);
        switch (_random.Next(8))
        {
            case 0:
                changes.Discard();
                return;
            case 1:
                Crash();
                return;
            case 2:
                Save(record);
                Crash();
                return;
        }

        Save(record);
        changes.Commit();
        Commits++;
    }

    /// <summary>Installs the whole state of another state machine, as a leader sends it.</summary>
    public void Install(byte[] image, long index)
    {
        Save(new Record(image, index, IsWhole: true));
        if (_random.Next(3) == 0)
            Crash();
        else
            Machine.Restore(new MemoryStream(image), index);
    }

    /// <summary>
    /// The process ends at once. The next one has the same files, the last snapshot and the log after it.
    /// </summary>
    public void Crash()
    {
        var copy = TempFolder.InMemory();
        foreach (var file in Directory.GetFiles(_folder))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        Machine.Dispose();
        _folder.Dispose();
        (_folder, Machine) = (copy, _newMachine());
        Machine.Open(_folder, _memoryBytes);
        if (_record.Index > 0 && _record.IsWhole)
            Machine.Restore(new MemoryStream(_record.Bytes), _record.Index);
        else if (_record.Index > 0)
            Machine.Resume(new MemoryStream(_record.Bytes), _record.Index);
        foreach (var (context, command, answer) in _log)
            Assert.Equal(answer, Machine.Apply(context, command).ToArray());
    }

    public void Dispose()
    {
        Machine.Dispose();
        _folder.Dispose();
    }

    public static byte[] BytesOf(IMachineImage image)
    {
        using var bytes = new MemoryStream();
        image.WriteTo(bytes);
        return bytes.ToArray();
    }

    private void Save(Record record)
    {
        _record = record;
        _log.Clear();
    }

    /// <param name="Bytes">The whole image, or the changes.</param>
    /// <param name="Index">The position of the state.</param>
    /// <param name="IsWhole">Whether it is the whole image.</param>
    private sealed record Record(byte[] Bytes, long Index, bool IsWhole);
}
