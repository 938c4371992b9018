namespace Raft.Actors.Replicated;

// The rules of entries with a time to live. The clock of the last command decides what has expired, so it is the same
// on all nodes. Reads and commands ignore expired entries, and later commands remove them, a few each.
public sealed partial class ContainerMachine
{
    // A command removes more entries than it adds, so the expired ones cannot become more and more. It does not remove
    // all, because a million could expire at the same time.
    private const int MinRemovals = 16;

    // The containers with entries that expire, with the time of the first one.
    private readonly SortedSet<(long FirstExpiryMs, string Name)> _expiring = new(
        Comparer<(long FirstExpiryMs, string Name)>.Create((x, y) =>
            x.FirstExpiryMs == y.FirstExpiryMs
                ? string.CompareOrdinal(x.Name, y.Name)
                : x.FirstExpiryMs.CompareTo(y.FirstExpiryMs)));

    /// <summary>Finds a container. A container with only expired entries does not exist.</summary>
    private Container? Find(string name) =>
        _containers.GetValueOrDefault(name) is { } found && !found.IsOver(_clockMs) ? found : null;

    private void Store(string name, Container? container)
    {
        if (_containers.GetValueOrDefault(name)?.IsOver(_clockMs) == true)
            ReportRemoval(name, null);
        Replace(name, container);
    }

    private void Replace(string name, Container? container)
    {
        var old = _containers.GetValueOrDefault(name);
        StateHash += HashOf(name, container) - HashOf(name, old);
        _bytes += BytesOf(container) - BytesOf(old);
        if (old is not null)
            _expiring.Remove((old.FirstExpiryMs, name));
        if (container is not null)
            AddExpiry(name, container);
        _containers = container is null ? _containers.Remove(name) : _containers.SetItem(name, container);
    }

    private void AddExpiry(string name, Container container)
    {
        if (container.FirstExpiryMs != Container.Never)
            _expiring.Add((container.FirstExpiryMs, name));
    }

    private void RemoveExpired(int added)
    {
        for (var left = MinRemovals + added; left > 0 && _expiring.Count > 0; left--)
        {
            var (untilMs, name) = _expiring.Min;
            if (untilMs > _clockMs)
                return;
            var first = (_containers[name] as DictionaryContainer)?.ByExpiry[0];
            ReportRemoval(name, first is null ? null : ContainerChange.Text(first.Key));
            Replace(name, _containers[name].WithoutFirstExpiry());
        }
    }

    /// <summary>Writes an entry with the time at which it expires.</summary>
    private ContainerFrame Until(long? liveMs, Func<long, ContainerFrame> write) => liveMs switch
    {
        null => write(Container.Never),
        { } ms when ms >= ContainerLimits.MinTimeToLive.TotalMilliseconds
            && ms <= ContainerLimits.MaxTimeToLive.TotalMilliseconds => write(_clockMs + ms),
        _ => ContainerFrame.Refused(
            $"a time to live is from {ContainerLimits.MinTimeToLive.TotalMilliseconds:0} ms "
                + $"to {ContainerLimits.MaxTimeToLive.TotalDays:0} days"),
    };

    /// <summary>
    /// Adds the time at which an answer may be out of date. The machine's clock stops without commands, so the client
    /// must compare this time with the cluster's clock.
    /// </summary>
    private ContainerFrame WithExpiry(ContainerFrame answer, ContainerFrame query)
    {
        var untilMs = Find(query.Text) switch
        {
            DictionaryContainer all when query is { Op: ContainerOp.GetKey, Blobs: [var key] } =>
                all.Find(key, _clockMs)?.UntilMs ?? Container.Never,
            DictionaryContainer all => all.NextExpiryMs(_clockMs),
            var other => other?.FirstExpiryMs ?? Container.Never,
        };
        return answer.Op == ContainerOp.Done && untilMs != Container.Never
            ? answer with { Op = ContainerOp.DoneUntil, Numbers = [.. answer.Numbers, untilMs] }
            : answer;
    }
}
