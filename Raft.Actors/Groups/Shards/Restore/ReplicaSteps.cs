using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>A host's replica of a shard. Each change to its disk is durable when its task completes.</summary>
internal interface IShardReplica
{
    bool IsStopped { get; }

    /// <summary>What its latest node knows, or has known last.</summary>
    ShardReport Report();

    /// <summary>Why it cannot take part in the restore of a backup with this feature level, or null.</summary>
    string? WhyUnfit(int backupLevel);

    /// <summary>Stops the node, or fails after a time.</summary>
    Task Stop(TimeSpan limit);

    /// <summary>Starts the next node, with some newer addresses.</summary>
    Task Start(ClusterConfiguration addresses);

    /// <summary>Waits until the stopped node writes no more files.</summary>
    Task AwaitEnd();

    Task<bool> HasTombstone();

    /// <summary>Copies its data. Returns the folder of the copy, or an empty text if it has none.</summary>
    Task<string> Copy();

    /// <summary>Writes the marker of an unfinished restore, with which an empty node objects to a founding.</summary>
    Task Mark();

    Task Unmark();

    /// <summary>Writes a tombstone, after which no node starts, and then erases the data.</summary>
    Task Delete();

    /// <summary>Removes the tombstone, which leaves an empty disk.</summary>
    Task Forget();

    void LogFailure(ShardStep step, Exception failure);
}

/// <summary>
/// Decides what a host does with its replica of one shard on the orders of a <see cref="ShardRestoreDriver"/>. Two
/// restores at once would each begin a history, so it obeys only the one that has stopped the node last. It keeps that
/// in memory: a process that restarts starts its node, and so obeys none. Placement erases a replica through the same
/// object, so that the two never work on one disk at once.
/// </summary>
internal sealed class ReplicaSteps
{
    /// <summary>A node that blocks in a command for longer needs a restart of its process.</summary>
    public static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(30);

    private bool _isBusy;
    private long? _restore;

    /// <summary>Carries out an order. A failure is in the report. Any thread may call this.</summary>
    /// <param name="order">The order.</param>
    /// <param name="replica">The replica.</param>
    /// <param name="first">What to do before the step, if this restore may still change the replica; or null.</param>
    public async Task<ShardReport> Serve(ReplicaRequest order, IShardReplica replica, Func<Task>? first)
    {
        try
        {
            return order.Step == ShardStep.Check
                ? Check(order, replica)
                : await Change(order, replica, first).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            replica.LogFailure(order.Step, failure);
            return ShardReport.Failed(failure.Message);
        }
    }

    /// <summary>
    /// Erases a replica of a placed set that has moved away, and starts an empty node in its place. The reports that
    /// prompt this may be outdated, so a majority has to prove the removal after the node has stopped. After a crash,
    /// the replica is whole, or a tombstone says to finish this. Any thread may call this.
    /// </summary>
    /// <param name="replica">The replica.</param>
    /// <param name="objection">Asks the shard, and returns the <see cref="Driver.RemovalProof.Objection"/>.</param>
    /// <returns>Why the replica stays, or null if it is erased.</returns>
    public async Task<string?> Release(IShardReplica replica, Func<Task<string?>> objection)
    {
        if (Interlocked.Exchange(ref _isBusy, true))
            return "a restore is at work";
        try
        {
            var hasTombstone = await replica.HasTombstone().ConfigureAwait(false);
            if (replica.IsStopped && !hasTombstone)
                return "its node has stopped";
            _restore = null;
            return await Erase(replica, hasTombstone ? () => Task.FromResult<string?>(null) : objection)
                .ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _isBusy, false);
        }
    }

    private static async Task<string?> Erase(IShardReplica replica, Func<Task<string?>> objection)
    {
        try
        {
            // Without a limit, because nobody else would start a node that stops late.
            await replica.Stop(Timeout.InfiniteTimeSpan).ConfigureAwait(false);
            await replica.AwaitEnd().ConfigureAwait(false);
            if (await objection().ConfigureAwait(false) is { } needed)
                return needed;
            await replica.Delete().ConfigureAwait(false);
            await replica.Forget().ConfigureAwait(false);
            return null;
        }
        finally
        {
            // After a failure too: the next node finds the whole replica, or the tombstone.
            if (replica.IsStopped)
                await replica.Start(ClusterConfiguration.Empty).ConfigureAwait(false);
        }
    }

    /// <summary>A check does not make the host busy, because a step of a running restore would fail then.</summary>
    private ShardReport Check(ReplicaRequest order, IShardReplica replica)
    {
        if (Volatile.Read(ref _isBusy))
            return ShardReport.Busy;
        return replica.WhyUnfit(order.BackupLevel) is { } why ? ShardReport.Failed(why) : replica.Report();
    }

    private async Task<ShardReport> Change(ReplicaRequest order, IShardReplica replica, Func<Task>? first)
    {
        if (Interlocked.Exchange(ref _isBusy, true))
            return ShardReport.Busy;
        try
        {
            if (order.Step == ShardStep.Stop)
                _restore = order.Restore;
            if (_restore != order.Restore)
                return ShardReport.Failed("another restore has taken the shard over, or the process has restarted");
            if (first is not null)
                await first().ConfigureAwait(false);
            var folder = "";
            switch (order.Step)
            {
                case ShardStep.Stop: await replica.Stop(StopLimit).ConfigureAwait(false); break;
                case ShardStep.SetAside: folder = await SetAside(replica).ConfigureAwait(false); break;
                case ShardStep.Start: await replica.Start(order.Members).ConfigureAwait(false); break;
                case ShardStep.Finish: await replica.Unmark().ConfigureAwait(false); break;
                default: break;
            }

            return replica.Report() with { Folder = folder };
        }
        finally
        {
            Volatile.Write(ref _isBusy, false);
        }
    }

    /// <summary>
    /// A crash leaves the old replica whole, or deleted, or an empty disk with the marker of an unfinished restore.
    /// None of these can vote twice or found an empty shard, and a repeated restore continues from each.
    /// </summary>
    /// <returns>The folder of the copy, or an empty text if the replica has no data.</returns>
    private static async Task<string> SetAside(IShardReplica replica)
    {
        if (!replica.IsStopped)
            throw new InvalidOperationException("the application has started the node again");
        await replica.AwaitEnd().ConfigureAwait(false);
        // An interrupted deletion leaves a part of the data, whose copy would pass for all of it.
        var folder = await replica.HasTombstone().ConfigureAwait(false)
            ? ""
            : await replica.Copy().ConfigureAwait(false);
        await replica.Mark().ConfigureAwait(false);
        await replica.Delete().ConfigureAwait(false);
        await replica.Forget().ConfigureAwait(false);
        return folder;
    }
}
