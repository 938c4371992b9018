using System.Globalization;
using System.Text;
using System.Text.Json;
using Raft.Actors.Machines;
using SQLitePCL;

namespace Raft.Host.Migration;

/// <summary>How a stored value appears in a column.</summary>
internal enum SqlForm
{
    Text,
    Guid,
    Integer,
    Real,
    Numeric,
    WallTime,
    UtcTime,
    Seconds,
    Bytes,

    /// <summary>Whatever a user's converter has written.</summary>
    Any,
}

/// <summary>Turns stored JSON into values that SQL compares as the application does.</summary>
internal static class SqlValues
{
    /// <summary>A number can be opaque because it is stored in quotes. Its column converts such text.</summary>
    public static SqlForm FormOf(Shape shape) => (shape.Kind, shape.Type) switch
    {
        (not (ShapeKind.Atom or ShapeKind.Opaque), _) => SqlForm.Text,
        (_, "Boolean" or "Byte" or "SByte" or "Int16" or "UInt16" or "Int32" or "UInt32" or "Int64") => SqlForm.Integer,
        (_, "Decimal" or "UInt64" or "Int128" or "UInt128" or "BigInteger") => SqlForm.Numeric,
        (_, "Single" or "Double") => SqlForm.Real,
        (ShapeKind.Opaque, _) => SqlForm.Any,
        (_, nameof(Guid)) => SqlForm.Guid,
        (_, nameof(DateTime)) => SqlForm.WallTime,
        (_, nameof(DateTimeOffset)) => SqlForm.UtcTime,
        (_, nameof(TimeSpan)) => SqlForm.Seconds,
        (_, nameof(RaftBytes)) => SqlForm.Bytes,
        _ => SqlForm.Text,
    };

    public static string TypeOf(SqlForm form) => form switch
    {
        SqlForm.Integer => "INTEGER",
        SqlForm.Real or SqlForm.Seconds => "REAL",
        SqlForm.Numeric => "NUMERIC",
        SqlForm.Bytes => "BLOB",
        SqlForm.Guid => "TEXT COLLATE NOCASE",          // JSON has lower case, and EF Core searches in upper case
        SqlForm.Any => "",
        _ => "TEXT",
    };

    /// <summary>Binds the reader's present token, which is a single value. Returns SQLite's code.</summary>
    public static int Bind(sqlite3_stmt to, int at, SqlForm form, ref Utf8JsonReader json) => json.TokenType switch
    {
        JsonTokenType.Null => raw.SQLITE_OK,
        JsonTokenType.True or JsonTokenType.False => raw.sqlite3_bind_int(to, at, json.GetBoolean() ? 1 : 0),
        JsonTokenType.Number => json.TryGetInt64(out var whole)
            ? raw.sqlite3_bind_int64(to, at, whole)
            : raw.sqlite3_bind_double(to, at, json.GetDouble()),
        _ => form switch
        {
            SqlForm.UtcTime => BindTime(to, at, json.GetDateTimeOffset().UtcDateTime),
            SqlForm.WallTime => BindTime(to, at, json.TryGetDateTime(out var time) ? time : Local(json.GetString()!)),
            SqlForm.Seconds => raw.sqlite3_bind_double(to, at, Duration(ref json).TotalSeconds),
            SqlForm.Bytes => raw.sqlite3_bind_blob(to, at, json.GetBytesFromBase64()),
            SqlForm.Real when double.TryParse(
                json.ValueSpan, NumberStyles.Float, CultureInfo.InvariantCulture, out var named) =>
                raw.sqlite3_bind_double(to, at, named),
            _ => raw.sqlite3_bind_text(to, at, json.ValueIsEscaped ? Unescaped(json.ValueSpan) : json.ValueSpan),
        },
    };

    /// <summary>Whether the column cannot keep the reader's present token exactly.</summary>
    public static bool IsRounded(SqlForm form, ref Utf8JsonReader json) => form switch
    {
        SqlForm.Numeric => IsRounded(json.ValueSpan),
        SqlForm.Seconds when json.TokenType == JsonTokenType.String => Duration(ref json) is var time
            && (Int128)Math.Round(time.TotalSeconds * TimeSpan.TicksPerSecond) != time.Ticks,
        _ => false,
    };

    private static TimeSpan Duration(ref Utf8JsonReader json) =>
        TimeSpan.ParseExact(json.GetString()!, "c", CultureInfo.InvariantCulture);

    /// <summary>Whether a number is no 64-bit integer, and has more than the 15 digits that a double keeps.</summary>
    private static bool IsRounded(ReadOnlySpan<byte> number) =>
        number.Trim("-0."u8) is var digits && (digits.Length - digits.Count((byte)'.') > 15 || number.Length > 308)
        && !long.TryParse(number, CultureInfo.InvariantCulture, out _);

    private static DateTime Local(string text) =>
        DateTime.ParseExact(text.Split(' ')[0], "O", CultureInfo.InvariantCulture);

    /// <summary>
    /// Without trailing zeros, a time sorts correctly as text, and also equals the same time from SQLite's
    /// <c>datetime()</c> or from EF Core.
    /// </summary>
    private static int BindTime(sqlite3_stmt to, int at, DateTime time)
    {
        Span<byte> text = stackalloc byte["2000-01-01T00:00:00.0000000".Length];
        new DateTime(time.Ticks).TryFormat(text, out _, "O", CultureInfo.InvariantCulture);
        text["2000-01-01".Length] = (byte)' ';
        return raw.sqlite3_bind_text(to, at, text.TrimEnd((byte)'0').TrimEnd((byte)'.'));
    }

    // UTF-8 does not have half of a surrogate pair, so that becomes U+FFFD.
    private static byte[] Unescaped(ReadOnlySpan<byte> text) => Encoding.UTF8.GetBytes(JsonText.Unescape(text));
}
