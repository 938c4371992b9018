using System.Globalization;

namespace Raft.Host.Client;

/// <summary>The numbers of one <c>/metrics</c> page.</summary>
internal sealed class MetricsSample
{
    private readonly List<(string Name, string Labels, double Value)> _series = [];

    /// <summary>Reads Prometheus' text format. It ignores other lines.</summary>
    public static MetricsSample Read(string text)
    {
        var sample = new MetricsSample();
        foreach (var line in text.Split('\n'))
        {
            var (end, space) = (line.AsSpan().IndexOfAny('{', ' '), line.LastIndexOf(' '));
            if (!line.StartsWith('#') && space >= 0 && Number(line[(space + 1)..]) is { } value)
                sample._series.Add((line[..end], line[end..space], value));
        }
        return sample;
    }

    /// <summary>The sum of a metric's series; 0 when there is none.</summary>
    /// <param name="name">The metric.</param>
    /// <param name="label">What its labels must contain.</param>
    public double Sum(string name, string label = "") => _series
        .Where(series => series.Name == name && series.Labels.Contains(label, StringComparison.Ordinal))
        .Sum(series => series.Value);

    /// <summary>
    /// The percentile of the values since an earlier sample, in the histogram's unit; null if there are none. It
    /// assumes that the values of a bucket are spread evenly.
    /// </summary>
    public double? Percentile(string histogram, double percent, MetricsSample since)
    {
        var (now, before) = (Buckets(histogram), since.Buckets(histogram));
        var counts = now.Select(b => (UpTo: b.Key, Count: b.Value - before.GetValueOrDefault(b.Key))).ToList();
        // A restarted node counts from 0 again: then its counts are the difference.
        if (counts.Exists(bucket => bucket.Count < 0))
            counts = [.. now.Select(b => (b.Key, b.Value))];
        if (counts.Count == 0 || counts[^1].Count <= 0)
            return null;
        var wanted = counts[^1].Count * percent / 100;
        var (lower, below) = (0.0, 0.0);
        foreach (var (upTo, count) in counts)
        {
            if (count >= wanted && count > below)
                return double.IsInfinity(upTo) ? lower : lower + ((upTo - lower) * (wanted - below) / (count - below));
            (lower, below) = (upTo, count);
        }
        return lower;
    }

    /// <summary>For each bound, how many values were at most as large, in all groups of the process.</summary>
    private SortedDictionary<double, double> Buckets(string histogram)
    {
        var (bucket, buckets) = ($"{histogram}_bucket", new SortedDictionary<double, double>());
        foreach (var (_, labels, count) in _series.Where(series => series.Name == bucket))
        {
            if (labels.Split("le=\"") is [_, .., var rest] && Number(rest.Split('"')[0]) is { } upTo)
                buckets[upTo] = buckets.GetValueOrDefault(upTo) + count;
        }
        return buckets;
    }

    private static double? Number(string text) => text == "+Inf"
        ? double.PositiveInfinity
        : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;
}
