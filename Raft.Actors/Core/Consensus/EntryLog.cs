using System.ComponentModel;
using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The log in memory. It has the entries after <see cref="BaseIndex"/>; a snapshot has the entries up to there. It also
/// has the first index of each term, so that after a conflict the leader can skip a whole term.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class EntryLog
{
    /// <summary>
    /// The memory that an entry needs beyond its <see cref="LogEntry.SizeBytes"/>: its row in <see cref="EntryRows"/>,
    /// and the header of its payload's array.
    /// </summary>
    private const int ObjectBytes = 96;

    private readonly EntryRows _rows = new();
    private readonly List<(long Term, long First)> _terms = [];
    private long _baseSum;                      // the memory of all entries that were ever up to BaseIndex

    /// <summary>The last index that is not in memory, or 0 if the log is complete.</summary>
    public long BaseIndex { get; private set; }

    /// <summary>The term of the entry at <see cref="BaseIndex"/>.</summary>
    public long BaseTerm { get; private set; }

    /// <summary>The last index. It is <see cref="BaseIndex"/> if no entry is in memory.</summary>
    public long LastIndex => BaseIndex + _rows.Count;

    /// <summary>The term of the entry at <see cref="LastIndex"/>.</summary>
    public long LastTerm => _terms.Count > 0 ? _terms[^1].Term : BaseTerm;

    /// <summary>
    /// The entry at <paramref name="index"/>, which must be after <see cref="BaseIndex"/> and not after
    /// <see cref="LastIndex"/>.
    /// </summary>
    public LogEntry this[long index] => RowOf(index).ToEntry(index);

    /// <summary>
    /// The term of the entry at <paramref name="index"/>, or null if the log does not have the entry.
    /// </summary>
    public long? TermAt(long index)
    {
        if (index == BaseIndex)
            return BaseTerm;
        return index > BaseIndex && index <= LastIndex ? RowOf(index).Term : null;
    }

    /// <summary>
    /// The first index that has the same term as <paramref name="index"/>. The index must be in the log.
    /// </summary>
    internal long FirstOfTermAt(long index)
    {
        var term = TermAt(index);
        for (var i = _terms.Count - 1; i >= 0; i--)
        {
            if (_terms[i].Term == term)
                return Math.Min(_terms[i].First, index);
        }

        return index;
    }

    /// <summary>The kind of an entry in memory. Unlike the indexer, this creates no object.</summary>
    internal EntryKind KindAt(long index) => RowOf(index).Kind;

    /// <summary>The last index whose term is <paramref name="term"/>, or null.</summary>
    internal long? LastOfTerm(long term)
    {
        for (var i = _terms.Count - 1; i >= 0 && _terms[i].Term >= term; i--)
        {
            if (_terms[i].Term == term)
                return i + 1 < _terms.Count ? _terms[i + 1].First - 1 : LastIndex;
        }

        return term == BaseTerm && BaseIndex > 0 ? BaseIndex : null;
    }

    /// <summary>The term and the index of the last entry.</summary>
    internal (long Term, long Index) End => (LastTerm, LastIndex);

    /// <summary>
    /// Whether a log that ends at <paramref name="one"/> is at least as up to date as a log that ends at
    /// <paramref name="other"/>. The later term wins; in the same term, the longer log (§5.4.1).
    /// </summary>
    internal static bool Covers((long Term, long Index) one, (long Term, long Index) other) =>
        one.Term != other.Term ? one.Term > other.Term : one.Index >= other.Index;

    /// <summary>Turns on <see cref="EntryRows.PacksPayloads"/>.</summary>
    internal void PackPayloads() => _rows.PacksPayloads = true;

    /// <summary>Replaces the entry at an index by a no-op with the same index, term and time.</summary>
    internal void Skip(long index)
    {
        var entry = this[index];
        Replace(new LogEntry { Index = index, Term = entry.Term, Kind = EntryKind.NoOp, ClockMs = entry.ClockMs });
    }

    /// <summary>Replaces the entry that has the same index and term.</summary>
    internal void Replace(LogEntry entry) => RowOf(entry.Index) = new(entry, RowOf(entry.Index).Sum);

    /// <summary>
    /// The entries from <paramref name="from"/> on: at most <paramref name="maxEntries"/> entries, and at most
    /// <paramref name="maxBytes"/> bytes or one larger entry.
    /// </summary>
    public IReadOnlyList<LogEntry> Slice(long from, int maxEntries, long maxBytes) =>
        Slice(from, maxEntries, maxBytes, []);

    /// <summary>The same, but it returns <paramref name="known"/> entries if they are that slice.</summary>
    internal IReadOnlyList<LogEntry> Slice(long from, int maxEntries, long maxBytes, IReadOnlyList<LogEntry> known)
    {
        var count = 0;
        for (long bytes = 0; count < maxEntries && from + count <= LastIndex; count++)
        {
            bytes += RowOf(from + count).SizeBytes;
            if (bytes > maxBytes && count > 0)
                break;
        }

        if (count > 0 && known.Count == count && known[0].Index == from)
            return known;
        LogEntry[] entries = count == 0 ? [] : new LogEntry[count];
        for (var at = 0; at < count; at++)
            entries[at] = this[from + at];
        return entries;
    }

    /// <summary>
    /// Finds the longest run of entries that ends at <paramref name="upTo"/> and stays within both limits. Returns the
    /// index before its first entry.
    /// </summary>
    internal long StartOfTail(long upTo, int maxEntries, long maxBytes)
    {
        var start = upTo;
        for (long bytes = 0; start > BaseIndex && start <= LastIndex && upTo - start < maxEntries; start--)
        {
            bytes += RowOf(start).SizeBytes;
            if (bytes > maxBytes)
                break;
        }

        return start;
    }

    /// <summary>The memory of the entries up to an index, in bytes.</summary>
    internal long MemoryUpTo(long index) => SumUpTo(Math.Clamp(index, BaseIndex, LastIndex)) - _baseSum;

    /// <summary>
    /// Finds the longest run of entries that ends at <paramref name="upTo"/> and needs at most <paramref name="bytes"/>
    /// of memory. Returns the index before its first entry.
    /// </summary>
    internal long StartWithin(long upTo, long bytes)
    {
        var (low, high, excess) = (BaseIndex, LastIndex, MemoryUpTo(upTo) - bytes);
        while (low < high && excess > 0)
        {
            var middle = low + ((high - low) / 2);
            (low, high) = MemoryUpTo(middle) < excess ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>Deletes all entries after <paramref name="after"/>, and appends the given entries there.</summary>
    internal void Replace(long after, IReadOnlyList<LogEntry> entries)
    {
        InvariantViolation.Unless(
            after >= BaseIndex && after <= LastIndex,
            $"a log from {BaseIndex} to {LastIndex} cannot have new entries after {after}");
        if (after < LastIndex)
            Truncate(after);
        foreach (var entry in entries)
            Append(entry);
    }

    /// <summary>Deletes the entries up to <paramref name="index"/> from memory, because a snapshot has them.</summary>
    internal void CompactTo(long index)
    {
        InvariantViolation.Unless(index <= LastIndex, $"a log that ends at {LastIndex} cannot be compacted to {index}");
        if (index <= BaseIndex)
            return;
        (BaseTerm, _baseSum) = (RowOf(index).Term, RowOf(index).Sum);
        _rows.RemoveFirst((int)(index - BaseIndex));
        BaseIndex = index;
        DropTermsBefore(index + 1);
    }

    /// <summary>Deletes all entries. The log then begins after a leader's snapshot.</summary>
    internal void Reset(long index, long term)
    {
        _rows.KeepFirst(0);
        _terms.Clear();
        (BaseIndex, BaseTerm) = (index, term);
    }

    private ref EntryRows.Row RowOf(long index) => ref _rows[index - BaseIndex - 1];

    private long SumUpTo(long index) => index == BaseIndex ? _baseSum : RowOf(index).Sum;

    private void Append(LogEntry entry)
    {
        InvariantViolation.Unless(entry.Index == LastIndex + 1, $"entry {entry.Index} does not follow {LastIndex}");
        InvariantViolation.Unless(
            entry.Term >= LastTerm, $"entry {entry} has an older term than the entry before it, {LastTerm}");
        if (_terms.Count == 0 || _terms[^1].Term != entry.Term)
            _terms.Add((entry.Term, entry.Index));
        _rows.Add(new(entry, SumUpTo(LastIndex) + entry.SizeBytes + ObjectBytes));
    }

    private void Truncate(long after)
    {
        _rows.KeepFirst((int)(after - BaseIndex));
        while (_terms.Count > 0 && _terms[^1].First > after)
            _terms.RemoveAt(_terms.Count - 1);
    }

    private void DropTermsBefore(long index)
    {
        var gone = 0;
        while (gone + 1 < _terms.Count && _terms[gone + 1].First <= index)
            gone++;
        if (LastIndex < index)
            gone = _terms.Count;
        _terms.RemoveRange(0, gone);
        if (_terms.Count > 0 && _terms[0].First < index)
            _terms[0] = (_terms[0].Term, index);
    }
}
