using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>Runs one seed: first with faults, then without faults. At the end it checks the result.</summary>
internal sealed class SimulationRun
{
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(60);

    private readonly SimulationPlan _plan;
    private readonly SimulatedCluster _cluster;
    private readonly List<ISimulatedClient> _clients = [];

    private SimulationRun(SimulationPlan plan, Action<string>? trace)
    {
        _plan = plan;
        _cluster = new SimulatedCluster(
            plan.Nodes, plan.Seed, plan.Settings, plan.User?.Invoke(), plan.Has(FaultKinds.OldFormat),
            plan.RestsOnDisk)
        {
            Faults = plan.Effective(),
            NetworkRandom = new Random(plan.Seed + 1),
            DiskRandom = new Random(plan.Seed + 2),
            SnapshotEvery = plan.Has(FaultKinds.Snapshots) ? plan.SnapshotEvery : 0,
            Retain = plan.Retain,
            SessionIdleLimit = plan.SessionIdleLimit,
            BreaksConnections = plan.Has(FaultKinds.BrokenConnection),
            SavesSlowly = plan.Has(FaultKinds.SlowDisk),
            ChangesLeases = plan.ChangesLeases,
            ReplaysFirst = plan.Seed % 3 == 0,
            Adjusts = plan.HasArchive ? settings => settings with { ArchiveShare = 1, ArchivePartBytes = 200 } : null,
            OnLine = trace,
        };
        var random = new Random(plan.Seed + 3);
        for (var i = 1; i <= plan.Clients; i++)
            _clients.Add(Client(i, new Random(random.Next()), plan.Has(FaultKinds.LostAnswer)));
    }

    private ISimulatedClient Client(int number, Random random, bool losesAnswers) => random.Next(2) == 0
        ? new SimulatedProcess(number, _cluster, random, losesAnswers)
        : new SimulatedClient(number, _cluster, random, losesAnswers);

    /// <param name="plan">The plan.</param>
    /// <param name="trace">Gets each line of the trace, or null.</param>
    /// <param name="watch">Gets the cluster before its first event, or null.</param>
    public static SimulationResult Run(
        SimulationPlan plan, Action<string>? trace = null, Action<SimulatedCluster>? watch = null)
    {
        SimulationRun? run = null;
        try
        {
            run = new SimulationRun(plan, trace);
            watch?.Invoke(run._cluster);
            run.RunAll();
            return run.Result(run._cluster.User?.Review(null));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            var failure = run?._cluster.User?.Review(e) ?? Explain(e, run?._cluster.Current);
            trace?.Invoke($"{new string('-', 10)} {failure}");
            return run?.Result(failure) ?? new SimulationResult(plan, failure, 0, default, 0, new long[32]);
        }
    }

    private static string Explain(Exception e, Step? step)
    {
        var what = e is CheckFailed or InvariantViolation ? e.Message : $"{e.GetType().Name}: {e.Message} {Where(e)}";
        return step is null ? what : $"{what} (at {step.Node.Id}: {Trace.Describe(step.Message)})";
    }

    private static string Where(Exception e) => e.StackTrace?.Split('\n')[0].Trim() ?? "";

    private SimulationResult Result(string? failure) =>
        new(_plan, failure, _cluster.Steps, _cluster.Now, _clients.Sum(c => c.Done), _cluster.Injected);

    private void RunAll()
    {
        var faultInjector = new FaultInjector(_cluster, _plan);
        _cluster.User?.Begin(_cluster, _plan.FaultTime);
        foreach (var client in _clients)
            client.Start();
        if (_plan.Settings.IdlePause > TimeSpan.Zero)
            Rest(_plan.FaultTime / 2);
        _cluster.Run(_cluster.Now < _plan.FaultTime ? _plan.FaultTime - _cluster.Now : TimeSpan.Zero);
        faultInjector.End();
        if (_plan.KeepsMinorityDown)
            CommitWithoutMinority(faultInjector);
        if (_plan.IsBusy)
            CatchUpUnderLoad(faultInjector);
        foreach (var client in _clients)
            client.Stop();
        Converge(faultInjector);
        CheckAllDurable();
        _cluster.User?.AfterRecovery(_cluster);
    }

    /// <summary>The clients rest for some time, so that leaders become idle during the faults.</summary>
    private void Rest(TimeSpan time)
    {
        _cluster.Run((_plan.FaultTime - time) / 2);
        foreach (var client in _clients)
            client.Stop();
        _cluster.Run(time);
        foreach (var client in _clients)
            client.Start();
    }

    /// <summary>
    /// Termination with a bare majority: it commits a write, also if some of its nodes first need entries or a
    /// snapshot, or if the node that would win an election is down.
    /// </summary>
    private void CommitWithoutMinority(FaultInjector faultInjector)
    {
        var (down, end) = (faultInjector.CrashMinority(), _cluster.Now + Recovery);
        // A change of the members that was in progress can need the nodes that are down.
        while (down.Count > 0 && !CommitsOne() && faultInjector.MustWorkWithout(down))
        {
            if (_cluster.Now >= end)
                throw new CheckFailed(
                    $"termination: no commit for {Recovery.TotalSeconds} s while only a minority is down "
                    + $"({Names([.. down.Select(node => node.Id)])}): {DescribeProgress()}");
            _cluster.Run(TimeSpan.FromMilliseconds(100));
        }

        foreach (var node in down.Where(node => !node.IsUp))
            _cluster.Restart(node);
    }

