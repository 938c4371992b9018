using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>The converters of single values that System.Text.Json would change or cannot write.</summary>
internal sealed class JsonValues : JsonConverterFactory
{
    /// <summary>The highest version among the values of an enum.</summary>
    public static int VersionOf(Type choice) => LaterValues(choice).Select(one => one.Version).Append(1).Max();

    /// <summary>Returns a function that notes the version that a value of an enum needs.</summary>
    public static Action<Enum?> NoteOf(Type choice)
    {
        var (all, isFlags) = (LaterValues(choice).ToList(), choice.IsDefined(typeof(FlagsAttribute)));
        return value =>
        {
            foreach (var (later, version) in all)
            {
                if (value is not null && (isFlags ? value.HasFlag(later) : value.Equals(later)))
                    JsonFormat.Needs(version);
            }
        };
    }

    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert == typeof(string) || typeToConvert == typeof(DateTime) || typeToConvert == typeof(BigInteger)
        || (typeToConvert.IsEnum && !typeToConvert.IsDefined(typeof(JsonConverterAttribute)));

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        typeToConvert == typeof(string) ? new AnyString()
        : typeToConvert == typeof(DateTime) ? new WallTime()
        : typeToConvert == typeof(BigInteger) ? new LargeNumber()
        : (JsonConverter)Activator.CreateInstance(typeof(NamedEnum<>).MakeGenericType(typeToConvert), options)!;

    private static IEnumerable<(Enum Value, int Version)> LaterValues(Type choice) =>
        from field in choice.GetFields(BindingFlags.Public | BindingFlags.Static)
        let since = field.GetCustomAttribute<SinceAttribute>()
        where since is not null
        select ((Enum)field.GetValue(null)!, TypeNames.Checked(since.Version, $"{choice.Name}.{field.Name}"));

    /// <summary>Also keeps half of a surrogate pair, which UTF-8 does not have.</summary>
    internal sealed class AnyString : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return reader.GetString();
            }
            catch (InvalidOperationException) when (reader.TokenType == JsonTokenType.String)
            {
                return JsonText.Unescape(reader.ValueSpan);
            }
        }

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
        {
            if (IsUnicode(value))
                writer.WriteStringValue(value);
            else
                writer.WriteRawValue($"\"{string.Concat(value.Select(one => $"\\u{(int)one:X4}"))}\"", true);
        }

        private static bool IsUnicode(ReadOnlySpan<char> text)
        {
            while (text.IndexOfAnyInRange('\uD800', '\uDFFF') is >= 0 and var at)
            {
                if (Rune.DecodeFromUtf16(text[at..], out _, out var length) != OperationStatus.Done)
                    return false;
                text = text[(at + length)..];
            }

            return true;
        }
    }

    /// <summary>Does not convert a local time, because the nodes can be in different time zones.</summary>
    internal sealed class WallTime : JsonConverter<DateTime>
    {
        private const string Local = " local";

        public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TryGetDateTime(out var time) ? time
            : reader.GetString() is { } text && text.EndsWith(Local, StringComparison.Ordinal)
                ? DateTime.SpecifyKind(
                    DateTime.ParseExact(text[..^Local.Length], "O", CultureInfo.InvariantCulture), DateTimeKind.Local)
                : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options)
        {
            if (value.Kind != DateTimeKind.Local)
            {
                writer.WriteStringValue(value);
                return;
            }

            ValueFaults.NoteLocal(value);
            writer.WriteStringValue($"{DateTime.SpecifyKind(value, DateTimeKind.Unspecified):O}{Local}");
        }
    }

    private sealed class LargeNumber : JsonConverter<BigInteger>
    {
        public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            BigInteger.Parse(reader.GetString()!, CultureInfo.InvariantCulture);

        public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Writes the name of a value, so that a new value in the middle does not change the others.</summary>
    private sealed class NamedEnum<T>(JsonSerializerOptions owner) : JsonConverter<T>
        where T : struct, Enum
    {
        private readonly JsonConverter<T> _names =
            (JsonConverter<T>)new JsonStringEnumConverter<T>().CreateConverter(typeof(T), owner)!;

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return _names.Read(ref reader, typeToConvert, options);
            }
            catch (JsonException) when (reader.TokenType == JsonTokenType.String)
            {
                throw new JsonException($"The enum {typeof(T).Name} has no value '{reader.GetString()}'");
            }
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            _names.Write(writer, value, options);
    }

    /// <summary>Comes before all other converters, and notes the versions of the enums that they write.</summary>
    internal sealed class LaterEnums : JsonConverterFactory
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert.IsEnum && VersionOf(typeToConvert) > 1;

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
        {
            var others = new JsonSerializerOptions(options);
            others.Converters.Remove(this);
            return (JsonConverter)Activator.CreateInstance(
                typeof(LaterEnum<>).MakeGenericType(typeToConvert), others.GetTypeInfo(typeToConvert).Converter)!;
        }
    }

    private sealed class LaterEnum<T>(JsonConverter<T> inner) : JsonConverter<T>
        where T : struct, Enum
    {
        private readonly Action<Enum?> _note = NoteOf(typeof(T));

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            inner.Read(ref reader, typeToConvert, options);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            _note(value);
            inner.Write(writer, value, options);
        }
    }
}
