using System.Buffers.Binary;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage.State;

/// <summary>
/// The <see cref="PageChecksums"/> of a state file after a complete checkpoint, in a file beside it. With them a start
/// need not read the state. After a crash, SQLite's log has every page that has changed since.
/// </summary>
/// <param name="Generation">That of the last <see cref="WriteStamp"/> in the checkpoint.</param>
/// <param name="Position">The position of the state.</param>
/// <param name="PageBytes">The size of a page.</param>
/// <param name="Pages">The checksums.</param>
internal sealed record SavedChecksums(long Generation, long Position, int PageBytes, uint[] Pages)
{
    private const int Format = 1, HeaderBytes = 28;

    public static string PathOf(string database) => database + "-pages";

    /// <summary>Returns null if there are none, or they are damaged.</summary>
    public static SavedChecksums? Read(string database)
    {
        var bytes = File.Exists(PathOf(database)) ? File.ReadAllBytes(PathOf(database)) : [];
        using var from = new BinaryReader(new MemoryStream(bytes));
        if (bytes.Length < HeaderBytes || from.ReadUInt32() != Crc32C.Of(bytes.AsSpan(sizeof(uint)))
            || from.ReadInt32() != Format)
            return null;

        var saved = new SavedChecksums(
            from.ReadInt64(), from.ReadInt64(), from.ReadInt32(),
            new uint[(bytes.Length - HeaderBytes) / sizeof(uint)]);
        foreach (ref var page in saved.Pages.AsSpan())
            page = from.ReadUInt32();
        return saved;
    }

    public void Write(string database)
    {
        var bytes = new byte[HeaderBytes + (Pages.Length * sizeof(uint))];
        using var to = new BinaryWriter(new MemoryStream(bytes) { Position = sizeof(uint) });
        to.Write(Format);
        to.Write(Generation);
        to.Write(Position);
        to.Write(PageBytes);
        Array.ForEach(Pages, to.Write);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32C.Of(bytes.AsSpan(sizeof(uint))));
        DurableFile.Write(PathOf(database), bytes);
    }
}
