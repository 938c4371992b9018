using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Node;

/// <summary>The properties that releases add.</summary>
[Flags]
internal enum Added
{
    None = 0,

    /// <summary>In rows and in their edits, with the same default; and a <c>Vat</c> in the items of a list.</summary>
    Rate = 1,

    /// <summary>Null by default in rows, but false in their edits; and a new command.</summary>
    Mail = 2,

    /// <summary>Like <see cref="Rate"/>, from another branch.</summary>
    Nick = 4,
}

/// <summary>All that any release knows of a row, with the first defaults.</summary>
internal sealed record Person(int Name, int Code = 0, int Rate = 19, int Vat = 7, bool? Mail = null, int Nick = 0);

/// <summary>
/// Four releases of a service: three that follow each other, and one from another branch. A caller can edit a row with
/// a command that has its own properties, at once or by a timer; load a row; or save a whole one.
/// </summary>
internal static class PeopleReleases
{
    public static readonly Added[] All = [Added.None, Added.Rate, Added.Rate | Added.Mail, Added.Nick];

    private static readonly (Added By, string[] Paths)[] Additions =
    [
        (Added.Rate, [.. PathsOf("Rate"), "people.Lines.Vat", "command:save.Row.Lines.Vat"]),
        (Added.Mail, [.. PathsOf("Mail"), "command:clear"]),
        (Added.Nick, PathsOf("Nick")),
    ];

    public delegate void Ran(CommandContext context, int id);

    private interface IRequest : IAnyRaftCommand
    {
        int Id { get; }

        int Key { get; }
    }

    /// <param name="release">The release.</param>
    /// <param name="ran">Gets the context and the id of each command whose handler runs.</param>
    /// <param name="plan">Returns the edit of this release that a timer is to send for a key.</param>
    public static RaftTableMachine Create(Added release, Ran ran, Func<int, object> plan) => release switch
    {
        Added.None => new Machine<Row0, Edit0>(release, ran, plan, (row, edit) => (row ?? Row0Of(new(0))) with
        {
            Name = edit.Name,
        }),
        Added.Rate => new Machine<Row1, Edit1>(release, ran, plan, (row, edit) => (row ?? Row1Of(new(0))) with
        {
            Name = edit.Name,
            Rate = edit.Rate,
        }),
        Added.Nick => new Machine<Row3, Edit3>(release, ran, plan, (row, edit) => (row ?? Row3Of(new(0))) with
        {
            Name = edit.Name,
            Nick = edit.Nick,
        }),
        _ => new Machine<Row2, Edit2>(release, ran, plan, (row, edit) => (row ?? Row2Of(new(0))) with
        {
            Name = edit.Name,
            Rate = edit.Rate,
            Mail = edit.Mail,
        }),
    };

    public static object Edit(Added sender, int id, int key, Person values) => sender switch
    {
        Added.None => new Edit0(id, key, values.Name),
        Added.Rate => new Edit1(id, key, values.Name, values.Rate),
        Added.Nick => new Edit3(id, key, values.Name, values.Nick),
        _ => new Edit2(id, key, values.Name, values.Rate, values.Mail ?? false),
    };

    public static object Save(Added sender, int id, int key, Person values) => sender switch
    {
        Added.None => new SaveRow<Row0>(id, key, Row0Of(values)),
        Added.Rate => new SaveRow<Row1>(id, key, Row1Of(values)),
        Added.Nick => new SaveRow<Row3>(id, key, Row3Of(values)),
        _ => new SaveRow<Row2>(id, key, Row2Of(values)),
    };

    public static object Remove(Added sender, int id, int key) =>
        sender.HasFlag(Added.Mail) ? new Clear(id, key) : new Forget(id, key);

    public static object Load(int key) => new LoadRow<Row0>(key);

