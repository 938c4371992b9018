using System.Text.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>
/// Reads the atoms of a key as <see cref="JsonFormat"/> has written them. It needs no reflection, because the native
/// program reads them too.
/// </summary>
[JsonSourceGenerationOptions(
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    Converters = [typeof(JsonValues.AnyString), typeof(JsonValues.WallTime)])]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(float))]
[JsonSerializable(typeof(double))]
[JsonSerializable(typeof(DateTime))]
[JsonSerializable(typeof(DateOnly))]
[JsonSerializable(typeof(TimeOnly))]
[JsonSerializable(typeof(TimeSpan))]
internal sealed partial class AtomJson : JsonSerializerContext;
