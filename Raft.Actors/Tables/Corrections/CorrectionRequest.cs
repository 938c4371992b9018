using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>What the leader does with a <see cref="CorrectionRequest"/>.</summary>
internal enum CorrectionMode
{
    /// <summary>Checks any number of lines against the catalog and the release, and reads no row.</summary>
    Check,

    /// <summary>Applies one line, and drops its changes.</summary>
    DryRun,
    Apply,
}

/// <summary>What has become of a line. Only <see cref="Applied"/> changes rows.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<CorrectionOutcome>))]
internal enum CorrectionOutcome
{
    [JsonStringEnumMemberName("checked")]
    Checked,

    [JsonStringEnumMemberName("applied")]
    Applied,

    /// <summary>It has a receipt.</summary>
    [JsonStringEnumMemberName("appliedEarlier")]
    AppliedEarlier,

    /// <summary>Its rows are as expected, and it changes no value.</summary>
    [JsonStringEnumMemberName("noChange")]
    NoChange,

    /// <summary>Something else has given its rows the wanted values.</summary>
    [JsonStringEnumMemberName("notNeeded")]
    NotNeeded,

    /// <summary>A row has other values than expected, or an index or a limit refuses the change.</summary>
    [JsonStringEnumMemberName("conflict")]
    Conflict,

    /// <summary>It has not run, because it builds on a line that was not applied.</summary>
    [JsonStringEnumMemberName("skipped")]
    Skipped,

    /// <summary>It does not fit this shard, whatever its rows are.</summary>
    [JsonStringEnumMemberName("invalid")]
    Invalid,
}

/// <summary>A value of a unique index that a line frees or takes. Its JSON is shorter than its entry.</summary>
/// <param name="Row">The place of the row in its line, from 0.</param>
/// <param name="Hash">A hash of the shard, the index and the value.</param>
/// <param name="IsTaken">Whether the row gets the value.</param>
internal sealed record UniqueValue(
    [property: JsonPropertyName("r")] int Row, [property: JsonPropertyName("h")] long Hash,
    [property: JsonPropertyName("t")] bool IsTaken);

/// <summary>The leader's reply.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Detail">What the user should know about it, or null.</param>
/// <param name="Line">The number of the line that it is about: in the request, and later in the file.</param>
/// <param name="Values">In a dry run: the unique values that change.</param>
internal sealed record CorrectionAnswer(
    CorrectionOutcome Outcome, string? Detail = null, int Line = 1, IReadOnlyList<UniqueValue>? Values = null)
{
    /// <summary>For a request that applies several lines: the answers to the first ones. Send the rest again.</summary>
    public IReadOnlyList<CorrectionAnswer>? Lines { get; init; }

    /// <summary>Whether the line has its receipt now.</summary>
    [JsonIgnore]
    public bool IsDone =>
        Outcome is CorrectionOutcome.Applied or CorrectionOutcome.AppliedEarlier or CorrectionOutcome.NoChange;

    public static CorrectionAnswer Read(ReadOnlyMemory<byte> reply)
    {
        var from = new CompactReader(reply);
        return new(
            (CorrectionOutcome)from.Byte(), from.Text() is [_, ..] detail ? detail : null, (int)from.Number(),
            from.List((ref rest) => new UniqueValue((int)rest.Number(), rest.Fixed(), rest.Flag())) is [_, ..] values
                ? values
                : null);
    }

    /// <summary>The reply of a result.</summary>
    public ReadOnlyMemory<byte> Write() => new CompactWriter()
        .Byte((byte)Outcome).Text(EntryRules.Short(Detail ?? "")).Number(Line)
        .List([.. Values ?? []], (CompactWriter to, UniqueValue one) =>
            to.Number(one.Row).Fixed(one.Hash).Flag(one.IsTaken))
        .Written;
}

/// <summary>The body of the route for corrections.</summary>
/// <param name="Mode">What to do.</param>
/// <param name="Reason">Why the user corrects rows.</param>
/// <param name="Lines">The lines. A dry run has only one.</param>
internal sealed record CorrectionRequest(CorrectionMode Mode, string Reason, IReadOnlyList<Correction> Lines)
{
    public const int MaxBytes = (2 * Correction.MaxBytes) + (64 << 10), MaxLines = 256, MaxReasonLength = 200;

