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
    /// cure. An entry that no release can apply stops one leader after the other, and the last voters never learn of
    /// its commit, so there a majority is enough. For any other cause, a single voter proves nothing.
    /// </summary>
    /// <param name="own">Why this host's voter has stopped.</param>
    /// <param name="stopped">The voters that are known to have stopped, with this one. A silent one is not.</param>
    /// <param name="voters">All voters.</param>
    public static bool HasFailedEverywhere(this StopCause? own, int stopped, int voters) =>
        own == StopCause.NewEntry ? 2 * stopped > voters : own is not null && voters > 1 && stopped == voters;
}
