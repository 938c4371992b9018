using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Replicated;

/// <summary>
/// A key with its value, its place in the order in which keys were added, and the cluster's time at which it expires.
/// </summary>
internal sealed record DictionaryItem(
    long Place, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, long WrittenAt, long UntilMs = Container.Never)
{
    public ulong Hash => FieldHash.Empty.And(Place).And(Key.Span).And(Value.Span).And(WrittenAt).And(UntilMs).Value;

    public long Bytes => Key.Length + Value.Length + Container.ItemOverhead;
}

/// <summary>
/// A dictionary, in the order in which keys were added. A key that is written again keeps its place. Expired items stay
/// until <see cref="WithoutFirstExpiry"/> removes them, but the methods with a time do not return them.
/// </summary>
internal sealed record DictionaryContainer(
    long WrittenAt,
    ImmutableSortedDictionary<ReadOnlyMemory<byte>, DictionaryItem> ByKey,
    ImmutableSortedSet<DictionaryItem> ByPlace,
    long NextPlace,
    ImmutableSortedSet<DictionaryItem> ByExpiry,
    ulong ItemsHash,
    long ItemBytes) : Container(WrittenAt)
{
    public static readonly DictionaryContainer Empty = new(
        0,
        ImmutableSortedDictionary.Create<ReadOnlyMemory<byte>, DictionaryItem>(KeyOrder.Instance),
        ImmutableSortedSet.Create<DictionaryItem>(PlaceOrder.Instance),
        0,
        ImmutableSortedSet.Create<DictionaryItem>(ExpiryOrder.Instance),
        0,
        0);

    public override string Kind => "a dictionary";

    public override long Bytes => ItemBytes;

    public override bool IsEmpty => ByKey.IsEmpty;

    public override ulong Hash => FieldHash.Empty.And(WrittenAt).And(NextPlace).And(ItemsHash).Value;

    public override long FirstExpiryMs => NextExpiryMs(long.MinValue);

    public override bool IsOver(long clockMs) => Length(clockMs) == 0;

    public override Container? WithoutFirstExpiry() => ByKey.Count == 1 ? null : Without(ByExpiry[0], WrittenAt);

    /// <summary>The number of keys at a time.</summary>
    public int Length(long clockMs) => ByKey.Count - Expired(clockMs);

    /// <summary>The time after a given one at which the next item expires, or <see cref="Container.Never"/>.</summary>
    public long NextExpiryMs(long clockMs) =>
        Expired(clockMs) is var next && next < ByExpiry.Count ? ByExpiry[next].UntilMs : Never;

    public DictionaryItem? Find(ReadOnlyMemory<byte> key, long clockMs) =>
        ByKey.GetValueOrDefault(key) is { } item && item.UntilMs > clockMs ? item : null;

    /// <summary>The items at a time, from a position in their order.</summary>
    public IEnumerable<DictionaryItem> From(long position, long clockMs)
    {
        var first = (int)Math.Min(position, ByPlace.Count);
        return Expired(clockMs) == 0
            ? Enumerable.Range(first, ByPlace.Count - first).Select(at => ByPlace[at])
            : ByPlace.Where(item => item.UntilMs > clockMs).Skip(first);
    }

    public DictionaryContainer With(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, long index, long untilMs, long clockMs)
    {
        var old = ByKey.GetValueOrDefault(key);
        if (old?.UntilMs <= clockMs)
            return Without(old, index).With(key, value, index, untilMs, clockMs);
        var item = new DictionaryItem(old?.Place ?? NextPlace, key, value, index, untilMs);
        var (byPlace, byExpiry) = old is null ? (ByPlace, ByExpiry) : (ByPlace.Remove(old), ByExpiry.Remove(old));
        return new DictionaryContainer(
            index,
            ByKey.SetItem(key, item),
            byPlace.Add(item),
            old is null ? NextPlace + 1 : NextPlace,
            untilMs == Never ? byExpiry : byExpiry.Add(item),
            ItemsHash - (old?.Hash ?? 0) + item.Hash,
            ItemBytes - (old?.Bytes ?? 0) + item.Bytes);
    }

    public DictionaryContainer Without(DictionaryItem item, long index) => this with
    {
        WrittenAt = index,
        ByKey = ByKey.Remove(item.Key),
        ByPlace = ByPlace.Remove(item),
        ByExpiry = ByExpiry.Remove(item),
        ItemsHash = ItemsHash - item.Hash,
        ItemBytes = ItemBytes - item.Bytes,
    };

    // The number of expired items is the position at which an item that expires just after them would be.
    private int Expired(long clockMs) =>
        ByExpiry.IsEmpty ? 0 : ~ByExpiry.IndexOf(new DictionaryItem(long.MaxValue, default, default, 0, clockMs));

    private sealed class KeyOrder : IComparer<ReadOnlyMemory<byte>>
    {
        public static readonly KeyOrder Instance = new();

        public int Compare(ReadOnlyMemory<byte> x, ReadOnlyMemory<byte> y) => x.Span.SequenceCompareTo(y.Span);
    }

    private sealed class PlaceOrder : IComparer<DictionaryItem>
    {
        public static readonly PlaceOrder Instance = new();

        public int Compare(DictionaryItem? x, DictionaryItem? y) => x!.Place.CompareTo(y!.Place);
    }

    private sealed class ExpiryOrder : IComparer<DictionaryItem>
    {
        public static readonly ExpiryOrder Instance = new();

        public int Compare(DictionaryItem? x, DictionaryItem? y) =>
            (x!.UntilMs, x.Place).CompareTo((y!.UntilMs, y.Place));
    }
}
