using Microsoft.Extensions.Hosting;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>A service that writes while its host stops it.</summary>
internal sealed class LastWords : IHostedService
{
    public Func<Task<long>> Say { get; set; } = null!;

    public long Result { get; private set; }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StopAsync(CancellationToken cancellationToken) => Result = await Say();
}
