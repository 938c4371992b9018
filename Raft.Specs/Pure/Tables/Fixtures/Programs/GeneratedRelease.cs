using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>The types of a planned release, and the lines that its programmer has to write.</summary>
internal sealed class GeneratedRelease
{
    public static readonly TypedBytes Bytes = TypedBytes.ForStorable(null, refusesRenames: true);

    private readonly Shape _root;

    public GeneratedRelease(ReleasePlan plan, GeneratedRelease? previous)
    {
        var (types, key) = (new EmittedTypes(), new Part("Key", PartKind.Int));
        (Plan, Number, Row) = (plan, previous?.Number + 1 ?? 0, types.Of(plan.Row));
        var known = new Dictionary<string, Type> { ["Row"] = Row };
        Reply = types.Record(plan.Reply, known: known);
        var command = typeof(IRaftCommand<>).MakeGenericType(Reply);
        Save = types.Record(new("", PartKind.Record, key, plan.Row), $"save-{plan.Generation}", command, known);
        Change = types.Record(new("", PartKind.Record, key, plan.Patch), $"edit-{plan.Generation}", command);
        var deferred =
            new Part("", PartKind.Record, new("Token", PartKind.Int), key, new("Route", PartKind.Int), plan.Patch);
        Defer = types.Record(deferred, $"defer-{plan.Generation}", typeof(IRaftCommand<bool>));
        DeferToJob = types.Record(deferred, $"defer-to-job-{plan.Generation}", typeof(IRaftJob));
        Part[] limit = plan.HasLimit ? [new("Limit", PartKind.Int) { Default = "0" }] : [];
        Bump = types.Record(
            new("", PartKind.Record, [new("Id", PartKind.Text), key, .. limit]), $"bump-{plan.OnceGeneration}", command,
            once: EmittedTypes.Mark<RaftOnceAttribute>([], ("Continues", plan.OnceGeneration > 1 ? "bump-1" : null)));
        Load = types.Record(new("", PartKind.Record, key), "load", typeof(IRaftQuery<>).MakeGenericType(Reply));
        Copier = types.HandlerWith(Row, plan.Title);
        FormerWithIndex = previous?.Row!;
        Former = plan is { Edit: Edit.Normalize, Subject.IsIndexed: true }
            ? types.Of(plan.Previous!.Row.With(plan.Subject.Name, part => part with { IsIndexed = false }))
            : FormerWithIndex;

        using var bare = new GeneratedMachine(this, Flaw.None);
        _root = bare.Engine.Schema.Root;
        var lacking = PathsOf(previous?._root).Except(PathsOf(bare.Engine.Schema.At(0).Root)).ToList();
        lacking.RemoveAll(path => lacking.Exists(above => TableCatalog.IsBelow(path, above)));
        var unrelated = (previous?.Unrelated ?? []).Concat(lacking).ToList();
        Drops = plan.Edit == Edit.Drop
            ? [.. lacking]
            : [.. unrelated.Where(path => plan.MigratesRows && IsOfRows(path))];
        Unrelated = [.. unrelated.Except(Drops)];
        Discards = [.. PathsOf(previous?._root).Where(path => IsOfRows(path) && Names(path, plan.Subject))];
        FirstDefaults =
        [
            .. from part in plan.Row.All.Concat(plan.MigratesRows ? plan.Previous!.Row.All : [])
                .DistinctBy(one => one.Name)
               where part.Default != part.FirstDefault
               from path in bare.Engine.Schema.Stages.SelectMany(stage => PathsOf(stage.Root)).Distinct()
               where Names(path, part) && !path.Contains(".Patch.", StringComparison.Ordinal)
               select (path, (int)JsonNode.Parse(part.FirstDefault!)!),
        ];

        static bool IsOfRows(string path) => TableCatalog.IsBelow(path, "rows");

        static bool Names(string path, Part? part) => path.EndsWith($".{part?.Name}", StringComparison.Ordinal);
    }

    public ReleasePlan Plan { get; }

    public int Number { get; }

    public Type Row { get; }

    /// <summary>The old record of its migration.</summary>
    public Type Former { get; }

    public Type FormerWithIndex { get; }

    public Type Reply { get; }

    public Type Save { get; }

    public Type Change { get; }

    /// <summary>The command and the job of <see cref="DeferredEdits"/>.</summary>
    public Type Defer { get; }

    public Type DeferToJob { get; }

    public Type Bump { get; }

    public Type Load { get; }

    public MethodInfo Copier { get; }

    public string[] Unrelated { get; } = [];

    public string[] Drops { get; } = [];

    public string[] Discards { get; } = [];

    public (string Path, int Value)[] FirstDefaults { get; } = [];

    public static JsonNode JsonOf(object value, Type type) =>
        JsonNode.Parse(Bytes.Format!.WriteValue(value, type, refusesNull: false))!;

    public static object ObjectOf(JsonNode json, Type type) =>
        Bytes.Format!.Read("", Encoding.UTF8.GetBytes(json.ToJsonString()), type) is var read && read.Value is not null
            ? read.Value
            : throw new FormatException($"{json.ToJsonString()} cannot be read: {read.Problem}");

    private static IEnumerable<string> PathsOf(Shape? root) =>
        root?.WithPaths().Select(one => one.Path).Where(path => !TableSchema.IsOfQuery(path)) ?? [];
}
