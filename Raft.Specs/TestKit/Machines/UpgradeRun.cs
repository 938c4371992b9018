using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Testing.Machines;

/// <summary>One version of the state machine under test.</summary>
/// <param name="Name">"old" or "new".</param>
/// <param name="Create">Creates an empty state machine.</param>
/// <param name="Execute">Sends a random command of this version through a node.</param>
internal sealed record MachineVersion(
    string Name, Func<IObjectMachine> Create, Func<RaftGroup, Random, Task<string?>> Execute)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Describes a version. The result of a command is null, or why no retry can make it succeed.</summary>
    public static MachineVersion Of<TCommand, TQuery, TAnswer, TState>(
        string name, Func<TypedMachine<TCommand, TQuery, TAnswer, TState>> create, Func<Random, TCommand> command)
        where TCommand : notnull
        where TQuery : notnull
        where TAnswer : notnull
        where TState : notnull
    {
        var bytes = ((ITypedMachine)create()).Bytes;
        return new MachineVersion(name, create, async (group, random) =>
        {
            var sent = command(random);
            var client = new TypedClient<TCommand, TQuery, TAnswer>(group) { Json = bytes.Json };
            return ProblemOf(sent, (await client.Execute(sent, Timeout).ConfigureAwait(false)).Outcome);
        })
        {
            Describe = written => BytesText.Of(bytes, written, typeof(TCommand), typeof(TAnswer)),
        };
    }

    /// <summary>Describes a version of a <see cref="RaftMachine{TState}"/> in the same way.</summary>
    public static MachineVersion Of(string name, Func<RaftMachine> create, Func<Random, IAnyRaftCommand> command)
    {
        var machine = create();
        var handlers = machine.Handlers;
        return new MachineVersion(name, create, (group, random) =>
        {
            var sent = command(random);
            return Outcome(sent, group.Client.Execute(handlers.WriteCommand(sent), Timeout));
        })
        {
            Describe = written => BytesText.Of(handlers, ConvertedEntry.Read(written).Payload),
            Newest = (machine as RaftTableMachine)?.Engine.Schema.Newest ?? machine.FirstVersion,
        };

        static async Task<string?> Outcome(object sent, Task<CommandAnswer> call) =>
            ProblemOf(sent, await call.ConfigureAwait(false));
    }

    /// <summary>The version with which its newest class begins.</summary>
    public int Newest { get; private init; } = 1;

    /// <summary>A command or an answer as text.</summary>
    public required Func<ReadOnlyMemory<byte>, string> Describe { get; init; }

    private static string? ProblemOf(object sent, CommandAnswer outcome) =>
        outcome is CommandAnswer.Refused or CommandAnswer.NeedsUpgrade ? $"{sent} gets {outcome}" : null;
}

/// <summary>
/// Upgrades three nodes one by one, while clients write through all of them, and nodes crash and take snapshots. While
/// that is possible, each node also goes back once. All versions must give each command the same answer, and no node
/// may stop. A successor is activated at the end, amid the same faults.
/// </summary>
internal sealed class UpgradeRun(MachineVersion old, MachineVersion next, int seed)
{
    private const int StepsOfAPhase = 25;

    private readonly Random _random = new(seed);
    private readonly SortedList<long, (MachineVersion By, Execution Execution)> _log = [];
    private readonly Dictionary<TestNode, MachineVersion> _versions = [];
    private readonly Dictionary<TestNode, IStateMachine> _machines = [];
    private readonly List<Task<string?>> _calls = [];
    private readonly PendingWorkCheck? _pending =
        next.Create() is RaftMachine latest ? new(latest.Handlers) : null;
    private string? _fault;

    /// <summary>Whose commands a node's clients send. Those of a successor need its activation.</summary>
    private Func<MachineVersion, MachineVersion> _sender = own => next.Newest > old.Newest ? old : own;

