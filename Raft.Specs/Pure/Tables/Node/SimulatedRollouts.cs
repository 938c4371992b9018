using System.Collections.Immutable;
using System.Text.Json;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Node;

/// <summary>
/// Commands that cross releases. Each start of a node draws one of two or three <see cref="PeopleReleases"/>, and each
/// command has the release of some node. Callers often choose a default. After each committed command, its row must
/// have every value that the caller has given, and every other value that it had before. The reply to a
/// query is read by a caller of each release, who must get the stored values or a refusal.
/// </summary>
internal sealed class SimulatedRollouts : IMachineOnFiles, IDisposable
{
    private const int Keys = 3;

    private static readonly TypedBytes Bytes = TypedBytes.ForStorable(null, refusesRenames: true);

    private readonly int _seed;
    private readonly ISet<string>? _seen;
    private readonly Added[] _releases = [.. PeopleReleases.All];
    private readonly Dictionary<long, ImmutableDictionary<int, Person>> _rows = new() { [0] = [] };
    private readonly Dictionary<NodeId, NodeFiles> _files = [];
    private readonly SortedDictionary<NodeId, Replica> _running = [];
    private readonly List<Replica> _replicas = [];
    private readonly List<Intent> _intents = [];
    private readonly Dictionary<(long Index, long Term), (int Id, Added Leader)> _ran = [];
    private long _frames = 900_000_000;
    private string? _wrongRead;

    public SimulatedRollouts(int seed, ISet<string>? seen = null)
    {
        var random = new Random(seed);
        random.Shuffle(_releases);
        (_seed, _seen, _releases) = (seed, seen, _releases[..random.Next(2, 4)]);
    }

    private enum Kind
    {
        Edit,
        Save,
        Remove,
    }

    /// <summary>Gives each node its release by its ordinal, in place of the seed; or null.</summary>
    public Added[]? Fixed { get; init; }

    public int Handovers { get; private set; }

    /// <summary>The commands that a leader has refused or changed, because it lacks something.</summary>
    public int Misunderstood { get; private set; }

    /// <summary>Changes the plan of a seed, so that it runs this state machine.</summary>
    public static SimulationPlan In(SimulationPlan plan, ISet<string>? seen = null) =>
        SimulatedTables.In(plan) with { User = () => new SimulatedRollouts(plan.Seed, seen) };

    public IStateMachine Create() => throw new NotSupportedException("the state machine needs the files of its node");

    public IStateMachine Start(SimulatedNode node, RegisterMachine registers)
    {
        if (!_files.TryGetValue(node.Id, out var files))
            files = _files[node.Id] = new NodeFiles();
        node.Disk.LosesState = files.Clear;
        var release = Fixed?[node.Ordinal]
            ?? _releases[FieldHash.Empty.And(_seed).And(_replicas.Count).Value % (ulong)_releases.Length];
        var machine = PeopleReleases.Create(
            release, (at, id) => _ran[(at.Index, at.Term)] = (id, release), key => DefaultsFor(release, key));
        _replicas.Add(_running[node.Id] = new Replica(node, registers, machine, files, release, this));
        return _replicas[^1];
    }

    public bool FlipBit(SimulatedNode node, Random random) => _files[node.Id].FlipBit(random);

    public NodeSettings Adjust(SimulatedNode node, NodeSettings settings) =>
        settings with { SnapshotEveryEntries = 400 };

    // As in a process, a sender declares its release before its first command.
    public ReadOnlyMemory<byte> Command(Random random) =>
        _running.Values.ElementAt(random.Next(_running.Count)) is var sender && sender.Engine.IsDeclared
            ? random.Next(8) switch
            {
                0 => Write(new PeopleReleases.Later(random.Next(Keys))),
                1 => new MachineEntry(EntryCause.Tick).Write(),
                _ => CommandOf(sender.Release, random),
            }
            : sender.Engine.Declaration;

    public ReadOnlyMemory<byte> Query(Random random) => default;

