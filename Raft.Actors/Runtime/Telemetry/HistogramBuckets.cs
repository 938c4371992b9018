namespace Raft.Actors.Metrics;

/// <summary>
/// The upper bounds of the histograms' buckets. OpenTelemetry's own begin with 0, 5 and 10, so nearly all durations in
/// seconds would fall into one.
/// </summary>
internal static class HistogramBuckets
{
    public static readonly double[] Seconds =
        [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    public static readonly double[] Shares = [0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.99];

    public static readonly double[] Counts =
        [1, 2, 5, 10, 25, 50, 100, 250, 500, 1000, 10_000, 1_000_000, 100_000_000];
}
