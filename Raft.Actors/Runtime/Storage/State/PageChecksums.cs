namespace Raft.Actors.Storage.State;

/// <summary>
/// The checksums of the pages of one file, in memory: of what was written last, or else of what was read first. A start
/// loads the <see cref="SavedChecksums"/>, or else reads all pages and verifies their content. Unlike checksums inside
/// the pages, these also notice a page that has kept its older content.
/// </summary>
/// <param name="firstAt">The offset of the first page.</param>
/// <param name="between">The bytes between two pages.</param>
internal sealed class PageChecksums(int firstAt, int between)
{
    private const uint Unknown = 0;

    private readonly Lock _gate = new();
    private readonly List<uint> _known = [];

    /// <summary>The size of a page, or 0 while it is not known. Until then nothing is checked.</summary>
    public int PageBytes { get; set; }

    /// <summary>Held during a write, so that a reader can tell damage from a page that is being replaced.</summary>
    public Lock Writing { get; } = new();

    public uint[] ToArray()
    {
        lock (_gate)
            return [.. _known.Take(_known.FindLastIndex(page => page != Unknown) + 1)];
    }

    /// <summary>Takes the result of <see cref="ToArray"/>, before the file is opened.</summary>
    public void Load(uint[] pages) => _known.AddRange(pages);

    /// <summary>The offset of the page that has all of a range, or null.</summary>
    public long? PageWith(long offset, int length)
    {
        if (PageBytes == 0 || offset < firstAt)
            return null;
        var start = offset - ((offset - firstAt) % (PageBytes + between));
        return offset + length <= start + PageBytes ? start : null;
    }

    /// <summary>Whether a page is what it was before.</summary>
    public bool IsSound(long offset, ReadOnlySpan<byte> page)
    {
        var (number, checksum) = (NumberAt(offset), ChecksumOf(page));
        lock (_gate)
        {
            if (number >= _known.Count || _known[number] == Unknown)
                Set(number, checksum);
            return _known[number] == checksum;
        }
    }

    /// <summary>Records a page that was written.</summary>
    public void Wrote(long offset, ReadOnlySpan<byte> page)
    {
        var checksum = ChecksumOf(page);
        lock (_gate)
            Set(NumberAt(offset), checksum);
    }

    /// <summary>Forgets the pages that have a part of a range, because its bytes are not known any more.</summary>
    public void Forget(long from, long to)
    {
        lock (_gate)
        {
            for (var number = PageBytes == 0 ? 0 : NumberAt(Math.Max(from, firstAt)); number < _known.Count; number++)
            {
                var start = firstAt + ((long)number * (PageBytes + between));
                if (start >= to)
                    break;
                if (start + PageBytes > from)
                    _known[number] = Unknown;
            }
        }
    }

    private static uint ChecksumOf(ReadOnlySpan<byte> page) => Math.Max(Unknown + 1, Protocol.Crc32C.Of(page));

    private int NumberAt(long offset) => (int)((offset - firstAt) / (PageBytes + between));

    private void Set(int number, uint checksum)
    {
        while (_known.Count <= number)
            _known.Add(Unknown);
        _known[number] = checksum;
    }
}

/// <summary>The checksums that all connections to a database share.</summary>
internal sealed class DatabaseChecksums
{
    // https://www.sqlite.org/fileformat2.html#walformat
    private const int LogHeaderBytes = 32, FrameHeaderBytes = 24;

    /// <summary>Those of the database's file.</summary>
    public PageChecksums Main { get; } = new(0, 0);

    /// <summary>Those of its write-ahead log.</summary>
    public PageChecksums Log { get; } = new(LogHeaderBytes + FrameHeaderBytes, FrameHeaderBytes);

    /// <summary>Whether the log has changes that the saved checksums lack, so that the next start needs it.</summary>
    public bool NeedLog { get; set; }

    public static DatabaseChecksums Of(SavedChecksums? saved)
    {
        var checksums = new DatabaseChecksums();
        checksums.Begin(saved?.PageBytes ?? 0);
        checksums.Main.Load(saved?.Pages ?? []);
        return checksums;
    }

    /// <summary>Begins to check. Only one connection may be open.</summary>
    public void Begin(int pageBytes) => Main.PageBytes = Log.PageBytes = pageBytes;
}
