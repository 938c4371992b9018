using System.Text.Json.Serialization;

namespace Raft.AspNetCore;

/// <summary>An unhandled failure of a timer or an effect.</summary>
/// <param name="Index">The position of its entry.</param>
/// <param name="Kind">timer, givenUp or result.</param>
/// <param name="Name">The name of the timer, or the id of the effect.</param>
/// <param name="Type">The stored name of the command or the effect.</param>
/// <param name="Reason">Why it has failed.</param>
/// <param name="Text">All of this as a sentence.</param>
internal sealed record FailureBody(long Index, string Kind, string Name, string Type, string Reason, string Text);

/// <summary>A part of the unhandled failures, the latest first.</summary>
internal sealed record FailuresBody(IReadOnlyList<FailureBody> Items, long? Next, long Total, string? Note);

/// <summary>The entry that has dismissed failures, and their number.</summary>
internal sealed record DismissedBody(long Index, long Dismissed);

/// <summary>The time of day of a node, and the latest one that a command has got, if any.</summary>
internal sealed record ClockBody(string Node, DateTimeOffset NodeTime, DateTimeOffset? StoredTime);

/// <summary>The entry that has reset the stored time of day, and how far that has gone back.</summary>
internal sealed record ClockResetBody(long Index, long BackMs);

/// <summary>The tables of a group.</summary>
internal sealed record TablesBody(IReadOnlyList<Actors.Machines.TableSummary> Items);

/// <summary>The entry that has dropped an index, has begun its build, or has upgraded the format.</summary>
internal sealed record TablesChangedBody(long Index);

/// <summary>The entry that has cancelled a job, or has found it done.</summary>
internal sealed record JobEndedBody(long Index, bool IsCancelled, long RowsDone);

/// <summary>Reads and writes these bodies without reflection.</summary>
[JsonSerializable(typeof(FailuresBody))]
[JsonSerializable(typeof(DismissedBody))]
[JsonSerializable(typeof(TablesBody))]
[JsonSerializable(typeof(Actors.Machines.RowsPage))]
[JsonSerializable(typeof(TablesChangedBody))]
[JsonSerializable(typeof(JobEndedBody))]
[JsonSerializable(typeof(ClockBody))]
[JsonSerializable(typeof(ClockResetBody))]
internal sealed partial class MachineJson : JsonSerializerContext
{
    /// <summary>The context to use.</summary>
    public static MachineJson Bodies { get; } = new(AdminJson.NewOptions());
}
