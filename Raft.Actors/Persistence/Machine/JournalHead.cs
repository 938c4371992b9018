using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Persistence.Machine;

/// <summary>The state of a journal without its rows. Its size is fixed.</summary>
/// <param name="Rows">The size and the hash of all rows.</param>
/// <param name="LastOffset">All later events get higher offsets.</param>
/// <param name="LastPart">All later parts get higher numbers.</param>
/// <param name="Epoch">The <see cref="Actors.Machines.CommandContext.Epoch"/> of the last command.</param>
/// <param name="Chores">The number of uploads and purges in progress. Without any, no command looks for them.</param>
/// <param name="IsImporting">Whether an import has begun and has not been confirmed.</param>
internal record struct JournalHead(
    RowSum Rows, long LastOffset, long LastPart, int Epoch, long Chores, bool IsImporting) : IRowHead<JournalHead>
{
    // The letters tell it from the image of another state machine.
    private const int Format = 'J' | ('N' << 8) | ('L' << 16) | (1 << 24);

    public static RowLayout Layout => JournalTables.Layout;

    public readonly ulong Hash =>
        new FieldHash(Rows.Hash).And(LastOffset).And(LastPart).And(Epoch).And(Chores).And(IsImporting).Value;

    public static JournalHead Read(BinaryReader reader) => reader.ReadInt32() == Format
        ? new(
            new RowSum(reader.ReadInt64(), reader.ReadUInt64()), reader.ReadInt64(), reader.ReadInt64(),
            reader.ReadInt32(), reader.ReadInt64(), reader.ReadBoolean())
        : throw new InvalidDataException("The state is not that of a journal, or is from a later version.");

    public readonly JournalHead CorrectedBy(RowSum correction) => this with { Rows = Rows + correction };

    public readonly void WriteTo(BinaryWriter writer)
    {
        writer.Write(Format);
        writer.Write(Rows.Bytes);
        writer.Write(Rows.Hash);
        writer.Write(LastOffset);
        writer.Write(LastPart);
        writer.Write(Epoch);
        writer.Write(Chores);
        writer.Write(IsImporting);
    }
}
