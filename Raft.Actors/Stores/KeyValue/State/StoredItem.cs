using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using static Raft.Actors.Protocol.Serialization.Varint;

namespace Raft.Actors.Store;

/// <summary>
/// An item of the key-value store. It never changes, so the present state, the history and images use it together. Its
/// key and its value have the same bytes in commands, images and answers. So an item can use the memory of its command,
/// which the log has too, and writing an image needs no conversion.
/// </summary>
internal class StoredItem
{
    /// <summary>The number of items for one <see cref="Prefetch"/>.</summary>
    public const int PrefetchItems = 32;

    // An item keeps its whole array in memory. So it may use an array only if at most this part of it is not the item.
    private const int UnusedShare = 8;

    // Or this many bytes: an array of its own would need as much for its header.
    private const int UnusedBytes = 24;

    private readonly ArraySegment<byte> _bytes;     // the key and the value, each after its length
    private readonly int _keyLength, _valueLength;  // so that a size does not read the array
    private readonly int _term, _version;           // of most items: see Wide

    private StoredItem(ArraySegment<byte> bytes, long index, int term, long created, int version)
    {
        (_bytes, Index, _term, Created, _version) = (bytes, index, term, created, version);
        var at = 0;
        _keyLength = Read(bytes, ref at);
        at += _keyLength;
        _valueLength = Read(bytes, ref at);
    }

    private StoredItem(ReadOnlySpan<byte> key, int valueLength)
        : this(Pack(key, []), 0, 0, 0, 1) => _valueLength = valueLength;

    /// <summary>The position of the item's last write.</summary>
    public long Index { get; }

    /// <summary>The term of that write.</summary>
    public virtual long Term => _term;

    /// <summary>The position of the write that created the key.</summary>
    public long Created { get; }

    /// <summary>The number of writes since then, from 1. It is 0 for a deleted item.</summary>
    public virtual long Version => _version;

    /// <summary>Whether the item only says that its key was deleted.</summary>
    public bool IsDeleted => Version == 0;

    /// <summary>
    /// Whether the item has new fields only, and its value is that of the key's item in the layers below it. A command
    /// of a few bytes can keep a large value, and the changes in memory must not grow by that.
    /// </summary>
    public bool KeepsValue => this is Kept;

    /// <summary>The lease with which the key ends, or 0.</summary>
    public virtual long Lease => 0;

    /// <summary>The item's size in images and answers.</summary>
    public int SizeBytes => _bytes.Count + SizeOf(Index) + SizeOf(Term);

    /// <summary>The bytes of the key and the value.</summary>
    public int DataBytes => _keyLength + _valueLength;

    /// <summary>The approximate memory of the item, as limits count it.</summary>
    public long MemoryBytes => DataBytes + ItemPages.ItemOverhead;

    /// <summary>The key.</summary>
    public ReadOnlySpan<byte> Key => new(_bytes.Array, _bytes.Offset + SizeOf(_keyLength), _keyLength);

    /// <summary>The value. It uses the item's memory.</summary>
    public ReadOnlyMemory<byte> Value => new(_bytes.Array, _bytes.Offset + _bytes.Count - _valueLength, _valueLength);

    /// <summary>
    /// Creates an item after the one that it replaces. It uses the memory of the command if that has its own array.
    /// </summary>
    /// <param name="before">The key's item, or null if it does not exist.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The value, or null to keep that of <paramref name="before"/>.</param>
    /// <param name="index">The position of the write.</param>
    /// <param name="term">Its term.</param>
    /// <param name="lease">The lease, or 0.</param>
    public static StoredItem After(
        StoredItem? before, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value, long index, long term, long lease) =>
        Of(value is { } changed ? BytesOf(key, changed) : before!._bytes, index, term,
            before?.Created ?? index, (before?.Version ?? 0) + 1, lease);

    /// <summary>Creates an item that says that a key was deleted.</summary>
    public static StoredItem Deleted(ReadOnlySpan<byte> key) => Copy(key, [], 0, 0, 0, 0, 0);

    /// <summary>Creates an item and copies its key and its value.</summary>
    public static StoredItem Copy(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long index, long term) =>
        Copy(key, value, index, term, index, 1, 0);

    /// <summary>Creates an item with all fields and copies its key and its value.</summary>
    public static StoredItem Copy(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long index, long term, long created, long version,
        long lease) => Of(Pack(key, value), index, term, created, version, lease);

    /// <summary>
    /// Creates an item that is still on the disk. It has only its key and its <see cref="DataBytes"/>, which is all
    /// that a count or a merge needs. For the rest call <see cref="Load"/>, before the store changes.
    /// </summary>
    public static StoredItem Unloaded(ReadOnlySpan<byte> key, int valueLength, IItems disk) =>
        new OnDisk(key, valueLength, disk, above: null);

    /// <summary>
    /// Brings the next items of a scan into the processor's cache. They are all over the memory, and a processor can
    /// wait for many of them at once, but only if few instructions lie between the reads.
    /// </summary>
    /// <returns>A number without meaning, so that the compiler keeps the reads.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static int Prefetch(ReadOnlySpan<StoredItem> items)
    {
        const int lineBytes = 64;
        var sum = 0;
        foreach (var item in items)
            sum ^= item._keyLength;
        foreach (var item in items)
        {
            var (bytes, last) = (item._bytes.Array!, item._bytes.Offset + item._bytes.Count - 1);
            sum ^= bytes[Math.Min(last, lineBytes)] ^ bytes[Math.Min(last, 2 * lineBytes)] ^ bytes[last];
        }

        return sum;
    }

