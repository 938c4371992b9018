using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.Pure.Runtime.Client;

/// <summary>The file of a backup.</summary>
public sealed class BackupSpecs
{
    private static readonly byte[] Image = [.. Enumerable.Range(0, 300).Select(i => (byte)i)];

    [Fact]
    public async Task A_backup_is_read_as_it_was_written()
    {
        var announced = 0L;
        using var written = new MemoryStream();
        using var backup = Taken();
        await backup.WriteTo(written, length => announced = length);

        using var read = Backup.Open(new MemoryStream(written.ToArray()));

        Assert.Equal(written.Length, announced);
        Assert.Equal((7, 3, "c"), (read.Index, read.Term, read.ClusterId));
        Assert.Equal(backup.Configuration, read.Configuration);
        var image = new byte[Image.Length];
        read.Image.ReadExactly(image);
        Assert.Equal(Image, image);
        Assert.Equal(0, read.Image.Read(image));
    }

    [Fact]
    public async Task A_backup_with_a_changed_or_a_missing_byte_is_refused()
    {
        using var written = new MemoryStream();
        using var backup = Taken();
        await backup.WriteTo(written);
        var bytes = written.ToArray();

        for (var i = 0; i < bytes.Length; i++)
        {
            var changed = (byte[])bytes.Clone();
            changed[i] ^= 1;
            Assert.Throws<InvalidDataException>(() => Backup.Open(new MemoryStream(changed)));
            Assert.Throws<InvalidDataException>(() => Backup.Open(new MemoryStream(bytes[..i])));
        }
    }

    [Fact]
    public void A_backup_has_nothing_of_one_node_also_if_its_file_has()
    {
        using var plain = Taken();
        var (other, members) = (new NodeId("n2"), plain.Configuration);
        var repaired = plain.Snapshot with
        {
            Bootstrap = new NodeBootstrapped("c", other, 2, ClusterConfiguration.Empty),
            VotedFor = other,
            PreviousPosition = 5,
            LeaseMs = 100,
            IsFromLeader = true,
            Lost = new LostState(3, 9, 9, members),
        };
        var record = RaftCodec.Encode(repaired);

        using var taken = new Backup(repaired, Stream.Null);
        using var earlier = Backup.Open(new MemoryStream(
            [.. "raft backup 2\n"u8, .. BitConverter.GetBytes(record.Length), .. record, .. Image]));

        Assert.All(
            [taken, earlier], one => Assert.Equal(RaftCodec.Encode(plain.Snapshot), RaftCodec.Encode(one.Snapshot)));
    }

    private static Backup Taken()
    {
        var members = ClusterConfiguration.Of(new Member(new NodeId("n1"), "host1:1"));
        var header = new SnapshotHeader(7, 3, 0, members, Image.Length, Crc32C.Of(Image));
        var bootstrap = new NodeBootstrapped("c", new NodeId("n1"), 1, members);
        return new Backup(
            new LedgerSnapshot(bootstrap, 3, null, header, [], default), new MemoryStream(Image, writable: false));
    }
}
