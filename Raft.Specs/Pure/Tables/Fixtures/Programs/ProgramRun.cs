using System.Text.RegularExpressions;
using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>
/// Takes a generated program through its releases. During each rollout, nodes and callers have either of two
/// neighbouring releases and change between them, amid crashes, elections, snapshots and restores. Then a sound build
/// must complete the version, and serve all rows.
/// </summary>
internal sealed class ProgramRun
{
    /// <summary>Building the types of a program takes longer than a run, so some seeds share one.</summary>
    public const int SeedsOfAProgram = 5;

    private const int StepsOfARollout = 100, RetryMs = 10_000;

    [ThreadStatic]
    private static (int Seed, bool HasRelations, List<GeneratedRelease>? Releases) _lastProgram;

    private readonly List<((byte[]? Image, int Entries) Data, int Rollout, bool IsMisled, Shape Root)> _backups = [];
    private readonly Action<string>? _trace;
    private readonly Random _random;
    private readonly EngineCluster _cluster;
    private readonly ProgramCallers _callers;

    /// <summary>Null for a program without relations.</summary>
    private readonly RelationCallers? _relations;
    private readonly DeferredEdits? _deferred;

    /// <summary>Whether a restore has gone back to before the previous release was complete.</summary>
    private bool _mayHaveMissedOld;

    /// <summary>
    /// Whether the backup was itself taken after such a restore. Its catalog may have seen two releases in the wrong
    /// order, and then takes the addition of the newer one for a removal by the older one.
    /// </summary>
    private bool _mayBeMisled;

    /// <summary>
    /// Whether a restore has gone back to before the property that this rollout widens. A catalog that then gets the
    /// wider type first cannot tell the previous release from a careless narrowing.
    /// </summary>
    private bool _mayLackNarrowType;

    /// <summary>The lines that the previous release may need in this rollout: see <see cref="LinesFor"/>.</summary>
    private string[] _linesOfOld = [];

    private ProgramRun(int seed, GeneratedRelease first, Action<string>? trace)
    {
        (Seed, _trace, _random) = (seed, trace, new(seed));
        _cluster = new(first, _random, Note);
        _callers = new(_cluster, _random, Note);
        _relations = first.Plan.HasRelations ? new(_cluster, _callers, _random, Note) : null;
        _deferred = first.Plan.HasRelations ? new(_cluster, _callers, _random, Note) : null;
    }

    public int Seed { get; }

    public string? Failure { get; private set; }

    /// <summary>The edits, phases, faults and outcomes that it has reached.</summary>
    public HashSet<string> Events { get; } = [];

    /// <param name="seed">The seed.</param>
    /// <param name="trace">Gets each event, or is null.</param>
    /// <param name="hasRelations">See <see cref="ReleasePlan.HasRelations"/>.</param>
    public static ProgramRun Of(int seed, Action<string>? trace = null, bool hasRelations = true)
    {
        var releases = ReleasesOf(seed / SeedsOfAProgram, hasRelations);
        var run = new ProgramRun(seed, releases[0], trace);
        try
        {
            foreach (var release in releases)
                run.RollOut(releases[Math.Max(0, release.Number - 1)], release, isLast: release == releases[^1]);
        }
        catch (Exception wrong) when (wrong is CheckFailed or KeyNotFoundException)
        {
            run.Failure = wrong.Message;
            trace?.Invoke(wrong.Message);
        }

        return run;
    }

    private static List<GeneratedRelease> ReleasesOf(int seed, bool hasRelations)
    {
        if (_lastProgram is (var known, var had, { } releases) && (known, had) == (seed, hasRelations))
            return releases;
        List<GeneratedRelease> all = [];
        new ProgramGenerator(seed, hasRelations).Draw().ForEach(plan => all.Add(new(plan, all.LastOrDefault())));
        _lastProgram = (seed, hasRelations, all);
        return all;
    }

    private void Note(string what)
    {
        Events.Add(what);
        _trace?.Invoke($"  {what}, led by release {_cluster.Leader.Machine.Release.Number}");
    }

