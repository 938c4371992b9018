namespace Raft.Actors.Machines;

/// <summary>What a member gets if stored data lacks it.</summary>
/// <param name="Name">The member, for a message.</param>
/// <param name="Value">The default.</param>
/// <param name="Json">The same as text.</param>
/// <param name="Read">Reads such a text of an earlier release; null if it does not fit the member's type.</param>
internal sealed record MemberDefault(string Name, object? Value, string Json, Func<string, object?> Read)
{
    public const string Null = "null";

    /// <summary>Whether data can lack the member, so that a later release must keep this default.</summary>
    public bool IsUsed { get; init; } = true;

    /// <summary>The JSON of one value can vary: its type gets or loses a member, or a converter adds a nonce.</summary>
    public bool IsEditOf(string first) => Json != first && (first == Null || Json == Null
        || (Read(first) is { } value
            ? !ValueComparer.AreIdentical(value, Value)
            : StorableTypes.IsAtom(Value!.GetType())));
}
