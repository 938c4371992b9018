using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;
using static Raft.Specs.Pure.Tables.Fixtures.Programs.GeneratedRelease;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>One build of a generated release. Its handlers reach the properties through their JSON.</summary>
internal sealed class GeneratedMachine : RaftTableMachine
{
    /// <summary>The only failure that a handler means.</summary>
    public const string Refused = "that key does not fit";

    private readonly GeneratedRelease _release;
    private readonly RaftTable _rows;
    private readonly RaftTable<int, int> _even, _odd, _limits;

    public GeneratedMachine(
        GeneratedRelease release, Flaw flaw, bool lacksNotes = false, ILookup<string, string>? lines = null)
    {
        (_release, Flaw, var plan) = (release, flaw, release.Plan);
        _rows = (RaftTable)Call(nameof(Rows), [KeyTypeOf(plan), release.Row])!;
        _even = Table<int, int>(plan.HasSplitCounts ? "even" : "counts");
        _odd = plan.HasSplitCounts ? Table<int, int>("odd") : _even;
        _limits = Table<int, int>("limits");
        if (lacksNotes)
            Unrelated("notes");
        else
            Table<int, string>("notes");
        if (plan.HasSpareTable)
            Table<int, string>("spare");
        if (plan.Version - (plan.HasStep ? 1 : 0) is > 1 and var complete)
            Succeeds(complete);
        Array.ForEach(release.Unrelated, Unrelated);
        Array.ForEach([.. lines?[nameof(Revive)] ?? []], Revive);
        Array.ForEach([.. lines?[nameof(AcceptDefault)] ?? []], AcceptDefault);
        Array.ForEach(release.Drops, path => Drop(plan.Version, path));
        Array.ForEach(release.FirstDefaults, line => FirstDefault(line.Path, line.Value));
        if (plan.Edit == Edit.Drop && release.Drops is [])
            Drop(plan.Version, "nothing");      // the lines are not known yet
        DeclareMigration(plan);
        DeclareHandlers();
        if (plan.HasRelations)
        {
            Call(nameof(Relates), [KeyTypeOf(plan), release.Row]);
            Call(nameof(Defers), [KeyTypeOf(plan), release.Row, release.Defer, release.DeferToJob]);
        }
    }

    public Flaw Flaw { get; }

    /// <summary>The paths whose defaults it has accepted.</summary>
    public IEnumerable<string> Accepted => Engine.Schema.AcceptedDefaults;

    public GeneratedRelease Release => _release;

    public ReleasePlan Plan => _release.Plan;

    private TableAccess Access => _rows.Access;

    private string[] Discards => Flaw == Flaw.NamesNoDiscard ? [] : _release.Discards;

    private static Type KeyTypeOf(ReleasePlan plan) => KeyOf(plan, 0).GetType();

    private static object KeyOf(ReleasePlan plan, int key) => (plan.HasRelations, plan.HasTextKeys) switch
    {
        (false, false) => key,
        (false, true) => $"{key}",
        (true, false) => (key / 3, key % 3),
        (true, true) => ($"{key / 3}", key % 3),
    };

    private static int NumberOf(object key) => key is ITuple parts
        ? (3 * NumberOf(parts[0]!)) + NumberOf(parts[1]!)
        : Convert.ToInt32(key, CultureInfo.InvariantCulture);

    /// <summary>A row that comes twice shows twice.</summary>
    private static int[] KeysIn(TableScan scan) =>
        [.. scan.Positions().Select(one => NumberOf(scan.ItemAt<object, object>(one).Key)).Order()];

    private object KeyOf(int key) => KeyOf(Plan, key);

    private RaftTable<int, int> CountsOf(int key) => key % 2 == 0 ? _even : _odd;

    private void DeclareMigration(ReleasePlan plan)
    {
        var former = Flaw == Flaw.KeepsChangedIndex ? _release.FormerWithIndex : _release.Former;
        if (plan.HasBack)
            Call(nameof(Converts), [KeyTypeOf(plan), former, _release.Row]);
        else if (plan.MigratesRows)
            Call(nameof(Copies), [KeyTypeOf(plan.Previous!), former]);
        string[] sources = plan.HasSplitCounts ? ["counts"] : ["even", "odd"];
        foreach (var name in plan.Edit == Edit.SplitOrMerge ? sources : [])
            Migrate(plan.Version, Former<int, int>(name), [_even, _odd], (key, count) => CountsOf(key).Set(key, count));
    }