    /// <exception cref="MachineFault">The versions cannot run together.</exception>
    public void Run()
    {
        const string small = "raft.snapshot { every-entries = 40, retain-entries = 3 }";
        using var cluster = new RaftTestCluster(node => Start(node, old), seed: seed, hocon: small);
        Work(cluster);
        foreach (var node in cluster.Nodes.OrderBy(_ => _random.Next()).ToList())
        {
            cluster.Restart(node, one => Start(one, next));
            var isMixed = _versions.ContainsValue(old);
            if (isMixed)
                LeadWith(cluster, node);
            Work(cluster);
            if (isMixed)
                RollBack(cluster, node);
        }

        if (next.Newest > old.Newest)
            Activate(cluster);
        _calls.Clear();
        Work(cluster);
        if (_calls.Select(call => call.Result).FirstOrDefault(problem => problem is not null) is { } refused)
            throw new MachineFault($"All nodes have the new version, and {refused}.");
        Compare(cluster);
    }

    private void Start(TestNode node, MachineVersion version)
    {
        _versions[node] = version;
        node.Start("upgraded", () => _machines[node] = new Witness(this, version));
    }

    /// <summary>Activates the successor while a node crashes, and while some clients still send old commands.</summary>
    private void Activate(RaftTestCluster cluster)
    {
        var limit = TimeSpan.FromMinutes(10);
        var first = cluster.Start(() => Client().Activate(next.Newest));
        cluster.Advance(TimeSpan.FromMilliseconds(_random.Next(10)));
        cluster.Restart(cluster.Nodes[_random.Next(cluster.Nodes.Count)]);
        _sender = _ => _random.Next(2) == 0 ? old : next;
        Work(cluster);
        try
        {
            cluster.AdvanceUntil(() => first.IsCompleted, limit);
            var hasFailed = first.Exception?.InnerException is CommandFailedException;
            cluster.Wait(hasFailed ? first : Client().Activate(next.Newest), limit);
        }
        catch (Exception failed) when (failed is CommandFailedException or RaftRequestException)
        {
            throw new MachineFault($"The activation fails: {failed.Message}.");
        }

        _sender = own => own;

        IRaftClient<RaftMachine> Client() =>
            cluster.Nodes[_random.Next(cluster.Nodes.Count)].Group().Client.For<RaftMachine>();
    }

    // Only a new leader appends what old nodes may not read.
    private static void LeadWith(RaftTestCluster cluster, TestNode node) => cluster.Wait(cluster.WaitForLeader().Group()
        .Client.TransferLeadership(node.Group().Settings.Node, TimeSpan.FromSeconds(5)));

