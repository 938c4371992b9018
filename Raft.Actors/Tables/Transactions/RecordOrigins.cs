using System.Reflection;
using System.Runtime.CompilerServices;
using Marked = (object Record, Raft.Actors.Machines.HiddenMark? Mark);

namespace Raft.Actors.Machines;

/// <summary>
/// Decides whether a written record gets the hidden values that it would have if the release knew them. It may be new,
/// or come from any record of its type that the handler has read, unless its identity or the handler's code rules that
/// out. Each origin that remains must have the hidden values of the place where the record is stored.
/// </summary>
/// <param name="handler">The handler, or null if it is not known.</param>
/// <param name="message">Its command or job, or null.</param>
internal sealed class RecordOrigins(Delegate? handler, object? message)
{
    // Nothing is searched before a row with a hidden value turns up.
    private readonly Queue<Func<IEnumerable<Marked>>> _unsearched = new([() => HiddenMark.NoneIn(message)]);
    private readonly Dictionary<object, HashSet<HiddenMark?>> _read = new(ReferenceEqualityComparer.Instance);

    /// <summary>The originals by their types, in maps that take a copy for its original.</summary>
    private readonly Dictionary<Type, Dictionary<object, HashSet<HiddenMark?>>> _originals = [];

    private HandlerCode? _code;
    private bool _hasMissed;

    private HandlerCode Code => _code ??= new(handler, _hasMissed);

    /// <summary>The handler has found no row for a key, so more of its code may run.</summary>
    public void Misses()
    {
        if (_hasMissed)
            return;
        (_hasMissed, _code) = (true, null);
        _originals.Clear();
        foreach (var (record, mark) in _read.SelectMany(one => one.Value, (one, mark) => (one.Key, mark)))
            Note(OriginalsOf(record.GetType()), record, mark);
    }

    /// <summary>The handler gets some records.</summary>
    public void Add(Func<IEnumerable<Marked>> records) => _unsearched.Enqueue(records);

    /// <summary>The path of a hidden value that some written records may lose or get wrongly, or null.</summary>
    public string? DoubtAbout(IEnumerable<Marked> written)
    {
        while (_unsearched.TryDequeue(out var records))
        {
            foreach (var (record, mark) in records())
            {
                Note(_read, record, mark);
                Note(OriginalsOf(record.GetType()), record, mark);
            }
        }

        return written.SelectMany(one => OriginsOf(one.Record)
            .Where(origin => origin != one.Mark).Select(origin => (origin ?? one.Mark)!.Path)).FirstOrDefault();
    }

    private static void Note(Dictionary<object, HashSet<HiddenMark?>> marks, object record, HiddenMark? mark)
    {
        if (!marks.TryAdd(record, [mark]))
            marks[record].Add(mark);
    }

    private IEnumerable<HiddenMark?> OriginsOf(object record) =>
        _read.TryGetValue(record, out var same) ? same
        : !OriginalsOf(record.GetType()).TryGetValue(record, out var copied) ? [null]
        : Code.MayCreate(record.GetType()) ? copied.Append(null)
        : copied;

    private Dictionary<object, HashSet<HiddenMark?>> OriginalsOf(Type type)
    {
        if (_originals.TryGetValue(type, out var originals))
            return originals;
        originals = new(Code.KeptOf(type) is { } kept ? new SameFields(kept) : ReferenceEqualityComparer.Instance);
        foreach (var constant in Code.Constants(type))
            Note(originals, constant, null);
        return _originals[type] = originals;
    }

    private sealed class SameFields(FieldInfo[] fields) : IEqualityComparer<object?>
    {
        bool IEqualityComparer<object?>.Equals(object? one, object? other) => fields.All(field =>
            field.FieldType.IsValueType
                ? Equals(field.GetValue(one), field.GetValue(other))
                : field.GetValue(one) == field.GetValue(other));

        public int GetHashCode(object record) => fields.Select(field => field.GetValue(record))
            .Select(value => value is ValueType ? value.GetHashCode() : RuntimeHelpers.GetHashCode(value))
            .Aggregate(0, HashCode.Combine);
    }
}
