using System.Text;

namespace Raft.Specs.InProcess.Typed.Values.Storable;

/// <summary>Writes the source of a random type, with the attributes and shapes that a user could give it.</summary>
internal sealed class RandomTypes(Random random)
{
    /// <summary>What the source of all types needs. <c>Rounded</c> has a converter that loses digits.</summary>
    public const string Preamble = """
        using System;
        using System.Collections.Immutable;
        using System.Text.Json;
        using System.Text.Json.Serialization;
        using Raft.Actors.Machines;
        using static System.Text.Json.Serialization.JsonNumberHandling;

        public enum Size { Small, [JsonStringEnumMemberName("XL")] Large }
        [JsonConverter(typeof(AsExact))] public readonly record struct Exact(decimal Amount);
        [JsonConverter(typeof(AsRounded))] public sealed record Rounded(decimal Amount);

        public sealed class AsExact : JsonConverter<Exact>
        {
            public override Exact Read(ref Utf8JsonReader r, Type t, JsonSerializerOptions o) => new(r.GetDecimal());
            public override void Write(Utf8JsonWriter w, Exact v, JsonSerializerOptions o) =>
                w.WriteNumberValue(v.Amount);
        }

        public sealed class AsRounded : JsonConverter<Rounded>
        {
            public override Rounded Read(ref Utf8JsonReader r, Type t, JsonSerializerOptions o) => new(r.GetDecimal());
            public override void Write(Utf8JsonWriter w, Rounded v, JsonSerializerOptions o) =>
                w.WriteNumberValue(Math.Round(v.Amount));
        }

        """;

    private readonly StringBuilder _source = new();
    private int _names;

    /// <summary>Returns a namespace whose record <c>Root</c> contains the type.</summary>
    public string Next(string name)
    {
        var root = $"public sealed record Root({Any(3)} One, RaftList<{Record(2, "sealed record")}> Many);";
        return $"namespace {name}\n{{\n{_source}{root}\n}}\n";
    }

    private string Any(int depth) => random.Next(depth == 0 ? 2 : 10) switch
    {
        0 => Pick("string", "string", "string", "Size", "Size", "RaftBytes", "RaftSet<int>", "Rounded"),
        1 => Number() + Pick("", "", "?"),
        2 => $"{Pick("RaftList", "ImmutableList", "ImmutableArray", "ImmutableQueue")}<{Any(depth - 1)}>",
        3 => $"RaftMap<{Pick("string", "int", "(int, Size)")}, {Any(depth - 1)}>",
        4 => $"({Any(depth - 1)}, int){Pick("", "?")}",
        5 => Record(depth - 1, "readonly record struct") + Pick("", "?"),
        6 => Record(depth - 1, Pick("sealed record", "record")),
        7 => Pick("Exact", "Exact?", "Size?", "Guid", "DateTime"),
        8 => Chain(),
        _ => Hierarchy(depth - 1),
    };

    private string Number() => Pick("int", "long", "double", "decimal");

    private string Record(int depth, string kind)
    {
        var (name, attribute) = (Name(), Sometimes(
            $"[{NumberHandling()}]", "[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]",
            "[JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]"));
        var parameters = Several(() => Member(depth, "property: "));
        if (random.Next(3) == 0)
            parameters.Add("[Since(2)] int Later = 7");
        var properties = Several(() => $"{Member(depth, "", "public ")} {{ get; init; }} ");
        return Declare(name, $"{attribute} public {kind} {name}({string.Join(", ", parameters)}) "
            + $"{{ {string.Concat(properties)}{Sometimes("public int Computed => 1;")} }}");
    }

    private string Member(int depth, string target, string access = "")
    {
        var (type, attribute) = random.Next(8) switch
        {
            0 => (Pick(Number(), $"ImmutableList<{Number()}>"), NumberHandling()),
            1 => (Pick("Size", "Size?"), "JsonConverter(typeof(JsonStringEnumConverter))"),
            2 when random.Next(10) == 0 => (Any(depth), Pick("JsonIgnore", "JsonExtensionData")),
            _ => (Any(depth), Sometimes(
                $"JsonPropertyName(\"x{Name()}\")", $"JsonPropertyOrder({random.Next(-2, 3)})", "JsonRequired",
                "JsonInclude", "JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)")),
        };
        return $"{(attribute.Length > 0 ? $"[{target}{attribute}] " : "")}{access}{type} {Name()}";
    }

    private string NumberHandling() => "JsonNumberHandling("
        + Pick("Strict", "WriteAsString", "AllowReadingFromString", "WriteAsString | AllowReadingFromString") + ")";

    private string Hierarchy(int depth)
    {
        var (name, kind, shared) = (Name(), Pick("abstract record", "record", "interface"), Any(0));
        string[] subclasses = [Name(), Name()];
        var listed = random.Next(2) == 0 ? "" : string.Concat(subclasses.Take(random.Next(1, 3)).Select(
            one => $"[JsonDerivedType(typeof({one}){Pick("", $", \"d{one}\"", $", {++_names}")})] "));
        foreach (var one in subclasses)
        {
            var own = kind == "interface" ? "" : Sometimes(
                $"public override {shared} Shared => default;", $"public new {shared} Shared => default;",
                $"public override {shared} Shared {{ get; init; }}");
            Declare(one, $"[RaftType(\"{one}\")] public sealed record {one}({Member(depth, "property: ")}) : {name} "
                + $"{{ {own} }}");
        }

        var body = kind == "interface" ? "" : $"public virtual {shared} Shared {{ get; init; }}";
        var polymorphic = Sometimes("[JsonPolymorphic(TypeDiscriminatorPropertyName = \"kind\")]");
        return Declare(name, $"{listed}{polymorphic} public {kind} {name} {{ {body} }}");
    }

    /// <summary>A type whose values can be as deep as the limit.</summary>
    private string Chain()
    {
        var name = $"Chain{Name()}";
        var link = Pick($"RaftMap<string, {name}>", $"RaftList<{name}>", $"ImmutableList<{name}>");
        return Declare(name, $"public sealed record {name}({link} Links);");
    }

    private string Declare(string name, string declaration)
    {
        _source.AppendLine(declaration);
        return name;
    }

    private string Name() => $"N{++_names}";

    private string Pick(params string[] choices) => choices[random.Next(choices.Length)];

    private string Sometimes(params string[] choices) => random.Next(3) == 0 ? Pick(choices) : "";

    private List<string> Several(Func<string> one) => [.. Enumerable.Range(0, random.Next(3)).Select(_ => one())];
}