    public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer)
    {
    }

    /// <summary>
    /// The releases stay mixed, one voter gets a higher priority, and all members keep sending. The lead must settle on
    /// a node that understands their commands, unless no voter knows more.
    /// </summary>
    public void AfterRecovery(SimulatedCluster cluster)
    {
        var random = new Random(_seed);
        var members = cluster.Leader!.Replica.Ledger.Configuration;
        var preferred = members.Voters[random.Next(members.Voters.Count)];
        cluster.Ask(cluster.Leader, new ChangeMembership(
            [.. members.Members.Values.Select(one => one.Node == preferred ? one with { Priority = 3 } : one)],
            [.. members.Voters]));
        Send(rounds: 3);
        // A leader that an operator has chosen keeps the lead.
        cluster.Leader?.Tell(StepDownNow.Instance);
        for (var (left, term) = (12, 0L); ; left--)
        {
            (Handovers, Misunderstood) = (0, 0);
            Send(rounds: 10);
            if (cluster.Leader is { } leader && term == (term = leader.Replica.Ledger.Term) && Handovers == 0
                && (Misunderstood == 0 || !leader.Replica.Ledger.Configuration.Members.Values.Any(one =>
                    one.Priority > 0 && members.Voters.Contains(one.Node) && KnowsMore(one.Node, leader.Id))))
                return;
            if (left == 0)
                throw new CheckFailed(
                    $"the lead does not settle: {Handovers} handovers, {Misunderstood} commands not understood");
        }

        bool KnowsMore(NodeId one, NodeId other) =>
            _running[one].Release != _running[other].Release && _running[one].Release.HasFlag(_running[other].Release);

        void Send(int rounds)
        {
            for (; rounds > 0; rounds--)
            {
                foreach (var sender in members.Members.Keys.Select(id => _running[id]))
                {
                    if (cluster.Leader is { } leader && sender.Engine.IsDeclared)
                        cluster.Ask(leader, Frame(CommandOf(sender.Release, random)));
                }

                cluster.Run(cluster.Settings.ElectionTimeoutMax);
            }
        }
    }

    /// <summary>An edit that has only defaults.</summary>
    public ClientCommand Defaults(Added sender) => Frame(Write(DefaultsFor(sender, key: 0)));

    public string? Review(Exception? failure)
    {
        Dispose();
        return _wrongRead;
    }

    public void Dispose() => _replicas.ForEach(replica => replica.Dispose());

    private static Person PersonIn(TableResult result)
    {
        var row = StoredJson.Parse(TableRow.Of(result.Rows.Single(one => one.Table == TableHead.Data)).Json);
        var line = row.GetProperty("Lines")[0];
        return new(
            Number(row, "Name", 0), Number(line, "Code", 0), Number(row, "Rate", 19), Number(line, "Vat", 7),
            row.TryGetProperty("Mail", out var mail) ? mail.Deserialize<bool?>() : null, Number(row, "Nick", 0));

        static int Number(JsonElement owner, string name, int otherwise) =>
            owner.TryGetProperty(name, out var value) ? value.GetInt32() : otherwise;
    }

    private static ReadOnlyMemory<byte> Write(object message) =>
        Bytes.WriteJson(message, message.GetType(), Purpose.Command);

    private object DefaultsFor(Added sender, int key)
    {
        _intents.Add(new(sender, Kind.Edit, key, new(0, Mail: false)));
        return PeopleReleases.Edit(sender, _intents.Count - 1, key, _intents[^1].Values);
    }

    private void CheckReply(ReadOnlyMemory<byte> reply, Person stored, Added replier)
    {
        foreach (var caller in _releases)
        {
            var expected = PeopleReleases.RowOf(caller, stored);
            var (row, problem) = Bytes.ReadAnswer(reply, expected.GetType());
            if (UnseenValues.Problem(reply, row, expected.GetType(), Bytes) is { } unseen)
                (row, problem) = (null, unseen);
            if (row is null ? replier.HasFlag(caller) : !row.Equals(expected))
                _wrongRead ??= $"a caller with {caller} gets {row ?? problem} from {replier}, and {stored} is stored";
            if (problem?.Contains("a row has a value there") == true)
                _seen?.Add("a refused reply");
        }
    }

    private ClientCommand Frame(ReadOnlyMemory<byte> command) =>
        new(new RegisterCommand(++_frames, _frames, 0, _frames).ToBytes(command.Span));

    private ReadOnlyMemory<byte> CommandOf(Added sender, Random random)
    {
        var (id, key, isDefault) = (_intents.Count, random.Next(Keys), random.Next(2) == 0);
        var kind = random.Next(8) == 0 ? Kind.Remove : (Kind)random.Next(2);
        var values = new Person(
            id, random.Next(8) / 7, Choose(19, 20), Choose(7, 8), kind == Kind.Edit ? Choose(false, true)
                : Choose<bool?>(null, random.Next(2) == 0), Choose(0, 1));
        _intents.Add(new(sender, kind, key, values));
        var command = kind == Kind.Edit ? PeopleReleases.Edit(sender, id, key, values)
            : kind == Kind.Save ? PeopleReleases.Save(sender, id, key, values)
            : PeopleReleases.Remove(sender, id, key);
        return Write(command);

        T Choose<T>(T usual, T other) => isDefault || random.Next(2) == 0 ? usual : other;
    }

    private ImmutableDictionary<int, Person> After(
        ImmutableDictionary<int, Person> rows, CommandContext context, TableResult result)
    {
        var reason = result.Failure?.Message ?? "";
        foreach (var kind in ((string[])["takes the lead", "would erase", "may be meant"]).Where(reason.Contains))
            _seen?.Add(kind);
        if (result is { Outcome: ResultOutcome.NotNow } or { Outcome: ResultOutcome.NeedsUpgrade, Reply.Length: > 0 })
            Misunderstood++;

        // The catalog refuses a release that first comes after another branch has removed its names, or while timers
        // lack its properties.
        if (result is { Outcome: ResultOutcome.Failed, Cause.Cause: not EntryCause.Postponed }
            && !reason.Contains("Revive(", StringComparison.Ordinal)
            && !reason.Contains("older timers", StringComparison.Ordinal))
            throw new CheckFailed($"{context.Index} has failed: {reason}");
        if (result.Outcome != ResultOutcome.Committed || !_ran.TryGetValue((context.Index, context.Term), out var ran))
            return rows;
        var intent = _intents[ran.Id];
        if (intent.Kind == Kind.Remove)
            return rows.Remove(intent.Key);
        if (result.Cause.Cause != EntryCause.Client)
        {
            // A leader that cannot hand over takes a timer's default for no value.
            intent = intent with { Sender = intent.Sender & ran.Leader };
            _seen?.Add("a timer");
        }

        var (stored, expected) = (PersonIn(result), Expected(intent, ran.Leader, rows.GetValueOrDefault(intent.Key)));
        return stored == expected
            ? rows.SetItem(intent.Key, stored)
            : throw new CheckFailed($"at {context.Index}, {intent} on {ran.Leader} stores {stored}, not {expected}");
    }

    private Person Expected(Intent intent, Added leader, Person? old)
    {
        var (given, row) = (intent.Values, (old ?? new(0)) with { Name = intent.Values.Name });
        if (intent.Kind == Kind.Save)
            row = row with { Code = given.Code, Vat = intent.Sender.HasFlag(Added.Rate) ? given.Vat : row.Vat };
        return row with
        {
            Rate = Value(Added.Rate, given.Rate, row.Rate, 19),
            Nick = Value(Added.Nick, given.Nick, row.Nick, 0),
            Mail = IsIgnored() ? null : Value(Added.Mail, given.Mail, row.Mail, false),
        };

        // An edit has properties of its own, so a leader cannot tell the default of an older sender from a choice.
        T Value<T>(Added property, T chosen, T before, T inEdit) => intent.Sender.HasFlag(property) ? chosen
            : intent.Kind == Kind.Edit && leader.HasFlag(property) ? inEdit : before;

        // These releases name what they lack with Unrelated. So without a handover, a leader ignores its default.
        bool IsIgnored()
        {
            if (intent.Kind != Kind.Edit || !intent.Sender.HasFlag(Added.Mail) || leader.HasFlag(Added.Mail)
                || (given.Mail, row.Mail) != (false, null))
                return false;
            Misunderstood++;
            return true;
        }
    }

    private sealed record Intent(Added Sender, Kind Kind, int Key, Person Values);

    private sealed class Replica(
        SimulatedNode node, RegisterMachine registers, RaftTableMachine machine, NodeFiles files, Added release,
        SimulatedRollouts run) : WatchedTables(node, registers, machine, files, run.Frame)
    {
        public Added Release => release;

        protected override void Applied(CommandContext context, TableResult result)
        {
            if (!run._rows.ContainsKey(context.Index))
                run._rows[context.Index] = run.After(run._rows[Position], context, result);
            var key = (int)(context.Index % Keys);
            if (Engine.Fit == TableFit.Fits && run._rows[context.Index].GetValueOrDefault(key) is { } stored)
                run.CheckReply(Machine.Query(Write(PeopleReleases.Load(key))), stored, release);
        }

        protected override void HandsOver() => run.Handovers++;

        protected override void CheckQueries()
        {
        }
    }
}
