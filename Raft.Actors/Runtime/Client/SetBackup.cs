using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>One shard in the backup of a set.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Record">What its backup covers.</param>
/// <param name="Start">The position of its backup in the file.</param>
/// <param name="Length">The number of its bytes.</param>
internal sealed record SetPart(ShardPlace Shard, LedgerSnapshot Record, long Start, long Length);

/// <summary>
/// The backup of all shards of a set. It is one file, so no part can be forgotten, and it is written in one pass, so a
/// server can stream it. It has a first line, a line with the name and the number of the shards, the
/// <see cref="Backup"/> of each shard after its length in eight bytes, and at the end a line of text for each part.
/// </summary>
internal sealed class SetBackup
{
    private const int MostHeadingBytes = 100;

    private readonly Stream _file;

    private SetBackup(Stream file, IReadOnlyList<SetPart> parts) => (_file, Parts) = (file, parts);

    /// <summary>The beginning of the file. It is as long as that of a single backup.</summary>
    public static ReadOnlySpan<byte> FirstLine => "raft shards 1\n"u8;

    /// <summary>The name of the set.</summary>
    public string Name => Parts[0].Shard.Name;

    /// <summary>One part for each shard, in their order.</summary>
    public IReadOnlyList<SetPart> Parts { get; }

    /// <summary>Whether a file begins like the backup of a set. Afterwards it is at its start.</summary>
    public static bool Begins(Stream file)
    {
        Span<byte> start = stackalloc byte[FirstLine.Length];
        file.Position = 0;
        var length = file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        file.Position = 0;
        return FirstLine.SequenceEqual(start[..length]);
    }

    /// <summary>Finds the parts, and compares them with the list. It does not read their images yet.</summary>
    /// <param name="file">The file, for which <see cref="Begins"/> holds. The caller disposes of it.</param>
    /// <exception cref="InvalidDataException">The file is damaged or incomplete.</exception>
    public static SetBackup Open(Stream file)
    {
        var (name, count) = ReadHeading(file);
        List<SetPart> parts = [];
        foreach (var shard in ShardPlace.All(name, count))  // a damaged number must not allocate anything
            parts.Add(ReadPart(file, shard));
        var expected = ListOf(parts);
        var found = new byte[Math.Min(file.Length - file.Position, expected.Length + 1)];
        file.ReadExactly(found);
        return found.AsSpan().SequenceEqual(expected)
            ? new SetBackup(file, parts)
            : throw new InvalidDataException("the backup is damaged: its parts differ from the list at its end");
    }

    /// <summary>Why a backup is not one of a shard, or null. Earlier versions store neither fact.</summary>
    public static string? Misfit(LedgerSnapshot backup, ShardPlace shard) =>
        Backup.GroupOf(backup) is { } group && group != shard.Group
            ? $"it is a backup of the group {group}, and not of {shard.Group}"
        : shard.Differs(backup.Shards)
            ? $"it is a backup of one of {backup.Shards} shards, and {shard.Name} has {shard.Count}"
        : null;

    /// <summary>The part of a group, or null if that is no shard of this set.</summary>
    public SetPart? Find(string? group) => Parts.FirstOrDefault(part => part.Shard.Group == group);

    /// <summary>Opens a part and checks all its data. Read one part at a time, because they share the file.</summary>
    /// <exception cref="InvalidDataException">The part is damaged.</exception>
    public Backup Read(SetPart part) => Within(_file, part.Shard, part.Start, part.Length, Backup.Open);

    private static (string Name, int Count) ReadHeading(Stream file)
    {
        file.Position = FirstLine.Length;
        var start = new byte[MostHeadingBytes];
        var length = start.AsSpan(0, file.ReadAtLeast(start, start.Length, false)).IndexOf((byte)'\n');
        file.Position = FirstLine.Length + length + 1;
        return length > 0 && Encoding.ASCII.GetString(start, 0, length).Split(' ') is [var name, var number]
            && NodeId.IsValid(name) && ShardPlace.Of($"{name}-{number}") is { } last && last.Name == name
                ? (name, last.Index + 1)
                : throw new InvalidDataException("the backup is damaged: it does not name its shards");
    }

    private static SetPart ReadPart(Stream file, ShardPlace shard)
    {
        Span<byte> prefix = stackalloc byte[sizeof(long)];
        var length = file.ReadAtLeast(prefix, prefix.Length, false) == prefix.Length
            ? BinaryPrimitives.ReadInt64LittleEndian(prefix)
            : -1;
        var start = file.Position;
        if (length < 0 || length > file.Length - start)
            throw new InvalidDataException($"the backup is damaged: it ends before {shard.Group} is whole");
        var record = Within(file, shard, start, length, Backup.RecordOf);
        file.Position = start + length;
        return Misfit(record, shard) is { } why
            ? throw new InvalidDataException($"the backup is damaged at the part for {shard.Group}: {why}")
            : new SetPart(shard, record, start, length);
    }

    private static T Within<T>(Stream file, ShardPlace shard, long start, long length, Func<Stream, T> read)
    {
        try
        {
            return read(new FileSection(file, start, length, ownsFile: false) { Position = 0 });
        }
        catch (InvalidDataException damage)
        {
            throw new InvalidDataException($"{shard.Group}: {damage.Message}", damage);
        }
    }

    private static byte[] ListOf(IEnumerable<SetPart> parts) => Encoding.ASCII.GetBytes(string.Concat(
        from part in parts
        let header = part.Record.Snapshot
        select string.Create(
            CultureInfo.InvariantCulture,
            $"\n{part.Shard.Group} term {header.Term} index {header.Index} bytes {part.Length} "
            + $"history {part.Record.History?.Id ?? 0:x16} checksum {header.Checksum:x8}")) + "\n");

    /// <summary>Writes the backup of a set, one shard after the other.</summary>
    /// <param name="target">Gets the bytes.</param>
    /// <param name="name">The name of the set.</param>
    /// <param name="count">The number of its shards.</param>
    public sealed class Writer(Stream target, string name, int count)
    {
        private readonly List<SetPart> _parts = [];

        /// <summary>Adds the next shard. The last one completes the file.</summary>
        /// <exception cref="InvalidDataException">It is the backup of another group.</exception>
        public async Task Add(Backup backup, CancellationToken cancel)
        {
            var shard = new ShardPlace(name, _parts.Count, count);
            if (Misfit(backup.Snapshot, shard) is { } why)
                throw new InvalidDataException(why);
            // In the middle of an upgrade, a host may not store the number yet. The caller owns the image.
            var part = new Backup(backup.Snapshot with { Shards = count }, backup.Image, shard.Group);
            var length = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(length, part.Length);
            var heading = Encoding.ASCII.GetBytes(FormattableString.Invariant($"{name} {count}\n"));
            byte[] head = shard.Index > 0 ? length : [.. FirstLine, .. heading, .. length];
            await target.WriteAsync(head, cancel).ConfigureAwait(false);
            await part.WriteTo(target, begins: null, cancel).ConfigureAwait(false);
            _parts.Add(new SetPart(shard, part.Snapshot, 0, part.Length));
            if (_parts.Count == count)
                await target.WriteAsync(ListOf(_parts), cancel).ConfigureAwait(false);
        }
    }
}
