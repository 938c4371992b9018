namespace Raft.Actors.Driver;

/// <summary>
/// Deletes the events that a snapshot replaces. It does so in steps, because one large delete would delay the journal's
/// next write, and so the heartbeats.
/// </summary>
internal sealed class EventCleaner(INodeEffects effects)
{
    private const int EventsPerStep = 1000;

    private Action? _then;
    private long _target;
    private bool _isDeleting;

    /// <summary>The number of the last deleted event.</summary>
    public long DeletedUpTo { get; set; }

    /// <summary>Deletes all events up to a number.</summary>
    /// <param name="position">The number.</param>
    /// <param name="then">Called when no events are left to delete, or null.</param>
    public void DeleteUpTo(long position, Action? then = null)
    {
        _then += then;
        _target = Math.Max(_target, position);
        if (!_isDeleting)
            Step();
    }

    private void Step()
    {
        if (DeletedUpTo >= _target)
        {
            (var then, _then) = (_then, null);
            then?.Invoke();
            return;
        }

        _isDeleting = true;
        DeletedUpTo = Math.Min(DeletedUpTo + EventsPerStep, _target);
        effects.DeleteEvents(DeletedUpTo, () =>
        {
            _isDeleting = false;
            Step();
        });
    }
}
