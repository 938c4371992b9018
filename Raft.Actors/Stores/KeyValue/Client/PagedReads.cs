using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Store;

/// <summary>
/// One read of any size: a range, or a transaction without writes. It asks for small pages, all at the revision of the
/// first one. So it needs no entry in the log, and the node goes on with heartbeats and writes between the pages.
/// </summary>
/// <param name="ask">Sends a query to the store.</param>
/// <param name="freshness">The consistency of the read.</param>
/// <param name="space">Keeps the result.</param>
/// <param name="retries">
/// Lets the reads that have lost their pins try again one after the other. Each is then as fast as it can be.
/// </param>
/// <param name="cancel">Cancels the read.</param>
internal sealed class PagedReads(
    Func<ClientRead, CancellationToken, Task<ReadAnswer>> ask, Freshness freshness, IResultSpace space,
    SemaphoreSlim retries, CancellationToken cancel)
{
    private const int MaxRetries = 4;

    private PageSource _pages = null!;
    private Budget _budget = null!;

    /// <summary>The reply to a read of the present that has lost its revision again and again.</summary>
    public static KeyValueReply.Busy Overtaken { get; } = new(
        "Writes replace the keys of this read faster than the node reads them, and their old values do not fit into "
        + "its memory. Try again, or read fewer keys.");

    private KeyValueReply? Failure =>
        _pages.Failure ?? (_budget.Problem is { } over ? new KeyValueReply.Rejected(over, _pages.Revision) : null);

    /// <summary>Reads a range. It has no budget: its cost is that of its keys, and a caller can cancel it.</summary>
    public async Task<KeyValueReply> Read(RangeRead read)
    {
        if (!read.IsValid)
            return new KeyValueReply.Rejected(StoreProblem.InvalidRequest, 0);
        if (read.Keys.End is not null)
            return await InPages(read).ConfigureAwait(false);
        var asked = await Ask(new KeyValueQuery.Page(read, WithCount: true)).ConfigureAwait(false);
        return Decode(asked) is not KeyValueAnswer.Paged page ? KeyValueStore.Reply(asked)
            : space.Keep(page.SizeBytes) ? new KeyValueReply.Ranged(page.Result, page.Revision)
            : new KeyValueReply.Rejected(StoreProblem.ResultTooLarge, page.Revision);
    }

    /// <summary>Reads a transaction without writes. It may visit and load as much as any transaction.</summary>
    public async Task<KeyValueReply> Read(Transaction transaction)
    {
        if (TransactionRules.ProblemOf(transaction) is { } invalid)
            return new KeyValueReply.Rejected(invalid, 0);
        // Most transactions fit into one page.
        var asked = await Ask(new KeyValueQuery.Transact(transaction)).ConfigureAwait(false);
        return Decode(asked) switch
        {
            KeyValueAnswer.Transacted small
                when KeyValueCodec.DecodeAnswer(small.Result) is KeyValueAnswer.Executed { Result: var whole } =>
                space.Keep(small.Result.Length) ? new KeyValueReply.Executed(whole, whole.Revision, small.Term)
                    : new KeyValueReply.Rejected(StoreProblem.ResultTooLarge, whole.Revision),
            KeyValueAnswer.Rejected
            { Problem: StoreProblem.TooManyKeys or StoreProblem.TooManyBytes or StoreProblem.ResultTooLarge } =>
                await InPages(transaction).ConfigureAwait(false),
            _ => KeyValueStore.Reply(asked),
        };
    }

    private static KeyValueAnswer? Decode(ReadAnswer asked) =>
        asked is ReadAnswer.Value value ? KeyValueCodec.DecodeAnswer(value.Result) : null;

    private static IEnumerable<KeyRange> KeysOf(Transaction transaction) =>
        transaction.If.Select(condition => condition.Keys).Concat(transaction.Then.Concat(transaction.Else).SelectMany(
            one => one is Operation.Nested nested ? KeysOf(nested.Inner) : [((Operation.Read)one).Range.Keys]));

    private Task<ReadAnswer> Ask(KeyValueQuery query) => ask(freshness.Query(KeyValueCodec.Encode(query)), cancel);

    private Task<KeyValueReply> InPages(RangeRead read) => Repeat(keys: null, async () =>
    {
        _budget = Budget.Unlimited();
        return await Range(read).ConfigureAwait(false) is { } result
            ? new KeyValueReply.Ranged(result, _pages.Revision)
            : Failure!;
    });

    private Task<KeyValueReply> InPages(Transaction transaction) =>
        Repeat(KeysOf(transaction).DefaultIfEmpty().Aggregate((all, one) => all.Spanning(one)), async () =>
        {
            _budget = Budget.OfTransaction(StoreLimits.Present);
            return await Run(transaction).ConfigureAwait(false) is { } done
                ? new KeyValueReply.Executed(
                    new TransactionResult(done.Succeeded, done.Results, _pages.Revision), _pages.Revision, _pages.Term)
                : Failure!;
        });

    private async Task<KeyValueReply> Repeat(KeyRange? keys, Func<Task<KeyValueReply>> read)
    {
        var reply = await Try(keys, read).ConfigureAwait(false);
        for (var left = MaxRetries; reply is null && left > 0; left--)
        {
            space.Clear();
            await retries.WaitAsync(cancel).ConfigureAwait(false);
            try
            {
                reply = await Try(keys, read).ConfigureAwait(false);
            }
            finally
            {
                retries.Release();
            }
        }

        return reply ?? Overtaken;
    }

    /// <summary>Returns null if the read has lost its revision.</summary>
    private async Task<KeyValueReply?> Try(KeyRange? keys, Func<Task<KeyValueReply>> read)
    {
        _pages = new PageSource(query => ask(query, cancel), freshness, keys);
        try
        {
            var reply = await read().ConfigureAwait(false);
            return _pages.IsLost ? null : reply;
        }
        finally
        {
            // If this does not arrive, the pin expires.
            if (_pages.Unpin() is { } unpin)
                _ = ask(unpin, CancellationToken.None);
        }
    }

    private async Task<OperationResult.Nested?> Run(Transaction transaction)
    {
        var succeeded = true;
        for (var i = 0; succeeded && i < transaction.If.Count; i++)
            succeeded = await Holds(transaction.If[i]).ConfigureAwait(false);
        var results = new List<OperationResult>();
        foreach (var operation in succeeded ? transaction.Then : transaction.Else)
        {
            if (Failure is not null)
                break;
            if (operation is Operation.Nested nested)
                results.Add((await Run(nested.Inner).ConfigureAwait(false))!);
            else if (await Range(((Operation.Read)operation).Range).ConfigureAwait(false) is { } range)
                results.Add(new OperationResult.Read(range));
        }

        return Failure is null ? new OperationResult.Nested(succeeded, results) : null;
    }

    private async Task<bool> Holds(Condition condition)
    {
        var (rest, isEmpty) = (new RangeRead(condition.Keys) { KeysOnly = true }, true);
        while (await Next(rest, withCount: false, condition).ConfigureAwait(false) is { Result.Items: [] } page)
        {
            isEmpty &= page.Result.Count == 0;
            if (page.Last.IsEmpty)
                return !isEmpty || condition.Holds(null);
            rest = rest with { Keys = rest.Keys.After(page.Last) };
        }

        return false;
    }

    private async Task<RangeResult?> Range(RangeRead read)
    {
        space.Begin(read);
        var (endsAtLimit, found, isMore) = (read.SortBy == RangeOrder.Key && read.Limit > 0, 0L, false);
        var rest = read.SortBy == RangeOrder.Value ? read with { KeysOnly = false } : read;
        for (long? count = null; await Next(rest, withCount: count is null).ConfigureAwait(false) is { } page;)
        {
            count ??= page.Result.Count;
            // After the limit a page only shows whether there is more.
            var items = endsAtLimit && found == read.Limit ? [] : page.Result.Items;
            found += page.Result.Items.Count;
            isMore |= page.Result.More || (read.Limit > 0 && found > read.Limit);
            var isLast = page.Last.IsEmpty || (endsAtLimit && isMore);
            if (!_budget.Check(space.Add(items, isLast), StoreProblem.ResultTooLarge))
                break;
            if (isLast)
                return new RangeResult(space.Finish(), count.Value, isMore);
            rest = rest with
            {
                Keys = read.IsBackwards ? rest.Keys.Before(page.Last) : rest.Keys.After(page.Last),
                Limit = endsAtLimit ? Math.Max(1, read.Limit - found) : read.Limit,
            };
        }

        return null;
    }

    private async Task<KeyValueAnswer.Paged?> Next(RangeRead read, bool withCount, Condition? unless = null) =>
        await _pages.Read(new(read, withCount, unless), space.PageBytes).ConfigureAwait(false) is { } page
        && _budget.Visit(page.Keys, page.LoadedBytes) ? page : null;
}
