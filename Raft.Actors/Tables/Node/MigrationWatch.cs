using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// What a node does while its release has a migration that has not switched. It checks the shared indexes, and as the
/// leader it begins the copy that paused tables wait for, and keeps the requests that must wait out of the log.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="thread">Reads the rows in the background.</param>
/// <param name="tables">Its state machine.</param>
/// <param name="room">Knows whether a copy fits.</param>
/// <param name="submit">Handles a request like that of a client.</param>
internal sealed class MigrationWatch(
    INodeState node, INodeThread thread, TableEngine tables, MigrationRoom room, Action<ClientCall, ICaller> submit)
    : ICaller, ILeaderInputs
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(30);

    private TimeSpan _beginAt = TimeSpan.MinValue, _checkAt = TimeSpan.MinValue;
    private bool _hasChecked;

    /// <summary>
    /// Whether the first check of the indexes is running. A later one must not stop all nodes at once.
    /// </summary>
    public bool IsStarting => !_hasChecked && tables.HasUncheckedIndexes;

    bool ILeaderInputs.Records => true;

    int ILeaderInputs.MaxCommandBytes => node.Settings.Consensus.MaxCommandBytes;

    long ILeaderInputs.SpareBytes => long.MaxValue;

    private bool IsAboutToRaiseLevel =>
        node.Role.Replica.Levels.Refuse(new(0, FeatureLevel.SafeDefaults), isNewLeader: false) is null;

    /// <summary>The leader's refusal of an activation that is not ready, or null.</summary>
    public CommandAnswer? Refuse(ActivationRequest order)
    {
        var needed = tables.Migrations.Pending(tables.Binding.Declared, order.Version).LastOrDefault()?.Version ?? 0;
        var copy = tables.Copy is { } own && (own.Version == needed || own.Phase == MigrationPhase.Activated)
            ? own
            : null;
        if (copy is { Phase: MigrationPhase.Copying } && !order.IsRehearsal)
            return new CommandAnswer.NotCommitted($"the {copy} is still running");
        if (copy is { Phase: not MigrationPhase.Failed })
            return null;
        if (!tables.HasSafeDefaults)
            return needed > 0 && IsAboutToRaiseLevel
                ? new CommandAnswer.NotCommitted("the leader is still raising the feature level after an upgrade")
                : null;
        if (room.RefusalOfCopy(order.Version) is { } full)
            return new CommandAnswer.StateFull(full);
        if (needed == 0 || copy is not null || order.IsRehearsal || node.Now + LookEvery < _beginAt)
            return null;

        // A client of version 0.8.0 asks for the switch at once, and repeats that.
        Begin(order.Version);
        return new CommandAnswer.NotCommitted($"the copy for version {order.Version} has only begun");
    }

    /// <summary>
    /// Clients repeat a paused command until their timeout, and each refusal would be an entry. So once a type of
    /// command has met a paused table, the leader tries each one before it accepts it.
    /// </summary>
    public CommandAnswer? RefusePaused(ReadOnlyMemory<byte> command) =>
        tables.PausedCommands.Count > 0 && tables.PausedCommands.Contains(TypedBytes.NameIn(command) ?? "")
        && node.ActingLeader is { } leader
        && new CommandContext(node.Ledger.Log.LastIndex + 1, Term: 0, leader.ClockMs(node.Now)) is var next
        && tables.WhyPaused(command, next, this) is { } why
            ? new CommandAnswer.NotCommitted(why)
            : null;

    /// <param name="isRolledOut">Returns whether all members have the leader's release.</param>
    public void TurnEnded(Func<bool> isRolledOut)
    {
        if (tables.HasUncheckedIndexes && node.Now >= _checkAt)
            CheckIndexes();
        _hasChecked |= !tables.HasUncheckedIndexes;
        if (node.ActingLeader is null || node.Now < _beginAt || tables.Copy is not null || !tables.HasSafeDefaults)
            return;
        _beginAt = node.Now + LookEvery;
        if (tables.AwaitedVersion is > 0 and var version && isRolledOut() && room.RefusalOfCopy(version) is null)
            Begin(version);
    }

    // An activation tells the operator why, and the applied state shows all else.
    void ICaller.Answer(ClientAnswer answer)
    {
        if (answer is CommandAnswer.Failed)
            _beginAt = node.Now + AfterFailure;
    }

    bool ILeaderInputs.MayUse(int level) => true;

    long? ILeaderInputs.UtcMs() => node.WallClock.Confirmed();

    byte[] ILeaderInputs.NewSeed() => new byte[ILeaderInputs.SeedBytes];

    private void Begin(int version) => submit(
        new ClientCall(0, new ClientCommand(new ActivationRequest(version, IsRehearsal: true).Write()), 0)
        {
            IsForwarded = true,
        },
        this);

    private void CheckIndexes()
    {
        _checkAt = TimeSpan.MaxValue;
        var stopped = node.Applier.Disk.Stopped;
        thread.Background(
            () =>
            {
                while (tables.HasUncheckedIndexes && !stopped.IsCancellationRequested)
                    tables.CheckIndexes();
            },
            failure =>
            {
                _checkAt = failure is null ? node.Now : node.Now + LookEvery;
                if (failure is not (null or IOException) && node.HasState && !thread.Repairs(failure))
                    thread.Warn("The node could not check the indexes of a migration, and tries again", failure);
                return null;
            });
    }
}