    /// <summary>
    /// Termination under load: clients continue, and soon all nodes have all entries that were committed when the
    /// faults ended. A follower receives at most one window in each round trip, and a single voter commits without a
    /// round trip. So with a small window only some of the clients continue (seed 56736).
    /// </summary>
    private void CatchUpUnderLoad(FaultInjector faultInjector)
    {
        foreach (var client in _clients.Skip(Math.Max(1, _plan.WindowEntries / 2)))
            client.Stop();
        var (end, floor, done) = (_cluster.Now + Recovery, _cluster.Agreement.LastIndex, _clients.Sum(c => c.Done));
        while (_clients.Sum(c => c.Done) == done || !HasCaughtUp(floor))
        {
            if (_cluster.Now >= end)
                throw new CheckFailed(
                    $"termination: {Recovery.TotalSeconds} s under load after the last fault: {DescribeProgress()}");
            faultInjector.AddAgain();
            _cluster.Run(TimeSpan.FromMilliseconds(500));
        }
    }

    private bool HasCaughtUp(long floor) =>
        _cluster.Leader is { Replica.Ledger.Configuration: { IsJoint: false, Target: null } members }
        && members.Members.Keys.All(m => _cluster.Nodes[m].AppliedIndex >= floor);

    /// <summary>
    /// Termination: without faults there is soon a leader, no pending membership change, and all nodes have all
    /// entries.
    /// </summary>
    private void Converge(FaultInjector faultInjector)
    {
        var (end, served) = (_cluster.Now + Recovery, false);
        while (!served || !IsSettled())
        {
            if (_cluster.Now >= end)
                throw new CheckFailed(
                    $"termination: {Recovery.TotalSeconds} s after the last fault: {DescribeProgress()}");
            faultInjector.AddAgain();
            served = CommitsOne();
            _cluster.Run(TimeSpan.FromMilliseconds(400));
        }
    }

    /// <summary>Proposes a write to the leader, and waits for its answer, at most for a second.</summary>
    private bool CommitsOne()
    {
        var call = _cluster.Leader is { } leader ? _cluster.Propose(leader, "settle") : 0;
        _cluster.RunUntil(() => _cluster.Answers.ContainsKey(call), TimeSpan.FromSeconds(1));
        return _cluster.Answers.GetValueOrDefault(call) is CommandAnswer.Committed;
    }

    private bool IsSettled()
    {
        if (_cluster.Leader is not { } leader)
            return false;
        var ledger = leader.Replica.Ledger;
        return ledger.Configuration is { IsJoint: false, Target: null } && ledger.Configuration.IsVoter(leader.Id)
            && leader.Replica.CommitIndex == ledger.Log.LastIndex
            && ledger.Log.TermAt(ledger.Log.LastIndex) == ledger.Term
            && ledger.Configuration.Members.Keys.All(m =>
                _cluster.Nodes[m] is { IsUp: true } node && node.AppliedIndex == leader.AppliedIndex)
            && _cluster.All.All(n => n.Unanswered == 0);
    }

    private string DescribeProgress()
    {
        if (_cluster.Leader is not { } leader)
            return "there is no leader";
        var lagging = leader.Replica.Ledger.Configuration.Members.Keys
            .Where(m => _cluster.Nodes[m].AppliedIndex < leader.AppliedIndex).ToList();
        var unanswered = _cluster.All.Where(n => n.Unanswered > 0).Select(n => n.Id).ToList();
        return $"{leader.Id} leads {leader.Replica.Ledger.Configuration} and has "
            + $"committed {leader.Replica.CommitIndex} of {leader.Replica.Ledger.Log.LastIndex}; "
            + $"behind: {Names(lagging)}; with open requests: {Names(unanswered)}";
    }

    private static string Names(List<NodeId> nodes) => nodes.Count == 0 ? "none" : string.Join(' ', nodes);

    private void CheckAllDurable()
    {
        var leader = _cluster.Leader!;
        foreach (var member in leader.Replica.Ledger.Configuration.Members.Keys)
        {
            var node = _cluster.Nodes[member];
            _cluster.AnswerChecker.CheckHeldBy(node);
            if (node.StateHash != leader.StateHash)
                throw new CheckFailed($"{node.Id} and {leader.Id} applied the same entries, but have different hashes");
        }
    }
}

/// <summary>The result of a run.</summary>
/// <param name="Plan">The plan of the run.</param>
/// <param name="Failure">The failure, or null.</param>
/// <param name="Steps">The number of turns.</param>
/// <param name="Virtual">The virtual time of the run.</param>
/// <param name="Answered">The number of answered operations.</param>
/// <param name="Injected">The number of injected faults of each kind, by the position of its bit.</param>
internal sealed record SimulationResult(
    SimulationPlan Plan, string? Failure, long Steps, TimeSpan Virtual, long Answered, IReadOnlyList<long> Injected);
