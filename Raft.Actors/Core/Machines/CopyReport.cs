using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>How far the copy of a group's migrations has come.</summary>
/// <param name="Version">The last version that it covers, or 0 if there is no copy.</param>
/// <param name="Progress">What it is doing, without any value of a row; null when it has ended.</param>
/// <param name="Failures">The rows at which it has failed.</param>
internal sealed record CopyReport(int Version, string? Progress, ImmutableArray<string> Failures)
{
    /// <summary>The most rows that a failure names.</summary>
    public const int MaxRows = 20;

    public static readonly CopyReport None = new(0, null, []);

    public bool IsReady => Version > 0 && Progress is null && Failures.IsEmpty;

    /// <summary>Version 0.8.0 reports a dry run in the same place, with two more lists and without a version.</summary>
    public static CopyReport Read(ref CompactReader from)
    {
        var (progress, failures, _, _) = (from.Text(), Lines(ref from), Lines(ref from), Lines(ref from));
        return from.Complete ? None : new((int)from.Number(), progress.Length > 0 ? progress : null, failures);
    }

    /// <summary>Puts rows into a message, with a line for each.</summary>
    public static string Listed(IEnumerable<string> rows) => string.Concat(rows.Select(row => $"\n  {row}"));

    /// <summary>The reason why an activation is refused.</summary>
    public static string Failure(ImmutableArray<string> rows) =>
        $"the migration has failed, and no table has changed. These are its first rows:{Listed(rows)}";

    public CompactWriter WriteTo(CompactWriter to) => Failures
        .Aggregate(to.Text(Progress ?? "").Number(Failures.Length), (rest, line) => rest.Text(line))
        .Number(0).Number(0).Number(Version);

    private static ImmutableArray<string> Lines(ref CompactReader from)
    {
        var lines = ImmutableArray.CreateBuilder<string>();
        for (var left = Math.Min(from.Number(), MaxRows); left > 0; left--)
            lines.Add(from.Text());
        return lines.ToImmutable();
    }
}
