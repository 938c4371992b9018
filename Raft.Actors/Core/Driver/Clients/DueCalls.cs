namespace Raft.Actors.Driver;

/// <summary>
/// A timer wheel for calls, with slots of 25 ms. The cost to add or remove a call does not depend on the number of
/// calls, and only due slots are checked.
/// </summary>
internal sealed class DueCalls
{
    private const int Slots = 512;

    private static readonly long SlotTicks = TimeSpan.FromMilliseconds(25).Ticks;

    private readonly LinkedList<PendingCall>[] _slots =
        [.. Enumerable.Range(0, Slots).Select(_ => new LinkedList<PendingCall>())];

    private long _next;                         // the first unchecked slot, counted from time 0

    /// <summary>The next time to call <see cref="Take"/>, or null if there are no calls. It may be too early.</summary>
    public TimeSpan? Next
    {
        get
        {
            for (var slot = _next; slot < _next + Slots; slot++)
            {
                if (_slots[slot % Slots].Count > 0)
                    return TimeOf(slot);
            }

            return null;
        }
    }

    /// <summary>Sets or changes the time at which a call is due.</summary>
    /// <returns>The time to call <see cref="Take"/> for it, at most 25 ms later.</returns>
    public TimeSpan Set(PendingCall call, TimeSpan at)
    {
        Remove(call);
        call.DueAt = at;
        var slot = Math.Max(_next, (at.Ticks / SlotTicks) + 1);
        _slots[slot % Slots].AddLast(call.PlaceInDue);
        return TimeOf(slot);
    }

    /// <summary>Removes a call.</summary>
    public static void Remove(PendingCall call) => call.PlaceInDue.List?.Remove(call.PlaceInDue);

    /// <summary>Removes the calls that are due.</summary>
    /// <param name="now">The time.</param>
    /// <param name="due">Gets the removed calls.</param>
    public void Take(TimeSpan now, List<PendingCall> due)
    {
        var last = now.Ticks / SlotTicks;
        for (var slot = Math.Max(_next, last - Slots + 1); slot <= last; slot++)
        {
            for (var place = _slots[slot % Slots].First; place is not null;)
            {
                var (call, following) = (place.Value, place.Next);
                if (call.DueAt <= now)          // otherwise it is due in a later round of the wheel
                {
                    Remove(call);
                    due.Add(call);
                }

                place = following;
            }
        }

        _next = Math.Max(_next, last + 1);
    }

    private static TimeSpan TimeOf(long slot) => TimeSpan.FromTicks(slot * SlotTicks);
}
