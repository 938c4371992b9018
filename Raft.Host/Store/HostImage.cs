using System.Buffers.Binary;
using System.Text.Json;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using Raft.Host.Users;

namespace Raft.Host.Store;

/// <summary>
/// What an image of a <see cref="HostMachine"/> has before the keys. Each part has a mark and its length.
/// </summary>
/// <param name="Users">The users and quotas, or null if there are none.</param>
/// <param name="Locks">The locks, or null if there are none.</param>
internal sealed record HostImage(UserImage? Users, IMachineImage? Locks) : IMachineImage
{
    private const byte LocksMark = (byte)'L';
    private const int HeadBytes = 1 + sizeof(int);
    private const int MostPartBytes = 256 << 20;

    /// <summary>Reads the users of a backup. Its image is at the keys afterwards.</summary>
    public static UserList UsersOf(Backup backup)
    {
        backup.Image.Position = 0;
        Applier.SkipHead(backup.Image);
        return UserList.Of(Read(backup.Image).Users);
    }

    /// <summary>Whether the first bytes of an image can be those of a store. A typed state begins with 1, 4.</summary>
    public static bool Begins(ReadOnlySpan<byte> image) => image is not [1, sizeof(int), _, _, 0, 0, ..]
        and [UserJson.Mark or LocksMark or KeyValueImageReader.WithoutHistory or KeyValueImageReader.WithHistory, ..];

    /// <summary>Reads an image up to its keys.</summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public static (UserImage Users, ContainerMachine Locks) Read(Stream image)
    {
        var users = ReadPart(image, UserJson.Mark) is { } bytes ? ReadUsers(bytes) : new UserImage(null, 0, []);
        var locks = new ContainerMachine();
        if (ReadPart(image, LocksMark) is { } held)
            locks.Restore(new MemoryStream(held, writable: false));
        return (users, locks);
    }

    public void WriteTo(Stream target)
    {
        if (Users is not null)
            WritePart(target, UserJson.Mark, JsonSerializer.SerializeToUtf8Bytes(Users, UserJson.Default.UserImage));
        if (Locks is not null)
        {
            using var bytes = new MemoryStream();
            Locks.WriteTo(bytes);
            WritePart(target, LocksMark, bytes.ToArray());
        }
    }

    private static void WritePart(Stream target, byte mark, byte[] part)
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        head[0] = mark;
        BinaryPrimitives.WriteInt32LittleEndian(head[1..], part.Length);
        target.Write(head);
        target.Write(part);
    }

    /// <summary>Reads the part with this mark, or returns null if the image does not continue with it.</summary>
    private static byte[]? ReadPart(Stream image, byte mark)
    {
        var start = image.Position;
        if (image.ReadByte() != mark)
        {
            image.Position = start;
            return null;
        }

        try
        {
            Span<byte> length = stackalloc byte[sizeof(int)];
            image.ReadExactly(length);
            if (BinaryPrimitives.ReadInt32LittleEndian(length) is not (>= 0 and <= MostPartBytes and var size))
                throw new InvalidDataException("The image of the users or of the locks is damaged.");
            var part = new byte[size];
            image.ReadExactly(part);
            return part;
        }
        catch (EndOfStreamException broken)
        {
            throw new InvalidDataException("The image of the users or of the locks is incomplete.", broken);
        }
    }

    private static UserImage ReadUsers(byte[] users)
    {
        try
        {
            return JsonSerializer.Deserialize(users, UserJson.Default.UserImage)!;
        }
        catch (JsonException broken)
        {
            throw new InvalidDataException("The image of the users is damaged.", broken);
        }
    }
}
