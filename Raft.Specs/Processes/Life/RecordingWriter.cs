using System.Globalization;

namespace Raft.Specs.Processes.Life;

/// <summary>
/// Writes one text after the other through each running node in turn, and records the acknowledgements.
/// </summary>
internal sealed class RecordingWriter : IAsyncDisposable
{
    private static readonly TimeSpan Think = TimeSpan.FromMilliseconds(300);

    private readonly LivingCluster _cluster;
    private readonly CancellationTokenSource _end = new();
    private readonly Lock _lock = new();
    private readonly List<long> _positions = [];
    private readonly Task _writes;
    private List<string> _owed = [];

    public RecordingWriter(LivingCluster cluster)
    {
        _cluster = cluster;
        _writes = Task.Run(Write);
    }

    /// <summary>The texts that the cluster must have.</summary>
    public string[] Owed
    {
        get
        {
            lock (_lock)
                return [.. _owed];
        }
    }

    /// <summary>The positions of all acknowledged writes, also of those that a restore gave up.</summary>
    public long[] Positions
    {
        get
        {
            lock (_lock)
                return [.. _positions];
        }
    }

    /// <summary>Gives up all other texts, including one whose acknowledgement is on its way. No node runs.</summary>
    public void ReturnTo(string[] kept)
    {
        lock (_lock)
            _owed = [.. kept];
    }

    /// <summary>Waits for several more acknowledgements.</summary>
    public Task Continues()
    {
        var enough = Positions.Length + 4;
        return Wait.Until("writes are acknowledged", () => Positions.Length >= enough, _cluster.Logs);
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _writes;
        _end.Dispose();
    }

    private async Task Write()
    {
        for (var number = 1; !_end.IsCancellationRequested; number++, await Task.Delay(Think))
        {
            var (owed, text) = (_owed, $"text-{number}");
            if (_cluster.Running is not [_, ..] nodes
                || await _cluster.Write(nodes[number % nodes.Length], text) is not { IsDone: true } done)
                continue;
            lock (_lock)
            {
                _positions.Add(long.Parse(done.Text, CultureInfo.InvariantCulture));
                owed.Add(text);
            }
        }
    }
}
