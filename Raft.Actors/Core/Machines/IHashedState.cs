namespace Raft.Actors.Machines;

/// <summary>
/// A state machine that can hash its state, so that the nodes detect when their states diverge. Without it they compare
/// only the results of commands. That misses a difference until some result shows it, and forgets it at a restart.
/// </summary>
public interface IHashedState
{
    /// <summary>
    /// The hash of the present state. It must depend only on the state: not on the process, as
    /// <see cref="object.GetHashCode"/> does, and not on whether commands or an image led to it. The node reads it
    /// after each entry, so it must be fast: keep the sum of the hashes of all items, and correct it with each change.
    /// Only nodes with the same <see cref="IStateMachine.Level"/> compare their hashes.
    /// </summary>
    ulong StateHash { get; }
}

/// <summary>A state that never changes in place, so that another thread can hash it as a whole.</summary>
internal interface IImmutableState
{
    /// <summary>Returns a slow function with the hash of the present state, and the bytes that it covers.</summary>
    Func<(ulong Hash, long Bytes)> CaptureHash();
}
