namespace Raft.Specs.Pure.Operations;

/// <summary>Counts the runs in which two subjects met. An operation counts only if it was carried out.</summary>
internal sealed class PairCoverage
{
    /// <summary>In so many runs all pairs must meet.</summary>
    public const int Seeds = 300;

    private static readonly Subject[] All = Enum.GetValues<Subject>();

    private readonly int[,] _runs = new int[All.Length, All.Length];

    /// <summary>The possible pairs that no run had.</summary>
    public IEnumerable<string> Missing =>
        from one in All
        from other in All
        where one < other && IsPossible(one, other) && _runs[(int)one, (int)other] == 0
        select $"{one} with {other}";

    public void Add(IReadOnlySet<Subject> run)
    {
        foreach (var one in run)
        {
            foreach (var other in run)
                _runs[(int)one, (int)other]++;
        }
    }

    /// <summary>The lines of a triangular table. Its columns have the numbers of its rows.</summary>
    public IEnumerable<string> Table() => All
        .Select(row => $"{(int)row + 1,2} {row,-18}" + string.Concat(All.Where(column => column < row)
            .Select(column => IsPossible(column, row) ? $" {_runs[(int)column, (int)row],4}" : "    -")))
        .Append(new string(' ', 21) + string.Concat(All[..^1].Select(column => $" {(int)column + 1,4}")));

    // With autopilot, no file lists the members.
    private static bool IsPossible(Subject one, Subject other) =>
        (one, other) is not ((Subject.Memory, Subject.Disk) or (Subject.Autopilot, Subject.EditMembers));
}
