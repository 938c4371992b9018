using System.Security.Cryptography;
using Grpc.Core;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.Pure.Core.Consensus;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>The file that <c>etcdctl snapshot save</c> writes: all blocks of the answer.</summary>
public sealed class SnapshotSpecs
{
    private static readonly byte[] Image = [1, 2, 3];

    [Fact]
    public async Task It_ends_with_its_hash_after_whole_blocks_of_512_bytes()
    {
        var file = await Save();

        Assert.Equal(SHA256.HashSizeInBytes, file.Length % 512);
        Assert.Equal(SHA256.HashData(file.AsSpan(..^SHA256.HashSizeInBytes)), file[^SHA256.HashSizeInBytes..]);
    }

    [Fact]
    public async Task It_opens_as_a_backup_with_the_same_image()
    {
        using var backup = Backup.Open(new MemoryStream(await Save()));
        using var image = new MemoryStream();
        await backup.Image.CopyToAsync(image);

        Assert.Equal((42, Image.Length), (backup.Index, backup.Image.Length));
        Assert.Equal(Image, image.ToArray());
    }

    [Fact]
    public async Task A_node_without_a_leader_writes_none()
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(() => Save(Blockers.NoLeader));

        Assert.Equal(StatusCode.FailedPrecondition, refusal.StatusCode);        // etcdctl does not retry this one
        Assert.Contains("--consistency stale", refusal.Status.Detail);
    }

    private static async Task<byte[]> Save(Blockers? blockers = null)
    {
        await using var node = await Start();
        if (blockers is not null)
            (node.Node.Operations.Reported, node.Node.Operations.Behind) = (blockers, "there is no leader");
        var members = Given.Voters(3);
        node.Node.Operations.Image = new LedgerSnapshot(
            new NodeBootstrapped("c", Given.Me, 1, members), 3, null,
            new SnapshotHeader(42, 3, 0, members, Image.Length, Crc32C.Of(Image)), [], Image);
        using var call = node.Maintenance.Snapshot(new SnapshotRequest());
        var file = new List<byte>();
        await foreach (var block in call.ResponseStream.ReadAllAsync())
            file.AddRange(block.Blob);
        return [.. file];
    }
}
