using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// Clients that keep a cluster busy while it suffers faults, each with one request at a time. It records what the
/// cluster has acknowledged. Its user decides what to send, and to which node.
/// </summary>
internal sealed class Writer : IAsyncDisposable
{
    private readonly CancellationTokenSource _end;
    private readonly Lock _lock = new();
    private readonly List<Attempt> _failed = [];
    private readonly List<AcknowledgedWrite> _acknowledged = [];
    private readonly Task _work;

    /// <param name="send">Sends a request. It gets the number of the client and of its request, both from 0.</param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="pause">The first <see cref="Pause"/>.</param>
    /// <param name="until">Ends the clients, as <see cref="Stop"/> does.</param>
    public Writer(
        Func<int, int, Task<Attempt>> send, int clients = 1, TimeSpan pause = default,
        CancellationToken until = default)
    {
        (_end, Pause) = (CancellationTokenSource.CreateLinkedTokenSource(until), pause);
        _work = Task.WhenAll(
            Enumerable.Range(0, clients).Select(client => Task.Run(() => Work(send, client), CancellationToken.None)));
    }

    /// <summary>The time between two requests of a client.</summary>
    public TimeSpan Pause { get; set; }

    /// <summary>The number, the times and the failures of the requests.</summary>
    public RequestTally Seen { get; } = new();

    /// <summary>All acknowledged writes in order.</summary>
    public AcknowledgedWrite[] Acknowledged => Copy(_acknowledged);

    /// <summary>The writes that the cluster must have.</summary>
    public AcknowledgedWrite[] Owed => Acknowledged;

    /// <summary>The failed requests.</summary>
    public Attempt[] Failed => Copy(_failed);

    /// <summary>One client of the store's API that writes one new key after another.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="patience">The longest wait for an answer, by default 10 s.</param>
    public static Writer Of(ProcessCluster cluster, TimeSpan? patience = null)
    {
        var client = cluster.Client(patience ?? TimeSpan.FromSeconds(10));
        return new(async (_, number) =>
        {
            var key = $"key-{number:D5}";
            var answer = await client.Write(HttpMethod.Put, $"/v1/kv/{key}", [1], null, CancellationToken.None);
            return answer.Ok ? Attempt.Wrote(key) : Attempt.Failed(answer.Problem.Detail, answer.Problem.Outcome);
        })
        {
            Connection = client,
        };
    }

    private IDisposable? Connection { get; init; }

    /// <summary>Waits until some more writes are acknowledged.</summary>
    /// <param name="logs">Returns the output of the nodes, for a failure.</param>
    /// <param name="writes">How many.</param>
    public Task Continues(Func<string> logs, int writes = 10)
    {
        var enough = _acknowledged.Count + writes;
        return Wait.Until("writes are acknowledged", () => _work.IsFaulted || _acknowledged.Count >= enough, logs);
    }

    /// <summary>Ends the clients after their present requests. Throws what one of them has thrown.</summary>
    public async Task Stop()
    {
        await _end.CancelAsync();
        await _work;
    }

    public async ValueTask DisposeAsync()
    {
        using var end = _end;
        using var connection = Connection;
        await Stop();
    }

    private async Task Work(Func<int, int, Task<Attempt>> send, int client)
    {
        for (var number = 0; !_end.IsCancellationRequested; number++)
        {
            var begun = Stopwatch.GetTimestamp();
            var attempt = await send(client, number);
            Seen.Add(Stopwatch.GetElapsedTime(begun), attempt.Problem);
            lock (_lock)
            {
                if (attempt.Problem is not null)
                    _failed.Add(attempt);
                else if (attempt.Write is { } write)
                    _acknowledged.Add(write);
            }

            await Task.Delay(Pause, _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private T[] Copy<T>(List<T> list)
    {
        lock (_lock)
            return [.. list];
    }
}

/// <summary>A write that a cluster has acknowledged, with its value and its position if they matter.</summary>
internal sealed record AcknowledgedWrite(string Key, string Value, long Position);

/// <summary>What became of a request of a <see cref="Writer"/>.</summary>
/// <param name="Write">The write, if it is acknowledged.</param>
/// <param name="Problem">Why the request failed, or null.</param>
/// <param name="Outcome">What the failure says about the write: <c>unknown</c>, <c>notCommitted</c> or null.</param>
internal sealed record Attempt(AcknowledgedWrite? Write, string? Problem = null, string? Outcome = null)
{
    /// <summary>A read, or a request that its sender records and checks itself.</summary>
    public static readonly Attempt Other = new(Write: null);

    public static Attempt Wrote(string key, string value = "", long position = 0) =>
        new(new AcknowledgedWrite(key, value, position));

    public static Attempt Failed(string problem, string? outcome = null) => new(null, problem, outcome);
}
