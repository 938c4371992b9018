using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Host.Api;
using Raft.Host.Bench;
using Raft.Host.Configuration;
using Raft.Host.Nodes;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Host.Cli;

/// <summary><c>raft bench</c>.</summary>
internal sealed class BenchVerb : Verb
{
    private const int WideEnough = 120;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(30);

    private readonly Option<string> _transport = new("--transport")
    {
        Description = "http; grpc for one node as a client of etcd; or akka for Akka.Remote without HTTP",
        HelpName = "http|grpc|akka",
        DefaultValueFactory = _ => "http",
    };

    private readonly Option<string?> _nodes = new("--nodes")
    {
        Description = "Addresses of nodes: with http as for other commands, with akka such as "
            + $"akka.tcp://raft@127.0.0.1:9001 (default: ${ClientVerb.NodesVariable} with http, or the demo's three)",
        HelpName = "ADDRESS,ADDRESS…",
    };

    private readonly Option<string> _group = new("--group")
    {
        Description = "With akka: the group",
        HelpName = "NAME",
        DefaultValueFactory = _ => "kv",
    };

    private readonly Option<string?> _secret = new("--secret-file")
    {
        Description = "With akka: the file with the cluster's secret",
        HelpName = "FILE",
    };

    private readonly AccessOptions _access = new();

    private readonly Option<string?> _against = new("--against")
    {
        Description = "Then measure another system with the same load: etcd=URL (by gRPC)",
        HelpName = "SYSTEM=URL",
    };

    private readonly Option<int> _clients = Number("--clients", "Clients, each with one request at a time", 16);
    private readonly Option<int> _keys = Number("--keys", "Different keys", 10_000);
    private readonly Option<int> _size = Number("--value-size", "Bytes of each value", 128);
    private readonly Option<int> _reads = Number("--reads", "Share of reads in percent", 0);
    private readonly Option<long?> _count = new("--count")
    {
        Description = "Stop after this many requests",
        HelpName = "N",
    };

    private readonly Option<string> _duration = new("--duration")
    {
        Description = "How long to measure",
        HelpName = "TIME",
        DefaultValueFactory = _ => "10s",
    };

    private readonly Option<string> _warmUp = new("--warm-up")
    {
        Description = "How long to run before measuring: a cold process is several times slower",
        HelpName = "TIME",
        DefaultValueFactory = _ => "3s",
    };

    private readonly Option<bool> _breakdown = new("--breakdown")
    {
        Description = "Show where the time of a write went, and what the nodes spent on it",
    };

    private readonly Option<bool> _keep = new("--keep-keys")
    {
        Description = "Do not delete the written keys afterwards, so that a run with --reads finds them",
    };

    private readonly Option<bool> _json = new("--json") { Description = "Report in JSON, times in microseconds" };

    public BenchVerb()
        : base(
            "bench",
            "Measure a running cluster under load. Writes keys that begin with bench-, and deletes them afterwards. "
                + "Columns: target, writes or reads, requests, requests per second, latency in milliseconds (p50, p90, "
                + "p99, p99.9, maximum). Ctrl-C stops it early and prints the results so far (exit code 130).",
            "raft bench --clients 64                       # writes over HTTP for ten seconds",
            "raft bench --transport akka --reads 90        # mostly reads, over Akka.Remote",
            "raft bench --count 10000 --value-size 1000    # a fixed number of requests",
            "raft bench --breakdown                        # and where the time went",
            "raft bench --transport grpc --against etcd=http://127.0.0.1:2379   # both with a client of etcd")
    {
        _transport.CompletionSources.Add("http", "grpc", "akka");
        foreach (var option in new Option[]
        {
            _transport, _nodes, _group, _secret, _against, _clients, _keys, _size, _reads, _count, _duration,
            _warmUp, _breakdown, _keep, _json,
        })
            Add(option);
        _access.AddTo(this);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var plan = Plan(line);
        var reports = new List<BenchReport>();
        Breakdown? breakdown = null;
        // After Ctrl-C the results so far are printed.
        using var stop = new StopSignals();
        foreach (var open in Targets(line))
        {
            if (stop.Token.IsCancellationRequested)
                break;
            var store = open();
            await using var target = new WrittenKeys(store);
            if (line.GetValue(_breakdown) && store is HttpTarget http)
            {
                await new BenchRun(target, plan with { Duration = plan.WarmUp, Count = null, WarmUp = TimeSpan.Zero })
                    .Run(stop.Token);
                (var report, breakdown) = await http.Watch.Around(
                    () => Measure(line, target, plan with { WarmUp = TimeSpan.Zero }, stop.Token));
                reports.Add(report);
            }
            else
            {
                reports.Add(await Measure(line, target, plan, stop.Token));
            }
            if (!line.GetValue(_keep))
                await Clean(line, target, reports[^1]);
        }

        if (line.GetValue(_json))
            line.InvocationConfiguration.Output.WriteLine(BenchJson.Of(reports, breakdown));
        else
            Show(line.InvocationConfiguration.Output, reports);
        if (breakdown is not null && !line.GetValue(_json))
            BreakdownTable.Show(reports[0], breakdown);
        if (stop.Token.IsCancellationRequested)
            return ExitCode.Interrupted;
        foreach (var report in reports.Where(ServedNone))
            WriteError(line, $"{report.Target}: no request was served{WhyNone(report)}");
        return reports.Exists(ServedNone) ? ExitCode.Unavailable : ExitCode.Done;
    }

