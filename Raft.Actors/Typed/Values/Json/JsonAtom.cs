using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// The converter of a value that is a single token. The serializer would only call it too, but first prepares for
/// nested objects, which takes longer than the value does. A null and a user's converter are left to the serializer.
/// </summary>
internal abstract class JsonAtom
{
    /// <summary>Returns null if only the serializer may read and write the type.</summary>
    public static JsonAtom? Of(JsonTypeInfo contract)
    {
        var home = contract.Converter.GetType().Assembly;
        if (contract.NumberHandling is not null || contract.Converter.Type != contract.Type
            || (home != typeof(JsonAtom).Assembly && home != typeof(JsonSerializer).Assembly))
            return null;
        return As<string>() ?? As<long>() ?? As<int>() ?? As<bool>() ?? As<decimal>() ?? As<Guid>()
            ?? As<DateTimeOffset>();

        JsonAtom? As<T>() => contract.Converter is JsonConverter<T> own ? new Typed<T>(own, contract.Options) : null;
    }

    /// <summary>Returns the quickest way to write many values of any type.</summary>
    public static Action<Utf8JsonWriter, T> WriterOf<T>(JsonTypeInfo<T> contract)
    {
        var atom = (Typed<T>?)Of(contract);
        return (writer, value) =>
        {
            if (atom is null || value is null)
                JsonSerializer.Serialize(writer, value, contract);
            else
                atom.Converter.Write(writer, value, contract.Options);
        };
    }

    /// <summary>Reads a whole document. Returns null if that is anything but one value of this type.</summary>
    public object? Read(ReadOnlySpan<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json);
            return reader.Read() && reader.TokenType != JsonTokenType.Null && reader.BytesConsumed == json.Length
                ? Read(ref reader)
                : null;
        }
        catch (Exception other) when (other is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>Reads the reader's present token.</summary>
    public abstract object? Read(ref Utf8JsonReader reader);

    public abstract void Write(Utf8JsonWriter writer, object value);

    private sealed class Typed<T>(JsonConverter<T> converter, JsonSerializerOptions options) : JsonAtom
    {
        public JsonConverter<T> Converter => converter;

        public override object? Read(ref Utf8JsonReader reader) => converter.Read(ref reader, typeof(T), options);

        public override void Write(Utf8JsonWriter writer, object value) => converter.Write(writer, (T)value, options);
    }
}
