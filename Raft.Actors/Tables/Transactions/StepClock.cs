namespace Raft.Actors.Machines;

/// <summary>The time that one step of a job may take on the node's thread.</summary>
/// <param name="now">Reads the node's clock.</param>
/// <param name="length">The usual length of a step.</param>
internal sealed class StepClock(Func<TimeSpan> now, TimeSpan length)
{
    private TimeSpan _length = length;

    public TimeSpan Began { get; } = now();

    public bool IsOver => now() - Began > _length;

    /// <summary>The step has found its rows, and gets at least as much time to work on them.</summary>
    public void Planned() => _length = TimeSpan.FromTicks(Math.Max(_length.Ticks, 2 * (now() - Began).Ticks));
}
