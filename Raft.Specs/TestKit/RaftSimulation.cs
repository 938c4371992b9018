using Raft.Actors.Machines;
using Raft.Testing.Machines;
using Raft.Testing.Simulation;

namespace Raft.Testing;

/// <summary>
/// Tests your state machine on simulated clusters. The nodes run the code of a real node on a simulated network, disk
/// and clock. They crash, lose messages, restart from snapshots and change members. One seed decides all random events
/// of one cluster.
/// <para>
/// The rules are: <c>Apply</c> is deterministic; <c>Query</c> changes nothing and depends only on the state; a snapshot
/// has the whole state, and the same state gives the same snapshot; no method throws; clients get linearizable answers.
/// All copies run in one process. So this does not find differences between processes, for example in the hash code of
/// a string.
/// </para>
/// </summary>
public static class RaftSimulation
{
    private const int DefaultSeeds = 200;
    private const int DefaultUpgrades = 10;
    private const int TickEvery = 6;

    /// <summary>
    /// Tests a <see cref="RaftMachine{TState}"/>. Timers fire if they are due within the few seconds of a run. Effects
    /// do not run: let <paramref name="command"/> create their results too.
    /// </summary>
    /// <param name="machine">Returns a new, empty state machine each time. Called on several threads.</param>
    /// <param name="command">Creates a command with only these random numbers. Called on several threads.</param>
    /// <param name="query">Creates a query in the same way, or null for no queries.</param>
    /// <param name="invariant">Gets the state after each command, and throws if it is wrong, or null.</param>
    /// <param name="seeds">The number of simulated clusters, at least 1.</param>
    /// <param name="firstSeed">The first seed. To repeat a failed seed, pass it together with <c>seeds: 1</c>.</param>
    /// <exception cref="RaftSimulationException">A seed failed. The message has the reason.</exception>
    public static void Run<TState>(
        Func<RaftMachine<TState>> machine,
        Func<Random, IAnyRaftCommand> command,
        Func<Random, IRaftRequest>? query = null,
        Action<TState>? invariant = null,
        int seeds = DefaultSeeds,
        int firstSeed = 1)
        where TState : notnull =>
        Run(
            machine, command, query, tested => invariant?.Invoke((TState)((IMemoryMachine)tested).State),
            (seeds, firstSeed));

    /// <summary>
    /// Tests a <see cref="RaftTableMachine"/> in the same way. Its queries must depend only on the tables. A seed
    /// repeats only if its commands take their time and GUIDs from their context.
    /// </summary>
    /// <param name="machine">Returns a new, empty state machine each time. Called on several threads.</param>
    /// <param name="command">Creates a command with only these random numbers. Called on several threads.</param>
    /// <param name="query">Creates a query in the same way, or null for no queries.</param>
    /// <param name="invariant">A query of the machine that must return true after each command, or null.</param>
    /// <param name="seeds">The number of simulated clusters, at least 1.</param>
    /// <param name="firstSeed">The first seed. To repeat a failed seed, pass it together with <c>seeds: 1</c>.</param>
    /// <exception cref="RaftSimulationException">A seed failed. The message has the reason.</exception>
    public static void Run(
        Func<RaftTableMachine> machine,
        Func<Random, IAnyRaftCommand> command,
        Func<Random, IRaftRequest>? query = null,
        IRaftQuery<bool>? invariant = null,
        int seeds = DefaultSeeds,
        int firstSeed = 1)
    {
        Run(machine, command, query, Check, (seeds, firstSeed));

        void Check(IStateMachine tested)
        {
            if (invariant is null)
                return;
            var bytes = ((IObjectMachine)tested).Bytes;
            var answer = tested.Query(bytes.WriteJson(invariant, invariant.GetType(), Purpose.Command));
            if (bytes.ReadAnswer(answer, typeof(bool)) is { Value: not true } read)
                throw new MachineFault(read.Value is null ? read.Problem : $"{invariant} returns false");
        }
    }

    private static void Run(
        Func<RaftMachine> machine, Func<Random, IAnyRaftCommand> command, Func<Random, IRaftRequest>? query,
        Action<IStateMachine> invariant, (int Count, int First) seeds)
    {
        var (handlers, tick) = (machine().Handlers, new MachineEntry(EntryCause.Tick).Write());
        Run(
            new TestedMachine(
                machine,
                random => random.Next(TickEvery) == 0 ? tick : handlers.WriteCommand(command(random)),
                random => query?.Invoke(random) is { } asked
                    ? handlers.Bytes.WriteJson(asked, asked.GetType(), Purpose.Command)
                    : default,
                invariant,
                written => BytesText.Of(handlers, written)),
            seeds.Count,
            seeds.First);
    }

