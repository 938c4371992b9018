using System.Text.Json.Nodes;

namespace Raft.Actors.Machines;

/// <summary>A part of a long list, for operators.</summary>
/// <param name="Items">The items.</param>
/// <param name="Next">The number at which the next part begins, or null after the last.</param>
/// <param name="Total">The number of all items, or null if it is not known.</param>
/// <param name="Note">What the reader should know about the list, as a sentence; or null.</param>
internal sealed record ListPart(IReadOnlyList<JsonObject> Items, long? Next, long? Total = null, string? Note = null)
{
    /// <summary>Whether the list is still being read, so that a later request gets a better one.</summary>
    public bool IsPartial { get; init; }

    /// <summary>The part of a list that begins at a position, from 0.</summary>
    public static ListPart Of<T>(IEnumerable<T> all, long total, long from, int count, Func<T, JsonObject> show) => new(
        [.. all.Skip((int)Math.Min(from, int.MaxValue)).Take(count).Select(show)],
        NextOf(total, from, count), total);

    /// <summary>The position of the part after one, or null at the end.</summary>
    public static long? NextOf(long total, long from, int count) => from < total - count ? from + count : null;
}

/// <summary>
/// What a journal for persistent actors holds, as its node in this process has applied it. The methods that return a
/// list block, and never use the node's thread.
/// </summary>
internal interface IJournalContents
{
    /// <summary>The persistence ids, the largest first. After the time limit it returns those found so far.</summary>
    Task<ListPart> Ids(long from, int count, TimeSpan timeout, CancellationToken cancel);

    /// <summary>The events of an id, from a sequence number on.</summary>
    /// <exception cref="IOException">The node has no state now.</exception>
    ListPart Events(string id, long from, int count);

    /// <summary>The snapshots of an id, from a sequence number on.</summary>
    /// <exception cref="IOException">The node has no state now.</exception>
    ListPart Snapshots(string id, long from, int count);

    /// <summary>What a command of the log does, in a few words.</summary>
    string Describe(ReadOnlyMemory<byte> command);
}
