using Raft.Actors.Protocol;
using Raft.Actors.Threads;

namespace Raft.Actors.Node;

/// <summary>Measures the waits of one node for its <see cref="HostLoad"/>.</summary>
/// <param name="load">Gets the times.</param>
/// <param name="clock">The monotonic clock.</param>
/// <param name="timerStep">How late a timer may be without any load.</param>
internal sealed class NodeWaits(HostLoad load, Func<TimeSpan> clock, TimeSpan timerStep)
{
    private TimeSpan? _dueAt, _writtenAt, _askedAt;

    /// <summary>The node's timer is set to a time, or with null fires at once.</summary>
    public void TimerSet(TimeSpan? at) => _dueAt = at;

    public void TimerFired() => End(ref _dueAt, timerStep);

    public void Writes() => _writtenAt = Start();

    public void Wrote() => End(ref _writtenAt, TimeSpan.Zero);

    /// <summary>A request for votes starts the time again, because the last one may have reached nobody.</summary>
    public void Sends(PeerMessage message)
    {
        if (message is RequestVote || (message is AppendEntries && _askedAt is null))
            _askedAt = Start();
    }

    /// <summary>Only the first answer counts, so that one slow or dead host does not look like load.</summary>
    public void Received(PeerMessage message)
    {
        if (message is VoteReply or AppendReply)
            End(ref _askedAt, TimeSpan.Zero);
        else if (message is AppendEntries)
            _askedAt = null;                    // it follows a leader now
    }

    private TimeSpan? Start() => load.LoadScaling.IsMany ? clock() : null;

    private void End(ref TimeSpan? since, TimeSpan usual)
    {
        if (since is { } start)
            load.Waited(clock() - start - usual);
        since = null;
    }
}
