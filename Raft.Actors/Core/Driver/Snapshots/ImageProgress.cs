namespace Raft.Actors.Driver;

/// <summary>Logs how far the reading or writing of a large image has come.</summary>
/// <param name="thread">Gets the progress.</param>
/// <param name="work">What the node is doing.</param>
/// <param name="totalBytes">The expected size.</param>
/// <param name="check">Gets the bytes so far, at the beginning and then every few megabytes. It may throw.</param>
internal sealed class ImageProgress(INodeThread thread, string work, long totalBytes, Action<long>? check = null)
{
    private const long CheckEveryBytes = 4 << 20, ReportEveryBytes = 256 << 20;

    private long _done;

    public static void Report(INodeThread thread, string work, long before, long done, long totalBytes)
    {
        if (before / ReportEveryBytes != done / ReportEveryBytes)
            thread.LogProgress(FormattableString.Invariant($"{work}: {done >> 20} of about {totalBytes >> 20} MiB"));
    }

    public void Add(int bytes)
    {
        if (_done == 0 || _done / CheckEveryBytes != (_done + bytes) / CheckEveryBytes)
            check?.Invoke(_done);
        Report(thread, work, _done, _done + bytes, totalBytes);
        _done += bytes;
    }
}