    private void DeclareHandlers()
    {
        On(_release.Save, (key, save) =>
        {
            if (key % 4 == 1)
                Get(key - 1);                   // as a handler does that checks a limit
            Set(key, save["Row"]!);
        });
        On(_release.Change, (key, edit) =>
        {
            var row = Get(key) ?? throw new CommandFailedException(Refused);
            ReleasePlan.Apply(edit["Patch"]!, row);
            Set(key, row);
        });
        On(_release.Bump, (key, bump) =>
        {
            CountsOf(key).Set(key, CountsOf(key).GetValueOrDefault(key) + 1);
            if (bump["Limit"] is { } limit)
                _limits.Set(key, (int)limit);
        });
        Call(nameof(Answers), [_release.Load, _release.Reply]);
        Command((Remove remove) => Access.Remove(KeyOf(remove.Key)));
        Command(_release.Copier.CreateDelegate<Func<Copy, bool>>(
            (Func<object, Func<object, string, object>, bool>)((copy, with) => Run((Copy)copy, with))));
        Query((CountOf of) =>
            new Counted(CountsOf(of.Key).GetValueOrDefault(of.Key), _limits.GetValueOrDefault(of.Key)));
        Query((Find find) =>
        {
            var row = Expression.Parameter(_release.Row);
            var property = Expression.Property(row, find.Property);
            return KeysIn(Access.Seek([Expression.Lambda(property, row)])
                .Narrow(new(BoundKind.At, ObjectOf(JsonNode.Parse(find.Json)!, property.Type), property.Type)));
        });
    }

    private void Relates<TKey, TRow>()
        where TKey : notnull
        where TRow : notnull
    {
        var (owners, visits) = (Table<int, bool>("owners"), Table<string, int>("visits"));
        Command((SetOwner set) =>
        {
            if (set.Exists)
                owners.Set(set.Key, true);
            return set.Exists || owners.Remove(set.Key);
        });
        Query((Look look) => KeysIn(Plan.Row.Searches[look.Search].Scan(Access, Plan.Row, look.Probe)));
        Job(
            (Sweep job) => new TableRange<int, RaftItem<TKey, TRow>>(
                Plan.Range?.Scan(Access, Plan.Row, job.Probe) ?? Access.Seek([]),
                (scan, position) => scan.ItemAt<TKey, TRow>(position)),
            (Sweep job, TKey key, TRow row) =>
            {
                var (visit, json) = ($"{job.Visits}{NumberOf(key)}", JsonOf(row, typeof(TRow)));
                visits.Set(visit, visits.GetValueOrDefault(visit) + 1);
                ReleasePlan.Retag(json);
                Set(NumberOf(key), json);
            });
    }

    private void Defers<TKey, TRow, TCommand, TJob>()
        where TKey : notnull
        where TRow : notnull
        where TCommand : IRaftCommand<bool>
        where TJob : IRaftJob
    {
        var hops = Table<string, int>("hops");
        Command((TCommand edit) => Pass(JsonOf(edit, typeof(TCommand))));
        Command((CancelTimers cancel) =>
        {
            cancel.Tokens.ToList().ForEach(token => CancelTimer($"{token}"));
            return true;
        });
        Job(
            (TJob _) => new TableRange<int, RaftItem<TKey, TRow>>(
                Access.Seek([]), (scan, position) => scan.ItemAt<TKey, TRow>(position)),
            (TJob job, TKey key, TRow _) =>
            {
                if (JsonOf(job, typeof(TJob)) is var edit && (int)edit["Key"]! == NumberOf(key))
                    Pass(edit);
            });

        bool Pass(JsonNode edit)
        {
            var (token, key, route) = ((int)edit["Token"]!, (int)edit["Key"]!, (int)edit["Route"]!);
            hops.Set($"{DeferredEdits.Mark}{token}", route);
            edit["Route"] = route / DeferredEdits.Ways;
            if (route % DeferredEdits.Ways == DeferredEdits.ByTimer)
                StartTimer($"{token}", TimeSpan.Zero, (TCommand)ObjectOf(edit, typeof(TCommand)));
            else if (route % DeferredEdits.Ways == DeferredEdits.ByJob)
                StartJob((TJob)ObjectOf(edit, typeof(TJob)));
            else if (Get(key) is { } row)
            {
                ReleasePlan.Apply(edit["Patch"]!, row);
                Set(key, row);
            }

            return true;
        }
    }

