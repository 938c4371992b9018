using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Place = Raft.Actors.Machines.ShapePlace;

namespace Raft.Actors.Machines;

/// <summary>
/// Translates JSON between the catalog and a release. <em>Complete</em> JSON has exactly the catalog's properties. A
/// value is <em>hidden</em> if the release lacks its property and it is not the catalog's default. Single values are
/// copied as bytes. Where a value would be lost or invented, the methods throw <see cref="TableFailure.NeedsUpgrade"/>.
/// </summary>
internal static class StoredJson
{
    /// <summary>The revision of what a client sends. It cannot have anything that was dropped.</summary>
    public const long Present = long.MaxValue;

    private const int MaxDepth = 320;

    // Not those of JsonFormat, which needs reflection: the native program completes rows for an export.
    private static readonly JsonWriterOptions Writing =
        new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = MaxDepth };

    public static JsonElement Parse(ReadOnlyMemory<byte> json) =>
        JsonElement.Parse(json.Span, new() { MaxDepth = MaxDepth });

    /// <summary>Adds what JSON of a revision lacks, and removes what has been dropped since.</summary>
    public static ReadOnlyMemory<byte> Complete(ReadOnlyMemory<byte> json, Shape stored, long revision) =>
        Write(to => Complete(to, Parse(json), new(stored, stored, null), revision));

    /// <summary>Removes the properties that were added after a revision, as far as they have their defaults.</summary>
    public static ReadOnlyMemory<byte> AsOf(ReadOnlyMemory<byte> complete, Shape stored, long revision)
    {
        return Write(to => Visit(to, Parse(complete), new(stored, stored, null)));

        void Visit(Utf8JsonWriter to, JsonElement value, Place place)
        {
            if (!IsRecord(value, place))
            {
                CopyItems(to, value, place, (item, below) => Visit(to, item, below));
                return;
            }

            var variant = BeginRecord(to, value, place);
            foreach (var part in variant.Properties)
            {
                if (part.Since > revision && IsDefault(value.GetProperty(part.Name), variant, part))
                    continue;
                to.WritePropertyName(part.Name);
                Visit(to, value.GetProperty(part.Name), variant.Enter(part));
            }

            to.WriteEndObject();
        }
    }

    /// <summary>
    /// Removes the properties that the release lacks. Also returns the path of a hidden value, or null. The callback
    /// gets each such path, with the type of its record.
    /// </summary>
    public static (ReadOnlyMemory<byte> Json, string? Hidden) Project(
        ReadOnlyMemory<byte> complete, ShapePair shapes, Action<Type, string>? onHidden = null) =>
        Project(Parse(complete), new(shapes.Stored, shapes.Own, null), onHidden);

    /// <summary>Completes what the release has written, with the hidden values of the JSON that it replaces.</summary>
    public static ReadOnlyMemory<byte> Carry(
        ReadOnlyMemory<byte> own, ReadOnlyMemory<byte> replaced, ShapePair shapes) =>
        Write(to => Carry(to, Parse(own), Parse(replaced), new(shapes.Stored, shapes.Own, null)));

    /// <summary>Whether JSON has only names of a shape, and all required ones.</summary>
    public static bool Fits(string json, Shape shape)
    {
        try
        {
            return Project(Complete(Encoding.UTF8.GetBytes(json), shape, Present), new(shape, shape)).Hidden is null;
        }
        catch (Exception other) when (other is not OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>
    /// Compares stored values. Unless it is exact, 1.0 equals 1.00. <c>Equals</c> cannot do this: it ignores a time's
    /// offset and a decimal's scale, and users override it.
    /// </summary>
    public static bool AreEqual(JsonElement one, JsonElement other, bool isExact = false) =>
        one.ValueKind == other.ValueKind && (BytesOf(one).SequenceEqual(BytesOf(other)) || one.ValueKind switch
        {
            JsonValueKind.Number => !isExact && JsonElement.DeepEquals(one, other),
            JsonValueKind.String => JsonText.Of(one) == JsonText.Of(other),
            JsonValueKind.Array => one.GetArrayLength() == other.GetArrayLength()
                && one.EnumerateArray().Zip(other.EnumerateArray())
                    .All(two => AreEqual(two.First, two.Second, isExact)),
            _ => one.GetPropertyCount() == other.GetPropertyCount() && one.EnumerateObject()
                .All(part => other.TryGetProperty(part.Name, out var same) && AreEqual(part.Value, same, isExact)),
        });

    /// <summary>The same for values that may be missing.</summary>
    public static bool AreEqual(JsonElement? one, JsonElement? other, bool isExact = false) =>
        one is null || other is null ? one is null && other is null : AreEqual(one.Value, other.Value, isExact);

    private static void Complete(Utf8JsonWriter to, JsonElement value, Place place, long revision)
    {
        if (!IsRecord(value, place))
        {
            CopyItems(to, value, place, (item, below) => Complete(to, item, below, revision));
            return;
        }

        var variant = BeginRecord(to, value, place);
        if (revision == Present)
            RefuseOtherNames(value, place, variant);
        foreach (var part in variant.Properties)
        {
            // A value from before its property was added belongs to a dropped one of the same name.
            to.WritePropertyName(part.Name);
            if (part.Since <= revision && value.TryGetProperty(part.Name, out var known))
                Complete(to, known, variant.Enter(part), revision);
            else
                WriteDefault(to, variant, part);
        }

        to.WriteEndObject();
    }

    private static (ReadOnlyMemory<byte> Json, string? Hidden) Project(
        JsonElement whole, Place root, Action<Type, string>? onHidden = null)
    {
        string? hidden = null;
        return (Write(to => Visit(to, whole, root)), hidden);

        void Visit(Utf8JsonWriter to, JsonElement value, Place place)
        {
            if (StoredFlags.TrySpellOut(to, value, place.Stored, place.Own))
                return;
            RefuseOtherMembers(value, place);
            if (!IsRecord(value, place))
            {
                CopyItems(to, value, place, (item, below) => Visit(to, item, below));
                return;
            }

            var variant = BeginRecord(to, value, place);
            var own = variant.Own ?? throw Unknown(variant.Path);
            foreach (var part in variant.Properties)
            {
                if (own.Find(part.Name) is not null)
                {
                    to.WritePropertyName(part.Name);
                    Visit(to, value.GetProperty(part.Name), variant.Enter(part));
                }
                else if ((hidden is null || onHidden is not null)
                    && !IsDefault(value.GetProperty(part.Name), variant, part))
                {
                    hidden = part.PathIn(variant.Path);
                    onHidden?.Invoke(own.Source!, hidden);
                }
            }

            to.WriteEndObject();
        }
    }

    private static void Carry(Utf8JsonWriter to, JsonElement value, JsonElement old, Place place)
    {
        if (IsRecord(value, place) && IsRecord(old, place)
            && ReferenceEquals(place.VariantOf(value).Stored, place.VariantOf(old).Stored))
        {
            var variant = BeginRecord(to, value, place);
            foreach (var part in variant.Properties)
            {
                to.WritePropertyName(part.Name);
                if (value.TryGetProperty(part.Name, out var known))
                    Carry(to, known, old.GetProperty(part.Name), variant.Enter(part));
                else
                    Copy(to, old.GetProperty(part.Name));
            }

            to.WriteEndObject();
        }
        else if (Project(old, place) is not (var seen, { } hidden))
            Complete(to, value, place, Present);
        else if (AreEqual(value, Parse(seen), isExact: true))
            Copy(to, old);
        else
            throw WouldLose(hidden);            // nothing says which new item an old one has become
    }

    public static CommandFailedException WouldLose(string hidden) => TableFailure.NeedsUpgrade(
        $"the command would lose the value of {hidden}, which the leader's release does not know. Deploy a release "
        + "that has this property, or give it up with Unrelated or an activated Drop");

    public static CommandFailedException Unknown(string path) =>
        TableFailure.NeedsUpgrade($"this node's release does not know {path}");

    private static void RefuseOtherNames(JsonElement value, Place place, Place variant)
    {
        foreach (var name in value.EnumerateObject().Select(property => property.Name))
        {
            if (variant.Stored.Find(name) is null && name != place.Stored.Type)
                throw TableFailure.NeedsUpgrade($"no node has declared {variant.Path}.{name}, or it was dropped");
        }
    }

    // The serializer ignores case, so it could take an unknown member for a known one.
    private static void RefuseOtherMembers(JsonElement value, Place place)
    {
        if (place is { Stored.FormerTypes: > 0, Own: { } narrow } && !Widenings.Holds(narrow, value))
            throw TableFailure.NeedsUpgrade(
                $"{place.Path} has a value of the type {place.Stored}, which this node's release cannot hold");
        if (place.Own is { Kind: ShapeKind.Enum } own && value.ValueKind == JsonValueKind.String
            && value.GetString() is { } text && own.Find(text, isChoice: true) is null
            && !(own.Type == Shape.Flags && text.Split(", ").All(flag => own.Find(flag, isChoice: true) is not null)))
            throw Unknown($"{place.Path}.{text}");
    }

    /// <summary>Whether a value of a record's property is the catalog's default.</summary>
    public static bool IsDefault(JsonElement value, Place record, Shape part) =>
        part.Default is not null && AreEqual(value, Parse(Write(to => WriteDefault(to, record, part))));

    private static void WriteDefault(Utf8JsonWriter to, Place record, Shape part)
    {
        var json = part.Default ?? throw TableFailure.NeedsUpgrade($"{part.PathIn(record.Path)} has no value");
        Complete(to, Parse(Encoding.UTF8.GetBytes(json)), record.Enter(part), part.DefaultSince);
    }

    private static bool IsRecord(JsonElement value, Place place) =>
        place.Stored.Kind == ShapeKind.Record && value.ValueKind == JsonValueKind.Object;

    /// <summary>Begins an object with its discriminator, and returns the place that has its properties.</summary>
    private static Place BeginRecord(Utf8JsonWriter to, JsonElement value, Place place)
    {
        to.WriteStartObject();
        if (value.TryGetProperty(place.Stored.Type, out var name))
        {
            to.WritePropertyName(place.Stored.Type);
            Copy(to, name);
        }

        return place.VariantOf(value);
    }

    /// <summary>Copies a value. If it is one of <see cref="JsonCollections"/>, a function writes its items.</summary>
    private static void CopyItems(Utf8JsonWriter to, JsonElement value, Place place, Action<JsonElement, Place> write)
    {
        if (place.Stored.Kind != ShapeKind.Collection || value.ValueKind == JsonValueKind.Null)
            Copy(to, value);
        else if (value.ValueKind == JsonValueKind.Object)
        {
            var comparer = value.EnumerateObject().Single();
            to.WriteStartObject();
            to.WritePropertyName(comparer.Name);
            CopyItems(to, comparer.Value, place, write);
            to.WriteEndObject();
        }
        else if (place.Stored.Type == Shape.Map)
            Each(value, (pair, _) => Each(pair, (item, at) => write(item, place.Item(at))));
        else
            Each(value, (item, _) => write(item, place.Item(0)));

        void Each(JsonElement array, Action<JsonElement, int> writeItem)
        {
            to.WriteStartArray();
            foreach (var (at, item) in array.EnumerateArray().Index())
                writeItem(item, at);
            to.WriteEndArray();
        }
    }

    public static void Copy(Utf8JsonWriter to, JsonElement value) => to.WriteRawValue(BytesOf(value), true);

    public static ReadOnlySpan<byte> BytesOf(JsonElement value) => JsonMarshal.GetRawUtf8Value(value);

    public static ReadOnlyMemory<byte> Write(Action<Utf8JsonWriter> write)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var to = new Utf8JsonWriter(bytes, Writing))
            write(to);
        return bytes.WrittenMemory;
    }
}
