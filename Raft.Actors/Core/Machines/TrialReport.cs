using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>How far a dry run of an activation has come, and what it has found.</summary>
/// <param name="Progress">What it is doing, without any value of a row; null when it has ended.</param>
/// <param name="Failures">The rows at which a migration would stop.</param>
/// <param name="Warnings">The rows that the release cannot read or write, or that have an undeclared null.</param>
internal sealed record TrialReport(string? Progress, ImmutableArray<string> Failures, ImmutableArray<string> Warnings)
{
    /// <summary>The most rows that each list names.</summary>
    public const int MaxRows = 20;

    /// <summary>What the migrations discard. Only the programmer knows whether that is intended.</summary>
    public ImmutableArray<string> Losses { get; init; } = [];

    public static TrialReport Read(ref CompactReader from) =>
        new(from.Text() is { Length: > 0 } text ? text : null, Lines(ref from), Lines(ref from))
        {
            Losses = Lines(ref from),
        };

    /// <summary>Puts one of the lists into a message, with a line for each row.</summary>
    public static string Listed(ImmutableArray<string> rows) =>
        string.Concat(rows.Select(row => $"\n  {row}")) + (rows.Length < MaxRows ? "" : "\n  There may be more.");

    public CompactWriter WriteTo(CompactWriter to) =>
        Lines(Lines(Lines(to.Text(Progress ?? ""), Failures), Warnings), Losses);

    private static CompactWriter Lines(CompactWriter to, ImmutableArray<string> lines) =>
        lines.Aggregate(to.Number(lines.Length), (rest, line) => rest.Text(line));

    private static ImmutableArray<string> Lines(ref CompactReader from)
    {
        var lines = ImmutableArray.CreateBuilder<string>();
        for (var left = Math.Min(from.Number(), MaxRows); left > 0; left--)
            lines.Add(from.Text());
        return lines.ToImmutable();
    }
}