    /// <summary>Tests a <see cref="TypedMachine{TCommand, TQuery, TAnswer, TState}"/>.</summary>
    /// <param name="machine">Returns a new, empty state machine each time. Called on several threads.</param>
    /// <param name="command">Creates a command with only these random numbers. Called on several threads.</param>
    /// <param name="query">Creates a query in the same way, or null for no queries.</param>
    /// <param name="invariant">Gets the state after each command, and throws if it is wrong, or null.</param>
    /// <param name="seeds">The number of simulated clusters, at least 1.</param>
    /// <param name="firstSeed">The first seed. To repeat a failed seed, pass it together with <c>seeds: 1</c>.</param>
    /// <exception cref="RaftSimulationException">A seed failed. The message has the reason.</exception>
    public static void Run<TCommand, TQuery, TAnswer, TState>(
        Func<TypedMachine<TCommand, TQuery, TAnswer, TState>> machine,
        Func<Random, TCommand> command,
        Func<Random, TQuery>? query = null,
        Action<TState>? invariant = null,
        int seeds = DefaultSeeds,
        int firstSeed = 1)
        where TCommand : notnull
        where TQuery : notnull
        where TAnswer : notnull
        where TState : notnull
    {
        var bytes = ((ITypedMachine)machine()).Bytes;
        Run(
            new TestedMachine(
                machine,
                random => Write<TCommand>(command(random)),
                random => query is null ? default : Write<TQuery>(query(random)),
                tested => invariant?.Invoke((TState)((ITypedMachine)tested).State),
                written => BytesText.Of(bytes, written, typeof(TCommand), typeof(TQuery), typeof(TAnswer))),
            seeds,
            firstSeed);

        ReadOnlyMemory<byte> Write<T>(object value) =>
            bytes.TryWrite(value, typeof(T), bytes.HasJson, out var problem) ?? throw new MachineFault(problem);
    }

    /// <summary>Tests a state machine that reads and writes bytes.</summary>
    /// <param name="machine">Returns a new, empty state machine each time. Called on several threads.</param>
    /// <param name="command">Creates a command with only these random numbers. Called on several threads.</param>
    /// <param name="query">Creates a query in the same way, or null for no queries.</param>
    /// <param name="invariant">
    /// Gets the state machine after each command, and throws if its state is wrong, or null.
    /// </param>
    /// <param name="seeds">The number of simulated clusters, at least 1.</param>
    /// <param name="firstSeed">The first seed. To repeat a failed seed, pass it together with <c>seeds: 1</c>.</param>
    /// <exception cref="RaftSimulationException">A seed failed. The message has the reason.</exception>
    public static void Run<TMachine>(
        Func<TMachine> machine,
        Func<Random, ReadOnlyMemory<byte>> command,
        Func<Random, ReadOnlyMemory<byte>>? query = null,
        Action<TMachine>? invariant = null,
        int seeds = DefaultSeeds,
        int firstSeed = 1)
        where TMachine : IStateMachine => Run(
            new TestedMachine(
                () => machine(),
                command,
                query ?? (_ => default),
                tested => invariant?.Invoke((TMachine)tested),
                BytesText.Of),
            seeds,
            firstSeed);

    /// <summary>
    /// Tests a rolling upgrade from one version of a state machine to the next. Three nodes get the new version one by
    /// one, while clients write through all of them, and nodes crash and exchange snapshots. No node may stop, both
    /// versions must give each command the same response, and the new one must accept all its commands in the end.
    /// Keep a copy of the old version's source in your tests, in another namespace.
    /// </summary>
    /// <param name="oldMachine">Returns a new, empty state machine of the old version each time.</param>
    /// <param name="oldCommand">Creates a command of the old version with only these random numbers.</param>
    /// <param name="newMachine">Returns a new, empty state machine of the new version each time.</param>
    /// <param name="newCommand">Creates a command of the new version in the same way.</param>
    /// <param name="seeds">The number of simulated upgrades, at least 1.</param>
    /// <param name="firstSeed">The first seed. To repeat a failed seed, pass it together with <c>seeds: 1</c>.</param>
    /// <exception cref="RaftSimulationException">A seed failed. The message has the reason.</exception>
    public static void Upgrade<TOld, TOldQuery, TOldAnswer, TOldState, TNew, TNewQuery, TNewAnswer, TNewState>(
        Func<TypedMachine<TOld, TOldQuery, TOldAnswer, TOldState>> oldMachine, Func<Random, TOld> oldCommand,
        Func<TypedMachine<TNew, TNewQuery, TNewAnswer, TNewState>> newMachine, Func<Random, TNew> newCommand,
        int seeds = DefaultUpgrades, int firstSeed = 1)
        where TOld : notnull
        where TOldQuery : notnull
        where TOldAnswer : notnull
        where TOldState : notnull
        where TNew : notnull
        where TNewQuery : notnull
        where TNewAnswer : notnull
        where TNewState : notnull => Upgrade(
            MachineVersion.Of("old", oldMachine, oldCommand), MachineVersion.Of("new", newMachine, newCommand), seeds,
            firstSeed);

