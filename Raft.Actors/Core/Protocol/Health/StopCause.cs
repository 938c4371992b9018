namespace Raft.Actors.Protocol;

/// <summary>Why a node has stopped.</summary>
internal enum StopCause
{
    /// <summary>Any cause that has no value of its own.</summary>
    Failure,

    /// <summary>The application, a restore or placement has stopped it.</summary>
    Requested,

    /// <summary>Its journal has failed, or its disk hangs. A restart can cure that.</summary>
    Storage,

    /// <summary>Its files are damaged.</summary>
    Damage,

    /// <summary>Its release is too old for its data, or has deleted their class.</summary>
    WrongRelease,

    /// <summary>Its state machine has thrown on an entry that no release has applied on this disk.</summary>
    NewEntry,
}

/// <summary>What the stop of a node says about its release.</summary>
internal static class StopCauses
{
    /// <summary>Whether the release may be at fault. It may, unless something else is known to be.</summary>
    public static bool BlamesRelease(this StopCause? cause) =>
        cause is not (null or StopCause.Requested or StopCause.Storage or StopCause.Damage);

    /// <summary>
    /// Whether a shard has failed as a whole, so that halting a rollout would save nothing, and would keep out the
    /// cure. An entry stops one leader after the other, and the last voters run on, because they never learn of its
    /// commit. So a majority must have stopped. Unless the entry is new, no other voter may have shown that its release
    /// can read the data, and a single voter proves nothing.
    /// </summary>
    /// <param name="own">
    /// Why this host's voter has stopped, or null. One that runs on will stop as soon as another host has the cure.
    /// </param>
    /// <param name="voters">What each voter reports, including this one. A silent one has no traits.</param>
    public static bool HasFailedEverywhere(this StopCause? own, IReadOnlyList<ReplicaTraits> voters) =>
        (own is null ? voters.Any(one => one.HasFlag(ReplicaTraits.Failed)) : own.BlamesRelease())
        && HaveMostStopped(voters) && (own == StopCause.NewEntry
            || (voters.Count > 1
                && voters.All(one => (one & (ReplicaTraits.Stopped | ReplicaTraits.NotReplayed)) != 0)));

    public static bool HaveMostStopped(IReadOnlyList<ReplicaTraits> voters) =>
        2 * voters.Count(one => one.HasFlag(ReplicaTraits.Stopped)) > voters.Count;
}
