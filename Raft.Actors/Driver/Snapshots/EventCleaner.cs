namespace Raft.Actors.Driver;

/// <summary>
/// Deletes the events that a snapshot replaces. It does so in steps, because one large delete would delay the journal's
/// next write, and so the heartbeats.
/// </summary>
internal sealed class EventCleaner(INodeEffects effects)
{
    private const int EventsPerStep = 1000;

    private long _target;
    private bool _isDeleting;

    /// <summary>The number of the last deleted event.</summary>
    public long DeletedUpTo { get; set; }

    /// <summary>Deletes all events up to a number.</summary>
    public void DeleteUpTo(long position)
    {
        _target = Math.Max(_target, position);
        if (!_isDeleting)
            Step();
    }

    private void Step()
    {
        if (DeletedUpTo >= _target)
            return;
        _isDeleting = true;
        DeletedUpTo = Math.Min(DeletedUpTo + EventsPerStep, _target);
        effects.DeleteEvents(DeletedUpTo, () =>
        {
            _isDeleting = false;
            Step();
        });
    }
}
