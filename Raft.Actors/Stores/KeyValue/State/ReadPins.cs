namespace Raft.Actors.Store;

/// <summary>What a read of several pages still needs.</summary>
/// <param name="Read">The id of the read, which its client chooses.</param>
/// <param name="Revision">Its revision, or 0 for the present one.</param>
/// <param name="Keys">The keys of all later pages; null if the read ends with the range of this page.</param>
internal sealed record PinRequest(long Read, long Revision, KeyRange? Keys);

/// <summary>
/// Keeps the revisions of reads in progress readable on this node. A pin is empty as long as the history has its
/// revision. Then it takes over the old items of its own keys, so writes of other keys cost it nothing. Pins are not
/// replicated, and no command looks at them. A read whose pin is dropped begins again.
/// </summary>
internal sealed class ReadPins
{
    /// <summary>A pin ends after this time without a page, by the cluster's clock: its client may be gone.</summary>
    public const long IdleMs = 60_000;

    /// <summary>The most pins. Each change that leaves the history visits all of them.</summary>
    public const int MaxCount = 256;

    private readonly List<ReadPin> _pins = [];      // the one that was used last is at the end

    /// <summary>The most memory of all pins. Above it the largest one is dropped.</summary>
    public long MaxBytes { get; set; }

    /// <summary>The memory of all pins.</summary>
    public long Bytes => _pins.Sum(pin => pin.Bytes);

    /// <summary>The pin of a read if it has these keys at this revision, or null.</summary>
    public ReadPin? Find(long read, long revision, KeyRange keys) =>
        _pins.Find(pin => pin.Read == read && pin.Revision == revision && pin.Keys.Contains(keys));

    /// <summary>Adds a pin, or renews it.</summary>
    public void Keep(ReadPin pin)
    {
        Release(pin.Read);
        if (_pins.Count == MaxCount)
            _pins.RemoveAt(0);
        pin.IdleSinceMs = null;
        _pins.Add(pin);
        Fit();
    }

    /// <summary>Drops the pin of a read, if it has one.</summary>
    public void Release(long read) => _pins.RemoveAll(pin => pin.Read == read);

    /// <summary>Drops all pins.</summary>
    public void Clear() => _pins.Clear();

    /// <summary>Gets each change that leaves the history, in order.</summary>
    public void TakeOver(ItemChange change)
    {
        var hasGrown = false;
        foreach (var pin in _pins)
            hasGrown |= pin.TakeOver(change);
        if (hasGrown)
            Fit();
    }

    /// <summary>Drops the idle pins. A query has no clock, so the next command begins their time.</summary>
    public void Expire(long clockMs)
    {
        for (var at = _pins.Count - 1; at >= 0; at--)
        {
            if (clockMs - (_pins[at].IdleSinceMs ??= clockMs) > IdleMs)
                _pins.RemoveAt(at);
        }
    }

    private void Fit()
    {
        while (Bytes > MaxBytes)
            _pins.Remove(_pins.MaxBy(pin => pin.Bytes)!);
    }
}

/// <summary>How some keys at a revision differ from the oldest state that the history has.</summary>
internal sealed class ReadPin(long read, long revision, KeyRange keys)
{
    private readonly ItemPages _replaced = new();   // the items of the revision that the oldest state lacks
    private readonly ItemPages _later = new();      // the later items of the oldest state, without their values

    public long Read => read;

    public long Revision => revision;

    public KeyRange Keys { get; private set; } = keys;

    public long? IdleSinceMs { get; set; }

    public long Bytes => _replaced.Bytes + _later.Bytes + Keys.Start.Length + (Keys.End?.Length ?? 0);

    /// <summary>Returns whether a change that leaves the history concerns this pin.</summary>
    public bool TakeOver(ItemChange change)
    {
        if (change.At.Index <= revision || !Keys.Contains(change.Either.Key))
            return false;
        if (change.Before is { } before && before.Index <= revision)
            _replaced.Set(before);
        _ = change.After is { } after ? _later.Set(after.WithoutValue()) : _later.Remove(change.Either.Key);
        return true;
    }

    /// <summary>Frees the keys that the read has passed.</summary>
    public void Narrow(KeyRange rest)
    {
        Keys = rest;
        foreach (var items in new[] { _replaced, _later })
        {
            var passed = items.From([]).TakeWhile(IsPassed).Concat(items.Below([]).TakeWhile(IsPassed));
            foreach (var item in passed.ToList())
                items.Remove(item.Key);
        }

        bool IsPassed(StoredItem item) => !rest.Contains(item.Key);
    }

    /// <summary>A scan of the oldest state, as it was at the revision.</summary>
    public IEnumerable<KeyState> Over(IEnumerable<KeyState> oldest, KeyRange range, bool isBackwards) =>
        _replaced.Count + _later.Count == 0 ? oldest : oldest
            .With(_later.In(range, isBackwards).Select(item => new KeyState(item, null)), isBackwards)
            .With(_replaced.In(range, isBackwards).Select(item => new KeyState(item, item)), isBackwards);

    /// <summary>How many more keys a range had at the revision than in the oldest state.</summary>
    public long MoreKeysIn(KeyRange range) =>
        new PresentItems(_replaced).SizeOf(range).Keys - new PresentItems(_later).SizeOf(range).Keys;
}
