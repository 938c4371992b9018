using System.Collections.Immutable;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>A RaftMap behaves like the sorted dictionary of .NET, with which 0.3.0 has applied its logs.</summary>
public sealed class RaftMapSpecs
{
    [Theory]
    [InlineData(20)]
    [InlineData(300)]
    [InlineData(6000)]
    public void Random_changes_have_the_same_results_and_leave_earlier_maps_alone(int keys)
    {
        var random = new Random(keys);
        var first = Enumerable.Range(0, keys / 2).Select(at => KeyValuePair.Create(Key(), at)).ToList();
        var map = new RaftMap<decimal, int>(first);
        var model = ImmutableSortedDictionary<decimal, int>.Empty.SetItems(first);
        var versions = new List<(RaftMap<decimal, int> Map, ImmutableSortedDictionary<decimal, int> Model)>();

        // It grows and shrinks by turns, so that nodes split and join at each height.
        for (var step = 0; step < 24 * keys; step++)
        {
            var (key, grows) = (Key(), step / (6 * keys) % 2 == 1);
            (map, model) = random.Next(200) < (grows ? 180 : 1)
                ? (map.SetItem(key, step), model.SetItem(key, step))
                : (map.Remove(key), model.Remove(key));
            key = Key();
            Assert.Equal((model.Count, model.GetValueOrDefault(key, -1)), (map.Count, map.GetValueOrDefault(key, -1)));
            if (step % keys == 0)
                versions.Add((map, model));
        }

        Assert.All(versions, one => Assert.Equal(string.Concat(one.Model), string.Concat(one.Map)));

        // Keys with another scale are equal, but can be told apart.
        decimal Key() => random.Next(keys) * (random.Next(2) == 0 ? 1m : 1.0m);
    }

    [Theory]
    [InlineData(17, false)]
    [InlineData(257, true)]
    [InlineData(4097, false)]
    [InlineData(4097, true)]
    public void A_restored_map_can_be_emptied_from_either_end_and_filled_again(int count, bool backwards)
    {
        var keys = Enumerable.Range(0, count).ToList();
        var map = new RaftMap<int, int>(keys.Select(key => KeyValuePair.Create(key, key)));

        foreach (var key in backwards ? Enumerable.Reverse(keys) : keys)
        {
            Assert.Equal(key, map[key]);
            map = map.Remove(key);
        }

        Assert.Empty(map);
        Assert.Equal(keys, keys.Aggregate(map, (all, key) => all.SetItem(key, key)).Values);
    }

    [Fact]
    public void A_missing_key_and_a_null_are_refused()
    {
        RaftMap<string, int> map = [new("a", 1), new("b", 2), new("c", 3)];

        Assert.Equal(["b"], map.RemoveRange(["a", "c", "d"]).Keys);
        Assert.Throws<KeyNotFoundException>(() => map["d"]);
        Assert.Throws<ArgumentNullException>(() => map.SetItem(null!, 1));
        Assert.Throws<ArgumentNullException>(() => new RaftMap<string, int>([new(null!, 1)]));
    }
}
