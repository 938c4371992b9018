namespace Raft.Actors.Protocol;

/// <summary>
/// Something wrong that a part of a node has observed. It is sent in the node's status, and <see cref="GroupProblems"/>
/// adds the severity and the remedy.
/// </summary>
/// <param name="Code">The kind of problem.</param>
/// <param name="Member">The node that has it, or null if the whole group has it.</param>
/// <param name="Sentence">What was observed. It never quotes the state or a command.</param>
internal sealed record Symptom(ProblemCode Code, NodeId? Member, string Sentence)
{
    /// <summary>The most symptoms in a status: two for each member, and those of the node itself.</summary>
    public const int MaxInStatus = (2 * MemberRules.MaxMembers) + 32;

    private const int MaxDetailLength = 2000;

    /// <summary>Text that may quote the state, such as an exception. Only administrators see it.</summary>
    public string? Detail
    {
        get;
        init => field = value is { Length: > MaxDetailLength }
            ? $"{value[..(char.IsHighSurrogate(value[MaxDetailLength - 1]) ? MaxDetailLength - 1 : MaxDetailLength)]}…"
            : value;
    }

    /// <summary>What to do, if the observer knows better than the code's usual remedy; otherwise null.</summary>
    public string? Advice { get; init; }

    /// <summary>Whether the code's usual command follows that advice.</summary>
    internal bool LeadsToCommand { get; init; }
}

/// <summary>A problem of a group, and its cure.</summary>
/// <param name="Symptom">What is wrong.</param>
/// <param name="Remedy">What to do, in sentences.</param>
/// <param name="Command">The command that the remedy ends with, or null if no command helps.</param>
internal sealed record GroupProblem(Symptom Symptom, string Remedy, string? Command)
{
    public ProblemCode Code => Symptom.Code;

    public NodeId? Member => Symptom.Member;

    /// <summary><c>critical</c> or <c>warning</c>.</summary>
    public string Severity => Code.IsCritical() ? "critical" : "warning";

    /// <summary>What is wrong, with or without the text that may quote the state.</summary>
    public string Message(bool withDetail) => withDetail && Symptom.Detail is { } detail
        ? $"{Symptom.Sentence.TrimEnd('.')}: {detail.TrimEnd('.')}."
        : Symptom.Sentence;

    /// <summary>The message, the remedy and the command as one paragraph.</summary>
    public string Text(bool withDetail) => $"{Message(withDetail)} {Remedy} {Command}".TrimEnd();
}