    private static async Task Clean(ParseResult line, WrittenKeys target, BenchReport report)
    {
        if (ServedNone(report))
            return;
        using var limit = new CancellationTokenSource(CleanUpTimeout);
        if (await target.Delete(limit.Token) is > 0 and var left)
            WriteError(line, $"{target.Name}: {left} keys that begin with bench- are left");
    }

    private static bool ServedNone(BenchReport report) => report.Writes.Count + report.Reads.Count == 0;

    /// <summary>The most frequent error, and what the user can do about it.</summary>
    private static string WhyNone(BenchReport report)
    {
        var most = report.Errors.OrderByDescending(error => error.Value).Select(error => error.Key).FirstOrDefault();
        var remedy = most switch
        {
            _ when most == HttpTarget.ErrorOf(HttpStatusCode.Unauthorized) => "; use --token-file with a token",
            _ when most == HttpTarget.ErrorOf(HttpStatusCode.Forbidden) => "; use a token with the right to write",
            _ when report.Target.StartsWith("akka", StringComparison.Ordinal) =>
                "; check the address (raft.members) and the secret (--secret-file). "
                + "Nodes with raft.host.peers.tls accept no plain Akka.Remote: use --transport http",
            _ => "",
        };
        return (most is null ? "" : $": {most}") + remedy;
    }

    private static Option<int> Number(string name, string description, int usual) =>
        new(name) { Description = description, HelpName = "N", DefaultValueFactory = _ => usual };

    private BenchPlan Plan(ParseResult line)
    {
        int Within(Option<int> option, int least, int most) =>
            line.GetValue(option) is var value && value >= least && value <= most
                ? value
                : throw new UsageException($"{option.Name} {value}: must be from {least} to {most}");
        TimeSpan Time(Option<string> option) => Durations.TryParse(line.GetValue(option)!, out var time)
            ? time
            : throw new UsageException($"{option.Name} {line.GetValue(option)}: must be a time such as 10s");
        var count = line.GetValue(_count);
        return new BenchPlan
        {
            Clients = Within(_clients, 1, 10_000),
            Keys = Within(_keys, 1, 100_000_000),
            ValueBytes = Within(_size, 0, 1 << 20),
            ReadPercent = Within(_reads, 0, 100),
            Count = count is null or > 0 ? count : throw new UsageException($"--count {count}: must be above 0"),
            Duration = count is null ? Time(_duration) : null,
            WarmUp = line.GetValue(_warmUp) is "0" or "0s" ? TimeSpan.Zero : Time(_warmUp),
        };
    }