    /// <summary>Tests a rolling upgrade of a <c>RaftMachine</c> or of tables, with its timers and effects.</summary>
    /// <param name="oldMachine">Returns a new, empty state machine of the old version each time.</param>
    /// <param name="oldCommand">Creates a command of the old version with only these random numbers.</param>
    /// <param name="newMachine">Returns a new, empty state machine of the new version each time.</param>
    /// <param name="newCommand">Creates a command of the new version in the same way.</param>
    /// <param name="seeds">The number of simulated upgrades, at least 1.</param>
    /// <param name="firstSeed">The first seed. To repeat a failed seed, pass it together with <c>seeds: 1</c>.</param>
    /// <exception cref="RaftSimulationException">A seed failed. The message has the reason.</exception>
    public static void Upgrade(
        Func<RaftMachine> oldMachine, Func<Random, IAnyRaftCommand> oldCommand,
        Func<RaftMachine> newMachine, Func<Random, IAnyRaftCommand> newCommand,
        int seeds = DefaultUpgrades, int firstSeed = 1) => Upgrade(
            MachineVersion.Of("old", oldMachine, oldCommand), MachineVersion.Of("new", newMachine, newCommand), seeds,
            firstSeed);

    /// <summary>Tests a rolling upgrade from a <c>TypedMachine</c> to a <see cref="RaftMachine{TState}"/>.</summary>
    /// <param name="oldMachine">Returns a new, empty state machine of the old version each time.</param>
    /// <param name="oldCommand">Creates a command of the old version with only these random numbers.</param>
    /// <param name="newMachine">Returns a new, empty state machine of the new version each time.</param>
    /// <param name="newCommand">Creates a command of the new version in the same way.</param>
    /// <param name="seeds">The number of simulated upgrades, at least 1.</param>
    /// <param name="firstSeed">The first seed. To repeat a failed seed, pass it together with <c>seeds: 1</c>.</param>
    /// <exception cref="RaftSimulationException">A seed failed. The message has the reason.</exception>
    public static void Upgrade<TOld, TOldQuery, TOldAnswer, TOldState>(
        Func<TypedMachine<TOld, TOldQuery, TOldAnswer, TOldState>> oldMachine, Func<Random, TOld> oldCommand,
        Func<RaftMachine> newMachine, Func<Random, IAnyRaftCommand> newCommand,
        int seeds = DefaultUpgrades, int firstSeed = 1)
        where TOld : notnull
        where TOldQuery : notnull
        where TOldAnswer : notnull
        where TOldState : notnull => Upgrade(
            MachineVersion.Of("old", oldMachine, oldCommand), MachineVersion.Of("new", newMachine, newCommand), seeds,
            firstSeed);

    private static void Upgrade(MachineVersion old, MachineVersion next, int seeds, int firstSeed)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(seeds, 1);
        foreach (var seed in Enumerable.Range(firstSeed, seeds))
        {
            try
            {
                new UpgradeRun(old, next, seed).Run();
            }
            catch (MachineFault fault)
            {
                throw new RaftSimulationException(seed, fault.Message);
            }
        }
    }

    private static void Run(TestedMachine machine, int seeds, int firstSeed)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(seeds, 1);
        if (ReferenceEquals(machine.Create(), machine.Create()))
            throw new ArgumentException("it must return a new machine each time, one for each node", nameof(machine));
        var batch = new SimulationBatch(firstSeed, plan => plan with { User = () => new MachineHistory(machine) });
        batch.Run(seeds);
        if (batch.Failed is not { } failed)
            return;
        throw new RaftSimulationException(failed.Plan.Seed, Shrinker.Shrink(failed).Failure);
    }
}

/// <summary>A simulated cluster failed. The message has the reason and the seed.</summary>
public sealed class RaftSimulationException : Exception
{
    internal RaftSimulationException(int seed, string? failure)
        : base($"Seed {seed} fails. {failure}\nTo repeat it, pass firstSeed: {seed}, seeds: 1.")
    {
    }
}
