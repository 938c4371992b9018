using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>A node with real files repairs damage without a command.</summary>
public sealed class RepairedGroupSpecs : IDisposable
{
    private const string Needle = "a-text-that-stands-in-the-file-as-it-is";

    private readonly DiskGroup _group = new();

    public void Dispose() => _group.Dispose();

    [Fact]
    public async Task A_node_with_a_damaged_image_moves_it_aside_and_is_needed_for_the_next_majority()
    {
        await Fill("");
        await _group.Stop(3);
        var image = Assert.Single(_group.Files(3, "image-*"));
        DiskNode.FlipInFile(image, Needle);
        var damaged = File.ReadAllBytes(image);

        _group.Start(3);

        Assert.Equal(Needle, await _group.Get(3, "x", ReadConsistency.Stale));
        Assert.Equal(damaged, File.ReadAllBytes(Assert.Single(Aside(3, "image-*"))));
        await _group.Stop(1);
        await _group.Set(3, "y", "2");
    }

    [Fact]
    public async Task A_scrub_finds_damage_in_the_state_of_a_leader_that_nobody_reads()
    {
        await Fill("state-memory = 1KiB, scrub-interval = 100ms");
        var leader = (await _group[1].Client.Status(DiskNode.MaxWait)).Leader!.Value.Value[^1] - '0';
        var file = Assert.Single(_group.Files(leader, "store-*.db"));
        await Wait.Until("the state is in its file", () => Task.FromResult(OpenFile.TryFlip(file, Needle)));

        await Wait.Until("the file is aside", () => Task.FromResult(IsAside(leader, file)));

        Assert.Equal(Needle, await _group.Get(leader, "x"));
    }

    [Fact]
    public async Task Nodes_that_are_all_damaged_stop_and_keep_their_files()
    {
        await Fill("");
        await _group.Stop(1, 2, 3);
        int[] nodes = [1, 2, 3];
        var images = nodes.Select(node => Assert.Single(_group.Files(node, "image-*"))).ToList();
        images.ForEach(image => DiskNode.FlipInFile(image, Needle));

        _group.Start(nodes);

        foreach (var node in nodes)
        {
            var end = await Assert.ThrowsAsync<RaftNodeFailedException>(
                () => _group[node].Stopped.WaitAsync(DiskNode.MaxWait));
            Assert.StartsWith(
                $"{images[node - 1]} is damaged: its checksum is wrong. No other voter has a sound copy", end.Message,
                StringComparison.Ordinal);
        }

        await _group.Stop(nodes);
        images.ForEach(image => DiskNode.FlipInFile(image, $"a,{Needle[2..]}"));
        _group.Start(nodes);
        Assert.Equal(Needle, await _group.Get(1, "x"));
    }

    private bool IsAside(int node, string file) => File.Exists(Path.Combine(
        _group.FolderOf(node), $"snapshots.db-damaged/raft-disk-n{node}",
        Path.GetRelativePath(_group.FolderOf(node), file)));

    private string[] Aside(int node, string pattern) => Directory.GetFiles(
        Path.Combine(_group.FolderOf(node), "snapshots.db-damaged"), pattern, SearchOption.AllDirectories);

    private async Task Fill(string settings)
    {
        _group.Settings = settings;
        _group.Start(1, 2, 3);
        await _group.Set(1, "x", Needle);
        await _group.Set(1, "large", new string('a', 300_000));
        await _group.Snapshots();
        for (var node = 1; node <= 3; node++)   // otherwise the log could replace the image
            await _group[node].Client.Order(FreeSpace.Instance, DiskNode.MaxWait);
    }
}
