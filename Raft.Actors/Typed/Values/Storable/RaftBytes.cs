using System.Buffers.Text;
using System.Collections;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>
/// Immutable bytes, which are compared by their content and can be a key. They are stored in Base64, like a
/// <c>byte[]</c>. Write <c>[]</c> for none.
/// </summary>
[JsonConverter(typeof(RaftBytesConverter))]
[CollectionBuilder(typeof(RaftCollections), nameof(RaftCollections.CreateBytes))]
[SuppressMessage("Design", "CA1036", Justification = "The order only serves keys")]
public sealed class RaftBytes : IReadOnlyList<byte>, IComparable
{
    private readonly byte[] _bytes;

    /// <summary>Copies some bytes.</summary>
    public RaftBytes(ReadOnlySpan<byte> bytes) => _bytes = bytes.ToArray();

    /// <summary>Copies some bytes.</summary>
    public RaftBytes(IEnumerable<byte> bytes) => _bytes = [.. bytes];

    /// <inheritdoc/>
    public int Count => _bytes.Length;

    /// <summary>The bytes, without a copy.</summary>
    public ReadOnlySpan<byte> Span => _bytes;

    /// <summary>The bytes, without a copy.</summary>
    public ReadOnlyMemory<byte> Memory => _bytes;

    /// <inheritdoc/>
    public byte this[int index] => _bytes[index];

    /// <inheritdoc/>
    public IEnumerator<byte> GetEnumerator() => ((IEnumerable<byte>)_bytes).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    int IComparable.CompareTo(object? obj) => obj is null ? 1 : Span.SequenceCompareTo(((RaftBytes)obj).Span);

    /// <summary>Whether another object has the same bytes.</summary>
    public override bool Equals(object? obj) => obj is RaftBytes other && Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => (int)Protocol.Crc32C.Of(Span);

    /// <summary>The bytes in hexadecimal digits.</summary>
    public override string ToString() => Convert.ToHexString(_bytes);
}

/// <summary>The JSON of <see cref="RaftBytes"/>. It is public for the source generator of System.Text.Json.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RaftBytesConverter : JsonConverter<RaftBytes>
{
    /// <inheritdoc/>
    public override RaftBytes Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetBytesFromBase64().AsSpan());

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, RaftBytes value, JsonSerializerOptions options) =>
        writer.WriteBase64StringValue(value.Span);

    /// <inheritdoc/>
    public override RaftBytes ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString() is { } name && Base64.IsValid(name)
            ? new(Convert.FromBase64String(name).AsSpan())
            : throw new JsonException("The key is not in Base64");

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, RaftBytes value, JsonSerializerOptions options) =>
        writer.WritePropertyName(Convert.ToBase64String(value.Span));
}