    private bool Run(Copy copy, Func<object, string, object> with)
    {
        var replaced = Access.Get(KeyOf(copy.To));
        var row = (copy.Replaces == (replaced is not null) ? Access.Get(KeyOf(copy.From)) : null)
            ?? throw new CommandFailedException(Refused);
        var title = replaced is null
            ? copy.Title
            : (string?)_release.Row.GetProperty(_release.Plan.Title.CodeName)!.GetValue(replaced);
        Access.Set(KeyOf(copy.To), title is null ? row : with(row, title));
        return true;
    }

    private JsonNode? Get(int key) => Access.Get(KeyOf(key)) is { } row ? JsonOf(row, _release.Row) : null;

    private void Set(int key, JsonNode row) => Access.Set(KeyOf(key), ObjectOf(row, _release.Row));

    private object ReplyFor(int key) => ObjectOf(
        _release.Plan.Reply.View(new JsonObject
        {
            ["Row"] = Get(key),
            ["Count"] = _release.Plan.RepliesWithCount ? CountsOf(key).GetValueOrDefault(key) : 0,
        })!,
        _release.Reply);

    private object Converted(object old, Type type) =>
        JsonOf(old, type) is var json && Flaw == Flaw.Throws && ReleasePlan.IsOdd(json)
            ? throw new FormatException("odd")
            : ObjectOf(_release.Plan.Convert(json), _release.Row);

    private void On(Type command, Action<int, JsonNode> handler) =>
        Call(nameof(Handles), [command, _release.Reply], handler);

    private object? Call(string name, Type[] types, params object[] arguments) => GetType()
        .GetMethod(name, BindingFlags.NonPublic | BindingFlags.Instance)!.MakeGenericMethod(types)
        .Invoke(this, BindingFlags.DoNotWrapExceptions, null, arguments, null);

    private RaftTable<TKey, TRow> Rows<TKey, TRow>()
        where TKey : notnull
        where TRow : notnull => Table<TKey, TRow>("rows");

    private void Converts<TKey, TOld, TRow>()
        where TKey : notnull
        where TOld : notnull
        where TRow : notnull => Migrate(
            _release.Plan.Version, (RaftTable<TKey, TRow>)_rows, (TOld old) => (TRow)Converted(old, typeof(TOld)),
            row => (TOld)ObjectOf(_release.Plan.Back(JsonOf(row, typeof(TRow))), typeof(TOld)), Discards);

    private void Copies<TKey, TOld>()
        where TKey : notnull
        where TOld : notnull => Migrate(
            _release.Plan.Version, Former<TKey, TOld>("rows"), [_rows],
            (key, old) => Access.Set(KeyOf(NumberOf(key)), Converted(old, typeof(TOld))), Discards);

    private void Handles<TCommand, TReply>(Action<int, JsonNode> handler)
        where TCommand : IRaftCommand<TReply> => Command((TCommand command) =>
        {
            var json = JsonOf(command, typeof(TCommand));
            handler((int)json["Key"]!, json);
            return (TReply)ReplyFor((int)json["Key"]!);
        });

    private void Answers<TQuery, TReply>()
        where TQuery : IRaftQuery<TReply> =>
        Query((TQuery query) => (TReply)ReplyFor((int)JsonOf(query, typeof(TQuery))["Key"]!));

    [RaftType("remove")]
    public sealed record Remove(int Key) : IRaftCommand<bool>;

    [RaftType("copy")]
    public sealed record Copy(int From, int To, string? Title, bool Replaces = false) : IRaftCommand<bool>;

    [RaftType("count")]
    public sealed record CountOf(int Key) : IRaftQuery<Counted>;

    public sealed record Counted(int Count, int Limit);

    [RaftType("find")]
    public sealed record Find(string Property, string Json) : IRaftQuery<int[]>;

    [RaftType("look")]
    public sealed record Look(int Search, int Probe) : IRaftQuery<int[]>;

    [RaftType("set-owner")]
    public sealed record SetOwner(int Key, bool Exists) : IRaftCommand<bool>;

    [RaftType("cancel-timers")]
    public sealed record CancelTimers(RaftList<int> Tokens) : IRaftCommand<bool>;

    /// <summary>The job. Its token tells it from the others.</summary>
    [RaftType(Name)]
    public sealed record Sweep(int Token, int Probe) : IRaftJob
    {
        public const string Name = "sweep";

        /// <summary>The beginning of its keys in the table of visits.</summary>
        internal string Visits => $"visit-{Token}-";
    }
}
