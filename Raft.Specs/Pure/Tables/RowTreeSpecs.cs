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
    public void Copies_that_are_all_written_by_turns_keep_their_own_rows()
    {
        var random = new Random(1);
        List<(RowTree Tree, SortedDictionary<long, Row> Model)> all = [(new(), [])];
        for (var step = 0; step < 30_000; step++)
        {
            var ((tree, model), row) = (all[random.Next(all.Count)], RowOf(random.Next(300), random.Next(400)));
            if (random.Next(200) == 0)
            {
                Assert.Equal(model.Values, tree.ToArray());
                all = [.. all.TakeLast(2), (tree.Copy(), new(model))];
            }
            else if (random.Next(4) == 0 && model.Remove(row.Number))
                tree.Remove(row);
            else
            {
                Assert.Same(model.GetValueOrDefault(row.Number), tree.Put(row));
                model[row.Number] = row;
            }
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Rows_that_were_replaced_or_removed_do_not_pile_up(bool removes)
    {
        var tree = new RowTree();
        Enumerable.Range(1, 1000).ToList().ForEach(number => tree.Put(RowOf(number, 1000)));

        var written = Enumerable.Range(0, 500).Select(_ => Write()).ToList();
        GC.Collect();

        Assert.InRange(written.Count(row => row.IsAlive), 0, 40);
        Assert.Equal(removes ? 1000 : 1001, tree.All.Count());

        WeakReference Write()
        {
            var row = RowOf(0, 10_000);
            tree.Put(row);
            tree.Copy();
            if (removes)
                tree.Remove(row);
            return new(row);
        }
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

    private static Row RowOf(long number, int bytes) => new(TableHead.Data, default, number, new byte[bytes]);
}
