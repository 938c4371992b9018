using System.Text;

namespace Raft.Actors.Store;

/// <summary>One key, or the keys from one key to another, in the order of their bytes.</summary>
public readonly struct KeyRange
{
    private KeyRange(ReadOnlyMemory<byte> start, ReadOnlyMemory<byte>? end) => (Start, End) = (start, end);

    /// <summary>All keys.</summary>
    public static KeyRange All => From(default);

    /// <summary>The first key.</summary>
    public ReadOnlyMemory<byte> Start { get; }

    /// <summary>
    /// The first key after the range. Null if <see cref="Start"/> is the only key, and empty if the range has no end.
    /// </summary>
    public ReadOnlyMemory<byte>? End { get; }

    /// <summary>One key.</summary>
    public static KeyRange Of(ReadOnlyMemory<byte> key) => new(key, null);

    /// <summary>One key, as UTF-8.</summary>
    public static KeyRange Of(string key) => Of(Encoding.UTF8.GetBytes(key));

    /// <summary>The keys from <paramref name="start"/> on.</summary>
    public static KeyRange From(ReadOnlyMemory<byte> start) => new(start, ReadOnlyMemory<byte>.Empty);

    /// <summary>The keys from <paramref name="start"/> on that are before <paramref name="end"/>.</summary>
    /// <param name="start">The first key.</param>
    /// <param name="end">The first key after the range. Empty for no end.</param>
    public static KeyRange Between(ReadOnlyMemory<byte> start, ReadOnlyMemory<byte> end) => new(start, end);

    /// <summary>The keys that begin with <paramref name="prefix"/>.</summary>
    public static KeyRange Prefix(ReadOnlyMemory<byte> prefix)
    {
        // The end is the prefix with its last byte plus one. A byte 255 cannot grow, so the byte before it does.
        var end = prefix.Span.TrimEnd(byte.MaxValue).ToArray();
        if (end.Length > 0)
            end[^1]++;
        return new KeyRange(prefix, end);
    }

    /// <summary>The keys that begin with <paramref name="prefix"/> as UTF-8.</summary>
    public static KeyRange Prefix(string prefix) => Prefix(Encoding.UTF8.GetBytes(prefix));

    /// <summary>Whether a key is in the range.</summary>
    public bool Contains(ReadOnlySpan<byte> key) => End is { } end
        ? key.SequenceCompareTo(Start.Span) >= 0 && (end.IsEmpty || key.SequenceCompareTo(end.Span) < 0)
        : key.SequenceEqual(Start.Span);

    /// <inheritdoc/>
    public override string ToString()
    {
        var start = Encoding.UTF8.GetString(Start.Span);
        return End is { } end ? $"{start}…{Encoding.UTF8.GetString(end.Span)}" : start;
    }

    /// <summary>Whether every key of another range is in this one.</summary>
    internal bool Contains(KeyRange other)
    {
        if (other.End is not { } end)
            return Contains(other.Start.Span);
        return End is { } last && other.Start.Span.SequenceCompareTo(Start.Span) >= 0
            && (last.IsEmpty || (!end.IsEmpty && end.Span.SequenceCompareTo(last.Span) <= 0));
    }

    /// <summary>The smallest range that contains this one and another one.</summary>
    internal KeyRange Spanning(KeyRange other)
    {
        var (end, otherEnd) = (End ?? After(Start).Start, other.End ?? After(other.Start).Start);
        return new KeyRange(
            Start.Span.SequenceCompareTo(other.Start.Span) <= 0 ? Start : other.Start,
            end.IsEmpty || (!otherEnd.IsEmpty && end.Span.SequenceCompareTo(otherEnd.Span) >= 0) ? end : otherEnd);
    }

    /// <summary>The part of the range after a key.</summary>
    internal KeyRange After(ReadOnlyMemory<byte> key) => new((byte[])[.. key.Span, 0], End);

    /// <summary>The part of the range before a key.</summary>
    internal KeyRange Before(ReadOnlyMemory<byte> key) => new(Start, key);
}
