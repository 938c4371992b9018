using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>A change that a restore makes to a disk. Each is durable before the next begins.</summary>
internal enum RestoreStep
{
    StoreCount,         // makes the disk demand the backup's number of shards
    Mark,               // keeps a node that starts after an interruption from founding an empty group
    DeleteState,        // of a node whose other files were deleted
    SaveSnapshot,       // it has the disk's identity too, so the node gets all or nothing
    Unmark,
}

/// <summary>
/// The restore of a backup on one node: what it refuses, and what it writes in which order. The node starts with
/// <paramref name="Snapshot"/>: in a new epoch, and without the vote and the log of the node that made the backup. It
/// is on hold, because it may be a copy of production, and because its timers and effects may have run since.
/// </summary>
internal sealed record RestorePlan(
    string Group, LedgerSnapshot Backup, NewMembers Members, DateTimeOffset Now, Numbering Numbering,
    LedgerSnapshot Snapshot)
{
    private const string NotEmpty = "the data folder is not empty: restore a backup into an empty one";

    /// <summary>The persistence id of the node.</summary>
    public string Id => StoredNode.IdOf(Group, Snapshot.Bootstrap.Node);

    /// <summary>The group's place in its set; null if the backup has stored no number of shards.</summary>
    public ShardPlace? Shard { get; private init; }

    /// <summary>
    /// Makes the plan. Several nodes may be restored from one backup, each at its own time, and must still form one
    /// cluster. So only two things have the time: the term, in which a difference does no harm, and the jump of the
    /// positions, of which the first committed one counts.
    /// </summary>
    /// <param name="group">The node's group.</param>
    /// <param name="backup">The backup's record.</param>
    /// <param name="disk">The new disk, without members.</param>
    /// <param name="next">The members of the new cluster.</param>
    /// <param name="now">The time of day.</param>
    /// <param name="onWrongClock">Is told why the clock is evidently wrong. It throws to refuse the restore.</param>
    /// <param name="numbering">Chooses the first position.</param>
    /// <exception cref="InvalidDataException">The node could not start with the result.</exception>
    public static RestorePlan Of(
        string group, LedgerSnapshot backup, NodeBootstrapped disk, NewMembers next, DateTimeOffset now,
        Action<string> onWrongClock, Numbering numbering = default)
    {
        var (header, saved) = (backup.Snapshot, backup.Snapshot.Configuration);
        var shard = ShardPlace.Of(group, backup.Shards);
        next = next.Spread(shard, saved);
        if (MemberRules.FindProblem(next.Members) is { } problem)
            throw new InvalidDataException(problem);
        if (next.Members.All(member => member.Node != disk.Node))
            throw new InvalidDataException(
                $"{disk.Node} could not start, because it is not one of the new members, "
                + $"{string.Join(", ", next.Members.Select(member => member.Node))}: set raft.node to its name");
        if (saved.LibraryLevel > FeatureLevel.KnownLibrary)
            throw new InvalidDataException("the backup is of a newer version of RaftAkka: restore it with that one");
        if (numbering.ClockProblem(saved, now) is { } clock)
            onWrongClock(clock);
        // A member without the operator's least position must not lead the one that has it.
        var mark = (header.Index << 32) ^ header.Checksum ^ numbering.Least
            ^ (long)FieldHash.Sum(next.Members, member => FieldHash.Empty.And(member.Node.Value).Value);
        var configuration = ClusterConfiguration
            .Of(next.Members.Select(one => one with { Incarnation = 0, Levels = default }))
            .In(ClusterConfiguration.EpochAfter(saved.Epoch, mark))
            .At(saved.Levels.And(new(0, FeatureLevel.Jumps))).OrWith(saved.TokenKey)
            .From(saved.Base, next.AwaitedVoters).WithHold(true);
        var jump = numbering.First(configuration, header.Index, now);
        configuration = configuration.From(saved.Base with { Jump = jump }, next.AwaitedVoters);
        disk = disk with { Configuration = configuration, StartIndex = header.Index, FirstPosition = jump };
        var snapshot = new LedgerSnapshot(
            disk, Math.Max(backup.Term, SecondsOf(now)), VotedFor: null, header with { Configuration = configuration },
            Tail: [], backup.Image)
        {
            Shapes = backup.Shapes,
            ReplayGeneration = backup.ReplayGeneration,
        };
        return new(group, backup, next, now, numbering, snapshot) { Shard = backup.Shards > 0 ? shard : null };
    }

    /// <summary>
    /// The plans that a folder still lacks: at least one. An interrupted restore of a set leaves some shards whole. The
    /// epoch follows from a backup and the new members, so it shows whether a shard comes from this restore.
    /// </summary>
    /// <param name="plans">The plan of a group, or those of all shards of a set.</param>
    /// <param name="found">What the folder has in their place.</param>
    /// <exception cref="InvalidDataException">The folder has other data, or all of this backup already.</exception>
    public static List<RestorePlan> Remaining(IReadOnlyList<RestorePlan> plans, IEnumerable<StoredNode> found)
    {
        var lacking = plans.ToDictionary(plan => plan.Id);
        foreach (var one in found.Where(one => one.Kind != StoredKind.UnfinishedRestore))
        {
            if (one.Kind == StoredKind.Unreadable)
                throw new InvalidDataException(
                    $"it has a database that cannot be read ({one.Id}). Move the folder aside first");
            if (!lacking.Remove(one.Id, out var plan) || StoredNode.EpochOf(plan.Snapshot) != one.Epoch)
                throw new InvalidDataException($"{NotEmpty}. It has {one.Id}, which is not from this restore");
        }

        return lacking.Count > 0 ? [.. plans.Where(plan => lacking.ContainsKey(plan.Id))]
            : throw new InvalidDataException(
                $"{NotEmpty}. This backup has been restored there before, and it has whatever was written since");
    }

    /// <summary>The changes to a disk, in their order. After a crash at any of them, all can be repeated.</summary>
    /// <param name="hasData">Whether the node has a history. One that has only started has nothing to lose.</param>
    /// <param name="storedShards">The number of shards that the disk has stored for the set, or 0.</param>
    /// <param name="hasShardData">Whether any shard has data. A start without data binds a disk to no number.</param>
    /// <exception cref="InvalidDataException">The disk cannot take the backup.</exception>
    public RestoreStep[] Steps(bool hasData, int storedShards, Func<bool> hasShardData)
    {
        if (hasData)
            throw new InvalidDataException(NotEmpty);
        if (Shard is { } shard && shard.Differs(storedShards) && hasShardData())
            throw new InvalidDataException(
                $"the backup is of one of {shard.Count} shards, and the data folder has a set of {storedShards}");
        RestoreStep[] steps = [RestoreStep.Mark, RestoreStep.DeleteState, RestoreStep.SaveSnapshot, RestoreStep.Unmark];
        return Shard is null || Shard.Count == storedShards ? steps : [RestoreStep.StoreCount, .. steps];
    }

    /// <summary>Stores the image, and returns the snapshot that refers to it.</summary>
    public LedgerSnapshot WriteImage(IImageStore images, Action<Stream> write)
    {
        var number = images.FirstNumber;
        var (length, checksum, small) = images.Write(number, write);
        var header = Snapshot.Snapshot with { SizeBytes = length, Checksum = checksum };
        return Snapshot with { Snapshot = header, ImageNumber = small.IsEmpty ? number : 0, Image = small };
    }

    private static long SecondsOf(DateTimeOffset time) => (long)(time - PositionBase.FirstDay).TotalSeconds;
}