    private void RollOut(GeneratedRelease old, GeneratedRelease next, bool isLast)
    {
        _trace?.Invoke($"release {next.Number}: {next.Plan.Edit} of {next.Plan.Subject?.Name}, {next.Plan.Flaw}");
        _trace?.Invoke($"  with {string.Join(", ", next.Plan.Row.Searches)}; its job has {next.Plan.Range}");
        Events.UnionWith([$"edit {next.Plan.Edit}", $"flaw {next.Plan.Flaw}", .. RelationCallers.EditsOf(next.Plan)]);
        _backups.RemoveAll(backup => _cluster.ModelAt(backup.Data.Entries).Version < old.Plan.Version);
        (_mayHaveMissedOld, _mayBeMisled, _linesOfOld) = (false, false, LinesFor(old.Plan, next.Plan));
        _mayLackNarrowType = false;
        if (_deferred is not null && next.Plan.Edit == Edit.AddProperty && _random.Next(2) == 0)
            Deploy(next);                       // before any of the older timers has fired
        for (var left = StepsOfARollout; left > 0; left--)
        {
            if (_relations is not null && _random.Next(4) == 0)
                Step(_relations);
            else if (_deferred is not null && _random.Next(8) == 0)
                Step(_deferred, _random.Next(2) == 0 ? old : next);
            else
                Step(old, next);
        }

        if (_cluster.Latest.Version == old.Plan.Version)
            RollBack(old, next);
        if (next.Plan.Edit == Edit.AddProperty)
            FillAndRollBack(old, next);
        if (isLast)
            Withdraw(next);
        Complete(old, next);
        if (_relations is not null)
            Complete(_relations);

        // The next release often meets a pending timer or job of this one.
        if (_deferred is null || _random.Next(3) == 0)
            return;
        _deferred.Send(next, _random.Next(ProgramCallers.Keys));
        _cluster.Commit();
    }

    /// <summary>Until the switch, the old release can return to all nodes.</summary>
    private void RollBack(GeneratedRelease old, GeneratedRelease next)
    {
        Deploy(next);
        if (_cluster.Latest.Version > old.Plan.Version)
            return;
        Deploy(old);
        if (_cluster.Leader.Engine.Mismatch is not { } why)
            Note(_mayHaveMissedOld ? "a full rollback after a restore" : "a full rollback");
        else if (MayNeedLine(why) && !why.Contains("Revive(", StringComparison.Ordinal))
            Note("a rollback that needs a line");
        else if (_mayLackNarrowType && why.Contains("' is stored as Int", StringComparison.Ordinal))
            Note("a rollback that needs the wider type");
        else
            throw new CheckFailed($"the previous release cannot return: {why}");
    }

    private bool MayNeedLine(string why) => _mayBeMisled || (_mayHaveMissedOld && _linesOfOld.Any(why.Contains));

    /// <summary>
    /// A release that the catalog has missed can have exactly the code of a later one that reuses a name, or renames a
    /// command. A node must refuse that code, and name the line that it needs.
    /// </summary>
    private static string[] LinesFor(ReleasePlan old, ReleasePlan next) => (old.Edit, next.Edit) switch
    {
        (_, Edit.Unrelated or Edit.Drop) => ["Revive("],
        (_, Edit.ChangeUnit or Edit.ToUtc or Edit.Discard or Edit.ChangeKey) => ["Revive(\"command:"],
        (_, Edit.NewOnceCommand) => ["Revive(", "Unrelated("],
        _ => [],
    };

    /// <summary>
    /// Random steps seldom store a value in a new property before an old sender or an old leader meets its row.
    /// </summary>
    private void FillAndRollBack(GeneratedRelease old, GeneratedRelease next)
    {
        var keys = Enumerable.Range(0, ProgramCallers.Keys).ToList();
        Deploy(next);
        keys.ForEach(_callers.Remove);
        keys.ForEach(key => _callers.Save(next, key));
        keys.ForEach(key => _callers.Edit(old, key));
        _cluster.Commit();
        Deploy(old);
        keys.Chunk(2).ToList().ForEach(two => _callers.CopyOver(next, two[0], two[1]));
        keys.ForEach(_callers.Copy);
        keys.ForEach(key => _callers.Save(old, key));
        _cluster.Commit();
        if (_deferred is not { } deferred)
            return;

        // Edits of both releases begin under one of them, and go on under the other and then under the first again.
        GeneratedRelease[] both = _random.Next(2) == 0 ? [old, next] : [next, old];
        foreach (var leader in both.Append(both[0]))
        {
            Deploy(leader);
            keys.ForEach(_ => deferred.Tick());
            keys.Take(4).ToList().ForEach(key => deferred.Send(both[key % 2], _random.Next(keys.Count)));
            _cluster.Commit();
        }
    }

