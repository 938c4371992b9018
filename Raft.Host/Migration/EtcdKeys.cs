using System.Buffers.Binary;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;

namespace Raft.Host.Migration;

/// <summary>
/// The keys and leases in a snapshot of etcd. Its bucket <c>key</c> has a record for each change since the last
/// compaction, under the revision of the change.
/// </summary>
internal sealed class EtcdKeys : IDisposable
{
    /// <summary>The largest record: the largest value of <c>raft.max-command-size</c>.</summary>
    public const int MaxRecordBytes = 16 << 20;

    /// <summary>The highest revision. The positions of a cluster end at twice as much.</summary>
    public const long MaxRevision = (1L << 54) - 1;

    /// <summary>The term of all items. etcd does not store one.</summary>
    public const long Term = 1;

    // A revision, '_' and a position in the revision. The record of a delete has a 't' after them.
    private const int RevisionBytes = 17;
    private const int MaxLeaseBytes = 1 << 10;

    private readonly BoltFile _file;
    private readonly StepProgress _progress;
    private readonly LatestRecords _latest = new();
    private readonly Dictionary<long, StoredLease> _leases = [];

    private EtcdKeys(BoltFile file, StepProgress progress) => (_file, _progress) = (file, progress);

    /// <summary>The revision of the store.</summary>
    public long Revision { get; private set; } = 1;

    /// <summary>The number of keys.</summary>
    public long Count { get; private set; }

    /// <summary>The bytes of all keys and values.</summary>
    public long DataBytes { get; private set; }

    /// <summary>The key that has the most bytes together with its value.</summary>
    public (string Key, int Bytes) Largest { get; private set; } = ("", 0);

    /// <summary>The number of keys with a lease that does not exist. They do not expire in etcd either.</summary>
    public long WithLostLease { get; private set; }

    /// <summary>The leases. Each begins its whole TTL, as after a restart of etcd.</summary>
    public IReadOnlyCollection<StoredLease> Leases => _leases.Values;

    /// <summary>Reads and checks all records.</summary>
    /// <exception cref="InvalidDataException">One is damaged, or above a limit of the store.</exception>
    public static EtcdKeys Read(BoltFile file, long fileBytes, StepProgress progress)
    {
        var keys = new EtcdKeys(file, progress);
        try
        {
            keys.ReadLeases();
            keys.Replay(fileBytes);
            keys.Measure();
            return keys;
        }
        catch
        {
            keys.Dispose();
            throw;
        }
    }

    /// <summary>The items in the order of their keys. They are read from the file one by one.</summary>
    public IEnumerable<StoredItem> Items()
    {
        _progress.Begin("writing the keys", DataBytes);
        foreach (var record in _latest.InOrder())
        {
            var item = _file.Parse(new BoltEntry([], record.At, record.Bytes, false), KeyValue.Parser, MaxRecordBytes);
            if (!item.Key.Span.SequenceEqual(record.Key) || item.Value.Length != record.ValueBytes)
                throw new InvalidDataException("the snapshot of etcd was changed during the restore");
            _progress.Add(item.Key.Length + item.Value.Length);
            yield return StoredItem.Copy(
                item.Key.Span, item.Value.Span, item.ModRevision, Term, item.CreateRevision, item.Version,
                _leases.ContainsKey(item.Lease) ? item.Lease : 0);
        }
    }

    public void Dispose() => _latest.Dispose();

    private void ReadLeases()
    {
        foreach (var entry in _file.Bucket("lease") ?? [])
        {
            var lease = _file.Parse(entry, LeaseRecord.Parser, MaxLeaseBytes);
            if (lease.Id == 0 || entry.Key.Length != sizeof(long)
                || BinaryPrimitives.ReadInt64BigEndian(entry.Key) != lease.Id
                || lease.Ttl is < 0 or > LeaseTable.MaxTimeToLiveMs / 1000)
                throw BoltFile.Damaged($"the lease at byte {entry.ValueAt} is not valid");
            if (_leases.Count == StoreLimits.MaxLeases)
                throw EtcdRecords.AboveLimit("there are too many leases", StoreLimits.MaxLeases);
            var timeToLiveMs = Math.Max(LeaseTable.MinTimeToLiveMs, lease.Ttl * 1000);
            _leases.Add(lease.Id, new StoredLease(lease.Id, timeToLiveMs, 0, isOwn: false) { MemoryBytes = 0 });
        }
    }

    private void Replay(long fileBytes)
    {
        var changes = _file.Bucket("key") ?? throw new InvalidDataException("this database of bbolt is not from etcd");
        _progress.Begin("reading the records", fileBytes);
        foreach (var entry in changes)
        {
            var isDelete = entry.Key is { Length: RevisionBytes + 1 } and [.., (byte)'t'];
            var revision = Note(isDelete ? entry.Key[..RevisionBytes] : entry.Key);
            var item = _file.Parse(entry, KeyValue.Parser, MaxRecordBytes);
            _progress.Add(entry.ValueBytes);
            // etcdutl snapshot restore --bump-revision writes a record without a key.
            if (entry.ValueBytes == 0 && !isDelete)
                continue;
            if (item.Key.IsEmpty || (!isDelete && !Fits(item, revision)))
                throw BoltFile.Damaged($"the record of revision {revision} is not valid");
            if (isDelete)
                _latest.Remove(item.Key.ToByteArray());
            else
                _latest.Set(new(
                    item.Key.ToByteArray(), entry.ValueAt, (int)entry.ValueBytes, item.Value.Length, item.Lease));
        }

        // A compaction removes the records of the last revision if it has only deletes.
        foreach (var name in new[] { "finishedCompactRev", "scheduledCompactRev" })
        {
            if (_file.Find("meta", name, RevisionBytes) is { } compacted)
                Note(compacted);
        }
    }

    private static bool Fits(KeyValue item, long revision) =>
        item.ModRevision == revision && item.CreateRevision > 0 && item.CreateRevision <= revision && item.Version > 0;

    /// <summary>Reads a revision. The store has at least this one.</summary>
    private long Note(byte[] bytes)
    {
        if (bytes.Length != RevisionBytes || bytes[sizeof(long)] != '_')
            throw BoltFile.Damaged($"the revision after {Revision} is not valid");
        var revision = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        if (revision > MaxRevision)
            throw new InvalidDataException($"the revision is {revision}, and the limit is {MaxRevision}");
        Revision = Math.Max(Revision, (long)revision);
        return (long)revision;
    }

    private void Measure()
    {
        byte[] last = [];
        foreach (var (key, _, _, valueBytes, id) in _latest.InOrder())
        {
            var bytes = key.Length + valueBytes;
            if (key.AsSpan().CommonPrefixLength(last) is >= StoreLimits.MaxCommonPrefixBytes and var same)
                throw EtcdRecords.AboveLimit(
                    $"the key '{EtcdRecords.Shown(key)}' and another one begin with the same {same} bytes",
                    StoreLimits.MaxCommonPrefixBytes - 1);
            (last, Count, DataBytes) = (key, Count + 1, DataBytes + bytes);
            if (bytes > Largest.Bytes)
                Largest = (EtcdRecords.Shown(key), bytes);
            if (!_leases.TryGetValue(id, out var lease))
                WithLostLease += id == 0 ? 0 : 1;
            else if ((lease.MemoryBytes += bytes + ItemPages.ItemOverhead) > StoreLimits.MaxChangedBytes)
                throw EtcdRecords.AboveLimit(
                    $"the keys and values of lease {id:x16} have too many bytes", StoreLimits.MaxChangedBytes);
        }
    }
}
