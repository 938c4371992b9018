using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Raft.Host.Server;

/// <summary>
/// Gives a large response to the web server only as fast as the client reads it. gRPC writes a whole message
/// before it flushes. The server would put all of it into its pool of pinned blocks, and keep them long after the
/// request has returned its part of the memory budget.
/// </summary>
internal sealed class PacedBody(IHttpResponseBodyFeature server) : PipeWriter, IHttpResponseBodyFeature
{
    private const int ChunkBytes = 64 * 1024;

    private Queue<ReadOnlyMemory<byte>>? _waiting;      // null as long as the bytes go to the server directly
    private Memory<byte> _chunk;
    private int _chunkUsed;
    private long _unflushed;
    private Stream? _stream;

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => _unflushed;

    Stream IHttpResponseBodyFeature.Stream => _stream ??= AsStream(leaveOpen: true);

    PipeWriter IHttpResponseBodyFeature.Writer => this;

    /// <summary>Whether it has bytes that only a flush gives to the server.</summary>
    public bool NeedsFlush => _waiting is not null;

    /// <summary>Gives a request such a body. At its end, look at <see cref="NeedsFlush"/>.</summary>
    public static PacedBody Begin(HttpContext context)
    {
        var body = new PacedBody(context.Features.GetRequiredFeature<IHttpResponseBodyFeature>());
        context.Features.Set<IHttpResponseBodyFeature>(body);
        return body;
    }

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_waiting is null && _unflushed + sizeHint <= ChunkBytes)
            return server.Writer.GetMemory(sizeHint);
        _waiting ??= [];
        if (_chunk.Length - _chunkUsed < Math.Max(1, sizeHint))
        {
            EndChunk();
            _chunk = GC.AllocateUninitializedArray<byte>(Math.Max(ChunkBytes, sizeHint));
        }

        return _chunk[_chunkUsed..];
    }

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        _unflushed += bytes;
        if (_waiting is null)
            server.Writer.Advance(bytes);
        else
            _chunkUsed += bytes;
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        _unflushed = 0;
        return _waiting is null ? server.Writer.FlushAsync(cancellationToken) : SendWaiting(cancellationToken);
    }

    public override void CancelPendingFlush() => server.Writer.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => server.Writer.Complete(exception);

    void IHttpResponseBodyFeature.DisableBuffering() => server.DisableBuffering();

    Task IHttpResponseBodyFeature.StartAsync(CancellationToken cancellationToken) =>
        server.StartAsync(cancellationToken);

    Task IHttpResponseBodyFeature.SendFileAsync(
        string path, long offset, long? count, CancellationToken cancellationToken) =>
        server.SendFileAsync(path, offset, count, cancellationToken);

    // gRPC calls this at the deadline of a call, from another thread. Nobody needs the rest then.
    Task IHttpResponseBodyFeature.CompleteAsync() => server.CompleteAsync();

    private void EndChunk()
    {
        _waiting!.Enqueue(_chunk[.._chunkUsed]);
        (_chunk, _chunkUsed) = (default, 0);
    }

    private async ValueTask<FlushResult> SendWaiting(CancellationToken cancel)
    {
        EndChunk();
        var (waiting, result) = (_waiting!, default(FlushResult));
        _waiting = null;
        while (waiting.TryDequeue(out var rest))
        {
            for (; !rest.IsEmpty && !result.IsCompleted; rest = rest[Math.Min(rest.Length, ChunkBytes)..])
                result = await server.Writer.WriteAsync(rest[..Math.Min(rest.Length, ChunkBytes)], cancel);
        }

        return result;
    }
}
