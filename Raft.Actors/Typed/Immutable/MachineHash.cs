namespace Raft.Actors.Machines;

/// <summary>
/// The hash of the active class of a <see cref="RaftMachine{TState}"/>. A node asks once which kind of hash its machine
/// has, so the newest class decides that, and a predecessor that lacks this kind has the hash 0. Version 0.4.0 hashes
/// only the state, so the timers and effects count from the level for records on.
/// </summary>
internal sealed class MachineHash(MachineVersions versions) : IImmutableState, IHashedState
{
    private readonly MachineClass[] _withJson = [.. versions.All.Where(one => IsOfJson(one.Machine))];

    /// <summary>The user's hash.</summary>
    public ulong StateHash => versions.Current is { Machine: IHashedState machine, Core: var core }
        ? core.Look(nameof(StateHash), machine, static own => own.StateHash, 0UL)
            + (core.Records ? core.Last.PendingWork.Outline : 0)
        : 0;

    /// <summary>See <see cref="MachineAbilities.HashLevel"/>.</summary>
    public int? LevelOfActive(IStateMachine newest)
    {
        var active = versions.Current;
        var hasHash = newest is IHashedState ? active.Machine is IHashedState : _withJson.Contains(active);
        return hasHash ? active.HighestNumber : null;
    }

    /// <summary>Whether the nodes compare the JSON of a machine's state.</summary>
    public static bool IsOfJson(IImmutableMachine machine) =>
        machine is not IHashedState && !StorableTypes.HasHashTable(machine.Core.StateType);

    public Func<(ulong Hash, long Bytes)> CaptureHash()
    {
        if (!_withJson.Contains(versions.Current))
            return () => default;
        var core = versions.Current.Core;
        var (state, work) = (core.Last.State, core.Records ? core.Last.PendingWork : PendingWork.Empty);
        var isInvariant = core.Records;
        return () => Of(core, state, work, isInvariant);
    }

    /// <summary>The hash of a state's JSON and of its pending work, and the bytes that it covers. It is slow.</summary>
    public static (ulong Hash, long Bytes) Of(MachineCore core, object state, PendingWork work, bool isInvariant)
    {
        var own = new StreamedState(core.Handlers.Bytes.Format!, state, core.StateType, isInvariant).Digest;
        var pending = PendingWorkHash.Of(work, core.Handlers);
        return (own.Hash + pending.Hash, own.Bytes + pending.Bytes);
    }
}
