using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tls;

/// <summary>
/// Watches a node's certificates. It shows their ends as a metric and in the log, and keeps them for its status.
/// </summary>
internal sealed class CertificateExpiry : IDisposable
{
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(5), WarningInterval = TimeSpan.FromDays(1);

    private static readonly Meter Meter = new(NodeMetrics.MeterName);
    private static readonly ConcurrentDictionary<CertificateExpiry, bool> Living = new();

    private readonly string _node;
    private readonly Func<IReadOnlyList<NodeCertificate>> _used;
    private readonly TimeProvider _clock;
    private readonly Action<string> _warn;
    private readonly ITimer _timer;
    private readonly ITimer? _reader;
    private volatile IReadOnlyList<NodeCertificate> _latest = [];

    static CertificateExpiry() => Meter.CreateObservableGauge(
        "raft.certificate.expires", () => Living.Keys.SelectMany(one => one.Measure()), "s",
        "Time until a certificate of the node expires; below zero after that");

    /// <summary>Warns now and then once a day.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="used">Returns the certificates that it uses now.</param>
    /// <param name="clock">The clock.</param>
    /// <param name="warn">Gets a sentence for each certificate that expires soon.</param>
    public CertificateExpiry(
        string node, Func<IReadOnlyList<NodeCertificate>> used, TimeProvider clock, Action<string> warn)
    {
        (_node, _used, _clock, _warn) = (node, used, clock, warn);
        Check();
        _timer = clock.CreateTimer(_ => Check(), null, WarningInterval, WarningInterval);
        // Changed files are read only when they are used, and a node may go for weeks without a new connection.
        _reader = Latest.Count == 0 ? null : clock.CreateTimer(_ => Read(), null, ReadInterval, ReadInterval);
        Living[this] = true;
    }

    /// <summary>The certificates as of a few seconds ago, each with the way to renew it.</summary>
    public IReadOnlyList<NodeCertificate> Latest => _latest;

    public void Dispose()
    {
        Living.TryRemove(this, out _);
        _timer.Dispose();
        _reader?.Dispose();
    }

    private void Read() => _latest = [.. _used().Select(one => one with { Advice = $"To renew it: {Renewal(one)}." })];

    private string Renewal(NodeCertificate one) => one switch
    {
        { Use: "authority" } => "raft init --renew ca, and copy ca.pem to all nodes and clients",
        { Use: NodeCertificate.ClientAuthority } => "put its successor into the file of client-authority (raft init "
            + "--renew ca), and remove this one when no client needs it",
        { Issuer: not null } => "get a new chain from that CA, and replace the file of the node's certificate",
        _ => $"raft init --renew {_node}, and copy its files",
    };

    private void Check()
    {
        Read();
        var now = _clock.GetUtcNow();
        foreach (var one in Latest.Where(one => one.EndsSoon(now)))
            _warn($"{one.Name} {(one.End < now ? "expired" : "expires")} on {one.End:yyyy-MM-dd}. To renew it: "
                + Renewal(one));
    }

    private IEnumerable<Measurement<double>> Measure() => _used().GroupBy(one => one.Use).Select(
        chain => new Measurement<double>(
            Math.Round((chain.Min(one => one.End) - _clock.GetUtcNow()).TotalSeconds),
            new KeyValuePair<string, object?>("node", _node), new KeyValuePair<string, object?>("use", chain.Key)));
}
