namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>The result of one request.</summary>
/// <param name="Kind">The kind of the request.</param>
/// <param name="Answers">The answers: HTTP statuses, or what happened to the connection.</param>
/// <param name="Wrong">Whether an answer is an error of the node.</param>
internal sealed record FuzzOutcome(string Kind, IReadOnlyList<string> Answers, bool Wrong)
{
    /// <summary>The request, if the report needs it.</summary>
    public string Request { get; init; } = "";

    /// <summary>503 is the only allowed 5xx: the node cannot serve now.</summary>
    public static bool IsWrong(string status) => status.StartsWith('5') && status is not "503";
}
