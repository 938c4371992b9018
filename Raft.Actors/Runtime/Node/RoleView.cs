using System.Diagnostics.CodeAnalysis;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>The role of a node for the other threads. The node sets it in its own turn, so it is never late.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and its token outlives it")]
internal sealed class RoleView
{
    private volatile LeadershipChanged? _now;
    private volatile CancellationTokenSource? _leading;
    private volatile Period? _period;
    private volatile bool _isOnHold;

    /// <summary>The role after the last turn, or null before the first.</summary>
    public LeadershipChanged? Now => _now;

    public bool IsLeader => _now?.Role == NodeRole.Leader;

    public bool IsOnHold => _isOnHold;

    /// <summary>
    /// Is cancelled unless the node leads. Its callbacks run on the node's thread, so users never get this token.
    /// </summary>
    public CancellationToken Leading => _leading?.Token ?? new CancellationToken(canceled: true);

    /// <summary>The same token, which a change of the hold cancels too; and that hold.</summary>
    public (CancellationToken Lasts, bool IsOnHold) Working =>
        _period is var (source, isOnHold) ? (source.Token, isOnHold) : (new CancellationToken(canceled: true), false);

    /// <summary>Returns whether the hold has changed.</summary>
    public bool ShowHold(bool isOn)
    {
        if (isOn == _isOnHold)
            return false;
        _isOnHold = isOn;
        BeginPeriod()?.Cancel();
        return true;
    }

    public void Show(LeadershipChanged now)
    {
        var before = _leading;
        var ended = now.Role == NodeRole.Leader && now.Term == _now?.Term ? null : _leading;
        _leading = now.Role != NodeRole.Leader ? null : (ended is null ? _leading : null) ?? new();
        var period = _leading == before ? null : BeginPeriod();
        _now = now;
        period?.Cancel();                       // only now, so that cancelled work sees the new role
        ended?.Cancel();
    }

    /// <summary>A node that does not run neither leads nor knows a leader.</summary>
    public void End()
    {
        if (_now is { } last)
            Show(last with { Role = NodeRole.Follower, Leader = null });
    }

    /// <summary>Returns the source of the period that ends, for the caller to cancel.</summary>
    private CancellationTokenSource? BeginPeriod()
    {
        var ended = _period;
        _period = _leading is null ? null : new(new(), _isOnHold);
        return ended?.Source;
    }

    private sealed record Period(CancellationTokenSource Source, bool IsOnHold);
}
