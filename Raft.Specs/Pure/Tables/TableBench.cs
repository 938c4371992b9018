using System.Runtime.CompilerServices;
using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Tables.Rows;

namespace Raft.Specs.Pure.Tables;

/// <summary>A release whose declarations and handlers are the lambdas of a spec.</summary>
internal sealed class OpenTables : RaftTableMachine
{
    public OpenTables(Action<OpenTables> declare)
    {
        Command((Act _) => Code.Value!());
        Query((Ask _) => Run());
        Query((AskSlowly _) => Run(), inBackground: true);
        declare(this);

        bool Run()
        {
            Code.Value!();
            return true;
        }
    }

    /// <summary>What the three messages below run.</summary>
    public StrongBox<Action> Code { get; } = new(() => { });

    public RaftTable<TKey, TRow> Has<TKey, TRow>(string name = "items")
        where TKey : notnull
        where TRow : notnull => Table<TKey, TRow>(name);

    public RaftSequence Numbers<TRow>(RaftTable<long, TRow> table, long first = 1)
        where TRow : notnull => Sequence(table, first);

    public void On<TCommand, TReply>(Func<TCommand, TReply> handler)
        where TCommand : IRaftCommand<TReply> => Command(handler);

    public void Does<TCommand>(Action<TCommand> handler)
        where TCommand : IRaftCommand => Command(handler);

    public void Answers<TQuery, TReply>(Func<TQuery, TReply> handler)
        where TQuery : IRaftQuery<TReply> => Query(handler);

    public void Runs<TEffect>(Action<TEffect> handler)
        where TEffect : IRaftEffect => Effect((TEffect effect, RaftEffectRun _) =>
        {
            handler(effect);
            return Task.CompletedTask;
        });

    public void Recovers(Func<IAnyRaftCommand?> handler) => OnFailed((IAnyRaftCommand _, RaftFailure _) => handler());

    public void Later(IAnyRaftCommand command, double seconds = 0, string name = "later") =>
        StartTimer(name, TimeSpan.FromSeconds(seconds), command);

    public void Emits(IRaftEffect effect) => Emit(effect);

    public void Lacks(string path) => Unrelated(path);

    public void Revives(string path) => Revive(path);

    public void Accepts(string path) => AcceptDefault(path);

    public void Began(string path, object? value) => FirstDefault(path, value);

    public void Drops(string path, int version = 2) => Drop(version, path);

    public void DropsWith<T>(string path, T meanwhile) => Drop(2, path, meanwhile);

    public void Migrates<TKey, TOld, TRow>(
        RaftTable<TKey, TRow> table, Func<TOld, TRow> convert, Func<TRow, TOld> back, int version = 2,
        string[]? discards = null)
        where TKey : notnull
        where TOld : notnull
        where TRow : notnull => Migrate(version, table, convert, back, discards);

    public RaftTable<TKey, TRow> Had<TKey, TRow>(string name = "items")
        where TKey : notnull
        where TRow : notnull => Former<TKey, TRow>(name);

    public void Copies<TKey, TOld>(
        RaftTable<TKey, TOld> from, RaftTable[] into, Action<TKey, TOld> copy, string[]? discards = null,
        int version = 2)
        where TKey : notnull
        where TOld : notnull => Migrate(version, from, into, copy, discards);

    public void Visits<TJob, TBound, TKey, TRow>(
        Func<TJob, RaftRange<TBound, RaftItem<TKey, TRow>>> range, Action<TJob, TKey, TRow> step)
        where TJob : IRaftJob => Job(range, step);

    public RaftJob Starts(IRaftJob job) => StartJob(job);

    public RaftJob Removes<TKey, TRow>(RaftTable<TKey, TRow> table, TKey key)
        where TKey : notnull
        where TRow : notnull => StartRemoval(table, key);

    public void Follows(int version) => Succeeds(version);

    [RaftType("act")]
    public sealed record Act : IRaftCommand;

    [RaftType("ask")]
    public sealed record Ask : IRaftQuery<bool>;

    [RaftType("ask-slowly")]
    public sealed record AskSlowly : IRaftQuery<bool>;
}

/// <summary>Leads one release after another without a node. Each gets the image of the one before.</summary>
public abstract class TableBench : ILeaderInputs
{
    private static readonly TypedBytes Bytes = TypedBytes.ForStorable(null);

