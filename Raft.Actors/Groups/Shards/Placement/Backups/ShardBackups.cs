using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Storage;

namespace Raft.Actors.Placement;

/// <summary>Fetches the backup of a placed shard from another host's <see cref="BackupSource"/>.</summary>
internal static class ShardBackups
{
    /// <summary>A host that answers no request within this time is left for the next one.</summary>
    public static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Takes a group's backup. If a placed shard is not here, or leaves meanwhile, another host gives it.
    /// </summary>
    /// <param name="group">This host's node of the group, or null if the caller has none.</param>
    /// <param name="takeOwn">Takes the backup of that node.</param>
    /// <param name="mayBeStale">Whether a replica will do that has no leader.</param>
    /// <param name="cancel">Cancels the transfer.</param>
    /// <exception cref="TimeoutException">No voter has given one.</exception>
    public static async Task<Backup> Take(
        RaftGroup? group, Func<Task<Backup>> takeOwn, bool mayBeStale, CancellationToken cancel)
    {
        List<string> problems = [];
        try
        {
            if (group is not { Placed: not null, Own.State: ReplicaState.Elsewhere })
                return await takeOwn().ConfigureAwait(false);
        }
        catch (Exception failed) when (group?.Placed is not null
            && failed is TimeoutException or InvalidOperationException)
        {
            problems.Add($"{group.Settings.Node}: {failed.Message}");
        }

        return await Fetch(group, mayBeStale, problems, cancel).ConfigureAwait(false);
    }

    /// <summary>Asks one voter after the other. The image waits in the data folder, in a file without a name.</summary>
    private static async Task<Backup> Fetch(
        RaftGroup shard, bool mayBeStale, List<string> problems, CancellationToken cancel)
    {
        var (set, index) = (shard.Placed!, shard.Link.Shard!.Index);
        var request = new FetchBackup(set.Settings.ClusterId, index, 0, 0) { MayBeStale = mayBeStale };
        HashSet<NodeId> tried = [set.Settings.Node];
        // The view is read again for each try, because the shard may have moved. Its leader is the busiest replica.
        while (set.Latest?.View is { } view && view.Shards[index] is var known && known.Members.Voters
            .Where(voter => known.RunsOn(voter) && !tried.Contains(voter)).OrderBy(voter => voter == known.Leader)
            .ToList() is [var voter, ..])
        {
            tried.Add(voter);
            try
            {
                return await From(shard, view[voter].Entry, request with { Id = Random.Shared.NextInt64() }, cancel)
                    .ConfigureAwait(false);
            }
            catch (TimeoutException failed)
            {
                problems.Add($"{voter}: {failed.Message}");
            }
        }

        throw new TimeoutException(
            $"no host gives a backup of {shard.Name}: "
                + string.Join("; ", problems.DefaultIfEmpty("none of them runs")));
    }

    private static async Task<Backup> From(
        RaftGroup shard, HostEntry host, FetchBackup request, CancellationToken cancel)
    {
        var provider = ((ExtendedActorSystem)shard.System).Provider;
        var source = provider.ResolveActorRef(
            $"{RemotePeers.RootOf(host.Address, provider.DefaultAddress)}/user/"
            + BackupSource.NameOf(shard.Link.Shard!.Name));
        var folder = StoredNodes.Of(shard.System.Settings.Config, shard.Settings)!;
        var image = OwnFile.Nameless(folder.Folder);
        try
        {
            while (true)
            {
                var part = await Ask(source, request with { Offset = image.Position }, cancel).ConfigureAwait(false);
                if (shard.Link.Tables is not null)
                    Driver.DiskPlan.CheckWriting(
                        DiskSpace.Beside(folder.Files.First()), part.Record?.Snapshot.SizeBytes ?? image.Position,
                        image.Position);
                await image.WriteAsync(part.Data, cancel).ConfigureAwait(false);
                if (part.Record is { } record && (image.Position >= record.Snapshot.SizeBytes || part.Data.IsEmpty))
                    return new Backup(record, image, shard.Name).Checked();
            }
        }
        catch
        {
            await image.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static async Task<BackupPart> Ask(IActorRef source, FetchBackup request, CancellationToken cancel)
    {
        try
        {
            return await source.Ask<object>(request, AnswerLimit, cancel).ConfigureAwait(false) switch
            {
                BackupPart { Problem: "" } part => part,
                BackupPart refused => throw new TimeoutException(refused.Problem),
                _ => throw new TimeoutException("its answer does not have the cluster's secret"),
            };
        }
        catch (AskTimeoutException)
        {
            throw new TimeoutException("it does not respond");
        }
    }
}
