using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Converts a node's state when it reaches the entry that activates a successor. Converting a large state takes longer
/// than an election timeout, so the commit index stops before that entry while another thread converts. Meanwhile the
/// node still appends, acknowledges and votes. None of this is durable: after a crash the node replays the log, and
/// converts again.
/// </summary>
internal sealed class VersionSwitch(INodeState node, INodeThread thread, ISuccession machine)
{
    private long _resumedAt;

    /// <summary>Whether another thread converts the state. There is room for only one conversion at a time.</summary>
    public bool IsConverting { get; private set; }

    private Replica Replica => node.Role.Replica;

    /// <summary>Whether a committed entry must wait: see <see cref="Replica.Holds"/>.</summary>
    public bool Holds(LogEntry entry) => VersionBegunBy(entry) is { } version
        && (entry.Index != node.Applier.AppliedIndex + 1 || !machine.IsPrepared(version));

    /// <summary>Continues with the entry that waits, if it is the next one. Returns a signal for the role.</summary>
    public Signal? TurnEnded()
    {
        var index = Replica.HeldAt;
        if (index != node.Applier.AppliedIndex + 1 || IsConverting || Replica.Installing || node.Applier.IsRestoring)
            return null;
        if (VersionBegunBy(node.Ledger.Log[index]) is { } version && !machine.IsPrepared(version))
        {
            Convert(version, isRehearsal: false, (keep, failure) => Converted(version, index, keep, failure));
            return null;
        }

        (var isFirst, _resumedAt) = (_resumedAt != index, index);
        return isFirst ? ResumeCommit.Instance : null;
    }

    /// <summary>Converts the applied state on another thread.</summary>
    /// <param name="version">The later version.</param>
    /// <param name="isRehearsal">See <see cref="ISuccession.Prepare"/>.</param>
    /// <param name="next">Gets the action that keeps the result, or the exception. Returns a signal or null.</param>
    public void Convert(int version, bool isRehearsal, Func<Action?, Exception?, Signal?> next)
    {
        IsConverting = true;
        machine.Discard();
        var (work, keep) = (machine.Prepare(version, isRehearsal), default(Action));
        thread.Background(() => keep = work(), failure =>
        {
            IsConverting = false;
            return next(keep, failure);
        });
    }

    private int? VersionBegunBy(LogEntry entry) =>
        entry.Configuration is { } members && machine.VersionAt(members.Level) is var version
        && version > machine.Active ? version : null;

    private ResumeCommit? Converted(int version, long index, Action? keep, Exception? failure)
    {
        if (node.Applier.AppliedIndex >= index || Replica.Installing)
            return null;                        // a leader's snapshot replaces the state
        if (failure is null)
        {
            keep!();
            _resumedAt = index;
            return ResumeCommit.Instance;
        }

        thread.Stop(
            $"entry {index} activates version {version} of the state machine, and this node cannot convert its state: "
            + $"{failure.Message.TrimEnd('.')}. " + (failure is OutOfMemoryException
                ? "Give it memory for both states, and start it again"
                : "The conversion has succeeded on the leader. Start this node with the leader's release, or give it "
                    + "an empty data folder and add it again, so that it gets the converted state"),
            failure);
        return null;
    }
}
