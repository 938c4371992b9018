namespace Raft.Specs.Processes;

/// <summary>A client that writes one key after another, each after the answer to the one before.</summary>
internal sealed class Writer : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ProcessCluster _cluster;
    private readonly Task _work;

    /// <param name="cluster">The cluster to write to.</param>
    /// <param name="patience">The longest wait for an answer, by default 10 s.</param>
    public Writer(ProcessCluster cluster, TimeSpan? patience = null)
    {
        _cluster = cluster;
        _work = Task.Run(() => Write(patience ?? TimeSpan.FromSeconds(10)));
    }

    public List<string> Acknowledged { get; } = [];

    /// <summary>The errors of writes that had no effect.</summary>
    public List<string> Failures { get; } = [];

    /// <summary>The errors of writes with an unknown result.</summary>
    public List<string> Unknown { get; } = [];

    /// <summary>The <see cref="Failures"/> that do not state that nothing was committed.</summary>
    public List<string> WithoutOutcome { get; } = [];

    /// <summary>Waits until some more writes are acknowledged.</summary>
    public Task Continues(int writes = 10)
    {
        var before = Acknowledged.Count;
        return _cluster.Until("the client writes on", () => Task.FromResult(Acknowledged.Count > before + writes));
    }

    public async Task Stop()
    {
        await _stop.CancelAsync();
        await _work;
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        _stop.Dispose();
    }

    private async Task Write(TimeSpan patience)
    {
        using var client = _cluster.Client(patience);
        while (!_stop.IsCancellationRequested)
        {
            var key = $"key-{Acknowledged.Count:D5}";
            var answer = await client.Write(HttpMethod.Put, "/v1/kv/" + key, [1], null, CancellationToken.None);
            if (answer.Ok)
            {
                Acknowledged.Add(key);
                continue;
            }

            (answer.Problem.Outcome == "unknown" ? Unknown : Failures).Add(answer.Problem.Detail);
            if (answer.Problem.Outcome is not ("unknown" or "notCommitted"))
                WithoutOutcome.Add(answer.Problem.Detail);
        }
    }
}
