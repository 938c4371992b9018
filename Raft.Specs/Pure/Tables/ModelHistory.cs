using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables;

/// <summary>
/// The states of a plain model, by the position of the result that gave each. A restore continues from an earlier
/// state with new positions, so the states form a tree. The present history is the branch that ends at
/// <see cref="Last"/>.
/// </summary>
/// <param name="empty">The state at position 0.</param>
internal sealed class ModelHistory<TState>(TState empty)
{
    private readonly Dictionary<long, (TState State, long Before)> _states = new() { [0] = (empty, 0) };

    /// <summary>The position of the last result. A restore sets it to that of its backup.</summary>
    public long Last { get; set; }

    public TState this[long position] => _states[position].State;

    /// <summary>The last result of the present history up to a position of its log.</summary>
    public long LastUpTo(long position)
    {
        var last = Last;
        while (last > position)
            last = _states[last].Before;
        return last;
    }

    /// <summary>A node has applied a result. The first one that does so moves the model on.</summary>
    /// <param name="before">The position of the node's previous result.</param>
    /// <param name="position">The position of this one.</param>
    /// <param name="next">Checks the result against a state, and returns the next state.</param>
    public void Applied(long before, long position, Func<TState, TState> next)
    {
        var isKnown = _states.TryGetValue(position, out var known);
        var expected = isKnown ? known.Before : Last;
        if (before != expected)
            throw new CheckFailed($"the result {position} is applied after {before}, but it follows {expected}");
        if (!isKnown)
            (_states[position], Last) = ((next(this[before]), before), position);
    }
}
