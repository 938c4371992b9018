using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Store;

/// <summary>
/// Asks for the pages of one try of a read. The first page sets the revision, and the node pins it: see
/// <see cref="ReadPins"/>. Any node has the same items at that revision, so later pages need no word of the leader.
/// </summary>
/// <param name="ask">Sends a query to the store.</param>
/// <param name="freshness">The consistency of the read.</param>
/// <param name="keys">The keys of all pages; null if the read is one range.</param>
internal sealed class PageSource(Func<ClientRead, Task<ReadAnswer>> ask, Freshness freshness, KeyRange? keys)
{
    private static readonly Freshness AnyNode = new(ReadConsistency.Stale);

    private readonly long _id = Random.Shared.NextInt64();
    private bool _isPinned;

    /// <summary>The revision of the store at the first page, or 0 before it.</summary>
    public long Revision { get; private set; }

    /// <summary>The term of the last command at the first page.</summary>
    public long Term { get; private set; }

    /// <summary>Why the last page is missing, or null.</summary>
    public KeyValueReply? Failure { get; private set; }

    /// <summary>Whether the failure is that no node has the revision of the first page any more.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Reads a page. Returns null after a <see cref="Failure"/>.</summary>
    public async Task<KeyValueAnswer.Paged?> Read(KeyValueQuery.Page wanted, long bytes)
    {
        var isOfPresent = wanted.Read.Revision == 0;
        if (isOfPresent && Revision != 0)
            wanted = wanted with { Read = wanted.Read with { Revision = Revision } };
        // A node that is far behind has passed the first page on to its leader.
        var page = (Revision == 0 ? null : await Ask(wanted, bytes, AnyNode).ConfigureAwait(false))
            ?? await Ask(wanted, bytes, freshness).ConfigureAwait(false);
        IsLost = isOfPresent
            && Failure is KeyValueReply.Rejected { Problem: StoreProblem.Compacted or StoreProblem.FutureRevision };
        if (page is null)
            return null;
        _isPinned = keys is not null || !page.Last.IsEmpty;
        if (Revision == 0)
            (Revision, Term) = (page.Revision, page.Term);
        return page;
    }

    /// <summary>The query that frees the pin, or null if the last page has done that.</summary>
    public ClientRead? Unpin() => _isPinned ? AnyNode.Query(KeyValueCodec.Encode(new KeyValueQuery.Unpin(_id))) : null;

    private async Task<KeyValueAnswer.Paged?> Ask(KeyValueQuery.Page wanted, long bytes, Freshness from)
    {
        var pin = new PinRequest(_id, keys is null ? wanted.Read.Revision : Revision, keys);
        var query = new KeyValueQuery.PinnedPage(wanted, pin, bytes);
        var asked = await ask(from.Query(KeyValueCodec.Encode(query))).ConfigureAwait(false);
        var answer = asked is ReadAnswer.Value value ? KeyValueCodec.DecodeAnswer(value.Result) : null;
        Failure = answer is KeyValueAnswer.Paged ? null : KeyValueStore.Reply(asked);
        return answer as KeyValueAnswer.Paged;
    }
}
