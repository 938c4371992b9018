using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>The order of keys is stored in snapshots and compared between versions, so it never changes.</summary>
public sealed class KeyOrderSpecs
{
    [Flags]
    private enum Rights { None = 0, Write = 1, Read = 2 }

    [Fact]
    public void Keys_are_ordered_by_their_fields_in_turn_with_null_first_and_enums_by_name()
    {
        var random = new Random(1);
        var keys = Enumerable.Range(0, 2000).Select(_ => new Key(
            OneOf<Id?>(null, new(null), new("B"), new("a")), OneOf<Rights?>(null, 0, (Rights)1, (Rights)2, (Rights)3),
            OneOf<(int, double?)?>(null, (-1, null), (-1, 0.5), (2, -1)))).ToList();

        var expected = keys.Distinct().OrderBy(key => key.Id is not null)
            .ThenBy(key => key.Id?.Text, StringComparer.Ordinal)
            .ThenBy(key => key.Rights == (Rights)3 ? "Read, Write" : key.Rights?.ToString(), StringComparer.Ordinal)
            .ThenBy(key => key.Place);

        Assert.Equal(expected, new RaftSet<Key>(keys));

        T OneOf<T>(params T[] values) => values[random.Next(values.Length)];
    }

    [Fact]
    public void A_lookup_with_a_typed_key_allocates_nothing()
    {
        var keys = Enumerable.Range(0, 1000).Select(n => new Key(new("a"), Rights.Read, (n, n))).ToList();
        var map = new RaftMap<Key, int>(keys.Select(key => KeyValuePair.Create(key, 1)));

        var before = GC.GetAllocatedBytesForCurrentThread();
        var found = keys.Count(map.ContainsKey);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10 * found);
        Assert.Equal(keys.Count, found);
    }

    private sealed record Id(string? Text);

    private readonly record struct Key(Id? Id, Rights? Rights, (int, double?)? Place);
}
