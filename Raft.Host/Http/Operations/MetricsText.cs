using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using Raft.Actors.Metrics;

namespace Raft.Host.Http;

/// <summary>
/// The process's metrics of System.Diagnostics.Metrics, in Prometheus' text format, with its rules for names, units and
/// <c>_total</c>; histograms have fixed buckets.
/// </summary>
internal sealed class MetricsText : IDisposable
{
    /// <summary>The meter of the .NET runtime: CPU time, allocations, collections, pauses.</summary>
    public const string Runtime = "System.Runtime";

    // .NET declares them as counters, but they also go down. For Prometheus that would be a restart.
    private static readonly string[] FalseCounters =
        ["dotnet.thread_pool.thread.count", "dotnet.thread_pool.queue.length"];

    private readonly Lock _rendering = new();
    private readonly MeterListener _listener = new();
    private readonly ConcurrentDictionary<Instrument, Family> _instruments = new();

    /// <param name="meters">The beginnings of the names of the meters that are shown.</param>
    public MetricsText(params IReadOnlyCollection<string> meters)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (!meters.Any(name => instrument.Meter.Name.StartsWith(name, StringComparison.Ordinal)))
                return;
            listener.EnableMeasurementEvents(instrument, _instruments.GetOrAdd(instrument, new Family(instrument)));
        };
        _listener.SetMeasurementEventCallback<long>((_, value, tags, family) => ((Family)family!).Of(tags).Take(value));
        _listener.SetMeasurementEventCallback<double>(
            (_, value, tags, family) => ((Family)family!).Of(tags).Take(value));
        _listener.Start();
    }

    public void Dispose() => _listener.Dispose();

    /// <summary>All metrics, one line per series, in the order of their names.</summary>
    internal string Render()
    {
        lock (_rendering)
            return Observe();
    }

    private string Observe()
    {
        // An observed series ends when its instrument no longer reports it, such as a problem that is cured.
        foreach (var (instrument, family) in _instruments)
        {
            if (instrument.IsObservable)
                family.Clear();
        }

        _listener.RecordObservableInstruments();
        var text = new StringBuilder();
        foreach (var (instrument, family) in _instruments.OrderBy(i => i.Key.Name, StringComparer.Ordinal))
        {
            var name = NameOf(instrument);
            text.Append(CultureInfo.InvariantCulture,
                $"# HELP {name} {instrument.Description}\n# TYPE {name} {TypeOf(instrument)}\n");
            foreach (var one in family.All.OrderBy(one => one.Labels, StringComparer.Ordinal))
                one.Series.Write(text, name, one.Labels);
        }
        return text.ToString();
    }

    /// <summary>Writes the sum of some series of an instrument under another name, without labels.</summary>
    /// <param name="text">Gets the lines.</param>
    /// <param name="name">The other name.</param>
    /// <param name="instrument">The name of a counter or a histogram.</param>
    /// <param name="wanted">Selects the series by their labels.</param>
    internal void WriteAs(StringBuilder text, string name, string instrument, Func<string, bool> wanted)
    {
        if (_instruments.FirstOrDefault(one => one.Key.Name == instrument) is not ({ } source, { } family))
            return;
        var sum = Make(source);
        foreach (var one in family.All.Where(one => wanted(one.Labels)))
            one.Series.AddTo(sum);
        text.Append(CultureInfo.InvariantCulture,
            $"# HELP {name} From {NameOf(source)}\n# TYPE {name} {TypeOf(source)}\n");
        sum.Write(text, name, "");
    }

    private static Series Make(Instrument instrument)
    {
        if (IsHistogram(instrument))
            return new HistogramSeries(instrument.Unit switch
            {
                "s" => HistogramBuckets.Seconds,
                "1" => HistogramBuckets.Shares,
                _ => HistogramBuckets.Counts,
            });
        return new NumberSeries(adds: instrument is Counter<long> or Counter<double>);
    }

    private static bool IsHistogram(Instrument instrument) => instrument is Histogram<long> or Histogram<double>;

    private static string TypeOf(Instrument instrument) => instrument switch
    {
        Histogram<long> or Histogram<double> => "histogram",
        _ when FalseCounters.Contains(instrument.Name) => "gauge",
        Counter<long> or Counter<double> or ObservableCounter<long> or ObservableCounter<double> => "counter",
        _ => "gauge",
    };

    private static string NameOf(Instrument instrument)
    {
        var unit = instrument.Unit switch { "s" => "_seconds", "By" => "_bytes", _ => "" };
        var total = TypeOf(instrument) == "counter" ? "_total" : "";
        return instrument.Name.Replace('.', '_') + unit + total;
    }

    private static string Labels(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var text = new StringBuilder();
        foreach (var (key, value) in tags)
        {
            var escaped = Convert.ToString(value, CultureInfo.InvariantCulture)!
                .Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
                .Replace("\n", "\\n", StringComparison.Ordinal);
            text.Append(text.Length > 0 ? "," : "").Append(key.Replace('.', '_'))
                .Append("=\"").Append(escaped).Append('"');
        }

        return text.ToString();
    }

    /// <summary>
    /// The series of an instrument, one for each combination of tags. There are few series and many measurements, so
    /// the search compares the tags directly and creates no text.
    /// </summary>
    private sealed class Family(Instrument instrument)
    {
        private readonly Lock _gate = new();

        public (KeyValuePair<string, object?>[] Tags, string Labels, Series Series)[] All { get; private set; } = [];

        public void Clear() => All = [];

        public Series Of(ReadOnlySpan<KeyValuePair<string, object?>> tags) => Find(tags) ?? Add(tags);

        private Series? Find(ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            foreach (var one in All)
            {
                if (AreSame(one.Tags, tags))
                    return one.Series;
            }

            return null;
        }

        private Series Add(ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            lock (_gate)
            {
                if (Find(tags) is { } found)
                    return found;
                var series = Make(instrument);
                All = [.. All, (tags.ToArray(), Labels(tags), series)];
                return series;
            }
        }

        private static bool AreSame(
            KeyValuePair<string, object?>[] known, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            if (known.Length != tags.Length)
                return false;
            for (var i = 0; i < known.Length; i++)
            {
                if (known[i].Key != tags[i].Key || !Equals(known[i].Value, tags[i].Value))
                    return false;
            }

            return true;
        }
    }

    private abstract class Series
    {
        public abstract void Take(double value);

        /// <summary>Adds it to another series of the same instrument.</summary>
        public abstract void AddTo(Series sum);

        public abstract void Write(StringBuilder text, string name, string labels);

        protected static void Line(StringBuilder text, string name, string labels, double value) => text.Append(
            CultureInfo.InvariantCulture, $"{name}{(labels.Length > 0 ? $"{{{labels}}}" : "")} {value}\n");
    }

    private sealed class NumberSeries(bool adds) : Series
    {
        private readonly Lock _gate = new();
        private double _value;

        public override void Take(double value)
        {
            lock (_gate)
                _value = adds ? _value + value : value;
        }

        public override void AddTo(Series sum) => sum.Take(Volatile.Read(ref _value));

        public override void Write(StringBuilder text, string name, string labels) =>
            Line(text, name, labels, Volatile.Read(ref _value));
    }

    private sealed class HistogramSeries(double[] bounds) : Series
    {
        private readonly long[] _counts = new long[bounds.Length + 1];
        private double _sum;

        public override void Take(double value)
        {
            var place = Array.BinarySearch(bounds, value);
            lock (_counts)
            {
                _counts[place < 0 ? ~place : place]++;
                _sum += value;
            }
        }

        public override void AddTo(Series sum)
        {
            var other = (HistogramSeries)sum;
            lock (_counts)
            {
                for (var i = 0; i < _counts.Length; i++)
                    other._counts[i] += _counts[i];
                other._sum += _sum;
            }
        }

        public override void Write(StringBuilder text, string name, string labels)
        {
            lock (_counts)
            {
                long below = 0;
                var comma = labels.Length > 0 ? "," : "";
                for (var i = 0; i <= bounds.Length; i++)
                {
                    below += _counts[i];
                    var bound = i < bounds.Length ? bounds[i].ToString(CultureInfo.InvariantCulture) : "+Inf";
                    Line(text, name + "_bucket", $"{labels}{comma}le=\"{bound}\"", below);
                }

                Line(text, name + "_sum", labels, _sum);
                Line(text, name + "_count", labels, below);
            }
        }
    }
}
