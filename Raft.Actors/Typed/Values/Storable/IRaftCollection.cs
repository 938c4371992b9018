namespace Raft.Actors.Machines;

/// <summary>
/// A <see cref="RaftList{T}"/> or a <see cref="RaftSet{T}"/>. A table's index of one has an entry for each item.
/// </summary>
/// <typeparam name="T">The type of the items.</typeparam>
public interface IRaftCollection<out T> : IReadOnlyCollection<T>;
