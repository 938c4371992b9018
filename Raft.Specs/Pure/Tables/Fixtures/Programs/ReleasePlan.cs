using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>The edits of table-changes.md. Those from <see cref="Drop"/> on need an activation.</summary>
internal enum Edit
{
    Handler,
    Default,
    Reply,
    NewOnceCommand,
    AddTable,
    AddIndex,
    AddMember,
    AddSubclass,
    AddProperty,
    AddArgument,
    Renumber,
    RenameProperty,
    RenameMember,
    Unrelated,
    Widen,
    Drop,
    ChangeUnit,
    ToUtc,
    Compute,
    Discard,
    Normalize,
    ChangeKey,
    SplitOrMerge,
}

/// <summary>What is wrong with the first build of a migration.</summary>
internal enum Flaw
{
    None,
    Throws,
    NamesNoDiscard,
    KeepsChangedIndex,
}

/// <summary>
/// One release of a generated program. It has a table of rows, and one or two with a count for each key.
/// </summary>
/// <param name="Row">The record of the rows.</param>
/// <param name="Edit">How it differs from the release before.</param>
internal sealed record ReleasePlan(Part Row, Edit Edit)
{
    private const string Alias = "Alias";

    public ReleasePlan? Previous { get; init; }

    /// <summary>The property of the previous release that the edit concerns, or null.</summary>
    public Part? Subject { get; init; }

    public Flaw Flaw { get; init; }

    /// <summary>Grows when the row changes so much that the commands which contain it need new names.</summary>
    public int Generation { get; init; } = 1;

    public int OnceGeneration { get; init; } = 1;

    public int Version { get; init; } = 1;

    public bool HasTextKeys { get; init; }

    public bool HasSplitCounts { get; init; }

    public bool RepliesWithCount { get; init; }

    /// <summary>Whether the command that counts also has a limit, which it stores as a row of its own.</summary>
    public bool HasLimit { get; init; }

    public bool HasSpareTable { get; init; }

    /// <summary>Whether the program also has searches, owners, jobs, timers, and keys with two parts.</summary>
    public bool HasRelations { get; init; }

    /// <summary>The search through which the job goes, or null for all rows.</summary>
    public Search? Range { get; init; }

    /// <summary>The properties that this release or an earlier one has given up on purpose.</summary>
    public ImmutableHashSet<string> Forgone { get; init; } = [];

    public bool HasStep => Edit >= Edit.Drop;

    public bool MigratesRows => Edit is > Edit.Drop and < Edit.SplitOrMerge;

    public bool HasBack => MigratesRows && Edit != Edit.ChangeKey;

    /// <summary>The record with which callers edit a row.</summary>
    public Part Patch => new("Patch", PartKind.Record,
    [
        .. from part in Row.Parts
           where part.InPatch is not null
           let suffix = part.HasAlias ? Alias : ""
           select part with
           {
               Name = part.Name + suffix, CodeName = part.CodeName + suffix, Default = part.InPatch, IsIndexed = false,
           },
    ]);

    /// <summary>The text that all rows have.</summary>
    public Part Title => Row.Parts.First(part => part is { Kind: PartKind.Text, Default: null });

    public Part Reply => new("Reply", PartKind.Record,
        [Row, .. RepliesWithCount ? [new Part("Count", PartKind.Int) { Default = "0" }] : Array.Empty<Part>()]);

    /// <summary>Edits a row. A null means "leave it as it is", except under an alias.</summary>
    public static void Apply(JsonNode patch, JsonNode row)
    {
        foreach (var (name, value) in patch.AsObject())
        {
            if (value is not null || NameInRow(name) != name)
                row[NameInRow(name)] = value?.DeepClone();
        }
    }

    /// <summary>The name in the row of a property of the <see cref="Patch"/>.</summary>
    public static string NameInRow(string name) =>
        name.EndsWith(Alias, StringComparison.Ordinal) ? name[..^Alias.Length] : name;

    /// <summary>What the job does with a row. That can move it within its range, or out of it.</summary>
    public static void Retag(JsonNode row)
    {
        var tags = row["Tags"]!.AsArray();
        if (tags.Count > 1)
            tags.RemoveAt(0);
        else
            tags.Add((JsonNode)"c");
    }

    /// <summary>The name that a converted property gets.</summary>
    public static string NewNameOf(Part old) => $"{old.Name}New";

    /// <summary>Whether the flawed function throws for a row.</summary>
    public static bool IsOdd(JsonNode row) => (int)row["Code"]! % 5 == 0;

    /// <summary>The migration. For a caller of the previous release, the row can keep its old properties too.</summary>
    public JsonObject Convert(JsonNode old, bool keepsOld = false) => Map(old, record =>
    {
        var (name, value) = (Subject!.Name, Subject.View(record.TryGetPropertyValue(Subject.Name, out var stored)
            ? stored
            : JsonNode.Parse(Subject.FirstDefault ?? "null")));
        if (Edit is Edit.Compute or Edit.Normalize)
            record[name] = Edit == Edit.Compute ? value ?? 42 : ((string)value!).ToLowerInvariant();
        else if (!keepsOld)
            record.Remove(name);
        if (Edit == Edit.ChangeUnit)
            record[NewNameOf(Subject)] = (int)value! / 100m;
        else if (Edit == Edit.ToUtc)
            record[NewNameOf(Subject)] = DateTimeOffset.Parse((string)value!, CultureInfo.InvariantCulture).UtcDateTime
                .ToString("s", CultureInfo.InvariantCulture) + "Z";
    });

    public JsonObject Back(JsonNode row) => Map(row, record =>
    {
        record.Remove(NewNameOf(Subject!), out var value);
        if (Edit is not (Edit.Compute or Edit.Normalize))
            record[Subject!.Name] = Edit switch
            {
                Edit.ChangeUnit => (int)((decimal)value! * 100),
                Edit.ToUtc => ((string)value!).Replace("Z", "+00:00", StringComparison.Ordinal),
                _ => JsonNode.Parse(Subject.Default!),
            };
    });

    /// <summary>Whether the migration loses a value of a row that is neither null nor a default.</summary>
    public bool Loses(JsonNode row) => Subject is not null && Edit != Edit.Compute
        && Previous!.Row.View(row) is var old && !JsonNode.DeepEquals(old, Back(Convert(old!)));

    /// <summary>Changes each record of a row that has the subject.</summary>
    private JsonObject Map(JsonNode row, Action<JsonObject> change)
    {
        var copy = JsonNode.Parse(row.ToJsonString())!.AsObject();
        Visit(copy, Previous!.Row);
        return JsonNode.Parse(copy.ToJsonString())!.AsObject();

        void Visit(JsonNode? value, Part plan)
        {
            if (value is JsonArray items)
                items.ToList().ForEach(item => Visit(item, plan));
            else if (value is JsonObject record)
            {
                var own = plan.Kind == PartKind.Family
                    ? plan.Parts.First(part => part.Name == (string?)record["$type"])
                    : plan;
                own.Parts.Where(part => !part.IsScalar).ToList().ForEach(part => Visit(record[part.Name], part));
                if (own.Parts.Any(part => part.Name == Subject?.Name))
                    change(record);
            }
        }
    }
}
