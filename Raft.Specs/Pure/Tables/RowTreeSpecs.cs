using System.Numerics;
using Raft.Actors.Machines;
using Raft.Actors.Storage.State;

namespace Raft.Specs.Pure.Tables;

/// <summary>The rows in memory and the bytes of their numbers, against those of .NET.</summary>
public sealed class RowTreeSpecs
{
    [Theory]
    [InlineData(40)]
    [InlineData(3000)]
    public void A_tree_and_its_earlier_copy_agree_with_a_sorted_set_while_it_grows_and_shrinks(int keys)
    {
        var (random, tree, model) = (new Random(keys), new RowTree(), new SortedSet<Row>(Row.Order));
        for (var round = 0; round < 60; round++)
        {
            var (copy, before) = (tree.Copy(), model.ToList());
            for (var left = keys / 2; left > 0; left--)
            {
                var row = Any();
                _ = model.TryGetValue(row, out var old) && model.Remove(row);
                Assert.Same(old, tree.Find(row));
                if (round % 20 < 5 && model.Add(row))
                    Assert.Same(old, tree.Put(row));
                else
                    tree.Remove(row);
            }

            var key = Any();
            Assert.Equal(before, copy.All);
            Assert.Equal(model.Where(row => Row.Compare(row, key) >= 0), tree.From(key, Row.Forward));
            Assert.Equal(model.Where(row => Row.Compare(row, key) <= 0).Reverse(), tree.From(key, Row.Backward));
        }

        // The names differ before and after the bytes that the tree keeps beside each row.
        Row Any() => Row.Key(
            TableHead.Data, (byte[])[.. new byte[random.Next(10)], (byte)-random.Next(2)], random.Next(keys / 20));
    }

    [Fact]
    public void A_long_has_the_bytes_of_the_same_BigInteger() => Assert.All(
        from bit in Enumerable.Range(0, 64)
        from step in (int[])[-1, 0, 1]
        from sign in (int[])[-1, 1]
        select (sign * (1L << bit)) + step,
        number => Assert.Equal(
            new CompactWriter().Integer(new BigInteger(number)).Written.ToArray(),
            new CompactWriter().Integer(number).Written.ToArray()));
}
