using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Store;

/// <summary>
/// One read of any size: a range, or a transaction without writes. It asks for small pages, all at the revision of the
/// first one. So it needs no entry in the log, and the node goes on with heartbeats and writes between the pages.
/// </summary>
/// <param name="ask">Sends a query to the store.</param>
/// <param name="reserve">Gets each growth of the result in bytes, and returns whether the memory has room.</param>
internal sealed class PagedReads(Func<ReadOnlyMemory<byte>, Task<ReadAnswer>> ask, Func<long, bool> reserve)
{
    // Other writes can compact the history before the last page is read.
    private const int MaxTries = 3;

    private Budget _budget = Budget.Unlimited();
    private KeyValueReply? _failure;
    private bool _isOutdated;                   // the failure is that the revision of the first page is compacted
    private long _revision, _term, _resultBytes, _reservedBytes;

    /// <summary>Reads a range. It has no budget: its cost is that of its keys, and a caller can cancel it.</summary>
    public async Task<KeyValueReply> Read(RangeRead read)
    {
        if (!read.IsValid)
            return new KeyValueReply.Rejected(StoreProblem.InvalidRequest, 0);
        for (var left = MaxTries; ; left--)
        {
            Begin(Budget.Unlimited());
            var result = read.Keys.End is null
                ? Whole(PageOf(read, await Ask(read, withCount: true).ConfigureAwait(false)))
                : await Range(read).ConfigureAwait(false);
            if (result is not null)
                return new KeyValueReply.Ranged(result, _revision);
            if (left == 1 || !_isOutdated)
                return _failure!;
        }
    }

    /// <summary>Reads a transaction without writes. It has the budget of any transaction.</summary>
    public async Task<KeyValueReply> Read(Transaction transaction)
    {
        if (TransactionRules.ProblemOf(transaction) is { } invalid)
            return new KeyValueReply.Rejected(invalid, 0);
        // Most transactions fit into one page.
        var asked = await ask(KeyValueCodec.Encode(new KeyValueQuery.Transact(transaction))).ConfigureAwait(false);
        if (Decode(asked) is KeyValueAnswer.Transacted small
            && KeyValueCodec.DecodeAnswer(small.Result) is KeyValueAnswer.Executed { Result: var whole })
            return Grow(small.Result.Length)
                ? new KeyValueReply.Executed(whole, whole.Revision, small.Term)
                : _failure!;
        for (var left = MaxTries; left > 0 && (_isOutdated || (left == MaxTries && IsOverOnePage)); left--)
        {
            Begin(Budget.OfTransaction(StoreLimits.Present));
            if (await Run(transaction).ConfigureAwait(false) is { } done)
                return new KeyValueReply.Executed(
                    new TransactionResult(done.Succeeded, done.Results, _revision), _revision, _term);
        }

        return _failure ?? new KeyValueReply.Refused("The cluster sent a result that this client cannot read.");
    }

    private bool IsOverOnePage => _failure is KeyValueReply.Rejected
    {
        Problem: StoreProblem.TooManyKeys or StoreProblem.TooManyBytes or StoreProblem.ResultTooLarge
    };

    private void Begin(Budget budget) =>
        (_budget, _failure, _isOutdated, _revision, _resultBytes) = (budget, null, false, 0, 0);

    private async Task<OperationResult.Nested?> Run(Transaction transaction)
    {
        var succeeded = true;
        for (var i = 0; succeeded && i < transaction.If.Count; i++)
            succeeded = await Holds(transaction.If[i]).ConfigureAwait(false);
        var results = new List<OperationResult>();
        foreach (var operation in succeeded ? transaction.Then : transaction.Else)
        {
            if (_failure is not null)
                break;
            if (operation is Operation.Nested nested)
                results.Add((await Run(nested.Inner).ConfigureAwait(false))!);
            else if (await Range(((Operation.Read)operation).Range).ConfigureAwait(false) is { } range)
                results.Add(new OperationResult.Read(range));
        }

        return _failure is null ? new OperationResult.Nested(succeeded, results) : null;
    }

    private async Task<bool> Holds(Condition condition)
    {
        var (rest, isEmpty) = (new RangeRead(condition.Keys) { KeysOnly = true }, true);
        while (PageOf(rest, await Ask(rest, withCount: false, condition).ConfigureAwait(false))
            is { Result.Items: [] } page)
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
        var items = new RangeCollector(read);
        var isByKey = read.SortBy == RangeOrder.Key;
        var rest = read.SortBy == RangeOrder.Value ? read with { KeysOnly = false } : read;
        for (long? count = null; PageOf(rest, await Ask(rest, count is null).ConfigureAwait(false)) is { } page;)
        {
            count ??= page.Result.Count;
            var before = items.Bytes;
            // An item would keep its whole page in memory, also when better ones have replaced the others.
            foreach (var item in page.Result.Items)
                items.Add(isByKey || read.Limit == 0 || page.Last.IsEmpty ? item : Copy(item));
            items.More |= page.Result.More;
            if (!Grow(items.Bytes - before))
                break;
            if (page.Last.IsEmpty || items.IsComplete)
                return items.Finish(count.Value);
            rest = rest with
            {
                Keys = read.IsBackwards ? rest.Keys.Before(page.Last) : rest.Keys.After(page.Last),
                Limit = isByKey && read.Limit > 0 ? Math.Max(1, read.Limit - items.Count) : read.Limit,
            };
        }

        return null;
    }

    private static KeyVersion Copy(KeyVersion item) =>
        item with { Key = item.Key.ToArray(), Value = item.Value.ToArray() };

    /// <summary>The result for one key, which always fits into a page.</summary>
    private RangeResult? Whole(KeyValueAnswer.Paged? page) =>
        page is not null && Grow(page.SizeBytes) ? page.Result : null;

    private Task<ReadAnswer> Ask(RangeRead read, bool withCount, Condition? unless = null)
    {
        if (read.Revision == 0 && _revision != 0)
            read = read with { Revision = _revision };
        return ask(KeyValueCodec.Encode(new KeyValueQuery.Page(read, withCount, unless)));
    }

    private KeyValueAnswer.Paged? PageOf(RangeRead read, ReadAnswer asked)
    {
        if (Decode(asked) is not KeyValueAnswer.Paged page)
        {
            _isOutdated = read.Revision == 0 && _failure is KeyValueReply.Rejected { Problem: StoreProblem.Compacted };
            return null;
        }

        if (_revision == 0)
            (_revision, _term) = (page.Revision, page.Term);
        if (_budget.Visit(page.Keys, page.LoadedBytes))
            return page;
        _failure = new KeyValueReply.Rejected(_budget.Problem!.Value, _revision);
        return null;
    }

    private bool Grow(long bytes)
    {
        _resultBytes += bytes;
        if (_budget.AllowsResult(_resultBytes)
            && (_resultBytes <= _reservedBytes || reserve(_resultBytes - _reservedBytes)))
            _reservedBytes = Math.Max(_reservedBytes, _resultBytes);
        else
            _failure = new KeyValueReply.Rejected(StoreProblem.ResultTooLarge, _revision);
        return _failure is null;
    }

    private KeyValueAnswer? Decode(ReadAnswer asked)
    {
        var answer = asked is ReadAnswer.Value value ? KeyValueCodec.DecodeAnswer(value.Result) : null;
        if (answer is not (KeyValueAnswer.Paged or KeyValueAnswer.Transacted))
            _failure = KeyValueStore.Reply(asked);
        return answer;
    }
}
