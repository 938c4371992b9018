using System.Buffers.Binary;
using Akka.Actor;
using Akka.Serialization;

namespace Raft.Actors.Machines;

/// <summary>
/// Writes and reads objects with Akka's serialization, as bytes: the version of the format, the serializer's id, the
/// manifest, and the serializer's bytes.
/// </summary>
internal sealed class TypedBytes(ActorSystem system)
{
    private const byte Version = 1;
    private const byte RefusalVersion = 0;

    private readonly Serialization _serialization = system.Serialization;

    /// <summary>Writes an object.</summary>
    public ReadOnlyMemory<byte> Write(object value)
    {
        var serializer = _serialization.FindSerializerFor(value);
        var bytes = _serialization.Serialize(value);
        Span<byte> id = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(id, serializer.Identifier);
        return new CompactWriter(bytes.Length + 64)
            .Byte(Version).Blob(id).Text(Serialization.ManifestFor(serializer, value)).Blob(bytes).Written;
    }

    /// <summary>Writes the answer of a state machine that cannot read a command or a query.</summary>
    public static ReadOnlyMemory<byte> Refusal(string problem) =>
        new CompactWriter().Byte(RefusalVersion).Text(problem).Written;

    /// <summary>Whether the bytes are a <see cref="Refusal"/>. Then the state machine did nothing.</summary>
    public static bool IsRefusal(ReadOnlyMemory<byte> written) =>
        written.Span is [RefusalVersion, ..];

    /// <summary>Reads an object. If the bytes are not valid, or are a refusal, returns null and the reason.</summary>
    public object? Read(ReadOnlyMemory<byte> written, out string problem) => Read(written, out problem, out _);

    /// <summary>As <see cref="Read(ReadOnlyMemory{byte}, out string)"/>.</summary>
    /// <param name="written">The bytes.</param>
    /// <param name="problem">The reason why the result is null.</param>
    /// <param name="isUnknown">
    /// Whether the bytes are sound, and only this process has no serializer or no type for them.
    /// </param>
    public object? Read(ReadOnlyMemory<byte> written, out string problem, out bool isUnknown)
    {
        isUnknown = false;
        var reader = new CompactReader(written);
        switch (reader.Byte())
        {
            case Version:
                break;
            case RefusalVersion:
                problem = reader.Text();
                return null;
            case var version:
                problem = $"the format version is {version}, but this node reads version {Version}";
                return null;
        }

        var (id, manifest, bytes) = (reader.Blob(), reader.Text(), reader.Blob());
        if (!reader.Complete || id.Length != sizeof(int))
        {
            problem = "the bytes are damaged";
            return null;
        }

        var value = Read(BinaryPrimitives.ReadInt32LittleEndian(id.Span), manifest, bytes, out problem);
        isUnknown = value is null;
        return value;
    }

    private object? Read(int serializer, string manifest, ReadOnlyMemory<byte> bytes, out string problem)
    {
        try
        {
            var value = _serialization.Deserialize(bytes.ToArray(), serializer, manifest);
            problem = $"the type {value?.GetType().Name ?? "null"} is not expected";
            return value;
        }
        catch (Exception broken)
        {
            problem = $"serializer {serializer} cannot read '{manifest}': {broken.Message}";
            return null;
        }
    }
}
