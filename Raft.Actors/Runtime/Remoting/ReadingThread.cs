using System.Runtime.CompilerServices;
using Raft.Actors.Protocol;

namespace Raft.Actors.Remoting;

/// <summary>
/// The bytes of a connection, for a reader that can move to a thread of its own. .NET completes an asynchronous read on
/// the thread pool, so a node would hear nothing while its application blocks the pool.
/// </summary>
internal sealed class ReadingThread(Stream connection) : SimpleStream
{
    /// <summary>Further connections of the process use the pool.</summary>
    private static readonly SemaphoreSlim Free = new(64);

    /// <summary>Whether the reader has its thread. Then each read blocks.</summary>
    public bool IsOwn { get; private set; }

    public override bool CanRead => true;

    /// <summary>Await this to continue on the new thread.</summary>
    public Move Enter() => new(IsCompleted: !(IsOwn = Free.Wait(0)));

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        IsOwn ? new(connection.Read(buffer.Span)) : connection.ReadAsync(buffer, cancellationToken);

    public override int Read(Span<byte> buffer) => connection.Read(buffer);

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
