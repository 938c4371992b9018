using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// Stores images and the high-water mark in memory. They remain after a crash of the node, as on a disk. A power
/// failure damages the images that were not complete.
/// </summary>
internal class MemoryImages : IImageStore
{
    private readonly SortedDictionary<long, Image> _images = [];
    private readonly HashSet<Stream> _open = [];

    /// <summary>The high-water mark of the journal, or null.</summary>
    public HighWaterMark? Mark { get; private set; }

    /// <summary>The numbers of the stored images.</summary>
    public IReadOnlyCollection<long> Images => _images.Keys;

    /// <summary>The highest number of images that were stored at the same time.</summary>
    public int MostAtOnce { get; private set; }

    /// <summary>The number of streams that are not closed.</summary>
    public int OpenCount => _open.Count;

    public long? FreeBytes { get; set; }

    public SharedDisk Disk { get; } = new();

    public long FirstNumber => 1;

    public int SmallBytes { get; set; } = 256 << 10;

    public string StateFolder { get; init; } = "state";

    public Stream Create(long image, SnapshotHeader? header)
    {
        _images[image] = new Image(header, new KeptStream(_open));
        MostAtOnce = Math.Max(MostAtOnce, _images.Count);
        return _images[image].Data.Open();
    }

    public void Complete(long image, Stream written) => _images[image].IsDurable = true;

    public Stream Read(long image) => _images.TryGetValue(image, out var stored)
        ? new KeptStream(_open, stored.Data.ToArray()).Open()
        : throw new FileNotFoundException($"there is no image {image}");

    public void Delete(long image) => _images.Remove(image);

    public (long Image, SnapshotHeader Header, Stream Written)? Resume(IReadOnlyCollection<long> kept)
    {
        (long, SnapshotHeader, Stream)? found = null;
        foreach (var (number, image) in _images.Where(image => !kept.Contains(image.Key)).ToList())
        {
            if (found is null && image.Header is { } header)
                found = (number, header, image.Data.Open());
            else
                _images.Remove(number);
        }

        return found;
    }

    public virtual (LedgerSnapshot? Snapshot, IReadOnlyList<RaftEvent> Events) ReadBetween(long position, long last) =>
        (null, []);

    public virtual string? SetAside(LedgerSnapshot record, bool isReset)
    {
        _images.Clear();
        if (Path.IsPathRooted(StateFolder) && Directory.Exists(StateFolder))    // only a test cluster has real files
            Directory.Delete(StateFolder, recursive: true);
        return null;
    }

    public void SaveMark(HighWaterMark mark) => Mark = mark;

    public HighWaterMark? LoadMark() => Mark;

    /// <summary>The power fails: what was written last to an image that is not complete may be wrong.</summary>
    public void LosePower()
    {
        foreach (var image in _images.Values.Where(image => !image.IsDurable && image.Data.Length > 0))
            image.Data.GetBuffer()[image.Data.Length - 1] ^= 1;
    }

    /// <summary>Flips a bit in each image.</summary>
    public void Damage()
    {
        foreach (var image in _images.Values.Where(image => image.Data.Length > 0))
            image.Data.GetBuffer()[image.Data.Length / 2] ^= 1;
    }

    /// <summary>Flips a bit in one image. Returns false if there is none.</summary>
    public bool FlipBit(Random random) =>
        FlipBit([.. _images.Values.Select(one => one.Data.GetBuffer().AsMemory(0, (int)one.Data.Length))], random);

    /// <summary>Flips a bit in one of some files. Returns false if all are empty.</summary>
    public static bool FlipBit(List<Memory<byte>> files, Random random)
    {
        files.RemoveAll(file => file.IsEmpty);
        if (files.Count == 0)
            return false;
        var bytes = files[random.Next(files.Count)].Span;
        // Most of a small database is unused space, so this prefers the next byte that is not 0.
        var at = random.Next(bytes.Length);
        at += Math.Max(0, bytes[at..].IndexOfAnyExcept((byte)0));
        bytes[Math.Min(bytes.Length - 1, at + random.Next(40))] ^= (byte)(1 << random.Next(8));
        return true;
    }

    /// <summary>Deletes everything, as a new disk does.</summary>
    public void Clear()
    {
        _images.Clear();
        Mark = null;
    }

    private sealed class Image(SnapshotHeader? header, KeptStream data)
    {
        public SnapshotHeader? Header => header;

        public KeptStream Data => data;

        public bool IsDurable { get; set; }
    }

    /// <summary>A file stays when it is closed.</summary>
    private sealed class KeptStream : MemoryStream
    {
        private readonly HashSet<Stream> _open;

        public KeptStream(HashSet<Stream> open) => _open = open;

        public KeptStream(HashSet<Stream> open, byte[] bytes)
            : base(bytes, writable: false) => _open = open;

        public KeptStream Open()
        {
            _open.Add(this);
            return this;
        }

        public override void Close() => _open.Remove(this);
    }
}
