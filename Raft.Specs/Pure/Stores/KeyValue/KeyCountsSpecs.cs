using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

public sealed class KeyCountsSpecs
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_numbers_before_a_key_are_those_of_the_items(int seed)
    {
        var random = new Random(seed);
        var items = new ItemPages();
        var counts = new KeyCounts();
        for (var step = 0; step < 40_000; step++)
        {
            // First the store grows, and then it shrinks.
            var key = Key(random);
            var isPut = random.Next(10) < (step < 20_000 ? 8 : 2);
            var after = isPut ? StoredItem.Copy(key, new byte[random.Next(9)], step + 1, 1) : null;
            var before = after is null ? items.Remove(key) : items.Set(after);
            if (before is not null || after is not null)
                counts.Add(
                    key, (after is null ? 0 : 1) - (before is null ? 0 : 1),
                    (after?.DataBytes ?? 0) - (before?.DataBytes ?? 0), items);
            if (step % 1000 == 0)
                Check(counts, items, Key(random));
        }

        Check(Copied(counts), items, Key(random));
        Check(KeyCounts.Of(items.From([])), items, Key(random));
        Check(KeyCounts.Of(items), items, Key(random));
    }

    [Fact]
    public void A_count_reads_few_items_if_they_are_large()
    {
        var (random, items, counts) = (new Random(1), new ItemPages(), new KeyCounts());
        for (var step = 0; step < 400; step++)
        {
            var item = StoredItem.Copy(Key(random), new byte[100_000], step + 1, 1);
            if (items.Set(item) is null)
                counts.Add(item.Key, 1, item.DataBytes, items);
        }

        foreach (var one in new[] { counts, KeyCounts.Of(items), KeyCounts.Of(items.From([])) })
        {
            for (var i = 0; i < 50; i++)
            {
                var (key, read) = (Key(random), new CountedItems(items));
                Assert.Equal(items.Before(key), one.Before(key, read));
                Assert.InRange(read.Count, 0, 11);
            }
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(16_000)]
    public void Long_keys_are_not_in_memory(int commonBytes)
    {
        var (random, items, counts) = (new Random(1), new ItemPages(), new KeyCounts());
        for (var step = 0; step < 60; step++)
        {
            var key = new byte[400_000];
            random.NextBytes(key.AsSpan(commonBytes, 8));
            items.Set(StoredItem.Copy(key, [], step + 1, 1));
            counts.Add(key, 1, key.Length, items);
        }

        foreach (var one in new[] { counts, KeyCounts.Of(items), KeyCounts.Of(items.From([])) })
        {
            var bytes = new MemoryStream();
            one.WriteTo(new BinaryWriter(bytes));
            Assert.InRange(bytes.Length, 0, one.Bytes / 200);
            Check(Copied(one), items, items.From([]).ElementAt(random.Next(60)).Key.ToArray());
        }
    }

    private static void Check(KeyCounts counts, ItemPages items, byte[] key)
    {
        var before = items.From([]).TakeWhile(item => item.Key.SequenceCompareTo(key) < 0).ToList();
        Assert.Equal((before.Count, before.Sum(item => item.DataBytes)), counts.Before(key, items));
        Assert.Equal(counts.Before(key, items), items.Before(key));
        Assert.Equal((items.Count, items.From([]).Sum(item => item.DataBytes)), (counts.Keys, counts.Bytes));
    }

    private static KeyCounts Copied(KeyCounts counts)
    {
        var bytes = new MemoryStream();
        counts.Copy().WriteTo(new BinaryWriter(bytes));
        bytes.Position = 0;
        return KeyCounts.Read(new ItemReader(new BinaryReader(bytes)));
    }

    private static byte[] Key(Random random)
    {
        var key = new byte[2];
        random.NextBytes(key);
        key[1] &= 0x7F;
        return key;
    }

    private sealed class CountedItems(ItemPages items) : IItems
    {
        public int Count { get; private set; }

        public StoredItem? Find(ReadOnlySpan<byte> key) => items.Find(key);

        public IEnumerable<StoredItem> From(ReadOnlySpan<byte> key) => items.From(key).Where(_ => ++Count > 0);

        public IEnumerable<StoredItem> Peek(KeyRange keys, bool isBackwards) =>
            items.Peek(keys, isBackwards).Where(_ => ++Count > 0);

        public IEnumerable<StoredItem> WithLease(long lease) => items.WithLease(lease);
    }
}