    /// <summary>The most lines that one request applies.</summary>
    public const int MaxApplied = 64;

    private static readonly string[] Modes = ["check", "dryRun", "apply"];

    /// <summary>
    /// For each line, a hash of the earlier lines of its file that it builds on, or 0. It is part of the receipt,
    /// because the same line is another step after other lines. Those that are missing are 0.
    /// </summary>
    public IReadOnlyList<int> Lineages { get; init; } = [];

    /// <summary>In a dry run: rows as the earlier lines would have left them. Only their <c>after</c> counts.</summary>
    public Correction? Assumed { get; init; }

    /// <summary>Why a text cannot be the reason, or null. It becomes a part of a line in the log.</summary>
    public static string? ProblemOf(string reason) =>
        string.IsNullOrWhiteSpace(reason) || reason.Length > MaxReasonLength || reason.Any(char.IsControl)
            ? $"the reason must be one line of 1 to {MaxReasonLength} characters"
            : null;

    /// <exception cref="FormatException">The bytes are anything else.</exception>
    public static CorrectionRequest Read(ReadOnlySpan<byte> json) => Correction.Parse(json, nesting: 2, body =>
    {
        Correction.CheckFields(body, "the request", "mode", "reason", "lineage", "lineages", "lines", "assumed");
        var mode = Array.IndexOf(Modes, Correction.Text(body, "mode")) is >= 0 and var known
            ? (CorrectionMode)known
            : throw new FormatException($"\"mode\" must be one of {string.Join(", ", Modes)}");
        var reason = Correction.Text(body, "reason") ?? "";
        var most = mode == CorrectionMode.Check ? MaxLines : mode == CorrectionMode.Apply ? MaxApplied : 1;
        if (ProblemOf(reason) is { } problem)
            throw new FormatException(problem);
        if (Correction.Field(body, "lines") is not { ValueKind: JsonValueKind.Array } lines
            || lines.GetArrayLength() == 0 || lines.GetArrayLength() > most)
            throw new FormatException(
                $"\"lines\" must have one correction in a dry run, up to {MaxApplied} to apply, or up to {MaxLines} in "
                + "a check");
        return new CorrectionRequest(mode, reason, [.. lines.EnumerateArray().Select(Correction.Read)])
        {
            Lineages = LineagesIn(body, lines.GetArrayLength()),
            Assumed = Correction.Field(body, "assumed") is not { } assumed ? null
                : mode == CorrectionMode.DryRun ? Correction.Read(assumed)
                : throw new FormatException("only a dry run can have \"assumed\""),
        };
    });

    public ReadOnlyMemory<byte> Write() => StoredJson.Write(to =>
    {
        to.WriteStartObject();
        to.WriteString("mode", Modes[(int)Mode]);
        to.WriteString("reason", Reason);
        if (Lineages is [> 0 and var only])
            to.WriteNumber("lineage", only);
        else if (Lineages.Count > 1)
        {
            to.WriteStartArray("lineages");
            foreach (var lineage in Lineages)
                to.WriteNumberValue(lineage);
            to.WriteEndArray();
        }

        to.WriteStartArray("lines");
        foreach (var line in Lines)
            to.WriteRawValue(line.Write().Span, skipInputValidation: true);
        to.WriteEndArray();
        if (Assumed is not null)
        {
            to.WritePropertyName("assumed");
            to.WriteRawValue(Assumed.Write().Span, skipInputValidation: true);
        }

        to.WriteEndObject();
    });

    private static int[] LineagesIn(JsonElement body, int lines) => Correction.Field(body, "lineages") switch
    {
        null => [Correction.Number(body, "lineage") ?? 0],
        { ValueKind: JsonValueKind.Array } all when all.GetArrayLength() == lines && all.EnumerateArray().All(one =>
            one.ValueKind == JsonValueKind.Number && one.TryGetInt32(out var number) && number >= 0) =>
            [.. all.EnumerateArray().Select(one => one.GetInt32())],
        _ => throw new FormatException("\"lineages\" must have a whole number for each line"),
    };
}
