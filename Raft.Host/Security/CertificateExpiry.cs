using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Raft.Actors.Metrics;

namespace Raft.Host.Security;

/// <summary>A certificate that a node uses.</summary>
/// <param name="Use">Who sees it: <c>clients</c> or <c>peers</c>; or <c>authority</c>, which signs them.</param>
/// <param name="End">When it expires.</param>
internal sealed record UsedCertificate(string Use, DateTimeOffset End);

/// <summary>Shows when a node's certificates expire, as a metric, and in its log from 30 days before.</summary>
internal sealed class CertificateExpiry : IDisposable
{
    private static readonly TimeSpan Notice = TimeSpan.FromDays(30);
    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    private static readonly Meter Meter = new(NodeMetrics.MeterName);
    private static readonly ConcurrentDictionary<CertificateExpiry, bool> Living = new();

    private readonly string _node;
    private readonly Func<IReadOnlyList<UsedCertificate>> _used;
    private readonly TimeProvider _clock;
    private readonly Action<string> _warn;
    private readonly ITimer _timer;

    static CertificateExpiry() => Meter.CreateObservableGauge(
        "raft.certificate.expires", () => Living.Keys.SelectMany(one => one.Measure()), "s",
        "Time until a certificate of the node expires; below zero after that");

    /// <summary>Warns now and then once a day.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="used">Returns the certificates that it uses now.</param>
    /// <param name="clock">The clock.</param>
    /// <param name="warn">Gets a sentence for each certificate that expires soon.</param>
    public CertificateExpiry(
        string node, Func<IReadOnlyList<UsedCertificate>> used, TimeProvider clock, Action<string> warn)
    {
        (_node, _used, _clock, _warn) = (node, used, clock, warn);
        Check();
        _timer = clock.CreateTimer(_ => Check(), null, Interval, Interval);
        Living[this] = true;
    }

    public void Dispose()
    {
        Living.TryRemove(this, out _);
        _timer.Dispose();
    }

    private void Check()
    {
        var now = _clock.GetUtcNow();
        foreach (var one in _used().Where(one => one.End - now < Notice))
        {
            var what = one.Use == "authority"
                ? "the CA's certificate"
                : $"the node's certificate for {one.Use}";
            var end = $"{(one.End < now ? "expired" : "expires")} on {one.End:yyyy-MM-dd}";
            var remedy = one.Use switch
            {
                "authority" => "raft init --renew ca, and copy ca.pem to all nodes and clients",
                _ => $"raft init --renew {_node}, and copy its files",
            };
            _warn($"{what} {end}. To renew it: {remedy}");
        }
    }

    private IEnumerable<Measurement<double>> Measure() => _used().Select(one => new Measurement<double>(
        Math.Round((one.End - _clock.GetUtcNow()).TotalSeconds),
        new KeyValuePair<string, object?>("node", _node), new KeyValuePair<string, object?>("use", one.Use)));
}
