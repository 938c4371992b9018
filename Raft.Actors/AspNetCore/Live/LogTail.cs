using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// The end of another member's log, in a few words for each entry. It decides which entries have to be fetched: the new
/// ones, and those that a leader may have replaced.
/// </summary>
/// <param name="commandOf">Says in a few words what a command does.</param>
internal sealed class LogTail(Func<ReadOnlyMemory<byte>, string> commandOf)
{
    private readonly List<Line> _lines = [];
    private (string? History, long Term, NodeId? Leader, long Last, long Commit) _seen;

    /// <summary>The entries that are known, without a gap.</summary>
    public IReadOnlyList<Line> Lines => [.. _lines];

    /// <summary>Forgets the entries that a status outdates. Returns a request for the missing ones, or null.</summary>
    public ReadLog? Missing(NodeStatus status)
    {
        var now = (status.History, status.Term, status.Leader, status.LastIndex, status.CommitIndex);
        var first = Math.Max(1, status.LastIndex - TurnRecord.TailEntries + 1);
        if (_seen.History != status.History || _seen.Last > status.LastIndex)
            _lines.Clear();
        _lines.RemoveAll(line => line.Index < first);
        // A leader replaces neither committed entries nor those of its own term (§5.3).
        if (now != _seen && _lines.FindIndex(line => !line.IsCommitted && line.Term != status.Term) is >= 0 and var at)
            _lines.RemoveRange(at, _lines.Count - at);
        _seen = now;
        var from = _lines is [.., var last] ? last.Index + 1 : first;
        return from <= status.LastIndex ? new ReadLog(from, (int)(status.LastIndex - from + 1)) : null;
    }

    /// <summary>Adds the answer to the request of <see cref="Missing"/>.</summary>
    public void Add(LogPage page)
    {
        // A snapshot has replaced the entries in between.
        if (_lines is [.., var last] && page.FirstIndex > last.Index + 1)
            _lines.Clear();
        _lines.AddRange(page.Entries.Select(entry => new Line(
            entry.Index, entry.Term, entry.Index <= page.CommitIndex, NodeFeed.Describe(entry, null),
            NodeFeed.Describe(entry, commandOf))));
    }

    /// <summary>An entry, with its text for users who may only look and that for administrators.</summary>
    internal sealed record Line(long Index, long Term, bool IsCommitted, string Kind, string Text)
    {
        public FeedEntry For(bool isAdmin) => new(Term, isAdmin ? Text : Kind);
    }
}