    /// <summary>All nodes get a build. If it may need lines, it gets those that its refusal names.</summary>
    private void Deploy(GeneratedRelease release, Flaw flaw = Flaw.None, bool lacksNotes = false)
    {
        List<Match> lines = [];
        do
        {
            StartAll();
        }
        while (AddsLines());

        bool AddsLines()
        {
            var why = _cluster.Leader.Engine.Mismatch ?? "";
            var named = Regex.Matches(why, """(Revive|AcceptDefault)\("(.+?)"\)""")
                .Where(line => line.Groups[1].Value != "Revive" || MayNeedLine(why))
                .ExceptBy(lines.Select(line => line.Value), line => line.Value).ToList();
            named.ForEach(line => Note($"a release with the line {line.Groups[1]}"));
            lines.AddRange(named);
            return named.Count > 0;
        }

        void StartAll()
        {
            // Relations change the catalog often, and replaying that is slow. The crashes still do it.
            foreach (var node in _relations is null ? [] : _cluster.Nodes)
                EngineCluster.Snapshot(node);
            var paths = lines.ToLookup(line => line.Groups[1].Value, line => line.Groups[2].Value);
            Array.ForEach(_cluster.Nodes, node => _cluster.Start(node, release, flaw, lacksNotes, paths));
            Settle();
        }
    }

    /// <summary>Before the activation, a later release gives a table up, and is rolled back.</summary>
    private void Withdraw(GeneratedRelease release)
    {
        Deploy(release);
        Deploy(release, lacksNotes: true);
        Note("a withdrawn removal");
    }

    private void Step(GeneratedRelease old, GeneratedRelease next)
    {
        var (node, either) = (_cluster.Nodes[_random.Next(3)], _random.Next(2) == 0 ? old : next);
        switch (_random.Next(100))
        {
            case < 38: _callers.SendAny(either); break;
            case < 54: _callers.Load(either, CaughtUp(node), _random.Next(ProgramCallers.Keys)); break;
            case < 62: _callers.Find(CaughtUp(node)); break;
            case < 74: Request(TableMessages.Request(TableRequestKind.Chore)); break;
            case < 82:
                var release = _random.Next(4) == 0 ? old : next;
                _cluster.Start(node, release, release == next ? next.Plan.Flaw : Flaw.None);
                Note($"a crash, or {(release == old ? "a rollback" : "an upgrade")}");
                Declare(node);
                break;
            case < 86:
                _cluster.Elect(node);
                Note("an election");
                break;
            case < 89:
                var data = EngineCluster.Snapshot(CaughtUp(node));
                _backups.Add((data, next.Number, _mayHaveMissedOld, node.Engine.Binding.Catalog.Root));
                Note("a snapshot");
                break;
            case < 90 when _backups.Count > 0:
                var (backup, rollout, isMisled, root) = _backups[_random.Next(_backups.Count)];
                _backups.RemoveAll(later => later.Data.Entries > backup.Entries);
                _mayHaveMissedOld |= rollout < next.Number;
                _mayBeMisled |= rollout < next.Number && isMisled;
                _mayLackNarrowType |= next.Plan is { Edit: Edit.Widen, Subject.Name: var widened }
                    && !root.Flatten().Any(part => part.Name == widened);
                _cluster.Restore(backup);
                Note("a restore");
                Array.ForEach(_cluster.Nodes, Declare);
                break;
            case < 94: Request(new ActivationRequest(next.Plan.Version, IsRehearsal: true).Write()); break;
            case < 97 when Array.TrueForAll(_cluster.Nodes, one => one.Machine.Release == next):
                Request(new ActivationRequest(next.Plan.Version, IsRehearsal: false).Write());
                break;
            default: CaughtUp(node).Engine.CheckIndexes(); break;
        }
    }

    private void Step(RelationCallers relations)
    {
        switch (_random.Next(100))
        {
            case < 20: relations.Look(CaughtUp(_cluster.Nodes[_random.Next(3)])); break;
            case < 50: relations.ChangeOwner(); break;
            case < 62: relations.StartSweep(); break;
            case < 65: relations.DropIndexes(); break;
            default:
                _cluster.ClockMs += RetryMs;
                Request(TableMessages.Request(TableRequestKind.Chore));
                break;
        }
    }

    private void Step(DeferredEdits deferred, GeneratedRelease sender)
    {
        if (_random.Next(5) < 2)
            deferred.Send(sender, _random.Next(ProgramCallers.Keys));
        else
            deferred.Tick();
    }

    private EngineCluster.Node CaughtUp(EngineCluster.Node node)
    {
        if (_random.Next(3) > 0)
            _cluster.Commit();
        _cluster.CatchUp(node);
        return node;
    }

