using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Users;

namespace Raft.Host.Store;

/// <summary>
/// Refuses writes that would exceed the quota of a prefix. It is part of the replicated state machine, so all nodes
/// refuse the same writes. Without quotas a write costs nothing more.
/// </summary>
/// <param name="keys">The keys and their values.</param>
internal sealed class QuotaEnforcer(KeyValueMachine keys) : IStoreQuotas
{
    /// <summary>The most quotas of a cluster.</summary>
    public const int MaxQuotas = 100;

    private QuotaUse[] _quotas = [];

    /// <summary>The quotas in the order of their prefixes.</summary>
    public IEnumerable<QuotaUse> All => _quotas;

    /// <summary>Sets or replaces the quota of a prefix, or removes it.</summary>
    public void Set(string prefix, long? bytes)
    {
        var all = _quotas.Where(use => use.Quota.Prefix != prefix);
        if (bytes is { } most)
            all = all.Append(new QuotaUse(new Quota(prefix, most), keys.BytesIn(KeyRange.Prefix(prefix))));
        _quotas = [.. all.OrderBy(use => use.Quota.Prefix, StringComparer.Ordinal)];
    }

    /// <summary>Restores the quotas of an image after its keys.</summary>
    public void Restore(IEnumerable<Quota> quotas)
    {
        _quotas = [];
        foreach (var quota in quotas)
            Set(quota.Prefix, quota.Bytes);
    }

    /// <summary>Applies a command of the keys, or refuses it.</summary>
    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
        keys.Apply(context, command, _quotas.Length == 0 ? null : this);

    KeyValueAnswer.OverQuota? IStoreQuotas.Refuse(IEnumerable<KeyGrowth> changes)
    {
        var more = new long[_quotas.Length];
        foreach (var change in changes)
        {
            for (var i = 0; i < more.Length; i++)
                more[i] += _quotas[i].Covers(change.Item.Key) ? change.Bytes : 0;
        }

        return _quotas.Where((use, i) => more[i] > 0 && use.Used + more[i] > use.Quota.Bytes)
            .Select(use => new KeyValueAnswer.OverQuota(use.Quota.Prefix, use.Quota.Bytes)).FirstOrDefault();
    }

    void IStoreQuotas.Count(KeyGrowth change)
    {
        foreach (var use in _quotas)
        {
            if (use.Covers(change.Item.Key))
                use.Used += change.Bytes;
        }
    }
}
