using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Raft.Actors.Hosting;

/// <summary>
/// Keeps a <see cref="LeaderJob"/> on each node of a group or a set. It looks for new nodes every second, because the
/// application or the restore of a shard can start them at any time.
/// </summary>
internal sealed class LeaderServiceHost<TService>(IServiceProvider services, string name)
    : BackgroundService, IHostedLifecycleService
    where TService : class, IRaftLeaderService
{
    // Not generated, because the mutants compile the library without source generators.
    private static readonly Action<ILogger, string, string, Exception?> LogNoNode =
        LoggerMessage.Define<string, string>(
            LogLevel.Warning, default,
            "The leader's service {Service} cannot run here, because this process has no node of {Group}. "
            + "Check the name in AddRaftLeaderService, unless the process is only a client or starts its node later");

    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private IEnumerable<RaftGroup> Nodes => HostedSystem.AllIn(services).SelectMany(groups => groups.All)
        .Where(group => group.Name == name || group.Link.Shard?.Name == name);

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        if (!Nodes.Any())
            LogNoNode(services.GetRequiredService<ILogger<TService>>(), typeof(TService).Name, name, null);
        _started.TrySetResult();
        return Task.CompletedTask;
    }

    /// <summary>The jobs end before any other service stops, so they can use their group until then.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken) => StopAsync(cancellationToken);

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var jobs = new Dictionary<string, Task>(StringComparer.Ordinal);
        await _started.Task.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!stoppingToken.IsCancellationRequested)
        {
            foreach (var node in Nodes.Where(one => !one.Stopped.IsCompleted))
            {
                if (jobs.GetValueOrDefault(node.Name) is not { IsCompleted: false })
                    jobs[node.Name] = JobOn(node).Run(stoppingToken);
            }

            await Task.Delay(TimeSpan.FromSeconds(1), stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(jobs.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private LeaderJob JobOn(RaftGroup node) => new(node, typeof(TService).Name, RunInScope)
    {
        IsInternal = typeof(TService).IsAssignableTo(typeof(IInternalLeaderService)),
    };

    // A service that blocks before its first await must not hold up its supervision.
    private Task RunInScope(RaftLeaderContext leader, CancellationToken cancel) => Task.Run(
        async () =>
        {
            var scope = services.CreateAsyncScope();
            await using var ends = scope.ConfigureAwait(false);
            await scope.ServiceProvider.GetRequiredService<TService>().Run(leader, cancel).ConfigureAwait(false);
        },
        cancel);
}
