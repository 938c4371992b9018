namespace Raft.Host.Nodes;

/// <summary>
/// Starts garbage collections that the runtime would start too late. Log entries are in use until a snapshot replaces
/// them, and parts of images are large objects. So both are in the oldest generation when they become garbage. With a
/// large state the runtime collects that generation only when its garbage is twice the size of the live data. These
/// collections run in the background, and move no objects.
/// </summary>
internal sealed class GarbageCollectionTimer : IDisposable
{
    private const long LeastGarbage = 24 << 20, MostGarbage = 128 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Timer _timer = new(_ => CollectIfDue(), null, Interval, Interval);

    /// <summary>
    /// Whether the heap has grown by a quarter of its live data since the last collection of the oldest generation. For
    /// a large heap it is an eighth.
    /// </summary>
    public static bool IsDue(long used, long live) =>
        used - live > Math.Max(Math.Clamp(live / 4, LeastGarbage, MostGarbage), live / 8);

    public void Dispose() => _timer.Dispose();

    // The garbage of the youngest generation does not count: its size depends on the processor's cache.
    private static void CollectIfDue()
    {
        var (whole, background) = (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
        if (IsDue(BytesAfter(GC.GetGCMemoryInfo()), BytesAfter(background.Index > whole.Index ? background : whole)))
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
    }

    /// <summary>The bytes that a collection has left.</summary>
    private static long BytesAfter(GCMemoryInfo collection)
    {
        var bytes = 0L;
        foreach (var generation in collection.GenerationInfo[1..])
            bytes += generation.SizeAfterBytes - generation.FragmentationAfterBytes;
        return bytes;
    }
}
