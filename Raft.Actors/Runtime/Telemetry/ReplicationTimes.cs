using Raft.Actors.Protocol;

namespace Raft.Actors.Metrics;

/// <summary>
/// Measures the time from AppendEntries with entries to their acknowledgement. If too many requests have no answer, it
/// drops them all, so its memory has a limit.
/// </summary>
internal sealed class ReplicationTimes(NodeMetrics metrics)
{
    private const int MaxUnanswered = 1024;

    private readonly Dictionary<(NodeId To, long Term, long Request), TimeSpan> _sent = [];

    /// <summary>Records a sent message.</summary>
    public void Sent(NodeId to, PeerMessage message, TimeSpan now)
    {
        if (message is not AppendEntries { Entries.Count: > 0 } append || !NodeMetrics.TimesReplication)
            return;
        if (_sent.Count >= MaxUnanswered)
            _sent.Clear();
        _sent[(to, append.Term, append.Request)] = now;
    }

    /// <summary>Records a received message.</summary>
    public void Received(NodeId from, PeerMessage message, TimeSpan now)
    {
        if (_sent.Count > 0 && message is AppendReply reply
            && _sent.Remove((from, reply.Term, reply.Request), out var sent) && reply.Success)
            metrics.Replicated(now - sent);
    }
}