    /// <summary>Starts the old version on a snapshot of the new one, and then upgrades the node again.</summary>
    private void RollBack(RaftTestCluster cluster, TestNode node)
    {
        LeadWith(cluster, node);                // its last entry is then not covered by a snapshot of an old leader
        cluster.Advance(TimeSpan.FromSeconds(1));
        cluster.Wait(node.Group().Client.TakeSnapshot(TimeSpan.FromSeconds(5)));
        foreach (var version in (MachineVersion[])[old, next])
        {
            Check(cluster);
            cluster.Restart(node, one => Start(one, version));
            cluster.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private void Work(RaftTestCluster cluster)
    {
        for (var step = 0; step < StepsOfAPhase; step++)
        {
            var node = cluster.Nodes[_random.Next(cluster.Nodes.Count)];
            switch (_random.Next(StepsOfAPhase))
            {
                case 0: cluster.Restart(node); break;
                case 1 or 2: cluster.Isolate(node); break;
                case 3 or 4 or 5: cluster.Heal(); break;
                case 6 or 7: _ = node.Group().Client.TakeSnapshot(TimeSpan.FromSeconds(1)); break;
                default: _calls.Add(_sender(_versions[node]).Execute(node.Group(), _random)); break;
            }

            cluster.Advance(TimeSpan.FromMilliseconds(_random.Next(200)));
            Check(cluster);
        }

        cluster.Heal();
        cluster.Advance(TimeSpan.FromSeconds(6));
        Check(cluster);
    }

    private void Check(RaftTestCluster cluster)
    {
        if (_fault is not null)
            throw new MachineFault(_fault);
        foreach (var node in cluster.Nodes)
        {
            var (group, version) = (node.Group(), _versions[node].Name);
            if (group.Stopped.Exception?.GetBaseException() is { } stopped)
                throw new MachineFault($"A node with the {version} version stops: {stopped.Message}.\n"
                    + "Mark a new member with [Since], and give a new command a Version.");
            if (group.Link.Health.SnapshotProblem is { } problem)
                throw new MachineFault($"The {version} version cannot take a snapshot: {problem}.");
            if (group.Problems().FirstOrDefault(IsOfChangedPast) is { } alarm)
                throw new MachineFault($"A node with the {version} version raises an alarm: {alarm.Message(true)}");
        }
    }

    private static bool IsOfChangedPast(GroupProblem problem) =>
        problem.Code is ProblemCode.ReplayDiffers or ProblemCode.ReleaseDiffers or ProblemCode.TablesIncompatible
            or ProblemCode.IndexFailed or ProblemCode.MigrationFailing or ProblemCode.FillFailing
            or ProblemCode.JobFailing;

    /// <summary>Each node must have the state of a new machine that applies the whole log.</summary>
    private void Compare(RaftTestCluster cluster)
    {
        // Timers and effects go on without clients.
        cluster.AdvanceUntil(
            () => _machines.Values.All(one => ((Witness)one).Index >= _log.Keys.LastOrDefault()), what: "equal nodes");
        var replay = new Witness(this, next);
        foreach (var (_, execution) in _log.Values.ToList())
        {
            try
            {
                replay.Apply(execution.Context, execution.Command);
            }
            catch (CommandFailedException)
            {
                // The witness compares the reason.
            }
            catch (InvalidDataException unreadable)
            {
                throw new MachineFault($"The new version cannot apply an old command: {unreadable.Message}.");
            }
        }

        Check(cluster);
        foreach (var node in cluster.Nodes)
        {
            if (ValueComparer.OfAllFields(replay.State, ((Witness)_machines[node]).State) is { } difference)
                throw new MachineFault(
                    "A node that has restored a snapshot of the old version has another state than a new machine "
                    + $"that has applied all commands: {difference}.");
        }
    }

    private void Executed(Witness witness, Execution execution)
    {
        if (!_log.TryGetValue(execution.Context.Index, out var first))
            _log.Add(execution.Context.Index, (witness.Version, execution));
        else if (!first.Execution.Answer.Span.SequenceEqual(execution.Answer.Span))
            _fault ??= $"The {first.By.Name} version responds to {witness.Describe(execution.Command)} with "
                + $"{witness.Describe(first.Execution.Answer)}, and the {witness.Version.Name} version with "
                + $"{witness.Describe(execution.Answer)}. A stored command must do the same for ever: add a new "
                + "version of the command for the new behaviour.";
        if (witness.Step is { } step)
            _fault ??= _pending?.FaultIn(
                step, execution.Context.Index, witness.Version.Name, () => witness.Describe(execution.Command));
    }

    /// <summary>A state machine that reports its answers.</summary>
    private sealed class Witness(UpgradeRun run, MachineVersion version) : IStateMachine
    {
        private readonly IObjectMachine _machine = version.Create();

        public MachineVersion Version => version;

        public long Index { get; private set; }

        /// <summary>Null for tables.</summary>
        public object? State => (_machine as IMemoryMachine)?.State;

        /// <summary>What the last entry has done, if the machine has timers and effects.</summary>
        public EntryStep? Step => (_machine as RaftMachine)?.Runner.Active.Applied;

        // The run compares the versions itself.
        MachineAbilities IStateMachine.Abilities => _machine.Abilities with { Hashed = null, Immutable = null };

        public int Level => _machine.Level;

        public int LevelOf(ReadOnlyMemory<byte> command) => _machine.LevelOf(command);

        public LevelRequest RequestLevel(ReadOnlyMemory<byte> command, int logLevel) =>
            _machine is RaftTableMachine ? _machine.RequestLevel(command, logLevel) : default;

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            Index = context.Index;
            try
            {
                var answer = _machine.Apply(context, command);
                run.Executed(this, new Execution(context, command, answer));
                return answer;
            }
            catch (CommandFailedException failed)
            {
                run.Executed(this, new Execution(context, command, TypedBytes.Refusal($"\"{failed.Message}\"")));
                throw;
            }
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _machine.Query(query);

        public IMachineImage Capture() => _machine.Capture();

        public void Restore(Stream image) => _machine.Restore(image);

        public void Restore(Stream image, long index)
        {
            Restore(image);
            Index = index;
        }

        public string Describe(ReadOnlyMemory<byte> written) => version.Describe(written);
    }
}
