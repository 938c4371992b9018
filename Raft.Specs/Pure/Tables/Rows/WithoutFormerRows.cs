using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Rows;

/// <summary>Writes results as a leader of version 0.8.0 does for tables that version 0.7.0 has created.</summary>
internal sealed class WithoutFormerRows(IRehearsal tables) : IRehearsal
{
    public bool WritesResults => true;

    public void Begin() => tables.Begin();

    public Rehearsed Rehearse(CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader)
    {
        var rehearsed = tables.Rehearse(context, command, isInLog, leader);
        return isInLog ? rehearsed : rehearsed with { Payload = Of(rehearsed.Payload) };
    }

    /// <summary>The same result in that format.</summary>
    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> payload)
    {
        var head = new CompactReader(payload[ResultFrame.Mark.Length..]);
        head.Blob();
        var result = TableResult.Read(payload, previous: head.Number());
        return (result with { Rows = Array.ConvertAll(result.Rows, row => row.Over(default)) }).Write();
    }
}