    private IEnumerable<Func<IBenchTarget>> Targets(ParseResult line)
    {
        var addresses = line.GetValue(_nodes);
        var nodes = (addresses ?? "").Split(
            ',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var transport = line.GetValue(_transport);
        if (transport is "akka" or "grpc")
            Refuse(line, "http", "--token", "--token-file", "--ca", "--cert", "--key", "--breakdown");
        if (transport != "akka")
            Refuse(line, "akka", "--group", "--secret-file");
        yield return transport switch
        {
            "http" => () => new HttpTarget([.. ClientVerb.NodesOf(addresses)], RequestTimeout, _access.Read(line)),
            "grpc" => () => new EtcdTarget(
                ClientVerb.NodesOf(addresses)[0], line.GetValue(_clients), RequestTimeout, "grpc"),
            "akka" => () => new AkkaTarget(
                [.. (nodes.Length > 0 ? nodes : Demo("akka.tcp://raft@127.0.0.1:900")).Select(AkkaAddress)],
                line.GetValue(_group)!, RequestTimeout, line.GetValue(_secret)),
            _ => throw new UsageException($"--transport {transport}: must be http, grpc or akka"),
        };
        if (line.GetValue(_against) is not { } other)
            yield break;
        yield return other.StartsWith("etcd=", StringComparison.Ordinal)
            ? () => new EtcdTarget(Url(other["etcd=".Length..]), line.GetValue(_clients), RequestTimeout)
            : throw new UsageException($"--against {other}: must be etcd=URL");
    }

    /// <summary>Refuses an option of the other transport, which would have no effect.</summary>
    private static void Refuse(ParseResult line, string transport, params string[] options)
    {
        var given = line.CommandResult.Children.OfType<OptionResult>()
            .FirstOrDefault(option => !option.Implicit && options.Contains(option.Option.Name));
        if (given is not null)
            throw new UsageException($"{given.Option.Name}: needs --transport {transport}");
    }

    private static string[] Demo(string prefix) => [.. Enumerable.Range(1, 3).Select(i => $"{prefix}{i}")];

    private static Uri Url(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? url
            : throw new UsageException($"{text}: must be an address such as http://127.0.0.1:8001");

    private static Address AkkaAddress(string text)
    {
        try
        {
            var address = Address.Parse(text);
            if (address.Protocol == "akka.ssl.tcp")
                throw new UsageException($"{text}: a cluster with TLS is measured over HTTP: use --transport http");
            if (address is { Protocol: "akka.tcp", Host: not null, Port: not null })
                return address;
        }
        catch (UriFormatException)
        {
            // The exception below explains the format of an address.
        }

        throw new UsageException($"{text}: must be an address such as akka.tcp://raft@127.0.0.1:9001");
    }

    /// <summary>Measures, with a progress bar on a terminal.</summary>
    private static async Task<BenchReport> Measure(
        ParseResult line, WrittenKeys target, BenchPlan plan, CancellationToken cancel)
    {
        var run = new BenchRun(target, plan);
        if (line.InvocationConfiguration.Output is not TerminalWriter)
            return await run.Run(cancel);
        return await Terminal.Out.Progress().AutoClear(true).StartAsync(async progress =>
        {
            var bar = progress.AddTask(Markup.Escape(target.Name), maxValue: 100);
            var began = System.Diagnostics.Stopwatch.StartNew();
            var report = run.Run(cancel);
            while (await Task.WhenAny(report, Task.Delay(100, CancellationToken.None)) != report)
            {
                bar.Value = plan.Count is { } count
                    ? run.Served * 100.0 / count
                    : (began.Elapsed - plan.WarmUp) / plan.Duration!.Value * 100;
            }

            return await report;
        });
    }

    private static void Show(TextWriter output, IReadOnlyList<BenchReport> reports)
    {
        if (output is not TerminalWriter)
        {
            foreach (var row in reports.SelectMany(report => Rows(report, "0")))
                output.WriteLine(string.Join('\t', row));
            return;
        }

        // A narrow window has room for the numbers only if lines and addresses are left out.
        var isWide = Terminal.Out.Profile.Width >= WideEnough;
        var table = EmptyTable(isWide);
        foreach (var row in reports.SelectMany(report => Rows(report, "#,0")))
            table.AddRow([Markup.Escape(isWide ? row[0] : row[0].Split(' ')[0]), .. row[1..].Select(Markup.Escape)]);
        if (table.Rows.Count > 0)
            Terminal.Out.Write(table);
    }

    private static IEnumerable<string[]> Rows(BenchReport report, string format)
    {
        string Count(double number) => number.ToString(format, CultureInfo.InvariantCulture);
        foreach (var (kind, times) in new[] { ("writes", report.Writes), ("reads", report.Reads) })
        {
            if (times.Count > 0)
                yield return
                [
                    report.Target, kind, Count(times.Count), Count(times.Count / report.Seconds),
                    .. Percentiles(times).Select(Milliseconds),
                ];
        }

        foreach (var (kind, count) in report.Errors)
            yield return [report.Target, $"error: {kind}", Count(count)];
    }

    private static Table EmptyTable(bool isWide)
    {
        var table = new Table().Border(isWide ? TableBorder.Minimal : TableBorder.None);
        foreach (var heading in new[]
        {
            "target", "kind", "requests", "per second", "p50 ms", "p90 ms", "p99 ms", "p99.9 ms", "max ms",
        })
        {
            var isText = heading is "target" or "kind";
            var alignment = isText ? Justify.Left : Justify.Right;
            var column = new TableColumn(heading) { Alignment = alignment, NoWrap = !isText };
            column.Padding = isWide ? column.Padding : new Padding(0, 0, 1, 0);
            table.AddColumn(column);
        }

        return table;
    }

    private static IEnumerable<TimeSpan> Percentiles(LatencyHistogram times) =>
        [times.Percentile(50), times.Percentile(90), times.Percentile(99), times.Percentile(99.9), times.Max];

    private static string Milliseconds(TimeSpan time) =>
        time.TotalMilliseconds.ToString("0.00", CultureInfo.InvariantCulture);
}
