using Raft.Testing.Linearizability;

namespace Raft.Specs.Tools.Simulation.Linearizability;

/// <summary>
/// An operation of the key-value store with its answer. An index is the log position in the answer, or null if it is
/// not known.
/// </summary>
/// <param name="Key">The key.</param>
internal abstract record KeyValueOperation(string Key)
{
    /// <summary>A read.</summary>
    /// <param name="Key">The key.</param>
    /// <param name="Value">The value that was read, or null if there was none.</param>
    /// <param name="Index">The position of the write of this value.</param>
    public sealed record Get(string Key, string? Value, long? Index = null) : KeyValueOperation(Key);

    /// <summary>A write.</summary>
    /// <param name="Key">The key.</param>
    /// <param name="Value">The new value.</param>
    /// <param name="Index">The position of this write.</param>
    public sealed record Put(string Key, string Value, long? Index = null) : KeyValueOperation(Key);

    /// <summary>A deletion.</summary>
    /// <param name="Key">The key.</param>
    /// <param name="Existed">Whether the key existed, or null if it is not known.</param>
    /// <param name="Index">The position of this deletion.</param>
    public sealed record Delete(string Key, bool? Existed = null, long? Index = null) : KeyValueOperation(Key);

    /// <summary>A write with the condition that the last write of the key is at <paramref name="IfIndex"/>.</summary>
    /// <param name="Key">The key.</param>
    /// <param name="Value">The new value.</param>
    /// <param name="IfIndex">The position of the key's last write, or 0 if the key must not exist.</param>
    /// <param name="Written">Whether the condition held, or null if it is not known.</param>
    /// <param name="Index">
    /// The position of this write, or of the key's last write if the condition did not hold.
    /// </param>
    public sealed record CompareAndPut(string Key, string Value, long IfIndex, bool? Written, long? Index = null)
        : KeyValueOperation(Key);
}

/// <summary>The state of a key.</summary>
/// <param name="Value">The value, or null.</param>
/// <param name="Index">The position of the last write or deletion, or a lower one. Positions only increase.</param>
/// <param name="IsExact">Whether <paramref name="Index"/> is exactly that position.</param>
internal readonly record struct KeyState(string? Value, long Index, bool IsExact);

/// <summary>The sequential behaviour of the key-value store.</summary>
internal static class KeyValueModel
{
    public static readonly Model<KeyState, KeyValueOperation> Model = new()
    {
        Init = new KeyState(null, 0, IsExact: true),
        Step = Step,
        Forget = Forget,
        Partition = operation => operation.Key,
        Describe = Describe,
        DescribeState = state => state.Value is null
            ? "nothing" : $"\"{state.Value}\"" + (state is { IsExact: true, Index: > 0 } ? $" at {state.Index}" : ""),
        IsRead = operation => operation is KeyValueOperation.Get or KeyValueOperation.CompareAndPut { Written: false },
        IsNeverLegal = IsNeverLegal,
        Label = state => LabelOf(state.Value),
        RequiredLabel = operation => operation is KeyValueOperation.Get get ? LabelOf(get.Value) : null,
        ResultLabel = operation => operation switch
        {
            KeyValueOperation.Put put => LabelOf(put.Value),
            KeyValueOperation.Delete => LabelOf(null),
            KeyValueOperation.CompareAndPut { Written: not false } put => LabelOf(put.Value),
            _ => null,
        },
        Kind = operation => operation switch
        {
            KeyValueOperation.Put { Index: null } => "put",
            KeyValueOperation.Delete { Index: null, Existed: var existed } => $"delete {existed}",
            _ => null,
        },
        WithoutLabel = state => state.Value is null ? state : state with { Value = "" },
    };

    private static (bool IsLegal, KeyState Next) Step(KeyState state, KeyValueOperation operation) => operation switch
    {
        KeyValueOperation.Get get => See(state, get.Value is not null, get.Index) is { } seen && seen.Value == get.Value
            ? (true, seen) : default,
        KeyValueOperation.Put put => Write(state, put.Value, put.Index),
        KeyValueOperation.Delete delete => delete.Existed is null || delete.Existed == state.Value is not null
            ? Write(state, null, delete.Index) : default,
        KeyValueOperation.CompareAndPut { Written: false } put => Miss(state, put),
        KeyValueOperation.CompareAndPut put => See(state, put.IfIndex > 0, put.IfIndex) is { } seen
            ? Write(seen, put.Value, put.Index) : default,
        _ => throw new ArgumentOutOfRangeException(nameof(operation), operation, "no such operation"),
    };

    // The state after an answer that shows whether there is a value, and perhaps the position of its write.
    private static KeyState? See(KeyState state, bool exists, long? index)
    {
        if (exists != state.Value is not null)
            return null;
        if (!exists || index is null)
            return state;
        var fits = state.IsExact ? index == state.Index : index > state.Index;
        return fits ? new KeyState(state.Value, index.Value, IsExact: true) : null;
    }

    private static (bool IsLegal, KeyState Next) Write(KeyState state, string? value, long? index)
    {
        if (index is null)
            return (true, new KeyState(value, state.Index, IsExact: false));
        return index > state.Index ? (true, new KeyState(value, index.Value, IsExact: true)) : default;
    }

    private static (bool IsLegal, KeyState Next) Miss(KeyState state, KeyValueOperation.CompareAndPut put)
    {
        if (put.Index is { } current)
            return current != put.IfIndex && See(state, current > 0, current) is { } seen ? (true, seen) : default;
        var surelyFits = put.IfIndex == 0
            ? state.Value is null : state.Value is not null && state.IsExact && state.Index == put.IfIndex;
        return surelyFits ? default : (true, state);
    }

    private static KeyValueOperation? Forget(KeyValueOperation operation) => operation switch
    {
        KeyValueOperation.Put put => put with { Index = null },
        KeyValueOperation.Delete delete => delete with { Existed = null, Index = null },
        KeyValueOperation.CompareAndPut put => put with { Written = null, Index = null },
        _ => null,
    };

    // Positions only increase, so an operation with a lower position cannot take effect any more.
    private static bool IsNeverLegal(KeyState state, KeyValueOperation operation) => operation switch
    {
        KeyValueOperation.Get get => get.Value is not null && get.Index < state.Index,
        KeyValueOperation.Put put => put.Index <= state.Index,
        KeyValueOperation.Delete delete => delete.Index <= state.Index,
        KeyValueOperation.CompareAndPut { Written: false } put => put.Index > 0 && put.Index < state.Index,
        KeyValueOperation.CompareAndPut put =>
            put.Index <= state.Index || (put.IfIndex > 0 && put.IfIndex < state.Index),
        _ => false,
    };

    private static string LabelOf(string? value) => value is null ? "nothing" : "=" + value;

    private static string Describe(KeyValueOperation operation) => operation switch
    {
        KeyValueOperation.Get get => $"get → {(get.Value is null ? "nothing" : $"\"{get.Value}\"")}{At(get.Index)}",
        KeyValueOperation.Put put => $"put \"{put.Value}\"{At(put.Index)}",
        KeyValueOperation.Delete delete => "delete" + At(delete.Index) + delete.Existed switch
        {
            true => " → was there",
            false => " → was not there",
            null => "",
        },
        KeyValueOperation.CompareAndPut put => $"put \"{put.Value}\" if at {put.IfIndex}" + put.Written switch
        {
            true => " → written" + At(put.Index),
            false => $" → not written{(put.Index is null ? "" : $", it is{At(put.Index)}")}",
            null => "",
        },
        _ => operation.ToString(),
    };

    private static string At(long? index) => index is null ? "" : $" at {index}";
}
