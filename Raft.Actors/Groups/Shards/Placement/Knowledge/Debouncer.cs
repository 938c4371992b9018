namespace Raft.Actors.Placement;

/// <summary>Tells the conditions that have lasted from those that have just begun.</summary>
/// <typeparam name="T">What a condition is about.</typeparam>
internal sealed class Debouncer<T>
    where T : notnull
{
    private Dictionary<T, TimeSpan> _since = [];

    /// <summary>Takes the conditions that hold now. Returns those that have held at each call for some time.</summary>
    public HashSet<T> Keep(IEnumerable<T> holding, TimeSpan now, TimeSpan least)
    {
        _since = holding.Distinct().ToDictionary(one => one, one => _since.GetValueOrDefault(one, now));
        return [.. _since.Where(one => now - one.Value >= least).Select(one => one.Key)];
    }
}