    private readonly Queue<(CommandContext Context, ReadOnlyMemory<byte> Payload)> _uncommitted = new();

    public int MaxCommandBytes { get; set; } = 1 << 20;

    public string? WhyFull { get; set; }

    public string? History { get; set; } = "h1";

    public long? BatchUtcMs { get; set; }

    public bool HasFormerRows { get; set; } = true;

    /// <summary>The level of the log for receipts, and for the next deployment.</summary>
    public bool HasSafeDefaults { get; set; } = true;

    /// <summary>Whether clients have this version, and not 0.8.0.</summary>
    public bool SendsShapes { get; set; } = true;

    bool ILeaderInputs.Records => true;

    long ILeaderInputs.SpareBytes => long.MaxValue;

    private protected OpenTables Machine { get; private set; } = new(_ => { });

    private protected TableEngine Engine => Machine.Engine;

    private protected PendingWork Pending => Engine.Active.Applied.PendingWork;

    private protected long ClockMs { get; set; }

    private protected long? UtcMs { get; set; } = 1000;

    private protected long Index { get; private set; }

    /// <summary>The entries that were applied.</summary>
    private protected List<LogEntry> Log { get; } = [];

    bool ILeaderInputs.MayUse(int level) => true;

    long? ILeaderInputs.UtcMs() => UtcMs;

    byte[] ILeaderInputs.NewSeed() => new byte[ILeaderInputs.SeedBytes];

    private protected static ReadOnlyMemory<byte> BytesOf(object message) =>
        Bytes.WriteJson(message, message.GetType(), Purpose.Command);

    /// <summary>
    /// The bytes that a client of this version sends, once a node has asked for the shape of the reply.
    /// </summary>
    private protected static ReadOnlyMemory<byte> WithShapes<TReply>(object message) =>
        RequestShapes.Of(Bytes.Format!, message.GetType(), typeof(TReply)).Mark(BytesOf(message), describes: true);

    private protected static string Fails(Action request) => Outcome(request, isTemporary: false, needsUpgrade: false);

    private protected static string Waits(Action request) => Outcome(request, isTemporary: true, needsUpgrade: false);

    private protected static string NeedsUpgrade(Action request) =>
        Outcome(request, isTemporary: true, needsUpgrade: true);

    private protected void Deploy(Action<OpenTables> declare)
    {
        var image = Image();
        Machine = new OpenTables(declare);
        (Engine.Node, Engine.RowsOfAChore, Engine.HasSafeDefaults) = (new NodeId("leader"), 3, HasSafeDefaults);
        ((IStateMachine)Machine).Restore(new MemoryStream(image));
        if (Engine.Fit == TableFit.Undeclared)
            Commit(Engine.Declaration);
        CheckIndexes();
    }

    /// <summary>Deploys a release with the table <c>items</c>.</summary>
    private protected RaftTable<int, TRow> Deploy<TRow>(Action<OpenTables, RaftTable<int, TRow>>? more = null)
        where TRow : notnull
    {
        RaftTable<int, TRow> items = null!;
        Deploy(release =>
        {
            items = release.Has<int, TRow>();
            more?.Invoke(release, items);
        });
        return items;
    }

    private protected byte[] Image()
    {
        using var bytes = new MemoryStream();
        using var view = (IMachineView)Engine.Disk.Capture();
        view.WriteTo(bytes);
        return bytes.ToArray();
    }

    private protected CommandContext NextContext() => new(++Index, 1, ClockMs);

    private protected Rehearsed Append(ReadOnlyMemory<byte> proposal)
    {
        var context = NextContext();
        var rehearsed = Engine.Rehearse(context, proposal, isInLog: false, this);
        _uncommitted.Enqueue((context, HasFormerRows ? rehearsed.Payload : WithoutFormerRows.Of(rehearsed.Payload)));
        return rehearsed;
    }

    private protected Rehearsed Append(Action handler)
    {
        Machine.Code.Value = handler;
        return Append(BytesOf(new OpenTables.Act()));
    }

