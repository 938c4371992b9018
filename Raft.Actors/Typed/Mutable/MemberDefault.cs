using System.Text.RegularExpressions;

namespace Raft.Actors.Machines;

/// <summary>What a member gets if stored data lacks it.</summary>
/// <param name="Name">The member, for a message.</param>
/// <param name="Json">The default as text.</param>
/// <param name="IsMeantBy">Whether another text, which an earlier release has written, means the same value.</param>
internal sealed record MemberDefault(string Name, string Json, Func<string, bool> IsMeantBy)
{
    public const string Null = "null";

    private const int LongestValue = 100;

    /// <summary>Whether a later release must keep this default.</summary>
    public bool IsUsed { get; init; } = true;

    /// <summary>
    /// Says how it differs from an earlier default, or returns null. The JSON of one value can vary: its type gets or
    /// loses a member, or a converter adds a nonce.
    /// </summary>
    public string? EditSince(string first) => Json != first && (first == Null || Json == Null || !IsMeantBy(first))
        ? $"the default of {Name} was {Short(first)}, and is now {Short(Json)}"
        : null;

    private static string Short(string json)
    {
        var plain = Regex.Replace(json, AkkaDetails(), "${kept}");
        return plain.Length > LongestValue ? $"{plain[..LongestValue]}…" : plain;
    }

    /// <summary>The ID of an object, the wrapper of a number, and all of a type except its short name.</summary>
    private static string AkkaDetails() => """
        "\$id":"\d+",|\{"\$":"[IFM](?<kept>[^"]*)"\}|"\$type":"(?:\w+[.+])*(?<kept>\w+)[^"]*"
        """;
}
