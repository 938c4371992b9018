using System.Text;

namespace Raft.Host.Users;

/// <summary>The most bytes of keys and values that the keys below a prefix may have together.</summary>
/// <param name="Prefix">What the keys begin with; empty for the whole cluster.</param>
/// <param name="Bytes">The limit.</param>
internal sealed record Quota(string Prefix, long Bytes);

/// <summary>A quota, and how much of it is used.</summary>
internal sealed class QuotaUse(Quota quota, long used)
{
    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(quota.Prefix);
    private long _used = used;

    public Quota Quota => quota;

    /// <summary>Bytes of keys and values. Written by the state machine, read by requests.</summary>
    public long Used
    {
        get => Volatile.Read(ref _used);
        set => Volatile.Write(ref _used, value);
    }

    /// <summary>Whether the quota is also for this key.</summary>
    public bool Covers(ReadOnlySpan<byte> key) => key.StartsWith(_prefix);
}
