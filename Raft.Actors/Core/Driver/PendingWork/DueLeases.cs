using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Proposes the command that ends a state machine's leases, on the leader's own thread.</summary>
internal sealed class DueLeases(INodeState node) : ICaller
{
    /// <summary>The leases that end within this time share an entry.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private TimeSpan _restsUntil;
    private bool _isUnanswered;

    /// <summary>The time to call <see cref="Fire"/>.</summary>
    public TimeSpan DueAt { get; private set; } = TimeSpan.MaxValue;

    private long? DueMs => node.Abilities.Leases is { } leases && node.ActingLeader is not null
        ? leases.DueMs(node.Ledger.Term)
        : null;

    /// <summary>Recomputes <see cref="DueAt"/> from the state machine's leases.</summary>
    public void Update()
    {
        DueAt = TimeSpan.MaxValue;
        if (_isUnanswered || DueMs is not { } dueMs)
            return;
        var at = node.Now + TimeSpan.FromMilliseconds(Math.Max(0, dueMs - node.ActingLeader!.ClockMs(node.Now)));
        DueAt = at > _restsUntil ? at : _restsUntil;
    }

    /// <summary>Proposes the command if it is due.</summary>
    public void Fire(Action<ClientCall, ICaller> propose)
    {
        if (node.Now < DueAt)
            return;
        (DueAt, _isUnanswered) = (TimeSpan.MaxValue, true);
        // Marked as forwarded, so that a node that has stepped down meanwhile refuses it.
        propose(new(0, new ClientCommand(node.Abilities.Leases!.Command), 0) { IsForwarded = true }, this);
    }

    void ICaller.Answer(ClientAnswer answer)
    {
        // One entry may not have room for all leases that are over, and then the next one follows at once.
        var hasRest = answer is CommandAnswer.Committed && DueMs <= node.Applier.ClockMs;
        (_restsUntil, _isUnanswered) = (hasRest ? node.Now : node.Now + Pause, false);
        Update();
    }
}
