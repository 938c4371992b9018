using System.Text;
using Raft.Actors.Machines;

namespace Raft.AspNetCore;

/// <summary>
/// Says what a command of an embedded group does. A typed command has its name and its JSON in the log, so this needs
/// none of the application's code.
/// </summary>
internal static class CommandText
{
    private const int MaxBytes = 2000;

    public static CommandBody BodyOf(string text) => new("command", Change: text);

    /// <summary>The text of the payload of an entry.</summary>
    public static string Of(ReadOnlyMemory<byte> payload, string group, bool isWhole = false)
    {
        var entry = MachineEntry.Read(ConvertedEntry.Read(ResultFrame.CauseOf(payload)).Payload);
        var command = ResultFrame.IsResult(payload) && TypedBytes.NameIn(entry.Command) is { } name
            ? $"{name} (a result of {payload.Length} bytes)"
            : Of(entry.Command, isWhole);
        var (effect, result) = (entry.Effect.In(group), entry.Command.IsEmpty ? "" : $": {command}");
        return entry switch
        {
            { Cause: EntryCause.Client } => command,
            { Cause: EntryCause.Tick, Operator: { } who } => $"{who} retries the effect {effect}",
            { Operator: { } who } => $"{who} gives up the effect {effect}{result}",
            { Cause: EntryCause.Effect } => $"the effect {effect} is done{result}",
            { Cause: EntryCause.Timer } => $"the timer {entry.Timer} fires{result}",
            { Cause: EntryCause.Postponed } => $"the timer {entry.Timer} is postponed{result}",
            { Cause: EntryCause.Deferred } => $"a command has to be sent again{result}",
            { Cause: EntryCause.ResetTime } => $"{entry.Timer} resets the stored time of day",
            { Cause: EntryCause.Dismiss } => $"{entry.Timer} dismisses the failures",
            _ => "checks the timers",
        };
    }

    /// <summary>The name and the JSON of a command or an effect, or its beginning; or else its size.</summary>
    public static string Of(ReadOnlyMemory<byte> typed, bool isWhole = false)
    {
        if (TypedBytes.ReasonIn(typed) is { } reason)
            return $"rejected: {reason}";
        if (TypedBytes.NameIn(typed) is not { } name)
            return $"{typed.Length} bytes";
        var json = isWhole ? Encoding.UTF8.GetString(TypedBytes.JsonIn(typed).Span) : JsonOf(typed);
        return json.Length > 0 ? $"{name} {json}" : $"{name} ({typed.Length} bytes)";
    }

    /// <summary>The beginning of the JSON of a command or an effect.</summary>
    public static string JsonOf(ReadOnlyMemory<byte> typed) => TypedBytes.JsonIn(typed).Span is var json
        && json.Length > MaxBytes ? $"{Encoding.UTF8.GetString(json[..MaxBytes])}…" : Encoding.UTF8.GetString(json);
}
