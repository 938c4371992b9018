using System.Runtime.CompilerServices;

namespace Raft.Actors.Remoting;

/// <summary>
/// The bytes of a connection, for a reader that can move to a thread of its own. .NET completes an asynchronous read on
/// the thread pool, so a node would hear nothing while its application blocks the pool.
/// </summary>
internal sealed class ReadingThread(Stream connection) : Stream
{
    /// <summary>Further connections of the process use the pool.</summary>
    private static readonly SemaphoreSlim Free = new(64);

    /// <summary>Whether the reader has its thread. Then each read blocks.</summary>
    public bool IsOwn { get; private set; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => Seek(value, SeekOrigin.Begin); }

    /// <summary>Await this to continue on the new thread.</summary>
    public Move Enter() => new(IsCompleted: !(IsOwn = Free.Wait(0)));

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        IsOwn ? new(connection.Read(buffer.Span)) : connection.ReadAsync(buffer, cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => connection.Read(buffer, offset, count);

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush() => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    /// <summary>The move of an async method to its thread.</summary>
    internal readonly record struct Move(bool IsCompleted) : INotifyCompletion
    {
        public Move GetAwaiter() => this;

        public bool GetResult() => !IsCompleted;

        public void OnCompleted(Action continuation) => Threads.WorkerThreads.Background.Run(() =>
        {
            continuation();
            Free.Release();
        });
    }
}