    /// <summary>The whole item, if this one is <see cref="Unloaded"/>; otherwise this item.</summary>
    public virtual StoredItem Load() => this;

    /// <summary>Copies the item as one that <see cref="KeepsValue"/>.</summary>
    public StoredItem AsKept() => new Kept(this);

    /// <summary>This item with the value of the one below it, if it keeps that; otherwise this item.</summary>
    public StoredItem Over(StoredItem? below) => !KeepsValue || below is { KeepsValue: true }
        ? this
        : below is OnDisk unloaded ? unloaded.Under(this)
        : Of(below?._bytes ?? throw LostValue(), Index, Term, Created, Version, Lease);

    /// <summary>Whether two items have their key and their value in the same memory.</summary>
    public bool SharesBytesWith(StoredItem? other) => _bytes == other?._bytes;

    /// <summary>Copies the item without its value.</summary>
    public StoredItem WithoutValue() => Copy(Key, [], Index, Term, Created, Version, Lease);

    /// <summary>
    /// Converts the item. With its value it uses the same memory. Without, it does not keep the value in memory.
    /// </summary>
    public KeyVersion ToVersion(bool withValue = true) => new(
        withValue ? _bytes.Slice(SizeOf(_keyLength), _keyLength) : Key.ToArray(), withValue ? Value : default, Created,
        Index, Term, Version, Lease);

    /// <summary>Writes the item in the format of images and answers.</summary>
    public void WriteTo(Stream target)
    {
        Span<byte> position = stackalloc byte[2 * MaxBytes];
        var at = Varint.Write(position, Index);
        at += Varint.Write(position[at..], Term);
        target.Write(_bytes);
        target.Write(position[..at]);
    }

    /// <summary>Writes the item with all its fields.</summary>
    public void WriteTo(BinaryWriter writer)
    {
        // Not with the writer's BaseStream: that property flushes, which would be a system call for each item.
        writer.Write(_bytes.AsSpan());
        writer.WriteNumbers(Index, Term, Created, Version, Lease);
    }

    /// <summary>The checksum of all fields.</summary>
    public uint Checksum()
    {
        Span<long> fields = [Index, Term, Created, Version, Lease];
        return Crc32C.Append(Crc32C.Of(_bytes), MemoryMarshal.AsBytes(fields));
    }

    /// <summary>The item's share in the hash of the store.</summary>
    public ulong Hash() => FieldHash.Empty.And(Index).And((long)Checksum()).Value;

    /// <summary>
    /// Finds the item's bytes in the array of its command. Returns null if the array has much more than the item, or if
    /// the command has its lengths in another form than images.
    /// </summary>
    private static ArraySegment<byte>? Find(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value)
    {
        if (!MemoryMarshal.TryGetArray(key, out var first) || !MemoryMarshal.TryGetArray(value, out var second)
            || first.Array != second.Array
            || first.Offset + first.Count + SizeOf(second.Count) != second.Offset)
            return null;
        var start = first.Offset - SizeOf(first.Count);
        var size = second.Offset + second.Count - start;
        var at = start;
        if (first.Array!.Length - size > Math.Max(UnusedBytes, size / UnusedShare)
            || Read(first.Array, ref at) != first.Count)
            return null;
        return new ArraySegment<byte>(first.Array, start, size);
    }

    private static StoredItem Of(
        ArraySegment<byte> bytes, long index, long term, long created, long version, long lease) =>
        lease == 0 && term == (int)term && version == (int)version
            ? new StoredItem(bytes, index, (int)term, created, (int)version)
            : new Wide(bytes, index, term, created, version, lease);

    private static ArraySegment<byte> BytesOf(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value) =>
        Find(key, value) ?? Pack(key.Span, value.Span);

    private static byte[] Pack(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var item = GC.AllocateUninitializedArray<byte>(
            SizeOf(key.Length) + key.Length + SizeOf(value.Length) + value.Length);
        var at = 0;
        Write(item, ref at, key);
        Write(item, ref at, value);
        return item;
    }

    private static void Write(byte[] item, ref int at, ReadOnlySpan<byte> part)
    {
        at += Varint.Write(item.AsSpan(at), part.Length);
        part.CopyTo(item.AsSpan(at));
        at += part.Length;
    }

    private static int Read(ReadOnlySpan<byte> item, ref int at)
    {
        var value = 0;
        for (var shift = 0; ; shift += 7)
        {
            var next = item[at++];
            value |= (next & 0x7F) << shift;
            if (next < 0x80)
                return value;
        }
    }

    private static InvalidDataException LostValue() => new("The key-value store has lost the value of a key.");

    private sealed class OnDisk(ReadOnlySpan<byte> key, int valueLength, IItems disk, StoredItem? above)
        : StoredItem(key, valueLength)
    {
        public OnDisk Under(StoredItem kept) => new(Key, _valueLength, disk, kept);

        public override StoredItem Load()
        {
            var item = disk.Find(Key) ?? throw LostValue();
            return above?.Over(item) ?? item;
        }
    }

    /// <summary>An item with a lease or with large numbers. All others need a fifth less memory without them.</summary>
    private class Wide(ArraySegment<byte> bytes, long index, long term, long created, long version, long lease)
        : StoredItem(bytes, index, 0, created, 0)
    {
        public override long Term => term;

        public override long Version => version;

        public override long Lease => lease;
    }

    private sealed class Kept(StoredItem item)
        : Wide(Pack(item.Key, []), item.Index, item.Term, item.Created, item.Version, item.Lease);
}
