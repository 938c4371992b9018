namespace Raft.Actors.Replicated;

/// <summary>A stored value, or none.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
/// <param name="Exists">Whether there is a value.</param>
/// <param name="Value">The value, if there is one.</param>
/// <param name="Index">The position of the value's write in the log, or 0.</param>
public readonly record struct Stored<T>(bool Exists, T? Value, long Index)
{
    /// <summary>Returns the value, or another one if there is none.</summary>
    public T Or(T other) => Exists ? Value! : other;
}
