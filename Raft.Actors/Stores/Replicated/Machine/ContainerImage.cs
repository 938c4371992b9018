using System.Collections.Immutable;
using Raft.Actors.Machines;

namespace Raft.Actors.Replicated;

/// <summary>
/// The captured state of all containers. It is written as one record for each container, in the order of their names.
/// </summary>
internal sealed class ContainerImage(ImmutableSortedDictionary<string, Container> containers, long clockMs)
    : IMachineImage
{
    private const byte Version = 1;

    private enum Kind : byte
    {
        Value = 1,
        Dictionary = 2,
        List = 3,
        Lock = 4,
        LockWithQueue = 5,
        ValueUntil = 6,
        DictionaryUntil = 7,
    }

    public void WriteTo(Stream target)
    {
        using var writer = new BinaryWriter(target, System.Text.Encoding.UTF8, leaveOpen: true);
        writer.Write(Version);
        writer.Write(clockMs);
        writer.Write(containers.Count);
        foreach (var (name, container) in containers)
        {
            writer.Write(name);
            writer.Write(container.WrittenAt);
            Write(writer, container);
        }
    }

    public static (ImmutableSortedDictionary<string, Container> Containers, long ClockMs) Read(Stream image)
    {
        try
        {
            using var reader = new BinaryReader(image, System.Text.Encoding.UTF8, leaveOpen: true);
            var version = reader.ReadByte();
            if (version != Version)
                throw new InvalidDataException(
                    $"the container image has format version {version}, but this node reads version {Version}");
            var clockMs = reader.ReadInt64();
            var containers = ImmutableSortedDictionary.CreateBuilder<string, Container>(StringComparer.Ordinal);
            for (var left = reader.ReadInt32(); left > 0; left--)
                containers[reader.ReadString()] = ReadContainer(reader, reader.ReadInt64());
            return (containers.ToImmutable(), clockMs);
        }
        catch (EndOfStreamException cut)
        {
            throw new InvalidDataException("the end of the container image is missing", cut);
        }
    }

    private static void Write(BinaryWriter writer, Container container)
    {
        switch (container)
        {
            case ValueContainer value:
                writer.Write((byte)(value.UntilMs == Container.Never ? Kind.Value : Kind.ValueUntil));
                Write(writer, value.Value);
                if (value.UntilMs != Container.Never)
                    writer.Write(value.UntilMs);
                break;
            case DictionaryContainer dictionary:
                writer.Write((byte)(dictionary.ByExpiry.IsEmpty ? Kind.Dictionary : Kind.DictionaryUntil));
                writer.Write(dictionary.NextPlace);
                writer.Write(dictionary.ByPlace.Count);
                foreach (var item in dictionary.ByPlace)
                {
                    writer.Write(item.Place);
                    writer.Write(item.WrittenAt);
                    Write(writer, item.Key);
                    Write(writer, item.Value);
                    if (!dictionary.ByExpiry.IsEmpty)
                        writer.Write(item.UntilMs);
                }
                break;
            case ListContainer list:
                writer.Write((byte)Kind.List);
                writer.Write(list.Items.Count);
                foreach (var item in list.Items)
                    Write(writer, item);
                break;
            case LockContainer held:
                writer.Write((byte)(held.Queue.IsEmpty ? Kind.Lock : Kind.LockWithQueue));
                writer.Write(held.Owner);
                writer.Write(held.Token);
                writer.Write(held.UntilMs);
                if (!held.Queue.IsEmpty)
                    Write(writer, held.Queue);
                break;
            default:
                throw new InvalidOperationException($"{container.GetType().Name} has no format in images");
        }
    }

    private static Container ReadContainer(BinaryReader reader, long writtenAt) => (Kind)reader.ReadByte() switch
    {
        Kind.Value => new ValueContainer(writtenAt, ReadBlob(reader)),
        Kind.ValueUntil => new ValueContainer(writtenAt, ReadBlob(reader), reader.ReadInt64()),
        Kind.Dictionary => ReadDictionary(reader, writtenAt, expires: false),
        Kind.DictionaryUntil => ReadDictionary(reader, writtenAt, expires: true),
        Kind.List => ReadList(reader, writtenAt),
        Kind.Lock => ReadLock(reader, writtenAt),
        Kind.LockWithQueue => ReadLock(reader, writtenAt) with { Queue = ReadQueue(reader) },
        var kind => throw new InvalidDataException(
            $"the image has a container of kind {kind}, which this node does not know"),
    };

    private static DictionaryContainer ReadDictionary(BinaryReader reader, long writtenAt, bool expires)
    {
        var nextPlace = reader.ReadInt64();
        var (byKey, byPlace) =
            (DictionaryContainer.Empty.ByKey.ToBuilder(), DictionaryContainer.Empty.ByPlace.ToBuilder());
        var byExpiry = DictionaryContainer.Empty.ByExpiry.ToBuilder();
        for (var left = reader.ReadInt32(); left > 0; left--)
        {
            var (place, itemAt) = (reader.ReadInt64(), reader.ReadInt64());
            var (key, value) = (ReadBlob(reader), ReadBlob(reader));
            var item = new DictionaryItem(place, key, value, itemAt, expires ? reader.ReadInt64() : Container.Never);
            byKey[item.Key] = item;
            byPlace.Add(item);
            if (item.UntilMs != Container.Never)
                byExpiry.Add(item);
        }

        return new DictionaryContainer(
            writtenAt, byKey.ToImmutable(), byPlace.ToImmutable(), nextPlace, byExpiry.ToImmutable(),
            Protocol.FieldHash.Sum(byPlace, static item => item.Hash), byPlace.Sum(static item => item.Bytes));
    }

    private static ListContainer ReadList(BinaryReader reader, long writtenAt)
    {
        var items = ImmutableList.CreateBuilder<ReadOnlyMemory<byte>>();
        for (var left = reader.ReadInt32(); left > 0; left--)
            items.Add(ReadBlob(reader));
        return ListContainer.Empty.Append(items.ToImmutable(), writtenAt);
    }

    private static LockContainer ReadLock(BinaryReader reader, long writtenAt) =>
        new(writtenAt, reader.ReadString(), reader.ReadInt64(), reader.ReadInt64(), []);

    private static void Write(BinaryWriter writer, ImmutableList<LockWaiter> queue)
    {
        writer.Write(queue.Count);
        foreach (var waiter in queue)
        {
            writer.Write(waiter.Owner);
            writer.Write(waiter.UntilMs);
        }
    }

    private static ImmutableList<LockWaiter> ReadQueue(BinaryReader reader)
    {
        var queue = ImmutableList.CreateBuilder<LockWaiter>();
        for (var left = reader.ReadInt32(); left > 0; left--)
            queue.Add(new LockWaiter(reader.ReadString(), reader.ReadInt64()));
        return queue.ToImmutable();
    }

    private static void Write(BinaryWriter writer, ReadOnlyMemory<byte> blob)
    {
        writer.Write(blob.Length);
        writer.Write(blob.Span);
    }

    private static ReadOnlyMemory<byte> ReadBlob(BinaryReader reader)
    {
        var length = reader.ReadInt32();
        var bytes = reader.ReadBytes(length);
        return bytes.Length == length ? bytes : throw new EndOfStreamException();
    }
}