    /// <summary>The row that a caller must get from a reply, unless it refuses that.</summary>
    public static object RowOf(Added caller, Person values) => caller switch
    {
        Added.None => Row0Of(values),
        Added.Rate => Row1Of(values),
        Added.Nick => Row3Of(values),
        _ => Row2Of(values),
    };

    private static string[] PathsOf(string name) =>
        [$"people.{name}", $"command:edit.{name}", $"command:save.Row.{name}"];

    private static Row0 Row0Of(Person one) => new(one.Name, [new(one.Code)]);

    private static Row1 Row1Of(Person one) => new(one.Name, [new(one.Code, one.Vat)], one.Rate);

    private static Row2 Row2Of(Person one) => new(one.Name, [new(one.Code, one.Vat)], one.Rate, one.Mail);

    private static Row3 Row3Of(Person one) => new(one.Name, [new(one.Code)], one.Nick);

    [RaftType("later")]
    public sealed record Later(int Key) : IRaftCommand;

    private sealed record Line(int Code);

    private sealed record TaxedLine(int Code, int Vat = 7);

    private sealed record Row0(int Name, RaftList<Line> Lines);

    private sealed record Row1(int Name, RaftList<TaxedLine> Lines, int Rate = 19);

    private sealed record Row2(int Name, RaftList<TaxedLine> Lines, int Rate = 19, bool? Mail = null);

    private sealed record Row3(int Name, RaftList<Line> Lines, int Nick = 0);

    [RaftType("edit")]
    private sealed record Edit0(int Id, int Key, int Name) : IRequest, IRaftCommand<Row0>;

    [RaftType("edit")]
    private sealed record Edit1(int Id, int Key, int Name, int Rate = 19) : IRequest, IRaftCommand<Row1>;

    [RaftType("edit")]
    private sealed record Edit2(int Id, int Key, int Name, int Rate = 19, bool Mail = false)
        : IRequest, IRaftCommand<Row2>;

    [RaftType("edit")]
    private sealed record Edit3(int Id, int Key, int Name, int Nick = 0) : IRequest, IRaftCommand<Row3>;

    [RaftType("save")]
    private sealed record SaveRow<TRow>(int Id, int Key, TRow Row) : IRequest, IRaftCommand<TRow>;

    [RaftType("load")]
    private sealed record LoadRow<TRow>(int Key) : IRaftQuery<TRow>;

    [RaftType("forget")]
    private sealed record Forget(int Id, int Key) : IRequest, IRaftCommand<bool>;

    [RaftType("clear")]
    private sealed record Clear(int Id, int Key) : IRequest, IRaftCommand<bool>;

    private sealed class Machine<TRow, TEdit> : RaftTableMachine
        where TRow : class
        where TEdit : IRequest, IRaftCommand<TRow>
    {
        public Machine(Added release, Ran ran, Func<int, object> plan, Func<TRow?, TEdit, TRow> change)
        {
            var people = Table<int, TRow>("people");
            foreach (var path in Additions.Where(one => !release.HasFlag(one.By)).SelectMany(one => one.Paths))
                Unrelated(path);
            On((TEdit edit) => Set(edit.Key, change(people.GetValueOrDefault(edit.Key), edit)));
            On((SaveRow<TRow> save) => Set(save.Key, save.Row));
            Query((LoadRow<TRow> load) => people[load.Key]);
            Command((Later later) => StartTimer($"{later.Key}", TimeSpan.FromSeconds(1), (TEdit)plan(later.Key)));
            On((Forget forget) => people.Remove(forget.Key));
            if (release.HasFlag(Added.Mail))
                On((Clear clear) => people.Remove(clear.Key));

            TRow Set(int key, TRow row)
            {
                people.Set(key, row);
                return row;
            }

            void On<T, TReply>(Func<T, TReply> handler)
                where T : IRequest, IRaftCommand<TReply> => Command((T request) =>
                {
                    ran(Context, request.Id);
                    return handler(request);
                });
        }
    }
}
