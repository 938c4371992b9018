using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>What the caller of a command gets. The numbers are stored.</summary>
internal enum ResultOutcome : byte
{
    Committed = 0,
    Failed = 1,
    NotNow = 2,
    NeedsUpgrade = 3,
}

/// <summary>
/// The payload of an entry in the log of a <see cref="RaftTableMachine"/>: all that a command has done.
/// </summary>
/// <param name="Cause">
/// Why there is an entry. Its command is only a name, or the reason for a failure. Its stamp has the time of day for
/// the log backup, unless the leader was older than 0.8.0 or no majority confirmed its clock.
/// </param>
/// <param name="Previous">
/// The position of the result before it. Raft already guarantees that each node has applied the same ones, so this
/// only stops a node whose log was edited.
/// </param>
/// <param name="Outcome">The outcome.</param>
/// <param name="Reply">The reply; or the name of the leader that needs an upgrade.</param>
/// <param name="Rows">
/// The rows to write and to delete. Each says what it replaces, except in the older format.
/// </param>
internal sealed record TableResult(
    MachineEntry Cause, long Previous, ResultOutcome Outcome, ReadOnlyMemory<byte> Reply, Row[] Rows)
{
    /// <summary>The most bytes that a row takes beside its name and its value.</summary>
    public const int RowOverhead = 20;

    /// <summary>
    /// The rows of a result up to this size share its bytes with the log, because both last until a snapshot. Timers
    /// and effects can last much longer, so they always get a copy.
    /// </summary>
    public const int SharedBytes = 1024;

    // The bits of a row's kind. The older format has only the first.
    private const byte Deleted = 1, HasFormer = 2;

    /// <summary>A part of a table or an index that is gone, or null. It needs the level of version 0.9.0.</summary>
    public ErasedRange? Erased { get; init; }

    public CommandFailedException? Failure => Outcome == ResultOutcome.Committed ? null
        : new(TypedBytes.ReasonIn(Cause.Command) ?? "")
        {
            Kind = TypedBytes.FailureIn(Cause.Command).Kind,
            IsTemporary = Outcome != ResultOutcome.Failed,
            TooOld = Outcome != ResultOutcome.NeedsUpgrade ? null
                : Reply.IsEmpty ? [] : [new NodeId(System.Text.Encoding.UTF8.GetString(Reply.Span))],
        };

    /// <summary>Reads the result that follows a position.</summary>
    /// <exception cref="InvalidDataException">The payload is anything else.</exception>
    public static TableResult Read(ReadOnlyMemory<byte> payload, long previous)
    {
        if (!ResultFrame.IsResult(payload))
            throw TableHead.OtherMachine();
        var from = new CompactReader(payload[ResultFrame.Mark.Length..]);
        var result = new TableResult(
            MachineEntry.Read(from.Blob()), from.Number(), (ResultOutcome)from.UpTo((byte)ResultOutcome.NeedsUpgrade),
            from.Blob().ToArray(), new Row[Math.Min(from.Number(), payload.Length)]);
        for (var at = 0; at < result.Rows.Length && !from.Broken; at++)
        {
            var table = TableHead.Layout.Tables[from.UpTo(TableHead.Receipts.Number)];
            var (name, number, kind) = (from.Blob(), from.Number(), from.UpTo(Deleted | HasFormer));
            var isDeleted = (kind & Deleted) != 0;
            var value = isDeleted ? default : from.Blob();
            if (payload.Length > SharedBytes || table.Number == TableHead.Meta.Number)
            {
                ReadOnlyMemory<byte> both = (byte[])[.. name.Span, .. value.Span];
                (name, value) = (both[..name.Length], both[name.Length..]);
            }

            // It is made as the state will keep it, because each copy of a row is garbage on every node.
            var former = (kind & HasFormer) != 0 ? FormerRow.Read(ref from) : default;
            result.Rows[at] = isDeleted
                ? Row.Key(table, name, number).Over(former)
                : new Row(table, name, number, value) { Former = former, IsNew = former.IsAbsent };
        }

        if (!from.Complete)
            result = result with
            {
                Erased = ErasedRange.Read(TableHead.Layout.Tables[from.UpTo(TableHead.Entries.Number)], ref from),
            };
        if (!from.Complete)
            throw new InvalidDataException("its result is damaged");
        return result.Previous == previous ? result : throw new InvalidDataException(
            $"it builds on the result at {result.Previous}, and this node's last one is at {previous}. An entry was "
            + "skipped: give the node an empty data folder and add it again, or restore a backup");
    }

    public ReadOnlyMemory<byte> Write()
    {
        var to = new CompactWriter(Reply.Length + Rows.Sum(SizeOf) + 64).Raw(ResultFrame.Mark)
            .Blob(Cause.Write().Span).Number(Previous).Byte((byte)Outcome).Blob(Reply.Span).Number(Rows.Length);
        foreach (var row in Rows)
        {
            to.Byte(row.Table.Number).Blob(row.Name.Span).Number(row.Number)
                .Byte((byte)((row.IsDeleted ? Deleted : 0) | (row.Former.IsKnown ? HasFormer : 0)));
            if (!row.IsDeleted)
                to.Blob(row.Value.Span);
            if (row.Former.IsKnown)
                row.Former.WriteTo(to);
        }

        Erased?.WriteTo(to.Byte(Erased.Table.Number));
        return to.Written;
    }

    public static int SizeOf(Row row) => row.Name.Length + row.Value.Length + RowOverhead;
}
