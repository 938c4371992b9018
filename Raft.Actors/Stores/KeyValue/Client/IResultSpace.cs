namespace Raft.Actors.Store;

/// <summary>
/// Where a read keeps its result. If a method returns false there is no room, and the read ends with
/// <see cref="StoreProblem.ResultTooLarge"/>.
/// </summary>
internal interface IResultSpace
{
    /// <summary>The most bytes of the next page.</summary>
    long PageBytes { get; }

    /// <summary>Counts a result that came in one answer.</summary>
    bool Keep(long bytes);

    /// <summary>Begins the next range of the result.</summary>
    void Begin(RangeRead read);

    /// <summary>Adds a page to that range. An order by keys gets no more items than its limit.</summary>
    bool Add(IReadOnlyList<KeyVersion> page, bool isLast);

    /// <summary>Ends that range, and returns its items in their order, up to the limit.</summary>
    IReadOnlyList<KeyVersion> Finish();

    /// <summary>Drops everything, because the read begins again.</summary>
    void Clear();
}

/// <summary>Keeps a result in memory.</summary>
/// <param name="mostBytes">Its largest size.</param>
internal sealed class ResultInMemory(long mostBytes) : IResultSpace
{
    private RangeCollector? _range;
    private long _bytes;

    /// <summary>The size of the result so far.</summary>
    public long Bytes => _bytes;

    public long PageBytes => Budget.PageBytes;

    public bool Keep(long bytes) => (_bytes += bytes) <= mostBytes;

    public void Begin(RangeRead read) => _range = new RangeCollector(read);

    public bool Add(IReadOnlyList<KeyVersion> page, bool isLast)
    {
        var before = _range!.Bytes;
        _range.Add(page, isLast);
        return Keep(_range.Bytes - before);
    }

    public IReadOnlyList<KeyVersion> Finish() => _range!.Finish(0).Items;

    public void Clear() => (_range, _bytes) = (null, 0);
}
