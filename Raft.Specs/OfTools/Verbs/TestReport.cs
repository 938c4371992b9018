using System.Globalization;
using System.Xml.Linq;

namespace Raft.Specs.OfTools.Verbs;

/// <summary>The results of a run of the specs, from the file that <c>dotnet test</c> writes.</summary>
internal sealed class TestReport
{
    private const int SlowestSpecs = 10, SlowestClasses = 25, ShownReason = 600;
    private const string Skip = "NotExecuted", ForbiddenSkip = "ForbiddenSkip";

    private readonly List<Result> _results;

    private TestReport(List<Result> results) => _results = results;

    /// <summary>Whether at least one spec ran and none failed.</summary>
    public bool IsGood => _results.Count > 0 && Failed == 0;

    /// <summary>The number of passed, failed and skipped specs.</summary>
    public string Tally => _results.Count == 0
        ? "no spec ran"
        : $"{Count("Passed")} passed, {Failed} failed" + (Skipped > 0 ? $", {Skipped} skipped" : "");

    private int Skipped => Count(Skip);

    private int Failed => _results.Count - Count("Passed") - Skipped;

    /// <summary>Reads the file. Without a file, no spec ran.</summary>
    /// <param name="trx">The file.</param>
    /// <param name="forbidsSkips">Whether a skip is a failure, unless it is <see cref="SpecRun.ByDesign"/>.</param>
    public static TestReport Read(string trx, bool forbidsSkips = false)
    {
        if (!File.Exists(trx))
            return new TestReport([]);
        var results = XDocument.Load(trx).Descendants().Where(element => element.Name.LocalName == "UnitTestResult");
        return new TestReport([.. results.Select(result => ResultOf(result, forbidsSkips))]);
    }

    /// <summary>The skipped specs with their reasons, one in each line.</summary>
    public IEnumerable<string> Skips() =>
        from result in _results
        where result.Outcome is Skip or ForbiddenSkip
        select $"{(result.Outcome == Skip ? "skipped" : "FAILED, because it must run here")}: "
            + $"{result.Name}: {result.Reason}";

    /// <summary>The failed specs, each in one line with the beginning of its message.</summary>
    public IEnumerable<string> Failures() =>
        from result in _results
        where result.Outcome is not ("Passed" or Skip or ForbiddenSkip)
        let reason = result.Reason.ReplaceLineEndings(" ")
        select $"failed: {result.Name}: {reason[..Math.Min(reason.Length, ShownReason)]}";

    /// <summary>The slowest specs, one in each line.</summary>
    public IEnumerable<string> Slowest() => Longest(result => result.Name).Take(SlowestSpecs);

    /// <summary>Where the time went: to which namespaces, classes and specs.</summary>
    public IEnumerable<string> Times() =>
    [
        "The time of the specs in each namespace. Several run at once:", .. Longest(result => AreaOf(result.Class)),
        "The slowest classes:", .. Longest(result => result.Class).Take(SlowestClasses),
        "The slowest specs:", .. Slowest(),
    ];

    // Raft.Specs.Pure.Core.Consensus.VotingSpecs is in Pure.
    private static string AreaOf(string type) =>
        type.Split('.') is ["Raft", "Specs", var area, _, ..] ? area : "others";

    private IEnumerable<string> Longest(Func<Result, string> group) => _results
        .GroupBy(group, (name, results) => (Name: name, Seconds: results.Sum(result => result.Took.TotalSeconds)))
        .OrderByDescending(one => one.Seconds)
        .Select(one => string.Create(CultureInfo.InvariantCulture, $"{one.Seconds,6:F1} s  {one.Name}"));

    private int Count(string outcome) => _results.Count(result => result.Outcome == outcome);

    private static Result ResultOf(XElement result, bool forbidsSkips)
    {
        var outcome = (string)result.Attribute("outcome")!;
        var reason = result.Descendants().FirstOrDefault(one => one.Name.LocalName == "Message")?.Value ?? "";
        if (outcome == Skip && forbidsSkips && !reason.StartsWith(SpecRun.ByDesign, StringComparison.Ordinal))
            outcome = ForbiddenSkip;
        var took = TimeSpan.Parse((string?)result.Attribute("duration") ?? "0", CultureInfo.InvariantCulture);
        return new Result((string)result.Attribute("testName")!, took, outcome, reason);
    }

    private sealed record Result(string Name, TimeSpan Took, string Outcome, string Reason)
    {
        public string Class { get; } = string.Join('.', Name.Split('(')[0].Split('.')[..^1]);
    }
}
