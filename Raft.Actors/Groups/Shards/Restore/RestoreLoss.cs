using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>
/// What the restore of a shard gives up. Another deployment has the same names, and often the same cluster id, so only
/// the identity of a history tells its backup from ours. A recovery keeps that identity, and a restore draws a new one.
/// </summary>
/// <param name="Entries">The entries after the backup, or all if the log is not known to continue it.</param>
/// <param name="Warning">Why this may be the wrong backup, as sentences; or null.</param>
internal sealed record RestoreLoss(long Entries, string? Warning)
{
    /// <summary>Whether the shard's log is not known to continue the backup.</summary>
    public bool IsInDoubt => Warning is not null;

    /// <summary>Why the restore must not begin, or null. A backup in doubt needs the name of its history.</summary>
    /// <param name="backup">Where it is from.</param>
    /// <param name="named">The history that the operator has named, or null.</param>
    public string? RefusalOf(BackupOrigin backup, string? named) =>
        backup.HistoryOrUnknown is var history && history.Equals(named, StringComparison.OrdinalIgnoreCase) ? null
        : named is not null ? $"the backup is of history {history}, and not of {named}"
        : IsInDoubt ? $"this may be the wrong file. {Warning} If it is the right one, add --history {history}"
        : null;

    /// <summary>Compares a backup with the shard.</summary>
    /// <param name="shard">The shard's name.</param>
    /// <param name="backup">The backup's record.</param>
    /// <param name="latest">The report with the latest log, or null if no member has a log.</param>
    public static RestoreLoss Of(string shard, LedgerSnapshot backup, ShardReport? latest)
    {
        if (latest is null)
            return new(0, null);
        var (saved, id) = (backup.Snapshot.Configuration, backup.History?.Id ?? 0);
        var isSameEpoch = saved.Epoch == latest.Members.Epoch;
        var isEarlier =
            ClusterConfiguration.RestartsIn(saved.Epoch) < ClusterConfiguration.RestartsIn(latest.Members.Epoch);
        var areKnown = id != 0 && latest.History != 0;
        if (areKnown && id == latest.History && (isSameEpoch || isEarlier))
            return new(Math.Max(0, latest.LastIndex - backup.Snapshot.Index), null);

        var ours = HistoryIdentity.TextOf(latest.History, latest.Members.Epoch) ?? "unknown";
        var finding =
            $"The backup is from an unrelated history, such as another deployment's: that of {shard} is {ours}.";
        if (isEarlier)
            finding = $"The backup is from another history: that of {shard} is {ours}. It is from before the shard's "
                + "last restore, or from an unrelated deployment.";
        else if (isSameEpoch && !areKnown)
            finding = $"The backup may be from an unrelated history, because it or {shard} does not name its own.";
        var members = string.Join(", ", saved.Members.Values.Select(member => $"{member.Node}={member.Address}"));
        return new(latest.LastIndex, $"{finding} The backup's members were {members}. Check the file.");
    }
}
