using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>Writes one log file with the new entries of all shards.</summary>
/// <param name="group">The node of a group, or that of a set's first shard.</param>
/// <param name="destination">Stores the file.</param>
/// <param name="calls">Reaches the members.</param>
internal sealed class LogWriter(RaftGroup group, BackupDestination destination, MemberCalls calls)
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    /// <summary>Returns the file once it is durable, its name, and what it lacks or null.</summary>
    /// <param name="stored">The last entry that the backup has of each shard.</param>
    /// <param name="leader">The leader of one shard, which tells the time.</param>
    /// <param name="time">The time for the file's name.</param>
    /// <param name="cancel">Ends the work.</param>
    public async Task<(LogFile File, string Path, string? Lack)> Write(
        IReadOnlyList<LogCursor> stored, (RaftGroup Shard, NodeId Node) leader, DateTimeOffset time,
        CancellationToken cancel)
    {
        // A leader's clock is checked against those of the other members, and that of this process may not be.
        HashSet<NodeId> silent = [];
        var forTime = new ReadLog(0, 0) { Stored = stored[leader.Shard.Link.Shard?.Index ?? 0] };
        var clock = await Ask(leader.Shard, leader.Node, forTime, silent, cancel).ConfigureAwait(false);
        var (shards, utcMs) = (destination.Shards.ToList(), (clock as LogPage)?.Applied?.UtcMs ?? 0);
        var proofs = await Task.WhenAll(shards.Select(shard => Prove(shard, utcMs, cancel))).ConfigureAwait(false);

        var path = await destination.InBackground(() => destination.OpenFolder().Next(time, LogFile.Extension))
            .ConfigureAwait(false);
        using var file = await destination.Create(path).ConfigureAwait(false);
        file.Stream.Write(LogFile.FirstLine);
        var (sections, lack) = (new List<LogSection>(), default(string));
        foreach (var (at, shard) in shards.Index())
        {
            var members = shard is null ? [] : MembersOf(shard);
            var copy = new ShardCopy(file.Stream, at, stored[at], members, proofs[at]);
            await Run(copy, shard!, silent, cancel).ConfigureAwait(false);
            if (copy.Section is { } section)
                sections.Add(section);
            if (!copy.IsComplete)
                lack ??= $"it lacks the latest entries of {shard?.Name ?? "a shard that this host does not run"}: "
                    + (proofs[at] is null ? "no leader responds" : copy.Refusals);

            // The members may drop from their archives what the backup had before this file.
            if (copy.Section?.Last > stored[at].Index)
                members.ForEach(member => calls.Tell(shard!, member, new(0, 0) { Stored = stored[at] }));
        }

        if (sections.Count == 0)
            throw new IOException(lack);
        var written = new LogFile(destination.Name, group.Link.Shard?.Count ?? 0, [.. sections]);
        await destination.InBackground(async () =>
        {
            written.WriteList(file.Stream);
            destination.CheckRoom(path, 0);
            return await destination.Deliver(file, path, cancel).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return (written, path, lack);
    }

    /// <summary>This node if it has a replica, then the leader, which is never behind, and then the others.</summary>
    private static List<NodeId> MembersOf(RaftGroup shard) =>
    [
        .. shard.Own.Known.Last().Members.Keys
            .OrderByDescending(member => member == shard.Settings.Node)
            .ThenByDescending(member => member == (shard.PlacedShard?.Leader ?? shard.Link.Role.Now?.Leader)),
    ];

    /// <summary>An empty query waits for this node. Without a replica here, one that the leader answers must do.</summary>
    private static async Task<LogProof?> Prove(RaftGroup? shard, long utcMs, CancellationToken cancel)
    {
        var barrier = new ClientRead(
            shard?.Own.CannotServe == true ? RaftVersions.Query : default, ReadConsistency.Linearizable);
        return shard is not null
            && await shard.Client.Read(barrier, AnswerLimit, cancel).ConfigureAwait(false) is ReadAnswer.Value read
            ? new(utcMs, read.AppliedIndex)
            : null;
    }

    private async Task Run(ShardCopy copy, RaftGroup shard, HashSet<NodeId> silent, CancellationToken cancel)
    {
        while (copy.Next is var (member, request))
        {
            var answer = await Ask(shard, member, request, silent, cancel).ConfigureAwait(false);
            await destination.InBackground(() =>
            {
                copy.Receive(answer);
                return true;
            }).ConfigureAwait(false);
        }
    }

    /// <summary>A silent host costs its time limit once for a file, and not once for each shard.</summary>
    private async Task<ClientAnswer?> Ask(
        RaftGroup shard, NodeId member, ReadLog request, HashSet<NodeId> silent, CancellationToken cancel)
    {
        try
        {
            return silent.Contains(member) ? null
                : await calls.Ask(shard, member, request).WaitAsync(AnswerLimit, group.Time, cancel)
                    .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            silent.Add(member);
            return null;
        }
    }
}
