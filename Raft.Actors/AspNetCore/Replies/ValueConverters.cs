using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.AspNetCore;

/// <summary>
/// System.Text.Json reads a time with an offset as a local one, which is another instant on a node in another zone.
/// </summary>
internal sealed class UtcTimeConverter : JsonConverter<DateTime>
{
    private static JsonConverter<DateTime> Usual => JsonMetadataServices.DateTimeConverter;

    public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetDateTime() is { Kind: not DateTimeKind.Local } time ? time : reader.GetDateTimeOffset().UtcDateTime;

    public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);

    public override DateTime ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Usual.ReadAsPropertyName(ref reader, typeToConvert, options) is { Kind: not DateTimeKind.Local } time
            ? time
            : JsonMetadataServices.DateTimeOffsetConverter
                .ReadAsPropertyName(ref reader, typeof(DateTimeOffset), options).UtcDateTime;

    public override void WriteAsPropertyName(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        Usual.WriteAsPropertyName(writer, value, options);
}

/// <summary>System.Text.Json gives a time without an offset that of the server, which differs between nodes.</summary>
internal sealed class OffsetTimeConverter : JsonConverter<DateTimeOffset>
{
    private static JsonConverter<DateTimeOffset> Usual => JsonMetadataServices.DateTimeOffsetConverter;

    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Checked(reader.GetDateTimeOffset(), reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);

    public override DateTimeOffset ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Checked(Usual.ReadAsPropertyName(ref reader, typeToConvert, options), reader.GetString()!);

    public override void WriteAsPropertyName(
        Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        Usual.WriteAsPropertyName(writer, value, options);

    // The text is in the format of ISO 8601, so only an offset has these characters after the date.
    private static DateTimeOffset Checked(DateTimeOffset time, string text) =>
        text.AsSpan("yyyy-MM-dd".Length).ContainsAny("Z+-")
            ? time
            : throw new JsonException("The time has no offset. End it with Z, or with one such as +01:00");
}

/// <summary>Writes the digits as a string, because most readers of JSON would round such a number.</summary>
internal sealed class BigIntegerConverter : JsonConverter<BigInteger>
{
    /// <summary>The time to parse a number grows faster than its length.</summary>
    private const int MaxDigits = 100_000;

    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.TokenType == JsonTokenType.Number
            ? JsonElement.ParseValue(ref reader).GetRawText()
            : reader.GetString());

    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString(CultureInfo.InvariantCulture));

    public override BigInteger ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Parse(reader.GetString());

    public override void WriteAsPropertyName(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value.ToString(CultureInfo.InvariantCulture));

    private static BigInteger Parse(string? text) => text is { Length: <= MaxDigits }
        && BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new JsonException($"The value is no integer of at most {MaxDigits} digits");
}
