using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds the changes of a machine's types that reading would not notice: an edited default of a <c>[Since]</c> member,
/// and a new member that has no constant default. It goes by stored names, so classes may be renamed.
/// </summary>
internal sealed class ShapeChanges : ITypeChanges
{
    private const int MostNamed = 5, LongestValue = 40;

    private readonly MachineVersions _versions;
    private readonly DefaultSearch _search;
    private readonly List<string> _edits = [], _additions = [];

    private ShapeChanges(MachineVersions versions, List<Shape> own) => (_versions, _search) = (versions, new(own));

    public string? Edits => Some(_edits, "; ");

    public string? Additions => Some(_additions, ", ");

    /// <inheritdoc cref="IDescribedTypes.ChangesSince"/>
    public static ShapeChanges? Since(byte[] description, MachineVersions versions)
    {
        if (MachineShapes.Read(description) is not { } stored || MachineShapes.Of(versions) is not { } own)
            return null;
        var changes = new ShapeChanges(versions, own);
        foreach (var shape in own)
            changes.Compare(stored.Find(old => old.Name == shape.Name && old.Since == shape.Since), shape);
        return (changes.Edits ?? changes.Additions) is null ? null : changes;
    }

    public Func<bool> Capture(IEnumerable<ReadOnlyMemory<byte>> payloads)
    {
        var (state, work) = _versions.Current.Core.Last;
        var messages = payloads.Select(payload => MachineEntry.Read(ConvertedEntry.Read(payload).Payload).Command)
            .Concat(work.Timers.Concat(work.UtcTimers).Select(timer => timer.Command))
            .Concat(work.Effects.Select(effect => effect.Effect));
        var readers = _versions.All.Select(one => one.Core.Handlers)
            .SelectMany(all => all.All.Where(one => one.Kind != MessageKind.Query), (all, one) => (all.Bytes, one))
            .ToLookup(reader => reader.one.Name, reader => (reader.Bytes, reader.one.Type));
        return () => _search.FindsIn(state, default)
            || messages.Any(message => readers[TypedBytes.NameIn(message) ?? ""]
                .Any(reader => _search.FindsIn(reader.Bytes.ReadStored(message, reader.Type).Value, message.Span)));
    }

    private static string? Some(List<string> found, string separator) => found.Count == 0 ? null
        : string.Join(separator, found.Distinct().Take(MostNamed))
            + (found.Distinct().Count() > MostNamed ? $"{separator}and more" : "");

    private static string Short(string? json) =>
        json is { Length: > LongestValue } ? $"{json[..LongestValue]}…" : json ?? "none";

    private static bool IsEdited(Shape before, Shape own) => before.Default != own.Default
        && (before.Default is null || own.Default is null
            || !AreSame(Parse(before.Default), Parse(own.Default), [.. AddedIn(before, own), .. AddedIn(own, before)]));

    /// <summary>A converter can write one value in many ways, for example with a nonce or in a hash's order.</summary>
    private static bool HasStableJson(Shape own) => own.Flatten().All(part => part.Kind != ShapeKind.Opaque);

    private static IEnumerable<string> AddedIn(Shape? old, Shape own) => old is null ? [own.Name]
        : own.Parts.SelectMany((part, at) => AddedIn(
            own.Kind == ShapeKind.Collection ? old.Parts.ElementAtOrDefault(at) : old.Find(part.Name, part.IsChoice),
            part));

    private static JsonElement Parse(string json)
    {
        try
        {
            return JsonElement.Parse(json);
        }
        catch (JsonException)
        {
            return default;
        }
    }

    /// <summary>Ignores the order of properties, and those that only one of the releases has.</summary>
    private static bool AreSame(JsonElement old, JsonElement own, HashSet<string> added) =>
        old.ValueKind == own.ValueKind && own.ValueKind switch
        {
            JsonValueKind.Undefined => false,
            JsonValueKind.Array => old.GetArrayLength() == own.GetArrayLength()
                && old.EnumerateArray().Zip(own.EnumerateArray()).All(two => AreSame(two.First, two.Second, added)),
            JsonValueKind.Object => old.EnumerateObject()
                    .All(part => own.TryGetProperty(part.Name, out _) || added.Contains(part.Name))
                && own.EnumerateObject().All(part => old.TryGetProperty(part.Name, out var earlier)
                    ? AreSame(earlier, part.Value, added)
                    : added.Contains(part.Name)),
            _ => old.GetRawText() == own.GetRawText(),
        };

    private void Compare(Shape? old, Shape own)
    {
        if (old?.Kind != own.Kind)
            return;
        foreach (var (at, part) in own.Parts.Index())
        {
            var isItem = own.Kind == ShapeKind.Collection;
            var before = isItem ? old.Parts.ElementAtOrDefault(at) : old.Find(part.Name, part.IsChoice);
            if (!isItem && !part.IsChoice && (before is null || (before.Since > 1 && IsEdited(before, part))))
                Add(own.Source!, before, part);
            Compare(before, part);
        }
    }

    private void Add(Type owner, Shape? before, Shape part)
    {
        var contract = _versions.Current.Core.Handlers.Bytes.Format!.ContractOf(owner);
        var member = contract.Properties.First(one => one.Name == part.Name);
        var name = $"{TypeNames.Show(owner)}.{part.CodeName}";
        // For a member that is computed from others, old data would get the result for zeros.
        if (before is null && part.Default is not null
            && (DerivedDefaults.IsParameter(contract, member) || DerivedDefaults.SourceOf(contract, member) is null))
        {
            _additions.Add(name);
            return;
        }

        var isCertain = before is null || (HasStableJson(before) && HasStableJson(part));
        _edits.Add(before is null
            ? $"{name} is new, and has no constant default for older data"
            : $"the default of {name} was {Short(before.Default)}, and is now {Short(part.Default)}"
                + (isCertain ? "" : " (a converter writes it, so the stored values are not checked)"));
        if (isCertain && part.Default is not null)
            _search.Add(owner, part, member.Get!, member.Get!(contract.CreateObject!()));
    }
}
