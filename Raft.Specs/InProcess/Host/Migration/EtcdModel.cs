using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.InProcess.Host.Migration;

/// <summary>A store of etcd: the records that it would have on disk, and the keys that it would return.</summary>
internal sealed class EtcdModel
{
    private readonly List<(byte[] Key, byte[] Value)> _meta = [];

    /// <summary>The present keys, by the hexadecimal text of each.</summary>
    public SortedDictionary<string, KeyValue> Keys { get; } = new(StringComparer.Ordinal);

    public List<(byte[] Key, byte[] Value)> Records { get; } = [];

    public Dictionary<long, long> Leases { get; } = [];

    public List<UserRecord> Users { get; } = [];

    public List<RoleRecord> Roles { get; } = [];

    public bool HasAuthentication { get; set; }

    public long Revision { get; set; } = 1;

    /// <summary>A store after random puts, deletes and transactions, and perhaps a compaction.</summary>
    public static EtcdModel Of(Random random)
    {
        var model = new EtcdModel { Revision = 1 + (random.Next(3) == 0 ? random.NextInt64(1L << 50) : 0) };
        for (var left = random.Next(4); left > 0; left--)
            model.Leases[random.NextInt64(long.MinValue, long.MaxValue) | 1] = random.Next(1, 1000);
        var keys = Enumerable.Range(0, random.Next(1, 40))
            .Select(_ => random.GetItems<byte>([0, 1, 97, 127, 128, 0xEE, 0xF0, 255], random.Next(1, 5)))
            .DistinctBy(Convert.ToHexString).ToArray();
        var compaction = random.Next(150);
        for (var left = random.Next(100); left > 0; left--)
        {
            random.Shuffle(keys);
            model.Change([.. keys.Take(random.Next(1, 4)).Select(key => (
                key, random.Next(4) == 0 ? null : random.GetItems<byte>([0, 1, 2], random.Next(1 << random.Next(12))),
                random.GetItems([0, .. model.Leases.Keys], 1)[0]))]);
            if (left == compaction)
                model.Compact();
        }

        return model;
    }

    public static byte[] RevisionKey(long revision, long position = 0)
    {
        var key = new byte[17];
        BinaryPrimitives.WriteInt64BigEndian(key, revision);
        key[8] = (byte)'_';
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(9), position);
        return key;
    }

    public EtcdModel Put(string key, string? value, long lease = 0) =>
        Change([(Encoding.UTF8.GetBytes(key), value is null ? null : Encoding.UTF8.GetBytes(value), lease)]);

    /// <summary>One revision. A value of null deletes its key.</summary>
    public EtcdModel Change(IReadOnlyList<(byte[] Key, byte[]? Value, long Lease)> changes)
    {
        var position = 0;
        foreach (var (key, value, lease) in changes)
        {
            Keys.Remove(Convert.ToHexString(key), out var before);
            var item = new KeyValue { Key = ByteString.CopyFrom(key) };
            if (value is not null)
            {
                (item.Value, item.Lease, item.ModRevision) = (ByteString.CopyFrom(value), lease, Revision + 1);
                item.CreateRevision = before?.CreateRevision ?? Revision + 1;
                item.Version = (before?.Version ?? 0) + 1;
                Keys[Convert.ToHexString(key)] = item;
                Records.Add((RevisionKey(Revision + 1, position++), item.ToByteArray()));
            }
            else if (before is not null)
            {
                Records.Add(([.. RevisionKey(Revision + 1, position++), (byte)'t'], item.ToByteArray()));
            }
        }

        Revision += Math.Sign(position);
        return this;
    }

    /// <summary>Leaves only the records of the present keys.</summary>
    public EtcdModel Compact()
    {
        Records.RemoveAll(record => !Keys.ContainsValue(KeyValue.Parser.ParseFrom(record.Value)));
        _meta.Add(("finishedCompactRev"u8.ToArray(), RevisionKey(Revision)));
        return this;
    }

    /// <summary>The file of <c>etcdctl snapshot save</c>.</summary>
    public byte[] Snapshot(int seed = 0) => BoltWriter.WithHash(Database(new Random(seed)));

    /// <summary>The file <c>member/snap/db</c>.</summary>
    public byte[] Database(Random random)
    {
        var file = new BoltWriter(random, 512 << random.Next(4));
        return file.Finish(
            ("key", file.Bucket(Records)), ("meta", file.Bucket(_meta)),
            ("lease", file.Bucket(Leases.Select(lease => (
                RevisionKey(lease.Key)[..8], new LeaseRecord { Id = lease.Key, Ttl = lease.Value }.ToByteArray())))),
            ("auth", file.Bucket([("authEnabled"u8.ToArray(), [HasAuthentication ? (byte)1 : (byte)0])])),
            ("authUsers", file.Bucket(Users.Select(user => (user.Name.ToByteArray(), user.ToByteArray())))),
            ("authRoles", file.Bucket(Roles.Select(role => (role.Name.ToByteArray(), role.ToByteArray())))));
    }
}
