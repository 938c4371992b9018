using System.Runtime.CompilerServices;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>
/// Compares the log with a list of all entries, over random appends, conflicts, compactions and resets.
/// </summary>
public sealed class EntryLogSpecs
{
    private readonly EntryLog _log = new();
    private readonly List<LogEntry> _entries = [];      // the entries after the base
    private long _baseIndex;
    private long _baseTerm;

    private long LastIndex => _baseIndex + _entries.Count;

    private long LastTerm => _entries.Count > 0 ? _entries[^1].Term : _baseTerm;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void The_log_gives_the_same_answers_as_a_plain_list(int seed)
    {
        var random = new Random(seed);
        for (var step = 0; step < 1000; step++)
        {
            switch (random.Next(20))
            {
                case 0: Reset(random); break;
                case < 4: Compact(random); break;
                case < 7: Append(_baseIndex + random.Next((int)(LastIndex - _baseIndex) + 1), random); break;
                default: Append(LastIndex, random); break;
            }

            Compare(random);
        }
    }

    [Fact]
    public void Entries_that_leave_a_gap_or_go_back_in_terms_are_an_error()
    {
        _log.Replace(0, Given.Entries(1, 3, 3));

        Assert.Throws<InvariantViolation>(() => _log.Replace(3, Given.Entries(4, 3)));
        Assert.Throws<InvariantViolation>(() => _log.Replace(2, Given.Entries(4, 3)));
        Assert.Throws<InvariantViolation>(() => _log.Replace(2, Given.Entries(3, 2)));
        Assert.Throws<InvariantViolation>(() => _log.CompactTo(3));
    }

    [Fact]
    public void An_index_outside_the_log_is_an_error()
    {
        _log.Replace(0, Given.Entries(1, 1, 1, 1));
        _log.CompactTo(1);

        Assert.All([1, 4], index => Assert.Throws<ArgumentOutOfRangeException>(() => _log[index]));
    }

    [Fact]
    public void The_log_keeps_no_command_that_it_has_dropped()
    {
        var commands = Enumerable.Range(1, 3).Select(AppendCommand).ToList();

        _log.CompactTo(1);
        _log.Replace(2, []);
        GC.Collect();

        Assert.Equal([false, true, false], commands.Select(command => command.IsAlive));
    }

    private static LogEntry Any(long index, long term, Random random) => new()
    {
        Index = index,
        Term = term,
        Kind = (EntryKind)random.Next(6),
        ClockMs = random.NextInt64(),
        Session = random.NextInt64(),
        Sequence = random.NextInt64(),
        Acknowledged = random.NextInt64(),
        Payload = new byte[random.Next(20)],
        Configuration = random.Next(2) == 0 ? ClusterConfiguration.Empty : null,
    };

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference AppendCommand(int index)
    {
        var command = new byte[1];
        _log.Replace(index - 1, [Given.Entry(index, 1) with { Payload = command }]);
        return new WeakReference(command);
    }

    private void Append(long after, Random random)
    {
        var term = after == LastIndex ? LastTerm : TermAt(after)!.Value;
        var fresh = new List<LogEntry>();
        for (var i = 1 + random.Next(random.Next(8) == 0 ? 150 : 6); i > 0; i--)
            fresh.Add(Any(after + fresh.Count + 1, term += random.Next(4) == 0 ? 1 + random.Next(2) : 0, random));
        _log.Replace(after, fresh);
        _entries.RemoveRange((int)(after - _baseIndex), (int)(LastIndex - after));
        _entries.AddRange(fresh);
    }

    private void Compact(Random random)
    {
        var index = _baseIndex + random.Next(_entries.Count + 1);
        _log.CompactTo(index);
        _baseTerm = TermAt(index)!.Value;
        _entries.RemoveRange(0, (int)(index - _baseIndex));
        _baseIndex = index;
    }

    private void Reset(Random random)
    {
        (_baseIndex, _baseTerm) = (LastIndex + random.Next(10), LastTerm + random.Next(2));
        _entries.Clear();
        _log.Reset(_baseIndex, _baseTerm);
    }

    private void Compare(Random random)
    {
        Assert.Equal((_baseIndex, _baseTerm, LastIndex, LastTerm),
            (_log.BaseIndex, _log.BaseTerm, _log.LastIndex, _log.LastTerm));
        var from = _baseIndex + 1 + random.Next(_entries.Count + 1);
        var most = random.Next(8);
        Assert.Equal(_entries.Skip((int)(from - _baseIndex - 1)).Take(most), _log.Slice(from, most, long.MaxValue));
        Assert.Equal(
            _log.Slice(from, most, long.MaxValue),
            _log.Slice(from, most, long.MaxValue, known: [.. _entries.TakeLast(most)]));
        var (index, term) = (_baseIndex - 1 + random.Next(_entries.Count + 3), LastTerm - random.Next(4));
        Assert.Equal(TermAt(index), _log.TermAt(index));
        Assert.Equal(
            term > LastTerm || (term == LastTerm && index >= LastIndex), EntryLog.Covers((term, index), _log.End));
        Assert.Equal(
            Indexes().Where(i => i > 0 && TermAt(i) == term).Cast<long?>().LastOrDefault(), _log.LastOfTerm(term));
        CompareMemory(index, random.Next(2) == 0 ? random.Next(3000) : MemoryOf(_entries.TakeLast(most)));
        if (index > _baseIndex && index <= LastIndex)
        {
            Assert.Equal(_entries[(int)(index - _baseIndex - 1)], _log[index]);
            Assert.Equal(Indexes().Skip(1).First(i => TermAt(i) == TermAt(index)), _log.FirstOfTermAt(index));
        }
    }

    private void CompareMemory(long upTo, long bytes)
    {
        var counted = _entries.FindAll(entry => entry.Index <= upTo);
        Assert.Equal(MemoryOf(counted), _log.MemoryUpTo(upTo));
        var (start, rest) = (0, MemoryOf(counted));
        for (; rest > bytes; start++)
            rest -= MemoryOf([counted[start]]);
        Assert.Equal(_baseIndex + start, _log.StartWithin(upTo, bytes));
    }

    private static long MemoryOf(IEnumerable<LogEntry> entries) => entries.Sum(entry => entry.SizeBytes + 96);

    private IEnumerable<long> Indexes()
    {
        for (var i = _baseIndex; i <= LastIndex; i++)
            yield return i;
    }

    private long? TermAt(long index)
    {
        if (index == _baseIndex)
            return _baseTerm;
        return index > _baseIndex && index <= LastIndex ? _entries[(int)(index - _baseIndex - 1)].Term : null;
    }
}
