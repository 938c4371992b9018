using System.Globalization;
using Raft.Specs.Tools.Simulation.Linearizability;
using Raft.Testing.Linearizability;

namespace Raft.Specs.Tools.Chaos;

/// <summary>The result of a chaos run.</summary>
internal sealed class ChaosReport
{
    private const int MostLinesOfOneKind = 10;

    public required ChaosPlan Plan { get; init; }

    public required HistoryLog History { get; init; }

    /// <summary>The number of faults of each kind.</summary>
    public required IReadOnlyDictionary<string, int> Faults { get; init; }

    /// <summary>The longest time without an answer to any client.</summary>
    public required TimeSpan LongestSilence { get; init; }

    public required ConvergenceResult Convergence { get; init; }

    /// <summary>Acknowledged writes that a node lacks.</summary>
    public required IReadOnlyList<string> Missing { get; init; }

    public required CheckReport<KeyState, KeyValueOperation> Check { get; init; }

    /// <summary>How often a client got the lock.</summary>
    public required int Locks { get; init; }

    /// <summary>The sizes of the nodes' data, if the nodes agreed.</summary>
    public required DataFolders? Folders { get; init; }

    /// <summary>Unexpected ends and answers of nodes, and locks with two owners.</summary>
    public required IReadOnlyList<string> Surprises { get; init; }

    /// <summary>The folder with the history, its drawing and the output of the nodes, after an error.</summary>
    public string? Folder { get; private set; }

    public string? Page { get; private set; }

    public bool IsBroken => Check.Verdict == Verdict.Illegal
        || Convergence.Problem is not null || Missing.Count > 0 || Surprises.Count > 0
        || Folders is { AreSmall: false };

    private IEnumerable<PartitionReport<KeyState, KeyValueOperation>> Illegal =>
        Check.Partitions.Where(p => p.Verdict == Verdict.Illegal);

    /// <summary>0: no error. 1: an error. 3: the checker reached its limit.</summary>
    public int ExitCode => IsBroken ? 1 : Check.Verdict == Verdict.Unknown ? 3 : 0;

    /// <summary>Writes the history to the requested file, and all data of a run with an error.</summary>
    public void Keep(ChaosCluster cluster)
    {
        if (Plan.History is { } file)
            History.Write(file);
        if (ExitCode == 0)
            return;
        Folder = Directory.CreateTempSubdirectory($"raft-chaos-seed-{Plan.Seed}-").FullName;
        History.Write(Path.Combine(Folder, "history.jsonl"));
        cluster.WriteLogs(Folder);
        if (Illegal.FirstOrDefault() is not { } illegal)
            return;
        Page = Path.Combine(Folder, "history.html");
        File.WriteAllText(Page, HistoryPage.Draw(KeyValueModel.Model, illegal));
    }

    public IEnumerable<string> Lines()
    {
        var (ok, fail) = (History.Count(Outcome.Ok), History.Count(Outcome.Fail));
        var unknown = History.Count(Outcome.Unknown);
        yield return Line(
            "operations", $"{ok + fail + unknown:N0}: {ok:N0} ok, {fail:N0} failed, {unknown:N0} unknown");
        var kinds = string.Join(", ", Faults.Select(f => $"{f.Value} {f.Key}"));
        yield return Line("faults", $"{Faults.Values.Sum()}: {kinds}");
        yield return Line("longest without an answer", $"{LongestSilence.TotalSeconds:F1} s");
        yield return Line("agreement", Convergence.Problem
            ?? $"all {Plan.Nodes} nodes at {Convergence.Index}, hash {Convergence.Hash}, "
            + $"{Convergence.Elapsed.TotalSeconds:F1} s after healing");
        if (Convergence.Problem is null)
        {
            yield return Line("snapshots up to", string.Join(", ", Convergence.Snapshots));
            yield return Line("acknowledged writes", Missing.Count == 0
                ? $"{History.Acknowledged(ChaosClientState.OwnPrefix).Count():N0} to keys of one client, all found"
                : $"{Missing.Count:N0} LOST");
            yield return Line("data folders", $"{Folders}{(Folders!.AreSmall ? "" : $": TOO LARGE: {Folders.Files}")}");
        }

        yield return Line("locks", $"granted {Locks:N0} times");
        yield return Line("linearizable", Check.Verdict switch
        {
            Verdict.Ok => $"yes, {Check.Partitions.Count:N0} keys checked in {Check.Elapsed.TotalSeconds:F1} s",
            Verdict.Illegal => "NO: " + string.Join(", ", Illegal.Select(p => p.Partition)),
            _ => "unknown: the checker reached its limit",
        });
        foreach (var wrong in Missing.Take(MostLinesOfOneKind).Concat(Surprises.Take(MostLinesOfOneKind)))
            yield return Line("ERROR", $"{wrong}");
        if (Page is not null)
            yield return Line("drawn", $"{Page}");
        if (Folder is not null)
            yield return Line("kept", $"{Folder}");
        yield return Line("verdict", ExitCode switch { 0 => "no errors", 1 => "ERRORS", _ => "unknown" });
    }

    private static string Line(string name, FormattableString text) =>
        Line(name, text.ToString(CultureInfo.InvariantCulture));

    private static string Line(string name, string text) => $"{name,-26} {text}";
}
