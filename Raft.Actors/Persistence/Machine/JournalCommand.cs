using Raft.Actors.Machines;

namespace Raft.Persistence.Machine;

/// <summary>The first byte of a command. It tells the leader whether the command passes a full journal.</summary>
internal enum CommandKind : byte
{
    /// <summary>A full journal refuses it.</summary>
    Writes = 0xA1,

    /// <summary>It cannot grow the state, so it always passes.</summary>
    Deletes,

    /// <summary>Writes that must precede a delete. They may use <see cref="JournalLimits.ReserveBytes"/>.</summary>
    Reserved,

    /// <summary>
    /// It forgets ids, and needs <see cref="JournalLives.Level"/>. It has no writes, so the end of one life and the
    /// beginning of the next never share a position.
    /// </summary>
    Forgets,
}

/// <summary>
/// A command of a journal: its kind, and a list of operations. An operation of a later version needs a feature level.
/// Unless it may be ignored below that level, it also needs another kind.
/// </summary>
internal static class JournalCommand
{
    /// <summary>The most bytes that a command has for itself, and for each operation.</summary>
    public const int Overhead = 4;

    public static CommandKind KindOf(ReadOnlyMemory<byte> command) =>
        command.IsEmpty ? default : (CommandKind)command.Span[0];

    public static bool IsKnown(ReadOnlyMemory<byte> command) => Enum.IsDefined(KindOf(command));

    public static int LevelOf(ReadOnlyMemory<byte> command) =>
        !IsKnown(command) ? int.MaxValue : KindOf(command) == CommandKind.Forgets ? JournalLives.Level : 0;

    public static bool MayGrow(ReadOnlyMemory<byte> command) =>
        KindOf(command) is not (CommandKind.Deletes or CommandKind.Forgets);

    public static ReadOnlyMemory<byte> Of(CommandKind kind, IReadOnlyList<ReadOnlyMemory<byte>> operations)
    {
        var writer = new CompactWriter(1 + operations.Sum(one => one.Length + Overhead));
        writer.Byte((byte)kind);
        foreach (var operation in operations)
            writer.Blob(operation.Span);
        return writer.Written;
    }

    /// <summary>The operations, with null for each invalid one; or null if the bytes are no command.</summary>
    public static List<JournalOperation?>? Read(ReadOnlyMemory<byte> command)
    {
        if (!IsKnown(command))
            return null;
        var (reader, all) = (new CompactReader(command[1..]), new List<JournalOperation?>());
        while (reader is { Complete: false, Broken: false })
            all.Add(JournalOperation.Read(reader.Blob()) is { } one && Fits(one, command) ? one : null);
        return reader.Broken ? null : all;
    }

    private static bool Fits(JournalOperation operation, ReadOnlyMemory<byte> command) =>
        operation is JournalOperation.Forget
            ? KindOf(command) == CommandKind.Forgets
            : MayGrow(command) || !operation.MayGrow;
}

/// <summary>What became of an operation.</summary>
internal enum JournalOutcome : byte
{
    Done,

    /// <summary>A delete has done one step.</summary>
    Unfinished,

    /// <summary>The writer does not know the highest number, which the result has, or its id is ending.</summary>
    Fenced,

    /// <summary>An import has not been confirmed.</summary>
    Importing,

    /// <summary>The journal is in use, so nothing can be imported.</summary>
    InUse,

    /// <summary>The upload does not exist any more.</summary>
    Expired,

    Invalid,

    /// <summary>The guard's life of the id has ended. Only clients that send guards know this and the next.</summary>
    Forgotten,

    /// <summary>The guard is from before a restore or a recovery.</summary>
    Restored,
}

/// <summary>The result of an operation. The operation says what the number means.</summary>
internal readonly record struct JournalResult(JournalOutcome Outcome, long Number = 0)
{
    /// <summary>For a client: the position of the command.</summary>
    public long Position { get; init; }

    public static ReadOnlyMemory<byte> Write(List<JournalResult> results) => results
        .Aggregate(new CompactWriter(results.Count * 2), (to, one) => to.Byte((byte)one.Outcome).Number(one.Number))
        .Written;

    /// <exception cref="InvalidDataException">The bytes are not so many results.</exception>
    public static JournalResult[] Read(ReadOnlyMemory<byte> bytes, int count)
    {
        var (reader, results) = (new CompactReader(bytes), new JournalResult[count]);
        for (var i = 0; i < count; i++)
            results[i] = new((JournalOutcome)reader.UpTo((byte)JournalOutcome.Restored), reader.Number());
        return reader.Complete ? results : throw new InvalidDataException("The response is not that of a journal.");
    }
}
