using System.Text.Json;
using Raft.Host.Api;
using Raft.Specs.Tools.Simulation.Linearizability;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// Operations of a pair: two keys that only transactions write, always together and with the same value. So for the
/// checker a pair is one key, and a pair with two values is a transaction that took effect in part.
/// </summary>
internal static class ChaosTransactions
{
    /// <summary>The prefix of the names of pairs.</summary>
    public const string Prefix = "pair-";

    /// <summary>The body of the request for an operation.</summary>
    public static byte[] Body(KeyValueOperation operation)
    {
        var (one, other) = ($"{operation.Key}/1", $"{operation.Key}/2");
        var body = operation switch
        {
            KeyValueOperation.Put put =>
                new TransactionBody(Then: [new(Put: one, Value: put.Value), new(Put: other, Value: put.Value)]),
            KeyValueOperation.CompareAndPut put => new TransactionBody(
                [new ConditionBody(one, Index: put.IfIndex)],
                [new(Put: one, Value: put.Value), new(Put: other, Value: put.Value)],
                [new(Get: one), new(Get: other)]),
            KeyValueOperation.Delete => new TransactionBody(Then: [new(Delete: one), new(Delete: other)]),
            _ => new TransactionBody(Then: [new(Get: one), new(Get: other)]),
        };
        return JsonSerializer.SerializeToUtf8Bytes(body, TransactionJson.Bodies.TransactionBody);
    }

    /// <summary>The operation with its answer, and the position of the pair's last write, or 0.</summary>
    /// <exception cref="JsonException">The two keys of the pair differ.</exception>
    public static (KeyValueOperation Answered, long Index) Read(KeyValueOperation operation, TransactionAnswerBody done)
    {
        switch (operation)
        {
            case KeyValueOperation.Put put:
                return (put with { Index = done.Index }, done.Index);
            case KeyValueOperation.CompareAndPut put when done.Succeeded:
                return (put with { Written = true, Index = done.Index }, done.Index);
            case KeyValueOperation.CompareAndPut put:
                var now = Pair(done);
                return (put with { Written = false, Index = now?.Index ?? 0 }, now?.Index ?? 0);
            case KeyValueOperation.Delete delete:
                var counts = done.Results.Select(result => result.Deleted).Distinct().ToList();
                return counts is [var count]
                    ? (delete with { Existed = count > 0, Index = done.Index }, 0)
                    : throw new JsonException("one key of a pair existed without the other");
            default:
                var item = Pair(done);
                return (((KeyValueOperation.Get)operation) with { Value = item?.Value, Index = item?.Index },
                    item?.Index ?? 0);
        }
    }

    private static ItemBody? Pair(TransactionAnswerBody done)
    {
        var items = done.Results.Select(result => result.Items?.SingleOrDefault()).ToList();
        return items is [var one, var other] && (one?.Value, one?.Index) == (other?.Value, other?.Index)
            ? one
            : throw new JsonException($"the keys of a pair differ: {string.Join(" and ", items)}");
    }
}
