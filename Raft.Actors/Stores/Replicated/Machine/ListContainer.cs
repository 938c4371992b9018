using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Replicated;

/// <summary>A list.</summary>
/// <param name="WrittenAt">The position of the last write in the log.</param>
/// <param name="Items">The items.</param>
/// <param name="Links">
/// The sum of the hashes of each item together with the one before it. It depends on the order, and a removal changes
/// only two of these hashes.
/// </param>
/// <param name="DataBytes">The bytes of all items.</param>
internal sealed record ListContainer(
    long WrittenAt, ImmutableList<ReadOnlyMemory<byte>> Items, ulong Links, long DataBytes) : Container(WrittenAt)
{
    public static readonly ListContainer Empty = new(0, [], 0, 0);

    public override string Kind => "a list";

    public override long Bytes => DataBytes + ((long)Items.Count * ListItemOverhead);

    public override bool IsEmpty => Items.IsEmpty;

    public override ulong Hash => FieldHash.Empty.And(WrittenAt).And(Links).Value;

    public ListContainer Append(IEnumerable<ReadOnlyMemory<byte>> items, long index)
    {
        var longer = Items.AddRange(items);
        var added = Enumerable.Range(Items.Count, longer.Count - Items.Count).Sum(place => (long)longer[place].Length);
        return new ListContainer(index, longer, Links + LinksOf(longer, Items.Count, longer.Count), DataBytes + added);
    }

    public ListContainer Replace(int place, ReadOnlyMemory<byte> item, long index) =>
        Changed(Items.SetItem(place, item), place, links: 2, index, item.Length);

    public ListContainer RemoveAt(int place, long index) => Changed(Items.RemoveAt(place), place, links: 1, index, 0);

    private ListContainer Changed(
        ImmutableList<ReadOnlyMemory<byte>> items, int place, int links, long index, int addedBytes) => new(
        index, items, Links - LinksOf(Items, place, place + 2) + LinksOf(items, place, place + links),
        DataBytes - Items[place].Length + addedBytes);

    private static ulong LinksOf(ImmutableList<ReadOnlyMemory<byte>> items, int first, int end)
    {
        var (sum, before) = (0UL, first == 0 ? FieldHash.Empty : FieldHash.Empty.And(items[first - 1].Span));
        for (var place = first; place < Math.Min(end, items.Count); place++)
        {
            var item = FieldHash.Empty.And(items[place].Span);
            sum += before.And(0L).And(item.Value).Value;
            before = item;
        }

        return sum;
    }
}
