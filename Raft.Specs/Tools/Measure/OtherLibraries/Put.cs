using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.Specs.Tools.Measure.OtherLibraries;

/// <summary>The command of the typed loads, as in <c>GroupsMember</c>.</summary>
internal sealed record Put(string Key, string Value)
{
    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, Formats.Default.Put);

    /// <summary>Applies an entry if it is a command. Those of the raw loads are zeros.</summary>
    public static bool Apply(ReadOnlySpan<byte> entry, ConcurrentDictionary<string, string> map)
    {
        if (entry is not [(byte)'{', ..])
            return false;
        var put = JsonSerializer.Deserialize(entry, Formats.Default.Put)!;
        map[put.Key] = put.Value;
        return true;
    }
}

[JsonSerializable(typeof(Put))]
[JsonSerializable(typeof(ConcurrentDictionary<string, string>))]
internal sealed partial class Formats : JsonSerializerContext;
