using System.Diagnostics;
using Raft.AspNetCore;
using Raft.Host.Client;

namespace Raft.Host.Top;

/// <summary>The load of a host between two samples of a set.</summary>
/// <param name="Node">Its name.</param>
/// <param name="WritesPerSecond">The entries that it has applied in all shards; absent without two answers.</param>
/// <param name="Busiest">The shard in which it has applied the most; absent if it has applied none.</param>
internal sealed record HostRate(string Node, double? WritesPerSecond, string? Busiest);

/// <summary>One refresh of <c>raft top --json</c> for a set.</summary>
internal sealed record SetTopBody(DateTimeOffset At, SetStatusBody? Set, IReadOnlyList<HostRate> Load, string? Error);

/// <summary>Samples all shards of a set repeatedly, and computes the differences between two samples.</summary>
internal sealed class SetWatch(EmbeddedSet set, ClusterClient cluster)
{
    private readonly Stopwatch _sinceLast = Stopwatch.StartNew();
    private Dictionary<(string Shard, string Node, long Term), long> _before = [];

    /// <summary>Why the last sample has no status, or null.</summary>
    public HttpAnswer? Refusal { get; private set; }

    /// <summary>Takes a sample; the first one has no rates.</summary>
    public async Task<SetTopBody> Sample(CancellationToken cancel)
    {
        (var status, Refusal) = await set.Status(cluster, _ => { }, cancel);
        var seconds = _sinceLast.Elapsed.TotalSeconds;
        // Indexes jump at a restore, so only those of one term are compared.
        var now = (from shard in status?.Items ?? []
                   from member in shard.Members
                   where member.AppliedIndex is not null
                   select ((Shard: shard.Name, member.Node, shard.Term), member.AppliedIndex!.Value)).ToDictionary();
        var steps = now.Where(one => _before.GetValueOrDefault(one.Key) > 0).ToLookup(
            one => one.Key.Node, one => (one.Key.Shard, Entries: Math.Max(0, one.Value - _before[one.Key])));
        _before = now;
        _sinceLast.Restart();
        var load = status?.Hosts.Select(host => !steps.Contains(host.Node) ? new HostRate(host.Node, null, null) : new(
            host.Node, Math.Round(steps[host.Node].Sum(step => step.Entries) / seconds, 1),
            steps[host.Node].MaxBy(step => step.Entries) is { Entries: > 0 } most ? most.Shard : null));
        return new SetTopBody(DateTimeOffset.UtcNow, status, [.. load ?? []], Refusal?.Problem.Detail);
    }
}
