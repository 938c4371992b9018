using System.Text;
using Raft.Actors.Configuration;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Api;

namespace Raft.Host.Http;

/// <summary>Converts the body of a transaction.</summary>
internal sealed class TransactionReader
{
    /// <summary>What is wrong with the body, as a sentence; null if it is valid.</summary>
    public string? Problem { get; private set; }

    /// <summary>Reads a transaction. Its value is only useful without a <see cref="Problem"/>.</summary>
    public Transaction Read(TransactionBody body) => new(
        [.. (body.If ?? []).Select(Read)], [.. (body.Then ?? []).Select(Read)], [.. (body.Else ?? []).Select(Read)]);

    // JSON can have null in the place of an object. That is wrong in the same way as an object without fields.
    private Condition Read(ConditionBody? body)
    {
        body ??= new ConditionBody("");
        Check(body.Key);
        ConditionOrder? order = body.Is switch
        {
            null or "=" => ConditionOrder.Equal,
            "!=" => ConditionOrder.NotEqual,
            "<" => ConditionOrder.Less,
            ">" => ConditionOrder.Greater,
            _ => null,
        };
        var fields = Count(body.Exists, body.Index, body.Version, body.Value, body.ValueBase64);
        if (order is null || fields != 1 || (body.Exists is not null && body.Is is not null))
            Problem ??= "A condition has a key, one of exists, index, version, value and valueBase64, and perhaps is, "
                + "which is =, !=, < or >.";
        var key = KeyRange.Of(body.Key ?? "");
        return body switch
        {
            { Exists: { } exists } => new Condition(
                key, ConditionTarget.Version, exists ? ConditionOrder.Greater : ConditionOrder.Equal, 0),
            { Index: { } index } => new Condition(key, ConditionTarget.Modified, order ?? default, index),
            { Version: { } version } => new Condition(key, ConditionTarget.Version, order ?? default, version),
            _ => new Condition(
                key, ConditionTarget.Value, order ?? default, 0, Value(body.Value, body.ValueBase64)),
        };
    }

    private Operation Read(OperationBody? body)
    {
        body ??= new OperationBody();
        if (Count(body.Put, body.Get, body.List, body.Delete, body.DeletePrefix, body.Txn) != 1
            || (body.Put is null && Count(body.Value, body.ValueBase64, body.Ttl) > 0)
            || (body.Put is not null && Count(body.Value, body.ValueBase64) != 1)
            || (body.List is null && body.Limit is not null))
            Problem ??= "An operation has one of put (with value or valueBase64, and perhaps ttl), get, "
                + "list (perhaps with limit), delete, deletePrefix and txn.";
        switch (body)
        {
            case { Put: { } key }:
                Check(key);
                return new Operation.Put(Encoding.UTF8.GetBytes(key), Value(body.Value, body.ValueBase64))
                {
                    TimeToLiveMs = TimeToLiveMs(body.Ttl),
                };
            case { Get: { } key }:
                Check(key);
                return new Operation.Read(new RangeRead(KeyRange.Of(key)));
            case { List: { } prefix }:
                Problem ??= body.Limit < 0 ? "limit must not be negative." : null;
                return new Operation.Read(new RangeRead(KeyRange.Prefix(prefix))
                {
                    Limit = Math.Clamp(body.Limit ?? KeyValueLimits.MaxPageItems, 1, KeyValueLimits.MaxPageItems),
                });
            case { Delete: { } key }:
                Check(key);
                return new Operation.Delete(KeyRange.Of(key));
            case { DeletePrefix: { } prefix }:
                return new Operation.Delete(KeyRange.Prefix(prefix));
            default:
                return new Operation.Nested(Read(body.Txn ?? new TransactionBody()));
        }
    }

    /// <summary>Reads a time to live, and records the problem if it is not valid. 0 without one.</summary>
    public long TimeToLiveMs(string? text)
    {
        if (text is null)
            return 0;
        if (Durations.TryParse(text, out var time, LeaseTable.MaxTimeToLiveMs)
            && TransactionRules.IsTimeToLive((long)time.TotalMilliseconds))
            return (long)time.TotalMilliseconds;
        Problem ??= "ttl must be a time such as 30s, from 1s to 9000000000s.";
        return 0;
    }

    private void Check(string? key) => Problem ??= KeyValueLimits.KeyProblem(key ?? "");

    private byte[] Value(string? text, string? base64)
    {
        var value = new byte[base64?.Length ?? 0];
        if (base64 is null)
            value = Encoding.UTF8.GetBytes(text ?? "");
        else if (Convert.TryFromBase64String(base64, value, out var length))
            value = value[..length];
        else
            Problem ??= "valueBase64 is not Base64.";
        Problem ??= KeyValueLimits.ValueProblem(value.Length);
        return value;
    }

    private static int Count(params ReadOnlySpan<object?> fields)
    {
        var count = 0;
        foreach (var field in fields)
            count += field is null ? 0 : 1;
        return count;
    }
}
