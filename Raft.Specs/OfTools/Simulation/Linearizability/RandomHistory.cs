using Raft.Specs.Tools.Simulation.Linearizability;
using Raft.Testing.Linearizability;

namespace Raft.Specs.OfTools.Simulation.Linearizability;

/// <summary>Random histories from a seed.</summary>
internal static class RandomHistory
{
    /// <summary>A few operations with random answers. About half of these histories are linearizable.</summary>
    public static List<Operation<KeyValueOperation>> Small(int seed)
    {
        var random = new Random(seed);
        var length = random.Next(1, 8);
        var withIndices = random.Next(3) == 0;
        return [.. Enumerable.Range(0, length).Select(i =>
        {
            var call = random.Next(12);
            var operation = Guess(random, withIndices);
            var open = random.Next(4) == 0 ? KeyValueModel.Model.Forget(operation) : null;
            return new Operation<KeyValueOperation>(
                $"client-{i}", open ?? operation, call, open is null ? call + random.Next(6) : null);
        })];
    }

    /// <summary>A history of a correct store. Each client has one operation at a time.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="operations">The number of operations.</param>
    /// <param name="clients">The number of clients at the same time.</param>
    /// <param name="keys">The number of keys.</param>
    /// <param name="withIndices">Whether answers have log positions.</param>
    /// <param name="openOneIn">One of this many operations has no answer. Half of these took effect.</param>
    public static List<Operation<KeyValueOperation>> OfACorrectStore(
        int seed, int operations, int clients, int keys, bool withIndices, int openOneIn)
    {
        var random = new Random(seed);
        var free = new long[clients];
        var asked = Enumerable.Range(0, operations).Select(i =>
        {
            var client = i % clients;
            var call = free[client] + random.Next(200);
            var effect = call + random.Next(500);
            var end = effect + random.Next(500);
            free[client] = end + 1;
            return (Client: client, Call: call, Effect: effect, Return: end, Number: i);
        });
        var store = new Dictionary<string, (string? Value, long Index)>();
        List<Operation<KeyValueOperation>> history = [];
        foreach (var one in asked.OrderBy(o => o.Effect).ToList())
        {
            var isOpen = random.Next(openOneIn) == 0;
            var key = $"k{random.Next(keys)}";
            var before = store.GetValueOrDefault(key);
            var operation = Draw(random, key, before, one.Number, history.Count + 1);
            if (!isOpen || random.Next(2) == 0)
                store[key] = After(operation, before, history.Count + 1);
            var shown = isOpen ? KeyValueModel.Model.Forget(operation)
                : withIndices ? operation
                : WithoutIndex(operation);
            if (shown is not null)
                history.Add(new($"client-{one.Client}", shown, one.Call, isOpen ? null : one.Return));
        }

        return history;
    }

    private static KeyValueOperation Draw(
        Random random, string key, (string? Value, long Index) before, int number, long index)
    {
        var ifIndex = random.Next(3) == 0 ? 1 : before.Value is null ? 0 : before.Index;
        var current = before.Value is null ? 0 : before.Index;
        return random.Next(10) switch
        {
            < 4 => new KeyValueOperation.Get(key, before.Value, before.Value is null ? null : before.Index),
            < 8 => new KeyValueOperation.Put(key, $"v{number}", index),
            8 => new KeyValueOperation.Delete(key, before.Value is not null, index),
            _ => ifIndex == current
                ? new KeyValueOperation.CompareAndPut(key, $"v{number}", ifIndex, Written: true, index)
                : new KeyValueOperation.CompareAndPut(key, $"v{number}", ifIndex, Written: false, current),
        };
    }

    private static (string? Value, long Index) After(
        KeyValueOperation operation, (string? Value, long Index) before, long index) => operation switch
        {
            KeyValueOperation.Put put => (put.Value, index),
            KeyValueOperation.Delete => (null, index),
            KeyValueOperation.CompareAndPut { Written: true } put => (put.Value, index),
            _ => before,
        };

    private static KeyValueOperation WithoutIndex(KeyValueOperation operation) => operation switch
    {
        KeyValueOperation.Get get => get with { Index = null },
        KeyValueOperation.Put put => put with { Index = null },
        KeyValueOperation.Delete delete => delete with { Index = null },
        KeyValueOperation.CompareAndPut put => put with { Index = null },
        _ => operation,
    };

    private static KeyValueOperation Guess(Random random, bool withIndices)
    {
        long? index = withIndices && random.Next(2) == 0 ? random.Next(1, 6) : null;
        var value = random.Next(3) switch { 0 => null, 1 => "a", _ => "b" };
        return random.Next(5) switch
        {
            0 or 1 => new KeyValueOperation.Get("k", value, value is null ? null : index),
            2 => new KeyValueOperation.Put("k", value ?? "c", index),
            3 => new KeyValueOperation.Delete("k", random.Next(3) switch { 0 => null, 1 => true, _ => false }, index),
            _ => random.Next(2) == 0
                ? new KeyValueOperation.CompareAndPut("k", value ?? "c", random.Next(5), Written: true, index)
                : new KeyValueOperation.CompareAndPut(
                    "k", value ?? "c", random.Next(5), Written: false, random.Next(2) == 0 ? random.Next(5) : null),
        };
    }
}
