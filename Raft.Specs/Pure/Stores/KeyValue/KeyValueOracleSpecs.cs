using System.Text;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>
/// Compares the state machine with a sorted dictionary, in memory and on the disk. An image does not change after it is
/// captured.
/// </summary>
[LargeData]
public sealed class KeyValueOracleSpecs : IDisposable
{
    // One character of each length in UTF-8, and characters that UTF-8 and UTF-16 order differently.
    private static readonly string[] Letters = ["a", "b", "é", "€", "\uD7FF", "\uE000", "\uFFFF", "\U00010000", "😀"];

    private readonly SortedDictionary<string, (byte[] Value, long Index)> _plain = new(StringComparer.Ordinal);
    private readonly List<(KeyValueImage Picture, string[] Held)> _pictures = [];
    private DurableStore _store = new(new Random(0), long.MaxValue);

    private KeyValueMachine Machine => _store.Machine;

    public void Dispose()
    {
        _pictures.ForEach(taken => taken.Picture.Dispose());
        _store.Dispose();
    }

    [Theory]
    [InlineData(1, 70, long.MaxValue)]
    [InlineData(2, 50, long.MaxValue)]
    [InlineData(3, 30, 100_000)]
    [InlineData(4, 95, long.MaxValue)]
    [InlineData(5, 80, 0)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Any_writes_give_what_a_sorted_dictionary_holds(int seed, int percentOfWrites, long memoryBytes)
    {
        var random = new Random(seed);
        _store.Dispose();
        _store = new DurableStore(random, memoryBytes);
        var last = (memoryBytes == long.MaxValue ? 30_000 : 9000) / SpecRun.NightlySize(3, 1);
        for (var index = 1; index <= last; index++)
        {
            // First the number of keys grows, then it stays the same, and at the end most keys are deleted.
            var writes = index < last * 2 / 3 ? percentOfWrites : 10;
            Write(random, index, random.Next(100) < writes);
            if (random.Next(1000) == 0)
                _pictures.Add((Machine.Capture(), Held()));
            if (random.Next(500) == 0)
                _store.TakeSnapshot();
            if (random.Next(400) == 0)
                Compare(random);
        }

        _pictures.Add((Machine.Capture(), Held()));
        Assert.All(_pictures, taken => Assert.Equal(taken.Held, Shown(taken.Picture)));
        Assert.All(_pictures, taken => Assert.Equal(taken.Held, Shown(Restored(taken.Picture))));
    }

    private void Write(Random random, long index, bool isPut)
    {
        var key = Text(random, 5);
        var current = _plain.TryGetValue(key, out var item) ? item.Index : 0;
        KeyValueCommand command;
        if (!isPut)
        {
            command = new KeyValueCommand.Delete(key);
            _plain.Remove(key);
        }
        else
        {
            var value = new byte[random.Next(20)];
            random.NextBytes(value);
            var expected = random.Next(2) * current;
            command = random.Next(4) == 0
                ? new KeyValueCommand.CompareAndPut(key, value, expected)
                : new KeyValueCommand.Put(key, value);
            if (command is KeyValueCommand.Put || expected == current)
                _plain[key] = (value, index);
        }

        _store.Apply(new(index, 1), KeyValueCodec.Encode(command));
    }

    private void Compare(Random random)
    {
        var (prefix, after, limit) = (Text(random, 2), Text(random, 3), random.Next(1, 300));
        var listed = Assert.IsType<KeyValueAnswer.Listed>(Ask(new KeyValueQuery.List(prefix, limit, after)));
        var all = _plain.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)
            && string.CompareOrdinal(key, after) > 0).ToList();
        Assert.Equal(all.Take(limit), listed.Items.Select(item => item.Key));
        Assert.Equal(all.Count > limit, listed.More);
        var asked = Text(random, 5);
        Assert.Equal(
            _plain.TryGetValue(asked, out var held) ? Line(asked, held.Value, held.Index) : null,
            Ask(new KeyValueQuery.Get(asked)) is KeyValueAnswer.Found found ? Line(found.Item) : null);
        Assert.Equal(_plain.Count, Machine.Count);
    }

    private KeyValueAnswer Ask(KeyValueQuery query) =>
        KeyValueCodec.DecodeAnswer(Machine.Query(KeyValueCodec.Encode(query)));

    private string[] Held() => [.. _plain.Select(item => Line(item.Key, item.Value.Value, item.Value.Index))];

    private static string[] Shown(KeyValueImage picture)
    {
        string[] lines = [.. picture.Select(Line)];
        Assert.Equal(picture.Count, lines.Length);
        return lines;
    }

    private static KeyValueImage Restored(KeyValueImage picture)
    {
        using var bytes = new MemoryStream();
        picture.WriteTo(bytes);
        bytes.Position = 0;
        var machine = new KeyValueMachine();
        machine.Restore(bytes);
        return machine.Capture();
    }

    private static string Line(KeyValueItem item) => Line(item.Key, item.Value.Span, item.Index);

    private static string Line(string key, ReadOnlySpan<byte> value, long index) =>
        $"{key}={Convert.ToHexString(value)}@{index}";

    private static string Text(Random random, int most)
    {
        var text = new StringBuilder();
        for (var length = random.Next(1, most + 1); length > 0; length--)
            text.Append(Letters[random.Next(Letters.Length)]);
        return text.ToString();
    }
}
