using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables.Fixtures;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>
/// Runs jobs and removals beside other writers, amid crashes, elections, restores, rollbacks, rebuilt indexes and a
/// migration. <see cref="ForumModel"/> checks each entry. Afterwards all jobs must end, and leave nothing behind.
/// </summary>
internal sealed class JobRun
{
    private const int Users = 3, Keys = 12, Steps = 220;

    private static readonly ReadOnlyMemory<byte> Act =
        TypedBytes.ForStorable(null).WriteJson(new OpenTables.Act(), typeof(OpenTables.Act), Purpose.Command);

    private readonly List<(byte[]? Image, int Entries)> _backups = [];
    private readonly SimulatedEngines<ForumReleases, ForumModel> _cluster;
    private readonly Action<string>? _trace;
    private readonly Random _random;
    private int _tokens;

    private JobRun(int seed, Action<string>? trace)
    {
        (_trace, _random) = (trace, new(seed));
        _cluster = new(ForumModel.Empty, _random);
    }

    public string? Failure { get; private set; }

    /// <summary>The faults and outcomes that it has reached.</summary>
    public HashSet<string> Events { get; } = [];

    private ForumReleases Leader => _cluster.Leader.Machine;

    private ForumModel Model => _cluster.Latest;

    public static JobRun Of(int seed, Action<string>? trace = null)
    {
        var run = new JobRun(seed, trace);
        try
        {
            run.Deploy(ForumRelease.Plain);
            run.Deploy(ForumRelease.WithJobs);
            for (var step = 0; step < Steps; step++)
                run.Step(step < Steps / 8 ? 0 : run._random.Next(100));
            run.Finish();
        }
        catch (CheckFailed wrong)
        {
            run.Failure = wrong.Message;
            trace?.Invoke(wrong.Message);
        }

        return run;
    }

    private void Note(string what)
    {
        Events.Add(what);
        _trace?.Invoke($"{what}, led by {Leader.Release}");
    }

    private void Step(int choice)
    {
        var node = _cluster.Nodes[_random.Next(3)];
        switch (choice)
        {
            case < 34: Write(); break;
            case < 40 when Leader.Posts is not null: StartSweep(); break;
            case < 43 when Leader.Posts is not null: StartRemoval(); break;
            case < 44: Cancel(); break;
            case < 78: Chore(); break;
            case < 82:
                var release = (ForumRelease)(_random.Next(1, 9) / 3);
                Start(node, Model.Catalog.Version > 1 ? ForumRelease.Migrating : release);
                Note("a crash");
                break;
            case < 86:
                _cluster.Elect(node);
                Note("an election");
                break;
            case < 91:
                _cluster.Commit();
                _cluster.CatchUp(node);
                _backups.Add(SimulatedEngines<ForumReleases, ForumModel>.Snapshot(node));
                break;
            case < 92 when _backups.Count > 0:
                var backup = _backups[_random.Next(_backups.Count)];
                _backups.RemoveAll(later => later.Entries > backup.Entries);
                _cluster.Restore(backup);
                Note("a restore");
                break;
            case < 94:
                var name = Model.Catalog.Indexes[_random.Next(Model.Catalog.Indexes.Length)].Name;
                Propose(TableMessages.Request(TableRequestKind.RebuildIndex, System.Text.Encoding.UTF8.GetBytes(name)));
                break;
            default:
                Leader.Engine.CheckIndexes();
                Propose(new ActivationRequest(2, IsRehearsal: _random.Next(2) == 0).Write());
                break;
        }
    }

    private void Start(SimulatedEngines<ForumReleases, ForumModel>.Node node, ForumRelease release)
    {
        _cluster.Start(node, () => new(release));
        _cluster.CatchUp(node);
        node.Engine.CheckIndexes();
    }

    private void Deploy(ForumRelease release)
    {
        Array.ForEach(_cluster.Nodes, node => Start(node, release));
        _cluster.Elect(_cluster.Leader);
        Chore();
        _cluster.Commit();
    }

    private void Write()
    {
        var (key, user, choice) = (_random.Next(Keys), _random.Next(Users), _random.Next(20));
        string[] tags = ["a", "b", "c"];
        var post = new ForumReleases.Post(
            Model.Posts.GetValueOrDefault(key)?.Author ?? user, _random.Next(25) == 0 ? ForumReleases.Poison
                : _random.Next(9),
            [.. tags.Where(_ => _random.Next(2) == 0)]);
        var reply = new ForumReleases.Reply(_random.Next(Keys), user, _random.Next(3) == 0 ? _random.Next(Keys) : null);
        Do(() =>
        {
            if (choice < 12)
                Leader.Users.Set(post.Author, true);
            if (choice < 12)
                Leader.SetPost(key, post);
            else if (choice < 18)
                Leader.SetReply(key, choice % 2 == 0 ? reply : reply with { Pinned = reply.Post });
            else
                _ = choice == 18 ? Leader.RemovePost(key) : _random.Next(4) == 0 && Leader.Users.Remove(user);
        });
    }