    private protected ReadOnlyMemory<byte> ApplyNext()
    {
        var (context, payload) = _uncommitted.Dequeue();
        var (index, term, clockMs) = context;
        Log.Add(new() { Index = index, Term = term, Kind = EntryKind.Command, ClockMs = clockMs, Payload = payload });
        FormerRowCheck.Before(Engine, payload);
        return Engine.Apply(context, payload);
    }

    /// <summary>Another leader replaces the uncommitted entries, and this one is elected again.</summary>
    private protected void LoseUncommitted()
    {
        _uncommitted.Clear();
        Engine.Begin();
    }

    private protected ReadOnlyMemory<byte> Commit(ReadOnlyMemory<byte> proposal)
    {
        Append(proposal);
        return ApplyNext();
    }

    private protected void Do(Action handler)
    {
        Append(handler);
        ApplyNext();
    }

    private protected T Send<T>(IRaftCommand<T> command) =>
        (T)Bytes.ReadAnswer(Commit(SendsShapes ? WithShapes<T>(command) : BytesOf(command)), typeof(T)).Value!;

    private protected T Ask<T>(IRaftQuery<T> query) =>
        Bytes.ReadAnswer(Engine.Query(SendsShapes ? WithShapes<T>(query) : BytesOf(query)), typeof(T)) is var read
        && read.Value is T reply ? reply : throw new CommandFailedException(read.Problem);

    private protected T Read<T>(Func<T> handler)
    {
        var result = default(T)!;
        Machine.Code.Value = () => result = handler();
        Ask(new OpenTables.Ask());
        return result;
    }

    private protected int[] Keys<TRow>(Func<IEnumerable<RaftItem<int, TRow>>> range) =>
        Read(() => range().Select(item => item.Key).ToArray());

    private protected void Load<TRow>(RaftTable<int, TRow> table, int count, Func<int, TRow> row)
        where TRow : notnull => Do(() => Enumerable.Range(1, count).ToList().ForEach(key => table.Set(key, row(key))));

    private protected void Request(TableRequestKind kind, string index = "") =>
        Commit(TableMessages.Request(kind, Encoding.UTF8.GetBytes(index)));

    /// <summary>Begins the copy of a version, as an activation and a dry run do first.</summary>
    private protected void BeginCopy(int version = 2) =>
        Commit(new ActivationRequest(version, IsRehearsal: true).Write());

    private protected void Switch(int version = 2) =>
        Commit(new ActivationRequest(version, IsRehearsal: false).Write());

    private protected void Activate(int version = 2)
    {
        Try(version);
        Switch(version);
    }

    /// <summary>A dry run. Returns its failures.</summary>
    private protected string[] Try(int version = 2)
    {
        BeginCopy(version);
        while (Engine.Copy is { Grows: true, IsStuck: false })
            Request(TableRequestKind.Chore);
        return [.. Engine.Versions.Copy.Failures];
    }

    /// <summary>
    /// Activates a version with its migrations before their copy, as a leader with version 0.8.0 does.
    /// </summary>
    private protected void ActivateFirst(int version = 2)
    {
        _uncommitted.Enqueue((NextContext(), StoredFills.ActivationOfCopy(Engine, version)));
        ApplyNext();
    }

    private protected void CheckIndexes()
    {
        while (Engine.HasUncheckedIndexes)
            Engine.CheckIndexes();
    }

    /// <summary>Applies the activation of fills, as a leader with version 0.8.0 writes it.</summary>
    private protected void ActivateFills(int version, params string[] paths) =>
        StoredFills.Activate(Engine, NextContext(), version, paths);

    private protected void PutFillFirst(string path) => StoredFills.Precede(Engine, NextContext(), path);

    private protected void Tick() => Commit(new MachineEntry(EntryCause.Tick).Write());

    private protected void FinishChores()
    {
        for (var left = 1000; Engine.HasChore(ClockMs); Request(TableRequestKind.Chore))
            Assert.True(left-- > 0, "the chores do not end");
    }

    private protected bool Stores(string text) => Image().AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    private static string Outcome(Action request, bool isTemporary, bool needsUpgrade)
    {
        var failed = Assert.Throws<CommandFailedException>(request);
        Assert.True((isTemporary, needsUpgrade) == (failed.IsTemporary, failed.TooOld is not null), failed.Message);
        return failed.Message;
    }
}
