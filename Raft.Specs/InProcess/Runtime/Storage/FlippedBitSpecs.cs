using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// One bit is flipped at random places in all files of a stopped node, one at a time. RAFT_FLIPS is their number.
/// </summary>
public sealed class FlippedBitSpecs(Xunit.Abstractions.ITestOutputHelper output) : IDisposable
{
    private const int Keys = 400, Damaged = 3;

    private static readonly int Flips =
        int.TryParse(Environment.GetEnvironmentVariable("RAFT_FLIPS"), out var flips) ? flips : 12;

    private readonly DiskGroup _group = new();
    private readonly Dictionary<string, string> _written = [];
    private readonly List<string> _inSnapshot = [];

    public void Dispose() => _group.Dispose();

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [InlineData("256MiB")]
    [InlineData("1KiB")]
    public async Task No_read_is_wrong_and_only_damage_to_the_journal_needs_an_operator(string memory)
    {
        _group.Settings = $"state-memory = {memory}";
        await Fill();
        var files = _group.Files(Damaged).Select(file => (Path: file, Bytes: File.ReadAllBytes(file))).ToList();
        var data = files.FindAll(
            file => file.Bytes.Length > 0
                && Path.GetExtension(file.Path) is not (".lock" or ".db-shm" or ".db-closed"));
        var (random, repaired, stopped) = (new Random(1), 0, 0);
        for (var flip = 0; flip < Flips; flip++)
        {
            Directory.Delete(_group.FolderOf(Damaged), recursive: true);
            files.ForEach(file => Write(file.Path, file.Bytes));
            var (path, bytes) = (data[flip % data.Count].Path, data[flip % data.Count].Bytes.ToArray());
            var (at, bit) = (PlaceIn(bytes, random), random.Next(8));
            bytes[at] ^= (byte)(1 << bit);
            Write(path, bytes);
            output.WriteLine($"bit {bit} of byte {at} in {path}");

            _group.Start(Damaged);
            try
            {
                await HasAllValuesAndVotes();
            }
            catch (RaftNodeFailedException) when (Path.GetFileName(path) == "journal.db")
            {
                stopped++;
            }

            await _group.Stop(Damaged);
            repaired += Directory.Exists(Path.Combine(_group.FolderOf(Damaged), "snapshots.db-damaged")) ? 1 : 0;
        }

        output.WriteLine($"{Flips} flips in {data.Count} files: {repaired} moved files aside, {stopped} stopped");
        Assert.InRange(repaired, 1, Flips - 1);
    }

    /// <summary>Half of the places are at the beginning of a page, where a few bytes describe many rows.</summary>
    private static int PlaceIn(byte[] file, Random random) => random.Next(2) == 0
        ? random.Next(file.Length)
        : Math.Min(file.Length - 1, (random.Next(file.Length) & ~4095) + random.Next(24));

    private static void Write(string path, byte[] bytes)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, bytes);
    }

    private async Task Fill()
    {
        _group.Start(1, 2, Damaged);
        for (var round = 0; round < 3; round++)
        {
            var keys = Enumerable.Range(0, round == 0 ? Keys : 5).Select(key => $"{key * 7919:D100}-{round}").ToList();
            keys.ForEach(key => _written[key] = $"{key}-{new string('a', 600)}");
            await Task.WhenAll(keys.Select(key => _group.Set(1, key, _written[key])));
            if (round == 2)
                break;
            await _group.Snapshots();
            _inSnapshot.AddRange(keys);
        }

        await _group.Stop(Damaged);
        _group.Start(Damaged);                  // it is a follower now, and its state on the disk has all changes
        await HasAllValuesAndVotes();
        await _group.Stop(Damaged);
    }

    private async Task HasAllValuesAndVotes()
    {
        await Task.WhenAll(_inSnapshot.Select(
            async key => Assert.Equal(_written[key], await _group.Get(Damaged, key, ReadConsistency.Stale))));
        await Task.WhenAll(_written.Select(
            async item => Assert.Equal(item.Value, await _group.Get(Damaged, item.Key))));
        var status = await _group[Damaged].Client.Status(DiskNode.MaxWait);
        Assert.True(status.Configuration.IsVoter(status.Node));
        Assert.False(_group[Damaged].Stopped.IsCompleted);
    }
}
