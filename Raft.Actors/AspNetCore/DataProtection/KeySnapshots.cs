using System.Collections.Immutable;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// Takes a snapshot after each change of the keys. A node that restarts without a majority does not learn which
/// entries of its log are committed, so it has only the keys in its snapshot.
/// </summary>
internal sealed class KeySnapshots(KeyRepository keys) : BackgroundService
{
    private ImmutableList<string> _saved = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var pause = TimeSpan.FromSeconds(await TrySave() ? 0.25 : 10);
            await Task.Delay(pause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await TrySave();
    }

    private async Task<bool> TrySave()
    {
        var seen = keys.Seen;
        if (seen != _saved && keys.Group is { } group
            && await group.Client.TakeSnapshot(group.Settings.AskTimeout) is CommandAnswer.Committed)
            _saved = seen;
        return _saved == seen;
    }
}