    private void StartSweep()
    {
        var (sweep, job) =
            (new Sweep(++_tokens, _random.Next(Sweep.Ranges), (SweepAction)_random.Next(5)), default(RaftJob));
        Do(() => job = Leader.Start(sweep), model => model.Starts(job!.Id, sweep));
    }

    private void StartRemoval()
    {
        var (user, job) = (_random.Next(Users), default(RaftJob));
        Do(
            () => job = Leader.RemoveUser(user),
            model => job!.State == RaftJobState.Done ? model : model.Removes(job.Id, user));
    }

    private void Cancel()
    {
        var id = Model.Sweeps.Keys.Concat(Model.Removals.Keys).DefaultIfEmpty().Min();
        _cluster.Propose(
            JobMessages.Request(TableRequestKind.CancelJob, id),
            (done, result) => (done.Failure is null ? Model.Cancels(id) : Model).After(result));
    }

    private void Chore()
    {
        _cluster.ClockMs += _random.Next(3000);
        Leader.Engine.RowsOfAChore = _random.Next(1, 5);
        Propose(TableMessages.Request(TableRequestKind.Chore));
    }

    private void Do(Action handler, Func<ForumModel, ForumModel>? then = null)
    {
        Leader.Code.Value = handler;
        Propose(Act, then);
    }

    private void Propose(ReadOnlyMemory<byte> request, Func<ForumModel, ForumModel>? then = null) =>
        _cluster.Propose(request, (done, result) =>
        {
            if (done.Bug is not null)
                throw new CheckFailed($"{done.Bug}");
            var next = Model.After(result);
            NoteOutcomes(result, next);
            return done.Failure is null && then is not null ? then(next) : next;
        });

    private void NoteOutcomes(TableResult result, ForumModel next)
    {
        string[] refusals = ["does not exist", "is being removed", "lacks that reference", "is being built"];
        foreach (var reason in refusals.Where((result.Failure?.Message ?? "").Contains))
            Note($"a refusal: {reason}");
        foreach (var job in result.Rows.Where(row => MetaRows.KindOf(row) == MetaKind.Jobs)
            .SelectMany(row => TableJob.ReadAll(row.Value)))
            Note(job.Order is { } order ? $"{job.Kind}, halt {order.Halt}" : $"{job.Kind} {job.Phase}".Trim());
        if (next.Sweeps.Count < Model.Sweeps.Count)
            Note("a job is done");
        if (next.Removals.Count < Model.Removals.Count)
            Note("a removal is done");
        if (next.Catalog.Version > Model.Catalog.Version && !next.Sweeps.IsEmpty)
            Note("a switch during a job");
    }

    private void Finish()
    {
        Deploy(ForumRelease.Migrating);
        for (var left = 600; !Model.Sweeps.IsEmpty || !Model.Removals.IsEmpty || HasChore(); left--)
        {
            if (left == 0)
                throw new CheckFailed($"the jobs do not end: {string.Join(' ', Leader.Engine.Symptoms)}");
            foreach (var (key, post) in Model.Posts.Where(one => one.Value.Rank == ForumReleases.Poison))
                Do(() => Leader.SetPost(key, post with { Rank = 0 }));
            Chore();
            Leader.Engine.CheckIndexes();
        }

        string[] tags = ["a", "b", "c"];
        foreach (var tag in tags)
        {
            List<int> found = [];
            Do(() => found = [.. Leader.Posts!.Seek(post => post.Tags).At(tag).Select(one => one.Key)]);
            var expected = Model.Posts.Where(one => one.Value.Tags.Contains(tag)).Select(one => one.Key);
            if (!found.SequenceEqual(expected.Order()))
                throw new CheckFailed($"the index has other posts for {tag}");
        }

        var indexes = Leader.Engine.Disk.Rows.Read(view => view.All().Where(row => row.Table == TableHead.Entries)
            .Select(row => new CompactReader(row.Name).Number()).ToList());
        if (indexes.Exists(id => id > Model.Catalog.LastId))
            throw new CheckFailed("the notes of a job are left");
    }

    private bool HasChore()
    {
        _cluster.Commit();
        _cluster.CatchUp(_cluster.Leader);
        return Leader.Engine.HasChore(_cluster.ClockMs) || Leader.Engine.HasUncheckedIndexes;
    }
}
