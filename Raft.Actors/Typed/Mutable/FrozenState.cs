using System.Buffers;
using System.IO.Pipelines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// A state as bytes in memory, in the frame of <see cref="TypedBytes"/>. System.Text.Json writes into small buffers,
/// so that a large state needs no large array.
/// </summary>
/// <param name="bytes">The formats of the machine.</param>
/// <param name="declared">The type of the state.</param>
/// <param name="head">The frame up to the JSON, or the whole frame of Akka's serialization.</param>
/// <param name="name">The name in that head; null for Akka's serialization.</param>
/// <param name="json">What System.Text.Json has written.</param>
internal sealed class FrozenState(
    TypedBytes bytes, Type declared, ReadOnlyMemory<byte> head, string? name, ReadOnlySequence<byte> json)
{
    private static readonly PipeOptions Unlimited = new(pauseWriterThreshold: 0, minimumSegmentSize: 32 << 10);

    public long Length => head.Length + json.Length;

    public uint Checksum => Crc32C.Of(head.Span) ^ Crc32C.Of(OpenJson());

    /// <summary>Serializes a state once, without a check. Returns null and the reason if it cannot.</summary>
    public static FrozenState? Of(TypedBytes bytes, object state, Type declared, bool asJson, out string? problem)
    {
        try
        {
            problem = null;
            if (!asJson)
                return new(bytes, declared, bytes.WriteUnchecked(state, declared), null, ReadOnlySequence<byte>.Empty);
            var pipe = new Pipe(Unlimited);
            var (name, version) = bytes.Format!.Write(state, declared, pipe.Writer);
            pipe.Writer.Complete();
            pipe.Reader.TryRead(out var all);
            var head = TypedBytes.JsonHead(state, name, version, all.Buffer.Length, room: 0);
            return new(bytes, declared, head.Written, name, all.Buffer);
        }
        catch (Exception broken)
        {
            problem = $"{TypeNames.Show(state?.GetType() ?? declared)} cannot be written: {broken.Message}";
            return null;
        }
    }

    /// <summary>Returns the state that a node would read, or else how that differs from the original.</summary>
    public Decoded ReadBack(object state)
    {
        if (name is null)
        {
            return bytes.TryWrite(state, declared, asJson: false, out var lost) is null
                ? new(null, lost)
                : bytes.ReadStored(head, declared);
        }

        var (copy, problem) = bytes.Format!.Read(name, OpenJson(), json.Length, declared);
        var difference = copy is null ? problem
            : bytes.Json?.ReferenceHandler is null ? ValueComparer.OfAllFields(state, copy)
            : ValueComparer.OfGraph(state, copy);
        var type = TypeNames.Show(state?.GetType() ?? declared);
        return difference is null
            ? new(copy, "")
            : new(null, $"{type} does not read back as it was written: {difference}");
    }

    public void WriteTo(Stream target)
    {
        target.Write(head.Span);
        foreach (var part in json)
            target.Write(part.Span);
    }

    private Stream OpenJson() => PipeReader.Create(json).AsStream();
}
