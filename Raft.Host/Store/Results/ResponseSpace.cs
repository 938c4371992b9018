using System.Diagnostics;
using Raft.Actors.Client;
using Raft.Actors.Store;

namespace Raft.Host.Store;

/// <summary>
/// Keeps the result of a read for its client: in memory while it is small and the node has plenty, and otherwise in a
/// file. So a read goes at the pace of the node, and a slow client holds neither a revision nor much memory.
/// </summary>
/// <remarks>
/// A read that lacks memory gives up what it has, waits, and begins again. So no reads wait for each other in a circle.
/// </remarks>
/// <param name="service">The service.</param>
/// <param name="caller">The request.</param>
/// <param name="requestBytes">The memory of the request itself.</param>
internal sealed class ResponseSpace(StoreService service, Caller caller, long requestBytes = 0) : IResultSpace
{
    private const long MostInMemory = 4 << 20;
    private const int PlentyEighths = 4;

    private RangeRead _read = null!;
    private RangeCollector? _inMemory;
    private SpooledItems? _spooled;
    private long _earlierBytes, _awaitedBytes, _lackingBytes;
    private MemoryUse _use;

    // Thousands of reads can begin at once, before any of them has reserved memory.
    public long PageBytes => _use == MemoryUse.Pages ? Budget.PageBytes : MemoryBudget.SmallBytes;

    private long ResultBytes => _earlierBytes + (_spooled?.MemoryBytes ?? 0)
        + (_inMemory is { } items ? items.Bytes + ((long)items.Count * ResultSize.ItemBytes) : 0);

    private long NeededBytes => Math.Max(_awaitedBytes, requestBytes + ResultBytes + (_use != MemoryUse.Pages ? 0
        : Math.Max(service.MaxCommandBytes, Budget.PageBytes + (Budget.PageKeys * ResultSize.ItemBytes))));

    /// <summary>Runs a read until its result has room. The caller then has the memory to send it.</summary>
    /// <exception cref="RefusalException">It has no room within the time limit, or no result.</exception>
    public async Task<T> Fill<T>(Func<IResultSpace, Task<KeyValueReply>> read, TimeSpan timeout)
        where T : KeyValueReply
    {
        caller.Spool = null;
        try
        {
            for (var begun = Stopwatch.GetTimestamp(); ; _lackingBytes = 0)
            {
                var reply = await read(this);
                if (reply is T result)
                    return result;
                Clear();
                if (_lackingBytes == 0)
                    throw RefusalException.Of(reply);
                caller.Charge(requestBytes);
                await caller.Reserve(_awaitedBytes = _lackingBytes, timeout - Stopwatch.GetElapsedTime(begun), _use);
            }
        }
        catch
        {
            Clear();
            throw;
        }
        finally
        {
            // A protocol has an item from the file, and its bytes for the client.
            caller.Charge(requestBytes + ResultBytes + (2L * (caller.Spool?.LargestBytes + SpoolFile.BlockBytes) ?? 0));
        }
    }

    public bool Keep(long bytes)
    {
        _earlierBytes += bytes;
        return Reserve();
    }

    // The values stay until the end, because the order may need them in the file too.
    public void Begin(RangeRead read) =>
        (_read, _inMemory) = (read, new RangeCollector(read.KeysOnly ? read with { KeysOnly = false } : read));

    public bool Add(IReadOnlyList<KeyVersion> page, bool isLast)
    {
        _spooled?.Add(page);
        _inMemory?.Add(page, isLast);
        if (!isLast || _earlierBytes > MemoryBudget.SmallBytes)
            _use = MemoryUse.Pages;
        if (_inMemory is not { Count: > 0 } || ResultBytes <= MemoryBudget.SmallBytes)
            return Reserve();
        if (ResultBytes <= MostInMemory && caller.Memory.ResizeWithin(PlentyEighths, NeededBytes, _use))
            return true;
        return Spool();
    }

    public IReadOnlyList<KeyVersion> Finish()
    {
        _earlierBytes = ResultBytes;
        _spooled?.Sort(caller.Cancel);
        var items = _spooled ?? _inMemory!.Finish(0).Items;
        if (_spooled is null && _read is { KeysOnly: true, SortBy: RangeOrder.Value })
            items = [.. items.Select(item => item with { Value = default })];
        (_inMemory, _spooled) = (null, null);
        return items;
    }

    public void Clear() => (_inMemory, _spooled, _earlierBytes, caller.Spool) = (null, null, 0, null);

    /// <summary>Moves the present range to the file. Without room on the disk it stays in memory if it can.</summary>
    private bool Spool()
    {
        if ((caller.Spool ??= service.Spools.Create(caller.From)) is not { } file)
            return NeededBytes <= service.Responses.MostOfOne
                ? Reserve()
                : throw RefusalException.Of(Limit.ResponseDisk);
        _spooled = new SpooledItems(file, _read);
        _spooled.Add(_inMemory!.Finish(0).Items);
        (_inMemory, _use) = (null, MemoryUse.Pages);
        return Reserve();
    }

    private bool Reserve()
    {
        if (caller.TryReserve(NeededBytes, _use))
            return true;
        // A result that has outgrown its memory before asks for more, so it begins again only a few times.
        _lackingBytes = Math.Max(NeededBytes, Math.Min(2 * _awaitedBytes, service.Responses.MostOfOne));
        return false;
    }
}
