using Grpc.Core;

namespace Raft.Host.Etcd;

/// <summary>Reads the requests of a stream one ahead, so that a call can wait for them and for other things.</summary>
internal sealed class RequestPump<T> : IAsyncDisposable
    where T : class
{
    private readonly IAsyncStreamReader<T> _requests;
    private readonly CancellationTokenSource _end;

    public RequestPump(IAsyncStreamReader<T> requests, CancellationToken cancel)
    {
        (_requests, _end) = (requests, CancellationTokenSource.CreateLinkedTokenSource(cancel));
        Next = requests.MoveNext(_end.Token);
    }

    /// <summary>Completes when <see cref="Take"/> need not wait. Null after the last request.</summary>
    public Task<bool>? Next { get; private set; }

    /// <summary>The next request; null if the client sends no more.</summary>
    public async Task<T?> Take()
    {
        var request = await Next! ? _requests.Current : null;
        Next = request is null ? null : _requests.MoveNext(_end.Token);
        return request;
    }

    /// <summary>No read may be under way when the call ends: the server uses its buffers for the next call.</summary>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await (Next ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }
}
