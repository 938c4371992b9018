namespace Raft.Actors.Machines;

/// <summary>What a member gets if stored data lacks it.</summary>
/// <param name="Name">The member, for a message.</param>
/// <param name="Json">The default as text.</param>
/// <param name="IsMeantBy">Whether another text, which an earlier release has written, means the same value.</param>
internal sealed record MemberDefault(string Name, string Json, Func<string, bool> IsMeantBy)
{
    public const string Null = "null";

    /// <summary>Whether a later release must keep this default.</summary>
    public bool IsUsed { get; init; } = true;

    /// <summary>Whether the same data gets the same value each time, unlike with a clock or a new GUID.</summary>
    public bool IsSteady { get; init; } = true;

    /// <summary>The JSON of one value can vary: its type gets or loses a member, or a converter adds a nonce.</summary>
    public bool IsEditOf(string first) => Json != first && (first == Null || Json == Null || !IsMeantBy(first));
}
