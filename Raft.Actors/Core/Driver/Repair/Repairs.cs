namespace Raft.Actors.Driver;

/// <summary>What a node keeps in memory while it restarts for a repair.</summary>
internal sealed class Repairs
{
    /// <summary>The most repairs within <see cref="Period"/>. Then the disk is beyond repair.</summary>
    public const int Most = 5;

    /// <summary>The time in which repairs are counted.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    private readonly Queue<TimeSpan> _recent = new();

    /// <summary>Why the node must not use the state on its disk, or null.</summary>
    public string? Reason { get; private set; }

    /// <summary>Whether the latest repair replaces a state whose files are sound.</summary>
    public bool IsReset { get; private set; }

    /// <summary>Records a repair. Returns false if there were too many.</summary>
    public bool TryBegin(string reason, bool isReset, TimeSpan now)
    {
        while (_recent.TryPeek(out var oldest) && now - oldest >= Period)
            _recent.Dequeue();
        _recent.Enqueue(now);
        (Reason, IsReset) = (reason, isReset);
        return _recent.Count <= Most;
    }

    /// <summary>Records that the unusable state has been moved away, so that the node may use its disk again.</summary>
    public void StateIsGone() => Reason = null;
}
