using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using static System.Text.Json.Serialization.Metadata.JsonMetadataServices;

namespace Raft.Actors.Machines;

/// <summary>
/// Reads the atoms of a key as <see cref="JsonFormat"/> has written them. It needs no reflection, because the native
/// program reads them too, and no source generator, because the mutants are compiled without one.
/// </summary>
internal static class AtomJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        TypeInfoResolver = JsonTypeInfoResolver.Combine(),
    };

    private static readonly JsonTypeInfo[] Contracts =
    [
        CreateValueInfo<string>(Options, new JsonValues.AnyString()),
        CreateValueInfo<DateTime>(Options, new JsonValues.WallTime()),
        CreateValueInfo<float>(Options, SingleConverter),
        CreateValueInfo<double>(Options, DoubleConverter),
        CreateValueInfo<DateOnly>(Options, DateOnlyConverter),
        CreateValueInfo<TimeOnly>(Options, TimeOnlyConverter),
        CreateValueInfo<TimeSpan>(Options, TimeSpanConverter),
    ];

    public static JsonTypeInfo<T> Of<T>() => (JsonTypeInfo<T>)Array.Find(Contracts, one => one.Type == typeof(T))!;
}
