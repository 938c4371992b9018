using System.Globalization;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>The results of a fuzz run, and the state of the cluster after it.</summary>
/// <param name="Plan">The options.</param>
/// <param name="Took">The time that the requests took.</param>
/// <param name="Answers">The number of each answer, for each kind of request.</param>
/// <param name="Wrong">The first few wrong answers.</param>
internal sealed record FuzzReport(
    FuzzPlan Plan, TimeSpan Took, IReadOnlyDictionary<(string Kind, string Answer), int> Answers,
    IReadOnlyList<string> Wrong)
{
    /// <summary>
    /// The limit of the working set of a node, in mebibytes: its heap, and the same again for code, threads and
    /// sockets.
    /// </summary>
    public const long MemoryBound = 512;

    /// <summary>The limit of log lines of a node in a run of any length. More lines could fill its disk.</summary>
    public const int LinesBound = 2000;

    /// <summary>The limit for the wait of a new client at the end.</summary>
    public static readonly TimeSpan NewClientBound = TimeSpan.FromSeconds(1);

    /// <summary>The working set of each node in mebibytes: before the run, the highest, and at the end.</summary>
    public IReadOnlyList<long> MemoryBefore { get; init; } = [];

    /// <inheritdoc cref="MemoryBefore"/>
    public IReadOnlyList<long> MemoryPeak { get; init; } = [];

    /// <inheritdoc cref="MemoryBefore"/>
    public IReadOnlyList<long> MemoryAfter { get; init; } = [];

    /// <summary>The number of nodes that still run.</summary>
    public int Alive { get; init; }

    /// <summary>The leader at the end.</summary>
    public string Leader { get; init; } = "";

    /// <summary>The wait of a new client at the end, at the slowest node.</summary>
    public TimeSpan NewClientWait { get; init; }

    /// <summary>The acknowledged writes of the valid client.</summary>
    public int Acknowledged { get; init; }

    /// <summary>The writes of the valid client without an acknowledgement.</summary>
    public int NotAcknowledged { get; init; }

    /// <summary>Acknowledged writes that are missing.</summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>The number of log lines of each node.</summary>
    public IReadOnlyList<int> Lines { get; init; } = [];

    /// <summary>The output of the nodes, if one of them has ended.</summary>
    public string Output { get; init; } = "";

    /// <summary>The change that a foreign web page made on the node without tokens, or null.</summary>
    public string? Open { get; init; }

    /// <summary>The errors of the run.</summary>
    public IEnumerable<string> Errors()
    {
        if (Alive < FuzzCluster.Size)
            yield return $"only {Alive} of {FuzzCluster.Size} nodes are alive:\n{Output}";
        foreach (var wrong in Wrong)
            yield return $"wrong answer: {wrong}";
        if (MemoryPeak.Max() > MemoryBound)
            yield return $"a node used {MemoryPeak.Max()} MiB of memory; the limit is {MemoryBound}";
        if (Lines.Max() > LinesBound)
            yield return $"a node logged {Lines.Max()} lines; the limit is {LinesBound}";
        if (Open is not null)
            yield return Open;
        if (NewClientWait > NewClientBound)
            yield return $"a new client waits {NewClientWait.TotalMilliseconds:0} ms; "
                + $"the limit is {NewClientBound.TotalMilliseconds}";
        if (Acknowledged == 0)
            yield return "no write of the valid client was acknowledged";
        if (Missing.Count > 0)
            yield return $"{Missing.Count} acknowledged writes are lost, such as {Missing[0]}";
    }

    /// <summary>The whole report as text.</summary>
    public IEnumerable<string> Text()
    {
        yield return Line($"{Plan.Requests:N0} requests in {Took.TotalSeconds:0} s, seed {Plan.Seed}");
        foreach (var kind in Answers
            .GroupBy(answer => answer.Key.Kind)
            .OrderBy(kind => kind.Key, StringComparer.Ordinal))
        {
            var answers = kind.OrderByDescending(answer => answer.Value).Select(
                answer => Line($"{answer.Key.Answer} {answer.Value:N0}"));
            yield return $"  {kind.Key}: {string.Join(", ", answers)}";
        }
        yield return $"{Alive} of {FuzzCluster.Size} nodes alive, {Leader} leads";
        yield return $"memory in MiB: before {Each(MemoryBefore)}, at most {Each(MemoryPeak)} "
            + $"(limit {MemoryBound}), after {Each(MemoryAfter)}";
        yield return $"log lines: {string.Join(" / ", Lines)} (limit {LinesBound})";
        yield return Line($"writes of a valid client: {Acknowledged:N0} acknowledged, ")
            + Line($"of which {Missing.Count} are lost; {NotAcknowledged:N0} refused or unknown");
        yield return Line($"a new client is served within {NewClientWait.TotalMilliseconds:0} ms by each node");
        var errors = Errors().ToList();
        yield return errors.Count == 0 ? "no errors" : string.Join('\n', errors);
    }

    private static string Each(IReadOnlyList<long> values) =>
        values.Count == 0 ? "unknown" : string.Join(" / ", values);

    private static string Line(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
