using System.Diagnostics;
using System.Text;

namespace Raft.Host.Output;

/// <summary>
/// Writes on a thread of its own, so that a reader that hangs holds up neither a node nor its end. While the queue is
/// full, it drops new lines and counts them.
/// </summary>
internal sealed class QueuedWriter : TextWriter
{
    /// <summary>The size at which the queue is full.</summary>
    public const int MostChars = 1 << 20;

    // How long the end of the process waits for a line, from the time when it was queued.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly Queue<(string Text, long At)> _waiting = [];
    private readonly TextWriter _target;
    private long _chars, _dropped;
    private bool _isClosed;

    public QueuedWriter(TextWriter target)
    {
        _target = target;
        new Thread(Drain) { IsBackground = true, Name = "log" }.Start();
    }

    public override Encoding Encoding => _target.Encoding;

    public override void Write(char value) => Write(value.ToString());

    public override void WriteLine(string? value) => Write(value + NewLine);

    public override void Write(string? value)
    {
        lock (_waiting)
        {
            if (_chars >= MostChars)
                _dropped++;
            else if (value is not null)
            {
                _waiting.Enqueue((value, Stopwatch.GetTimestamp()));
                _chars += value.Length;
                Monitor.PulseAll(_waiting);
            }
        }
    }

    /// <summary>The number of lines that were dropped since it was last told; 0 until there is room again.</summary>
    public long TakeDropped()
    {
        lock (_waiting)
            return _chars > MostChars / 2 ? 0 : Interlocked.Exchange(ref _dropped, 0);
    }

    /// <summary>Waits for the last lines, unless the reader is behind.</summary>
    protected override void Dispose(bool disposing)
    {
        lock (_waiting)
        {
            _isClosed = true;
            Monitor.PulseAll(_waiting);
            var closedAt = Stopwatch.GetTimestamp();
            while (_waiting.TryPeek(out var oldest)
                && Patience - Stopwatch.GetElapsedTime(Math.Min(oldest.At, closedAt)) is { Ticks: > 0 } left)
                Monitor.Wait(_waiting, left);
        }

        base.Dispose(disposing);
    }

    private void Drain()
    {
        while (Next() is { } text)
        {
            var isWritten = TryWrite(text);
            lock (_waiting)
            {
                _chars -= _waiting.Dequeue().Text.Length;
                _dropped += isWritten ? 0 : 1;
                Monitor.PulseAll(_waiting);
            }
        }
    }

    private string? Next()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0 && !_isClosed)
                Monitor.Wait(_waiting);
            return _waiting.TryPeek(out var next) ? next.Text : null;
        }
    }

    private bool TryWrite(string text)
    {
        try
        {
            _target.Write(text);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException
            or ObjectDisposedException)
        {
            return false;                       // such as a log file on a full disk
        }
    }
}
