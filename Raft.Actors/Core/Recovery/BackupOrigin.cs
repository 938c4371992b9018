using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>Where and when a backup was taken. Its file name can say anything, so operators get these facts.</summary>
/// <param name="History">The name of its history, as a node's status shows it; null if it has stored none.</param>
/// <param name="Taken">The time on the clock of the node that gave it; null if it has stored none.</param>
/// <param name="IsSuspect">Whether a release may have changed its past.</param>
internal sealed record BackupOrigin(string? History, DateTimeOffset? Taken, bool IsSuspect)
{
    private static readonly long MaxMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>The word with which an operator names its history.</summary>
    public string HistoryOrUnknown => History ?? "unknown";

    /// <summary>Reads the record of a backup.</summary>
    public static BackupOrigin Of(LedgerSnapshot backup) => new(
        HistoryIdentity.TextOf(backup.History?.Id ?? 0, backup.Snapshot.Configuration.Epoch),
        backup.TakenMs > 0 && backup.TakenMs <= MaxMs ? DateTimeOffset.FromUnixTimeMilliseconds(backup.TakenMs) : null,
        backup.IsSuspect);

    /// <summary>The facts, as the end of a sentence that begins with "the backup is".</summary>
    public override string ToString() => (History is null ? "of an unknown history" : $"of history {History}")
        + $", taken at {(Taken is { } time ? Numbering.TextOf(time) : "an unknown time")}"
        + (IsSuspect ? ", while a member reported a changed past or was still checking its replay" : "");
}
