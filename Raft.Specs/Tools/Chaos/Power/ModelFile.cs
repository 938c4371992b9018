namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>What a power failure does to the changes that were not synced.</summary>
internal enum Outage
{
    /// <summary>All stay, as after <c>kill -9</c>.</summary>
    Kept,

    Lost,

    /// <summary>The new sizes stay, and the bytes do not.</summary>
    Hollow,

    /// <summary>Each name, size and block of 4 KiB stays by chance.</summary>
    TornBlocks,

    /// <summary>The same with sectors of 512 bytes.</summary>
    TornSectors,
}

/// <summary>A file as a process sees it, and as the disk has it.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "Its streams are only memory")]
internal sealed class ModelFile
{
    private const int Page = 4096, Sector = 512;

    private readonly MemoryStream _cached = new(), _durable = new();
    private readonly Dictionary<int, int> _dirty = [];      // a page, and the position of its last write
    private (int Length, int Position)? _cut;               // the shortest length since the last sync

    public ModelFile(byte[] content)
    {
        _cached.Write(content);
        _durable.Write(content);
    }

    public void Write(int offset, byte[] bytes, int position)
    {
        _cached.Position = offset;
        _cached.Write(bytes);
        for (var page = offset / Page; page * Page < offset + bytes.Length; page++)
            _dirty[page] = position;
    }

    public void Resize(int length, int position)
    {
        if (length < _cached.Length)
            _cut = (Math.Min(length, _cut?.Length ?? length), position);
        _cached.SetLength(length);
    }

    /// <summary>After a failure Linux keeps the pages readable, and does not write them again.</summary>
    /// <param name="begun">Later changes are not covered.</param>
    /// <param name="hasFailed">Whether the call has reported an error.</param>
    public void Sync(int begun, bool hasFailed)
    {
        if (_cut?.Position >= begun)
            return;
        _durable.SetLength(Math.Min(_durable.Length, _cut?.Length ?? int.MaxValue));
        _durable.SetLength(_cached.Length);
        _cut = null;
        foreach (var (page, _) in _dirty.Where(written => written.Value < begun).ToList())
        {
            if (!hasFailed)
                Copy(page * Page, Page, _durable);
            _dirty.Remove(page);
        }
    }

    public byte[] After(Outage outage, Random random)
    {
        if (outage is Outage.Kept or Outage.Lost)
            return (outage == Outage.Kept ? _cached : _durable).ToArray();
        using var left = new MemoryStream();
        _durable.WriteTo(left);
        var share = outage == Outage.Hollow ? 1 : random.GetItems([0.3, 0.6, 0.9], 1)[0];
        if (_cut?.Length < left.Length && random.NextDouble() < share)
            left.SetLength(_cut.Value.Length);
        if (_cached.Length > left.Length && random.NextDouble() < share)
            left.SetLength(_cached.Length);
        var unit = outage == Outage.TornSectors ? Sector : Page;
        foreach (var page in outage == Outage.Hollow ? [] : _dirty.Keys.Order().ToList())
        {
            for (var at = page * Page; at < (page + 1) * Page; at += unit)
            {
                if (random.NextDouble() < share)
                    Copy(at, unit, left);
            }
        }

        return left.ToArray();
    }

    private void Copy(int offset, int length, MemoryStream to)
    {
        if (offset >= _cached.Length)
            return;
        to.Position = offset;
        to.Write(_cached.GetBuffer(), offset, Math.Min(length, (int)_cached.Length - offset));
    }
}
