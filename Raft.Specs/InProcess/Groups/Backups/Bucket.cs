using System.Collections.Concurrent;
using Raft.Actors;

namespace Raft.Specs.InProcess.Groups.Backups;

/// <summary>Object storage in memory.</summary>
internal sealed class Bucket : IRaftBackupTarget
{
    public ConcurrentQueue<(string Name, byte[] Bytes)> Saved { get; } = new();

    public bool IsFull { get; set; }

    /// <summary>Whether it has room only for log files.</summary>
    public bool IsAlmostFull { get; set; }

    /// <summary>Whether an upload never ends, and ignores its token.</summary>
    public bool Hangs { get; set; }

    /// <summary>The number of such uploads.</summary>
    public int Hung { get; private set; }

    public async Task Save(string name, Stream backup, CancellationToken cancel)
    {
        if (Hangs)
        {
            Hung++;
            await new TaskCompletionSource().Task;
        }

        if (IsFull || (IsAlmostFull && name.EndsWith(".raft", StringComparison.Ordinal)))
            throw new IOException("the bucket is full");
        using var upload = new MemoryStream();
        await backup.CopyToAsync(upload, cancel);
        Saved.Enqueue((name, upload.ToArray()));
    }
}
