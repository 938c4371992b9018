using System.Text;
using System.Text.Unicode;
using Raft.Actors.Store;

namespace Raft.Host.Security;

/// <summary>
/// The keys of several ranges. Ranges that overlap or touch are one, so a request for a range may need more than one
/// of them.
/// </summary>
internal sealed class KeySet
{
    // An empty end means that there is none.
    private readonly List<(ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End)> _parts = [];

    /// <param name="ranges">The ranges, in any order.</param>
    public KeySet(IEnumerable<KeyRange> ranges)
    {
        var inOrder = Comparer<ReadOnlyMemory<byte>>.Create((one, other) => one.Span.SequenceCompareTo(other.Span));
        foreach (var (start, end) in ranges.Select(Bounds).OrderBy(part => part.Start, inOrder))
        {
            if (!end.IsEmpty && inOrder.Compare(start, end) >= 0)
                continue;
            if (_parts.Count == 0 || !Reaches(_parts[^1].End, start))
                _parts.Add((start, end));
            else if (!Reaches(_parts[^1].End, end) || end.IsEmpty)
                _parts[^1] = (_parts[^1].Start, end);
        }
    }

    /// <summary>No keys.</summary>
    public static KeySet Empty { get; } = new([]);

    /// <summary>Whether it has no keys.</summary>
    public bool IsEmpty => _parts.Count == 0;

    /// <summary>Whether it has every key. The shortest key is one zero byte.</summary>
    public bool IsAll => Contains(KeyRange.From(new byte[1]));

    /// <summary>Whether it has every key of a range.</summary>
    public bool Contains(KeyRange keys) => Contains(Bounds(keys));

    /// <summary>Whether it has every key of another set.</summary>
    public bool Contains(KeySet other) => other._parts.TrueForAll(Contains);

    private bool Contains((ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End) bounds)
    {
        var (start, end) = bounds;
        return _parts.Exists(part => part.Start.Span.SequenceCompareTo(start.Span) <= 0
            && (part.End.IsEmpty || (!end.IsEmpty && Reaches(part.End, end) && Reaches(part.End, start))));
    }

    /// <summary>The longest text with which every key of a range begins.</summary>
    public static string PrefixOf(KeyRange keys)
    {
        var start = keys.Start.Span;
        var isPrefix = keys.End is not { } end || end.Span.SequenceEqual(KeyRange.Prefix(keys.Start).End!.Value.Span);
        var common = isPrefix ? start : start[..start.CommonPrefixLength(keys.End!.Value.Span)];
        while (!Utf8.IsValid(common))
            common = common[..^1];
        return Encoding.UTF8.GetString(common);
    }

    // The first key after a key is the same key with a zero byte.
    private static (ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End) Bounds(KeyRange range) =>
        (range.Start, range.End ?? (byte[])[.. range.Start.Span, 0]);

    private static bool Reaches(ReadOnlyMemory<byte> end, ReadOnlyMemory<byte> key) =>
        end.IsEmpty || end.Span.SequenceCompareTo(key.Span) >= 0;
}
