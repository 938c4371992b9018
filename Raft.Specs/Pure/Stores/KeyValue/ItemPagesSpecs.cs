using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

public sealed class ItemPagesSpecs
{
    [Fact]
    public void Keys_with_the_same_hash_are_different_items()
    {
        // Two of 200,000 keys have the same hash of 32 bits with a probability of 99 %; these do.
        var keys = Enumerable.Range(0, 200_000).Select(i => Encoding.UTF8.GetBytes($"{i * 7919L * i}"))
            .GroupBy(key => Crc32C.Of(key)).First(same => same.Count() > 1).Take(2).ToList();
        var items = new ItemPages();

        items.Set(StoredItem.Copy(keys[0], "first"u8, 1, 1));
        Assert.Null(items.Find(keys[1]));
        items.Set(StoredItem.Copy(keys[1], "second"u8, 2, 1));

        Assert.Equal(2, items.Count);
        Assert.Equal([1, 2], keys.Select(key => items.Find(key)!.Index));
    }

    [Fact]
    public void A_key_that_splits_a_page_is_found_wherever_it_belongs()
    {
        var full = Enumerable.Range(0, ItemPages.PageItems).Select(i => (2 * i) + 1).ToList();
        for (var added = 0; added <= 2 * ItemPages.PageItems; added += 2)
        {
            var items = Pages([.. full, added]);

            AssertHas([.. full, added], items);
        }
    }

    [Fact]
    public void A_copy_finds_its_keys_after_the_pages_of_the_original_were_split_and_joined()
    {
        var even = Enumerable.Range(0, 4 * ItemPages.PageItems).Select(i => 2 * i).ToList();
        var odd = even.ConvertAll(number => number + 1);
        var items = Pages(even);
        var copy = items.Copy();

        odd.ForEach(number => items.Set(ItemOf(number)));
        var kept = odd.Where(number => number % 16 == 1).ToList();
        foreach (var number in even.Concat(odd.Except(kept)))
            items.Remove(ItemOf(number).Key);

        AssertHas(even, copy);
        AssertHas(kept, items);
    }

    [Fact]
    public void A_page_begins_after_exactly_the_keys_whose_bytes_are_lower()
    {
        var random = new Random(1);
        var keys = Enumerable.Range(0, 300).Select(byte[] (_) =>
            [.. new byte[random.Next(20)], .. random.GetItems<byte>([0, 1, 0xFF], random.Next(4))]).ToList();

        foreach (var (start, key) in keys.SelectMany(start => keys.Select(key => (start, key))))
            Assert.Equal(
                start.AsSpan().SequenceCompareTo(key) > 0 ? 0 : 1, PageStart.Find([new([]), new(start)], key));
    }

    private static StoredItem ItemOf(int number) =>
        StoredItem.Copy(Encoding.UTF8.GetBytes($"{number:D5}"), [], index: number, term: 1);

    private static ItemPages Pages(List<int> numbers)
    {
        var items = new ItemPages();
        numbers.ForEach(number => items.Set(ItemOf(number)));
        return items;
    }

    private static void AssertHas(List<int> numbers, ItemPages items)
    {
        Assert.Equal(numbers.Order(), items.From([]).Select(item => (int)item.Index));
        Assert.All(numbers, number => Assert.Equal(number, items.Find(ItemOf(number).Key)?.Index));
    }
}
