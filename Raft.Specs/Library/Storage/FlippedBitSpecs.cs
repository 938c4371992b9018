using Raft.Actors.Protocol;

namespace Raft.Specs.Library.Storage;

/// <summary>One bit is flipped at random places in all files of a stopped node, one at a time.</summary>
public sealed class FlippedBitSpecs(Xunit.Abstractions.ITestOutputHelper output) : IAsyncLifetime
{
    private const int Flips = 200, Keys = 400;

    private readonly DiskNode _node = new();
    private readonly SortedDictionary<string, string> _written = new(StringComparer.Ordinal);

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [InlineData("256MiB")]
    [InlineData("1KiB")]
    public async Task No_read_has_a_wrong_value_or_misses_a_key(string memory)
    {
        var settings = $"state-memory = {memory}";
        await Fill(settings);
        var folder = Path.GetDirectoryName(_node.Journal)!;
        var files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => (Path: file, Bytes: File.ReadAllBytes(file))).ToList();
        var data = files.FindAll(file => file.Bytes.Length > 100);
        var (random, refused) = (new Random(1), 0);
        for (var flip = 0; flip < Flips; flip++)
        {
            Array.ForEach(Directory.GetFiles(folder, "*", SearchOption.AllDirectories), File.Delete);
            files.ForEach(file => File.WriteAllBytes(file.Path, file.Bytes));
            var (path, bytes) = (data[flip % data.Count].Path, data[flip % data.Count].Bytes.ToArray());
            var at = PlaceIn(bytes, random);
            bytes[at] ^= (byte)(1 << random.Next(8));
            File.WriteAllBytes(path, bytes);

            _node.Start($"{settings}, heartbeat-interval = 2ms, election-timeout {{ min = 10ms, max = 20ms }}");
            var list = await List();
            refused += list is null ? 1 : 0;
            Assert.True(list?.SequenceEqual(_written) ?? true, $"a wrong list after a flip in {path} at {at}");
            await _node.Stop();
        }

        output.WriteLine($"{refused} of {Flips} flips in {data.Count} files were noticed");
        Assert.InRange(refused, 1, Flips - 1);
    }

    /// <summary>Half of the places are at the beginning of a page, where a few bytes describe many rows.</summary>
    private static int PlaceIn(byte[] file, Random random) => random.Next(2) == 0
        ? random.Next(file.Length)
        : Math.Min(file.Length - 1, (random.Next(file.Length) & ~4095) + random.Next(16));

    private async Task Fill(string settings)
    {
        _node.Start(settings);
        for (var round = 0; round < 3; round++)
        {
            var keys = Enumerable.Range(0, round == 0 ? Keys : 5).Select(key => $"{key * 7919:D100}").ToList();
            keys.ForEach(key => _written[key] = $"{round}-{key}-{new string('a', 600)}");
            await Task.WhenAll(keys.Select(key => _node.Set(key, _written[key])));
            if (round < 2)
                await _node.Snapshot();
        }

        await _node.Stop();
        _node.Start(settings);                  // the high-water mark has the last write now
        Assert.Equal(_written, await List());
        await _node.Stop();
    }

    /// <summary>Reads each key, or returns null if the node stops or refuses a read.</summary>
    private async Task<IEnumerable<KeyValuePair<string, string>>?> List()
    {
        var reads = Task.WhenAll(
            _written.Keys.Select(key => _node.Group.Client.Read(Node.KeyValues.Get(key), DiskNode.MaxWait)));
        if (await Task.WhenAny(reads, _node.Group.Stopped) != reads)
            return null;
        var values = (await reads).OfType<ReadAnswer.Value>().Select(value => Node.KeyValues.ValueOf(value) ?? "");
        return values.Count() < _written.Count ? null : _written.Keys.Zip(values, KeyValuePair.Create);
    }
}
