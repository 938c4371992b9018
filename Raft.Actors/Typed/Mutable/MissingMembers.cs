using System.Collections.Concurrent;

namespace Raft.Actors.Machines;

/// <summary>
/// The values that Akka's JSON gives to the members that the stored data of one machine lacks. A start reads a snapshot
/// and then the commands after it. For each snapshot with which the next start may begin, this class keeps hashes of
/// both readings, and the same bytes must give the same hashes again. That one rule covers constants, computed values,
/// clocks and classes that no declared type leads to. Any thread may use this class.
/// </summary>
internal sealed class MissingMembers(AkkaFormat format)
{
    // The machine does not learn which of its snapshots are durable, so it keeps more than the two of a node.
    private const int MostStarts = 8;

    private const string IfUnsteady = "; if its initializer has read a clock or made a GUID, skip the rollback below: "
        + "replace the initializer by a constant, deploy that on all nodes with a higher raft.replay.generation, and "
        + "then reset one follower after the other (raft reset)";

    private readonly ConcurrentDictionary<Type, AkkaMember[]> _members = new();
    private readonly Lock _lock = new();
    private readonly List<Start> _starts = [new()];         // the first is the one from which the state has come
    private volatile int _revision;

    /// <summary>Changes when <see cref="Describe"/> has more to say.</summary>
    public int Revision => _revision;

    /// <summary>Hashes a reading. Call it before the machine gets the objects, because it may change them.</summary>
    public MissingValues? ValuesIn(StoredObjects? stored) =>
        stored is null ? null : new FilledValues(stored, MembersOf).Find();

    /// <summary>A snapshot is about to replace the state.</summary>
    public void Restored(StoredObjects? snapshot)
    {
        var start = new Start { Snapshot = ValuesIn(snapshot) ?? new() };
        Change(() =>
        {
            _starts.Clear();
            _starts.Add(start);
        });
    }

    /// <summary>The machine has applied a command.</summary>
    public void Applied(MissingValues? command)
    {
        if (command is not null)
            Change(() => _starts.ForEach(start => start.Commands.Add(command)));
    }

    /// <summary>The machine has captured its state, so a later start may begin here.</summary>
    public Start Captured()
    {
        var start = new Start();
        Change(() =>
        {
            if (_starts.Count == MostStarts)
                _starts.RemoveAt(1);
            _starts.Add(start);
        });
        return start;
    }

    /// <summary>The check of a snapshot has read it back.</summary>
    public void ReadBack(Start start, StoredObjects? snapshot)
    {
        var values = ValuesIn(snapshot) ?? new();
        Change(() => start.Snapshot = values);
    }

    /// <summary>A capture has failed its check, so it becomes no snapshot.</summary>
    public void Failed(Start start) => Change(() => _starts.Remove(start));

    /// <summary>Writes the sources of all readings, and each member's values with a bit for each source.</summary>
    public ReadOnlyMemory<byte> Describe()
    {
        lock (_lock)
        {
            var readings = _starts.SelectMany(start => start.Readings).ToList();
            var to = new CompactWriter().Number(readings.Count);
            readings.ForEach(reading => to.Fixed((long)reading.Source));
            var facts = readings.SelectMany(
                (reading, at) => reading.ByPath.Select(one => (Path: one.Key, one.Value.Text, Bit: 1L << at)));
            foreach (var same in facts.GroupBy(fact => (fact.Path, fact.Text), fact => fact.Bit))
                to.Text(same.Key.Path).Text(same.Key.Text).Number(same.Aggregate((all, bit) => all | bit));
            return to.Written;
        }
    }

    /// <summary>Names a member to which this start has given other values than a description has; or null.</summary>
    public string? EditSince(ReadOnlyMemory<byte> description)
    {
        var (from, sources) = (new CompactReader(description), new List<ulong>());
        for (var left = from.Number(); left > 0 && !from.Broken; left--)
            sources.Add((ulong)from.Fixed());
        var own = ReadingsOf(sources);
        while (!from.Complete && !from.Broken)
        {
            var (path, before, bits) = (from.Text(), from.Text(), from.Number());
            foreach (var (bit, _, now) in own[path])
            {
                if ((bits & bit) == 0 || now.Text == before || before == MemberValues.Skipped)
                    continue;
                return before == MemberValues.Read
                    ? $"stored data has values in {now.Member.Title}, which would be lost because it has no setter"
                    : EditOf(now.Member.Title + path[now.Member.FilledPath.Length..], before, now.Constant)
                        + IfUnsteady;
            }
        }

        return null;
    }

    private static string EditOf(string title, string before, string? now) =>
        now is null || before.StartsWith(MemberValues.Various)
            ? $"stored data lacks {title}, which now gets other values than before"
            : $"the default of {title} was {before}, and is now {now}";

    /// <summary>What this start has found in the sources that it has read too, by the paths.</summary>
    private ILookup<string, (long Bit, string Path, MemberValues Values)> ReadingsOf(List<ulong> sources)
    {
        lock (_lock)
        {
            return (from reading in _starts[0].Readings
                    let at = sources.IndexOf(reading.Source)
                    where at >= 0
                    from one in reading.ByPath
                    select (1L << at, Path: one.Key, one.Value)).ToLookup(one => one.Path);
        }
    }

    private AkkaMember[] MembersOf(Type type) =>
        _members.GetOrAdd(type, static (one, akka) => AkkaDefaults.MembersOf(akka, one), format);

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            _revision++;
        }
    }

    /// <summary>What a start reads: a snapshot, and the commands that were applied after it.</summary>
    public sealed class Start
    {
        public MissingValues Snapshot { get; set; } = new();

        public MissingValues Commands { get; } = new();

        public MissingValues[] Readings => [Snapshot, Commands];
    }
}