    private void Declare(EngineCluster.Node node)
    {
        if (CaughtUp(node).Engine.Fit == TableFit.Undeclared)
            Request(node.Engine.Declaration);
        if (_random.Next(3) > 0)
            CaughtUp(node).Engine.CheckIndexes();
    }

    private string? Request(ReadOnlyMemory<byte> request)
    {
        var (leader, failure) = (_cluster.Leader.Machine, default(string));
        _cluster.Submit(request, (done, result) =>
        {
            failure = done.Failure;
            if (failure?.Contains("before the job", StringComparison.Ordinal) == true)
                Note("an activation that waits for a job");
            var jobs = result.Rows.Where(row => MetaRows.KindOf(row) == MetaKind.Jobs).Select(row => row.Value);
            foreach (var job in jobs.SelectMany(bytes => TableJob.ReadAll(bytes)))
                Note(job.Phase is { } phase ? $"phase {phase}" : $"job {job.Kind}");
            var version = result.Rows.Where(row => MetaRows.KindOf(row) == MetaKind.Catalog)
                .Select(row => TableCatalog.Read(row.Value).Version).FirstOrDefault();
            if (version <= _cluster.Latest.Version)
                return _cluster.Latest;
            Note($"phase {MigrationPhase.Switched}");

            // An empty group gets the version of the first release that declares itself, which need not lead.
            return _cluster.Latest.Switch(leader.Release.Plan, leader.Flaw) with { Version = version };
        });
        return failure;
    }

    private void Complete(GeneratedRelease old, GeneratedRelease release)
    {
        // The flawed build gets its chance first, with all nodes.
        foreach (var flaw in new[] { release.Plan.Flaw, Flaw.None }.Distinct())
        {
            Deploy(release, flaw);
            _deferred?.CancelAll();
            if (Activate(release) is null || flaw != Flaw.None)
                continue;

            // As the message says: roll back, and correct those rows. A table that gets a new key refuses that before.
            Deploy(old);
            _cluster.Latest.Duplicates(release.Plan).ToList().ForEach(_callers.Remove);
            _cluster.Latest.Orphans.ToList().ForEach(orphan => _relations!.AddOwner(orphan.Owner));
            _relations?.CancelSweeps();
            _cluster.Commit();
            Deploy(release);
            if (Activate(release) is { } failure)
                throw new CheckFailed($"a sound release cannot be activated: {failure}");
        }

        var keys = Enumerable.Range(0, ProgramCallers.Keys);
        foreach (var (node, key) in _cluster.Nodes.SelectMany(_ => keys, ValueTuple.Create))
        {
            if (!_callers.Load(release, node, key))
                throw new CheckFailed($"the row {key} cannot be read after the rollout: {node.Engine.Mismatch}");
        }
    }

    /// <summary>All jobs must end, and all searches be answered. Then a job begins, for the next rollout.</summary>
    private void Complete(RelationCallers relations)
    {
        Settle();
        if (_cluster.Latest.Sweeps is [var left, ..])
            throw new CheckFailed(
                $"the job {left.Id} does not end: {string.Join(' ', _cluster.Leader.Engine.Symptoms)}");
        if (_random.Next(2) == 0)
            relations.DropIndexes();
        if (!relations.Look(_cluster.Nodes[_random.Next(3)]))
            throw new CheckFailed("a search is refused after the rollout");
        relations.StartSweep();
        _cluster.Commit();
    }

    private string? Activate(GeneratedRelease release)
    {
        var failure = Request(new ActivationRequest(release.Plan.Version, IsRehearsal: true).Write());
        Settle();
        if (_relations is not null && release.Plan.HasBack)
        {
            // A job is halfway at the switch.
            _cluster.Leader.Engine.CheckIndexes();
            _relations.StartSweep();
            Request(TableMessages.Request(TableRequestKind.Chore));
        }

        failure ??= Request(new ActivationRequest(release.Plan.Version, IsRehearsal: false).Write());
        Settle();
        return failure;
    }

    private void Settle()
    {
        _cluster.ClockMs += _relations is null ? 0 : RetryMs;
        for (var left = 200; left > 0; left--)
        {
            Request(TableMessages.Request(TableRequestKind.Chore));
            _cluster.Commit();
            Array.ForEach(_cluster.Nodes, _cluster.CatchUp);
            // A node proposes no work if its release would misread the tables.
            if (_cluster.Leader.Engine.Mismatch is not null || !_cluster.Leader.Engine.HasChore(_cluster.ClockMs))
                return;
        }

        throw new CheckFailed($"the background work does not end: {string.Join(' ', _cluster.Leader.Engine.Symptoms)}");
    }
}
