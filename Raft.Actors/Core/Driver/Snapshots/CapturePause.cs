using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Keeps commands waiting while another thread runs <see cref="Machines.MachineAbilities.FreezeCapture"/>. Meanwhile
/// the node still appends, acknowledges, votes and sends heartbeats.
/// </summary>
internal sealed class CapturePause(INodeState node, INodeThread thread)
{
    private bool _isFreezing;
    private bool _isDue;

    /// <summary>See <see cref="Replica.Holds"/>. Null if the state machine needs no pause.</summary>
    public Func<LogEntry, bool>? Holds =>
        node.Abilities.FreezeCapture is null ? null : entry => _isFreezing && entry.Kind == EntryKind.Command;

    /// <summary>
    /// Whether a snapshot may begin after an applied entry. Entries that are committed already cannot wait, so one
    /// that needs the pause begins after the last of them.
    /// </summary>
    public bool AllowsAfter(LogEntry entry, bool isDue)
    {
        isDue |= _isDue;
        _isDue = isDue && node.Abilities.FreezeCapture is not null && entry.Index < node.Role.Replica.CommitIndex;
        return isDue && !_isDue;
    }

    /// <summary>Like <see cref="INodeThread.Background"/>, for work that writes the image of a new capture.</summary>
    public void Write(Action work, Func<Exception?, Signal?> next)
    {
        if (node.Abilities.FreezeCapture is not { } freeze)
        {
            thread.Background(work, next);
            return;
        }

        _isFreezing = true;
        thread.Background(freeze, _ =>
        {
            _isFreezing = false;
            thread.Background(work, next);
            return ResumeCommit.Instance;
        });
    }
}
