using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using Raft.Actors.Machines;

namespace Raft.AspNetCore;

/// <summary>
/// The keys and revocations of Data Protection, as a list that only grows. A command is the byte 1 and an XML element
/// in UTF-8; or the byte 2, the place of a key as four bytes, and its encrypted form. An image is the byte 1, the
/// number of elements, and each with its length.
/// </summary>
internal sealed class KeysMachine : IStateMachine
{
    /// <summary>With the shortest lifetime of a key, a week, this lasts for decades.</summary>
    public const int MaxElements = 4096;

    /// <summary>An encrypted key with its certificate has about 4 KiB.</summary>
    public const int MaxElementBytes = 32 << 10;

    private const byte Format = 1, Replacement = 2;

    private volatile ImmutableList<string> _elements = [];

    /// <summary>The elements in the order of their commands. Any thread may read them.</summary>
    public ImmutableList<string> Elements => _elements;

    /// <summary>A release of this level starts only with a certificate, so it can read an encrypted key.</summary>
    public int Level => 3;

    public static byte[] Add(string element) => [Format, .. Encoding.UTF8.GetBytes(element)];

    public static byte[] Replace(int place, string element)
    {
        byte[] command = [Replacement, 0, 0, 0, 0, .. Encoding.UTF8.GetBytes(element)];
        BinaryPrimitives.WriteInt32LittleEndian(command.AsSpan(1), place);
        return command;
    }

    public int LevelOf(ReadOnlyMemory<byte> command) =>
        command.Span switch { [Format, ..] => 0, [Replacement, ..] => 3, _ => int.MaxValue };

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (command.Span is [Replacement, _, _, _, _, .. { Length: > 0 and <= MaxElementBytes } encrypted])
        {
            var place = BinaryPrimitives.ReadInt32LittleEndian(command.Span[1..]);
            _elements = place >= 0 && place < _elements.Count
                ? _elements.SetItem(place, Encoding.UTF8.GetString(encrypted))
                : throw new CommandFailedException($"there is no key at {place}");
            return default;
        }

        if (command.Span is not [Format, .. { Length: > 0 and <= MaxElementBytes } element])
            throw new CommandFailedException($"a key or a revocation must have 1 to {MaxElementBytes} bytes");
        if (_elements.Count >= MaxElements)
            throw new CommandFailedException($"the group already has {MaxElements} keys and revocations");
        _elements = _elements.Add(Encoding.UTF8.GetString(element));
        return default;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        throw new NotSupportedException("only the process of a member can read the keys");

    public IMachineImage Capture() => new Image(_elements);

    public IStateMachine CreateEmpty() => new KeysMachine();

    public void Restore(Stream image)
    {
        using var reader = new BinaryReader(image, Encoding.UTF8, leaveOpen: true);
        if (reader.ReadByte() != Format || reader.ReadInt32() is not (>= 0 and <= MaxElements and var count))
            throw new InvalidDataException("this is no image of Data Protection keys, or one of a later version");
        _elements = [.. Enumerable.Range(0, count).Select(_ => reader.ReadString())];
    }

    private sealed class Image(ImmutableList<string> elements) : IMachineImage
    {
        public void WriteTo(Stream target)
        {
            using var writer = new BinaryWriter(target, Encoding.UTF8, leaveOpen: true);
            writer.Write(Format);
            writer.Write(elements.Count);
            elements.ForEach(writer.Write);
        }
    }
}
