using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.AspNetCore;

/// <summary>
/// Writes a string that can be as long as a command, in parts. To escape it at once, System.Text.Json would rent many
/// times its size from a pool that keeps the memory.
/// </summary>
internal sealed class LongTextConverter : JsonConverter<string>
{
    private const int PartLength = 8 * 1024;

    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString();

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
    {
        var rest = value.AsSpan();
        for (; rest.Length > PartLength; rest = rest[PartLength..])
            writer.WriteStringValueSegment(rest[..PartLength], isFinalSegment: false);
        writer.WriteStringValueSegment(rest, isFinalSegment: true);
    }
}
