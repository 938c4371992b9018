using Raft.Actors.Client;

namespace Raft.Host.Store;

/// <summary>A write of one key that is a text.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value, or null to delete the key.</param>
internal sealed record KeyWrite(string Key, byte[]? Value)
{
    /// <summary>The position that the key's last write must have, 0 if the key must not exist; or null.</summary>
    public long? IfIndex { get; init; }

    /// <summary>Whether the write may follow the one at a position. Null for any, and with one position.</summary>
    public Func<long, bool>? MayFollow { get; init; }

    /// <summary>How long the key lives, or 0.</summary>
    public long TimeToLiveMs { get; init; }

    /// <summary>The write's number in a session, or null.</summary>
    public SessionPlace? Place { get; init; }
}
