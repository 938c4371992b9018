using System.Text.Json;

namespace Raft.Actors.Protocol;

/// <summary>
/// The kinds of problem that a group can have, with the causes before their consequences. Operators see their names in
/// lower case with hyphens, and so do other nodes: a name must never change. Each has a section in troubleshooting.md.
/// </summary>
internal enum ProblemCode
{
    WrongRelease,
    NodeStopped,
    Outvoted,
    Repairing,
    MemberRemoved,
    DiskLost,
    WrongSecret,
    WrongCluster,
    NotFounded,
    MemberNotAdded,
    ShardMissing,
    Quarantined,
    EntriesLost,
    VoteWithheld,
    NoLeader,
    Outnumbered,
    AwaitsVoters,
    CutOff,
    TablesIncompatible,
    OtherHistory,
    ReplayDiffers,
    ReleaseDiffers,
    Diverged,
    MemberTooOld,
    ZoneSilent,
    MemberSilent,
    NoSpareVoter,
    AwaitsRebuild,
    TooFewReplicas,
    PlacementBlocked,
    Starting,
    DiskSlow,
    MemberLagging,
    FailedOver,
    StateFull,
    LeasesFull,
    CertificateRefused,
    CertificateExpires,
    DiskLow,
    SnapshotsFailing,
    ConversionFails,
    IndexFailed,
    MigrationFailing,
    TablesPaused,
    FillFailing,
    JobFailing,
    TimersBlocked,
    EffectsFailing,
    OnHold,
    EffectsUnrecorded,
    FailuresUnhandled,
    ServiceFailing,
    KeysUnusable,
    BackupFailing,
    BackupOverdue,
    BackupGap,
    ClockDiffers,
    TimeAhead,
}

/// <summary>The names and severities of the codes, and the codes that probes select.</summary>
internal static class ProblemCodes
{
    private static readonly Dictionary<ProblemCode, string> Names = Enum.GetValues<ProblemCode>()
        .ToDictionary(code => code, code => JsonNamingPolicy.KebabCaseLower.ConvertName(code.ToString()));

    private static readonly Dictionary<string, ProblemCode> ByName =
        Names.ToDictionary(one => one.Value, one => one.Key, StringComparer.Ordinal);

    /// <summary>The name of a code, such as <c>member-silent</c>.</summary>
    public static string Name(this ProblemCode code) => Names[code];

    /// <summary>The code with a name; null for one of a later version.</summary>
    public static ProblemCode? Find(string name) => ByName.TryGetValue(name, out var code) ? code : null;

    /// <summary>Whether requests fail now, or data is at risk, or the next failure stops the group.</summary>
    public static bool IsCritical(this ProblemCode code) => code is ProblemCode.NodeStopped or ProblemCode.Outvoted
        or ProblemCode.WrongSecret or ProblemCode.WrongCluster or ProblemCode.WrongRelease
        or ProblemCode.TablesIncompatible
        or ProblemCode.DiskLost or ProblemCode.NotFounded or ProblemCode.NoLeader or ProblemCode.Outnumbered
        or ProblemCode.AwaitsVoters or ProblemCode.CutOff or ProblemCode.OtherHistory or ProblemCode.Diverged
        or ProblemCode.ReplayDiffers or ProblemCode.ReleaseDiffers or ProblemCode.ShardMissing or ProblemCode.ZoneSilent
        or ProblemCode.NoSpareVoter or ProblemCode.StateFull or ProblemCode.CertificateRefused
        or ProblemCode.KeysUnusable or ProblemCode.Quarantined or ProblemCode.VoteWithheld
        or ProblemCode.EntriesLost;

    /// <summary>Whether a node that has this problem itself is not ready for clients.</summary>
    public static bool StopsServing(this ProblemCode code) => code is ProblemCode.NodeStopped or ProblemCode.Outvoted
        or ProblemCode.WrongSecret or ProblemCode.WrongCluster or ProblemCode.TablesIncompatible
        or ProblemCode.Repairing or ProblemCode.MemberRemoved or ProblemCode.DiskLost or ProblemCode.NotFounded
        or ProblemCode.MemberNotAdded or ProblemCode.NoLeader or ProblemCode.Outnumbered or ProblemCode.AwaitsVoters
        or ProblemCode.CutOff or ProblemCode.MemberSilent or ProblemCode.Starting or ProblemCode.MemberLagging
        or ProblemCode.VoteWithheld or ProblemCode.EntriesLost;

    /// <summary>Whether a host with this problem is not ready, although it answers requests.</summary>
    public static bool HaltsRollout(this ProblemCode code) =>
        code is ProblemCode.WrongRelease or ProblemCode.AwaitsRebuild;

    /// <summary>Whether a node with this problem runs, and only seems silent because of a setting.</summary>
    public static bool IsMismatch(this ProblemCode code) => code is ProblemCode.WrongSecret or ProblemCode.WrongCluster;

    /// <summary>Whether a voter with this problem runs, but takes no part in an election.</summary>
    public static bool LacksEntries(this ProblemCode code) =>
        code is ProblemCode.VoteWithheld or ProblemCode.EntriesLost;

    /// <summary>Whether a voter with this problem does not count for a majority.</summary>
    public static bool TakesVote(this ProblemCode code) => code is ProblemCode.DiskLost or ProblemCode.OtherHistory
        or ProblemCode.WrongSecret or ProblemCode.WrongCluster
        or ProblemCode.MemberTooOld or ProblemCode.MemberSilent or ProblemCode.VoteWithheld
        or ProblemCode.EntriesLost;
}
