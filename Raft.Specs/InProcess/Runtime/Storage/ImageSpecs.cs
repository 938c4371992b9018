using System.Globalization;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Images of a large state, in files and in other places.</summary>
public sealed class ImageSpecs : IAsyncLifetime
{
    private const string Parts =
        "SELECT DISTINCT persistence_id FROM snapshot WHERE persistence_id LIKE '%/image%'";

    private static readonly string Large = new('a', 900_000);

    private readonly DiskNode _node = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task The_images_of_the_last_version_open_and_are_deleted_when_they_are_replaced()
    {
        _node.Start();
        await _node.Set("x", Large);
        await _node.Snapshot();
        await _node.Stop();
        Assert.Null((await _node.Age()).Damage);
        Assert.Single(_node.Rows(Parts, _node.Snapshots));

        _node.Start();
        Assert.Equal(Large, await _node.Get("x"));
        for (var i = 0; i < 3; i++)
        {
            await _node.Set("y", i.ToString(CultureInfo.InvariantCulture));
            await _node.Snapshot();
        }

        await _node.Stop();
        Assert.Empty(_node.Rows(Parts, _node.Snapshots));
        _node.Start();
        Assert.Equal(Large, await _node.Get("x"));
    }

    /// <summary>One fsync of the whole file would stop all journals on its disk.</summary>
    [Fact]
    public void An_image_is_synced_every_two_megabytes()
    {
        using var folder = TempFolder.Create("image");
        using var file = new CountedFile(Path.Combine(folder, "image"));
        IImageStore images = new OneFile(
            file, new ImageFolder(Path.Combine(folder, "snapshots.db"), null!, null!, "n1", TimeSpan.Zero));

        images.Write(ImageNumbering.FirstFile, image =>
        {
            for (var part = 0; part < 80; part++)
                image.Write(new byte[64 << 10]);
        });

        Assert.Equal([2 << 20, 4 << 20, 5 << 20], file.SyncedAt.Distinct());
    }

    [Fact]
    public async Task Another_snapshot_plug_in_stores_a_large_state_too()
    {
        var folder = TempFolder.Create("other");
        for (var life = 0; life < 4; life++)
        {
            _node.Start(
                "snapshot-plugin = akka.persistence.snapshot-store.local",
                more: $"akka.persistence.snapshot-store.local.dir = \"{folder}\"");
            await _node.Set($"{life}", Large);
            await _node.Snapshot();
            Assert.Equal(Large, await _node.Get("0"));
            await _node.Stop();
        }

        // Two images, and one that was being deleted when the node stopped. Each part has at most 256 KiB.
        var files = new DirectoryInfo(folder).GetFiles("*", SearchOption.AllDirectories);
        Assert.InRange(files.Sum(file => file.Length), 6_000_000, 11_000_000);
        folder.Dispose();
    }

    private sealed class OneFile(Stream file, ImageFolder folder)
        : PluginImages(null!, null!, "n1", TimeSpan.Zero)
    {
        public override Stream Create(long image, SnapshotHeader? header) => file;

        public override Stream InSteps(Stream created) => folder.InSteps(created);

        public override void Complete(long image, Stream written)
        {
        }
    }

    private sealed class CountedFile(string path) : FileStream(path, FileMode.CreateNew)
    {
        public List<long> SyncedAt { get; } = [];

        public override void Flush(bool flushToDisk)
        {
            SyncedAt.Add(Position);
            base.Flush(flushToDisk);
        }
    }
}
