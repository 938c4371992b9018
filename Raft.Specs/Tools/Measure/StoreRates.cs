using System.Diagnostics;
using Raft.Actors.Machines;
using Raft.Actors.Store;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// Measures the key-value store alone, with commands as a node gives them. Each 64 MiB or 100,000 commands another
/// thread writes the changes to the disk.
/// </summary>
/// <param name="Keys">The number of keys.</param>
/// <param name="ValueBytes">The size of each value.</param>
/// <param name="MemoryBytes">The most memory for the state.</param>
internal sealed record StoreRates(int Keys, int ValueBytes, long MemoryBytes) : IDisposable
{
    private const int Changes = 300_000, Reads = 200_000, Pages = 400, PageItems = 500;
    private const int EveryCommands = 100_000;
    private const long EveryBytes = 64 << 20;

    private readonly Random _random = new(7);
    private readonly List<double> _pausesMs = [];
    private KeyValueMachine _machine = new();
    private Task _commit = Task.CompletedTask;
    private TimeSpan _waited;
    private long _index;
    private long _bytes;
    private int _commands;

    /// <summary>Returns the results, a line each.</summary>
    public IEnumerable<string> Run()
    {
        var folder = TempFolder.Create("measure");
        try
        {
            _machine.Open(folder, MemoryBytes);
            yield return Time("new keys in random order", Keys, Fill);
            yield return Time("puts of random keys", Changes, () => Each(Changes, _ => Put(_random.Next(Keys))));
            yield return Time("gets of random keys", Reads, () => Each(Reads, _ => Get(_random.Next(Keys))));
            yield return Time($"pages of {PageItems} with a count", Pages, () => Each(Pages, _ => Page()));
            if (_pausesMs.Count > 1)
                yield return $"the first snapshot stops commands for {_pausesMs[0]:F1} ms, and the others for "
                    + $"{_pausesMs.Skip(1).Max():F1} ms at most";
            Snapshot();
            _commit.GetAwaiter().GetResult();
            yield return $"memory {Process.GetCurrentProcess().PeakWorkingSet64 >> 20} MiB at most, heap "
                + $"{GC.GetTotalMemory(forceFullCollection: true) >> 20} MiB; disk "
                + $"{new DirectoryInfo(folder).EnumerateFiles().Sum(file => file.Length) >> 20} MiB";
            if (_pausesMs.Count == 0)
                yield break;
            yield return Time("whole image", 1, WriteImage);
            yield return Time("restart", 1, () => Restart(folder));
        }
        finally
        {
            _machine.Dispose();
            folder.Dispose();
        }
    }

    public void Dispose() => _machine.Dispose();

    private string Time(string what, int times, Action run)
    {
        var before = Process.GetCurrentProcess().TotalProcessorTime;
        _waited = TimeSpan.Zero;
        var clock = Stopwatch.StartNew();
        run();
        var took = clock.Elapsed;
        var cpu = Process.GetCurrentProcess().TotalProcessorTime - before;
        return $"{what}: {took.TotalMicroseconds / times:N1} µs each, {cpu.TotalMicroseconds / times:N1} µs of CPU, "
            + $"{took.TotalSeconds:F1} s in all, of which {_waited.TotalSeconds:F1} s wait for the disk";
    }

    private static void Each(int times, Action<int> run)
    {
        for (var number = 0; number < times; number++)
            run(number);
    }

    private void Fill()
    {
        // A step without a common divisor visits each key once.
        var step = 7_368_787L;
        while (Keys % step == 0)
            step += 2;
        Each(Keys, number => Put((int)(number * step % Keys)));
    }

    private void Put(int key)
    {
        var value = new byte[ValueBytes];
        _random.NextBytes(value);
        var command = KeyValueCodec.Encode(new KeyValueCommand.Put(NameOf(key), value));
        _machine.Apply(new CommandContext(++_index, 1, _index / 10), command);
        _bytes += command.Length;
        if (++_commands >= EveryCommands || _bytes >= EveryBytes)
            Snapshot();
    }

    private void Get(int key)
    {
        if (KeyValueCodec.DecodeAnswer(_machine.Query(KeyValueCodec.Encode(new KeyValueQuery.Get(NameOf(key)))))
            is not KeyValueAnswer.Found)
            throw new InvalidOperationException($"{NameOf(key)} is missing");
    }

    private void Page()
    {
        var start = System.Text.Encoding.UTF8.GetBytes(NameOf(_random.Next(Keys - PageItems)));
        var read = new RangeRead(KeyRange.From(start)) { Limit = PageItems };
        if (KeyValueCodec.DecodeAnswer(_machine.Query(KeyValueCodec.Encode(new KeyValueQuery.Range(read))))
            is not KeyValueAnswer.Ranged { Result.Items.Count: > 0 })
            throw new InvalidOperationException("a page is empty");
    }

    private void Snapshot()
    {
        (_commands, _bytes) = (0, 0);
        var clock = Stopwatch.StartNew();
        _commit.GetAwaiter().GetResult();
        _waited += clock.Elapsed;
        clock.Restart();
        if (_machine.CaptureChanges(_index) is not { } changes)
            return;
        _pausesMs.Add(clock.Elapsed.TotalMilliseconds);
        _commit = Task.Run(changes.Commit);
    }

    private void WriteImage()
    {
        using var view = _machine.OpenView();
        view.WriteTo(Stream.Null);
    }

    private void Restart(string folder)
    {
        _machine.Dispose();
        _machine = new KeyValueMachine();
        _machine.Open(folder, MemoryBytes);
        _machine.Resume(Stream.Null, _index);
    }

    private static string NameOf(int key) => $"key-{key:D10}";
}
