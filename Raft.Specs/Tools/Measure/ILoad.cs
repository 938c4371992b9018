using System.Globalization;
using Raft.Host.Bench;

namespace Raft.Specs.Tools.Measure;

/// <summary>Clients of a leader. Each waits for one response at a time.</summary>
internal interface ILoad
{
    /// <summary>With more streams on one connection, etcd answers fewer requests per second.</summary>
    const int ClientsPerConnection = 8;

    Task<Rate> Run(Contender target, int clients, int seconds);
}

/// <summary>The result of a load.</summary>
/// <param name="PerSecond">The answers in a second.</param>
/// <param name="P50Ms">The median time of one.</param>
/// <param name="P99Ms">The 99th percentile.</param>
/// <param name="CpuMicroseconds">The CPU time of all nodes for one.</param>
internal sealed record Rate(double PerSecond, double P50Ms, double P99Ms, double CpuMicroseconds)
{
    /// <summary>The 99.9th percentile, or 0 if it was not measured.</summary>
    public double P999Ms { get; init; }

    /// <summary>The time of the slowest request.</summary>
    public double SlowestMs { get; init; }

    public static Rate Of(LatencyHistogram times, double seconds, TimeSpan cpu) => new(
        times.Count / seconds, times.Percentile(50).TotalMilliseconds, times.Percentile(99).TotalMilliseconds,
        cpu.TotalMicroseconds / times.Count)
    {
        P999Ms = times.Percentile(99.9).TotalMilliseconds,
        SlowestMs = times.Max.TotalMilliseconds,
    };

    /// <summary>The median of each figure.</summary>
    public static Rate Median(IReadOnlyList<Rate> rates) => new(
        Median(rates.Select(r => r.PerSecond)), Median(rates.Select(r => r.P50Ms)),
        Median(rates.Select(r => r.P99Ms)), Median(rates.Select(r => r.CpuMicroseconds)))
    {
        P999Ms = Median(rates.Select(r => r.P999Ms)),
        SlowestMs = Median(rates.Select(r => r.SlowestMs)),
    };

    public static double Median(IEnumerable<double> values) =>
        values.Order().ToList() is var sorted ? sorted[sorted.Count / 2] : 0;

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{PerSecond:N0}/s, p50 {P50Ms:F1} ms, p99 {P99Ms:F1} ms, {Tail}{CpuMicroseconds:N0} µs");

    private string Tail => P999Ms == 0 ? ""
        : string.Create(CultureInfo.InvariantCulture, $"p99.9 {P999Ms:F0} ms, slowest {SlowestMs:F0} ms, ");
}
