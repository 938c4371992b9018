namespace Raft.Actors.Driver;

/// <summary>
/// Notices that the state has shrunk a lot, so that a snapshot can free disk space. The usual triggers would miss this,
/// because a few small entries can delete much data.
/// </summary>
internal sealed class ShrinkPace
{
    /// <summary>Less is not worth a snapshot.</summary>
    public const long LeastBytes = 16 << 20;

    private long _largest;

    /// <summary>Whether the state has lost half of its size since this was last true.</summary>
    /// <param name="stateBytes">The present size of the state.</param>
    public bool HasShrunk(long stateBytes)
    {
        _largest = Math.Max(_largest, stateBytes);
        if (stateBytes > _largest / 2 || _largest - stateBytes < LeastBytes)
            return false;
        _largest = stateBytes;
        return true;
    }
}
