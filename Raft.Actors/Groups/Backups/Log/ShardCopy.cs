using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>
/// Copies the new entries of one shard into a log file. Committed entries are the same on all members, so any of them
/// will do. That matters because a member that has just got a snapshot, after a repair or a move, lacks the entries
/// before it. There is a gap only if all lack them.
/// </summary>
/// <param name="file">The file. Its methods block.</param>
/// <param name="shard">The position of the shard.</param>
/// <param name="stored">The last entry that the backup has.</param>
/// <param name="members">The members, in the order in which they are asked.</param>
/// <param name="proof">What the leader has confirmed just before, or null if it has not.</param>
internal sealed class ShardCopy(
    Stream file, int shard, LogCursor stored, IReadOnlyList<NodeId> members, LogProof? proof)
{
    private readonly Queue<NodeId> _unasked = new(members);
    private readonly List<string> _refusals = [];
    private readonly List<(NodeId Member, LogPage Page)> _offers = [];
    private NodeId? _source;
    private long _target;
    private bool _hasEnded;

    /// <summary>The next request, or null at the end.</summary>
    public (NodeId Member, ReadLog Request)? Next => _hasEnded || (_source is null && _unasked.Count == 0) ? null : (
        _source ?? _unasked.Peek(),
        new(Section?.Last + 1 ?? stored.Index + (RereadsLast ? 0 : 1), ReadLog.MaxCount)
        {
            Stored = Section is { } begun ? new(begun.History, begun.After) : stored,
        });

    /// <summary>What the file has of the shard, or null.</summary>
    public LogSection? Section { get; private set; }

    /// <summary>Whether that is all that was acknowledged before the proof.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Why it is not, as far as the members have said.</summary>
    public string Refusals => string.Join("; ", _refusals.DefaultIfEmpty("no member has its latest entries"));

    /// <summary>The file then repeats that entry. Files may overlap.</summary>
    private bool RereadsLast => stored is { IsUnconfirmed: true, Check: not 0 };

    /// <summary>Takes the answer to <see cref="Next"/>, or null if there is none.</summary>
    public void Receive(ClientAnswer? answer)
    {
        var member = _source ?? _unasked.Dequeue();
        var page = answer as LogPage;
        if (page?.Applied is null)
        {
            page = null;
            _refusals.Add($"{member}: " + ((answer as NoAnswer)?.Reason ?? "it does not respond"));
        }

        if (Section is null && page is not null && Contradicts(page))
        {
            _hasEnded = true;
            _refusals.Clear();
            _refusals.Add(
                "the backup has entries that the group has lost, or its data has been put back to an earlier copy. "
                + "Move all files out of the backup folder, and the backup begins again");
        }
        else if (Section is null)
            Choose(member, page);
        else if (page is not null && page.Applied!.History == Section.History && page.FirstIndex <= Section.Last + 1)
            Append(page);
        else
            _hasEnded = true;                   // the next file continues, perhaps from another member
    }

    private void Choose(NodeId member, LogPage? page)
    {
        if (page is not null)
            _offers.Add((member, page));
        var isPerfect = page is not null && IsCurrent(page) && Continues(page);
        if (_offers.Count == 0 || (_unasked.Count > 0 && !isPerfect))
            return;

        // A member that is behind may be of the history before a restore, and one without news would hide a gap.
        var latest = _offers.MaxBy(one => IsCurrent(one.Page)).Page;
        var (source, first) = _offers
            .Where(one => one.Page.Applied!.History == latest.Applied!.History)
            .Where(one => ReferenceEquals(one.Page, latest) || IsCurrent(one.Page) || one.Page.LastIndex > stored.Index)
            .MinBy(one => (Continues(one.Page) ? 0 : one.Page.FirstIndex, !IsCurrent(one.Page)));
        var after = first.Entries is [var entry, ..] ? entry.Index - 1 : first.LastIndex;
        (_source, _target) = (source, first.LastIndex);
        Section = new(shard, first.Applied!.History, after, after)
        {
            Offset = file.Position,
            Check = (first.Applied.History, after) == (stored.History, stored.Index) ? stored.Check : 0,
        };
        Append(first);
    }

    private bool IsCurrent(LogPage page) => page.Applied!.Position >= (proof?.Position ?? 0);

    /// <summary>All that the backup has was committed before the proof, and committed entries never change.</summary>
    private bool Contradicts(LogPage page) => page.Applied!.History == stored.History
        && (page.Entries is [var first, ..] && first.Index == stored.Index
            ? LogFile.CheckOf(first) != stored.Check
            : proof is not null && IsCurrent(page) && page.LastIndex < stored.Index);

    private bool Continues(LogPage page) =>
        page.Applied!.History == stored.History && page.FirstIndex <= stored.Index + 1;

    private void Append(LogPage page)
    {
        var section = Section!;
        var (earliest, latest) = (section.EarliestMs, section.LatestMs);
        foreach (var entry in page.Entries)
        {
            if (LogFile.TimeOf(entry) is > 0 and long time)
                (earliest, latest) = (earliest == 0 ? time : Math.Min(earliest, time), Math.Max(latest, time));
        }

        if (page.Entries.Count > 0)
            LogFile.WriteEntries(file, page.Entries);
        var last = section.Last + page.Entries.Count;
        var position = page.Applied!.Position - (page.LastIndex - last);
        (_hasEnded, IsComplete) = (last >= _target || page.Entries.Count == 0, position >= proof?.Position);

        // After a gap, nothing says when the entries before the section were committed.
        var isProven = IsComplete && section.History == stored.History && section.After <= stored.Index;
        Section = section with
        {
            Last = last,
            Bytes = file.Position - section.Offset,
            EarliestMs = earliest,
            LatestMs = latest,
            ProvenMs = isProven ? proof!.UtcMs : 0,
            StateHash = last == page.LastIndex ? page.Applied.StateHash : null,
            Check = page.Entries is [.., var final] ? LogFile.CheckOf(final) : section.Check,
        };
    }
}

/// <summary>All commands that were acknowledged before a time have at most a certain position.</summary>
/// <param name="UtcMs">The time on a leader's confirmed clock, or 0 if none has told it.</param>
/// <param name="Position">The position of a linearizable read that began after that.</param>
internal sealed record LogProof(long UtcMs, long Position);
