using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

internal enum PartKind
{
    Int,
    Long,
    NullableInt,
    Text,
    Money,
    Time,
    Utc,

    /// <summary>A list of texts.</summary>
    Tags,

    /// <summary>A text with several words.</summary>
    Sentence,

    /// <summary>Null, or what may be a key of the owners.</summary>
    Owner,

    /// <summary>An enum, whose parts are its members.</summary>
    Stage,
    Record,

    /// <summary>A list of records with these parts.</summary>
    List,

    /// <summary>An abstract record, whose parts are its subclasses.</summary>
    Family,
}

/// <summary>The plan of a record or of one of its properties. No stored name occurs twice in a program.</summary>
internal sealed record Part(string Name, PartKind Kind, params ImmutableArray<Part> Parts)
{
    private const string Discriminator = "$type";

    private static readonly string[] Texts = ["a", "b", "c", "d", "A", "B"];
    private static readonly string[] Sentences = ["", "a", "b A", "A c", "cd a a ca", "B  \u00E9", "E\u0301"];

    public string CodeName { get; init; } = Name;

    /// <summary>The JSON of its default in the code, or null if it is required.</summary>
    public string? Default { get; init; }

    /// <summary>The default with which it was added.</summary>
    public string? FirstDefault { get => field ?? Default; init; }

    /// <summary>Its default in the command that edits a row, or null if that lacks it.</summary>
    public string? InPatch { get; init; }

    /// <summary>Whether that command has it under another name, and its handler stores even a null.</summary>
    public bool HasAlias { get; init; }

    public bool IsIndexed { get; init; }

    public bool IsUnique { get; init; }

    /// <summary>For the record of the rows: its further indexes, and its reference.</summary>
    public ImmutableArray<Search> Searches { get; init; } = [];

    /// <summary>Whether a record has an <c>Equals</c> that ignores all its properties.</summary>
    public bool HasOwnEquals { get; init; }

    public bool IsScalar => Kind < PartKind.Stage;

    public IEnumerable<Part> All => Parts.SelectMany(part => part.All).Prepend(this);

    /// <summary>Replaces or removes the part with a name, at any depth.</summary>
    public Part With(string name, Func<Part, Part?> change) => Name == name
        ? change(this)!
        : this with { Parts = [.. Parts.Select(part => part.With(name, change)).Where(part => part is not null)] };

    /// <summary>A value. Callers often leave a default.</summary>
    public JsonNode? Draw(Random random) => Default is not null && random.Next(2) == 0 ? JsonNode.Parse(Default)
        : Kind switch
        {
            PartKind.Long when random.Next(8) == 0 => 5_000_000_000,
            PartKind.NullableInt when random.Next(4) == 0 => null,
            PartKind.Text => Texts[random.Next(Texts.Length)],
            PartKind.Tags => new JsonArray([.. random.GetItems(Texts, random.Next(4)).Select(tag => (JsonNode)tag)]),
            PartKind.Sentence => Sentences[random.Next(Sentences.Length)],
            PartKind.Owner => random.Next(2) == 0 ? null : (JsonNode)random.Next(RelationCallers.Owners),
            PartKind.Money => random.Next(20) / (random.Next(8) == 0 ? 1000m : 100m),
            PartKind.Time => $"2027-07-0{random.Next(1, 4)}T10:00:00+0{random.Next(3)}:00",
            PartKind.Utc => $"2027-07-0{random.Next(1, 4)}T10:00:00Z",
            PartKind.Stage => Parts[random.Next(Parts.Length)].Name,
            PartKind.Record => DrawRecord(random),
            PartKind.List => new JsonArray([.. Enumerable.Range(0, random.Next(3)).Select(_ => DrawRecord(random))]),
            PartKind.Family => Parts[random.Next(Parts.Length)].DrawRecord(random, isNamed: true),
            _ => random.Next(20),
        };

    /// <summary>What a release with this plan must see of a value. What that lacks has its first default.</summary>
    /// <param name="value">The value.</param>
    /// <param name="isBlind">Whether the release only replaces it, so that it may be of an unknown subclass.</param>
    public JsonNode? View(JsonNode? value, bool isBlind = false) => (Kind, value) switch
    {
        (PartKind.Family, JsonObject one) =>
            Parts.FirstOrDefault(part => part.Name == (string?)one[Discriminator])?.View(one, isBlind)
            ?? (isBlind ? one.DeepClone() : throw new KeyNotFoundException($"{Name} lacks the subclass of {one}")),
        (PartKind.List, JsonArray items) => new JsonArray([.. items.Select(item => View(item, isBlind))]),
        (_, JsonObject one) => new JsonObject(one.Where(pair => pair.Key == Discriminator)
            .Select(pair => KeyValuePair.Create(pair.Key, pair.Value?.DeepClone()))
            .Concat(Parts.Select(part => KeyValuePair.Create(part.Name, part.View(part.ValueIn(one), isBlind))))),
        _ => value?.DeepClone(),
    };

    private JsonNode? ValueIn(JsonObject record) => record.TryGetPropertyValue(Name, out var value)
        ? value
        : JsonNode.Parse(FirstDefault ?? throw new KeyNotFoundException($"{record.ToJsonString()} lacks {Name}"));

    private JsonObject DrawRecord(Random random, bool isNamed = false)
    {
        var record = isNamed ? new JsonObject { [Discriminator] = Name } : [];
        foreach (var part in Parts)
            record[part.Name] = part.Draw(random);
        return record;
    }
}
