using System.Text.Json.Nodes;
using Raft.Host.Api;
using Raft.Host.Bench;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

public class BenchSpecs
{
    [Fact]
    public void A_percentile_is_within_two_percent_of_what_was_measured()
    {
        var times = new LatencyHistogram();
        var exact = Enumerable.Range(1, 100_000).Select(i => (long)(i * 37.0)).ToList();
        foreach (var micros in exact)
            times.Add(TimeSpan.FromMicroseconds(micros));

        foreach (var percent in new[] { 1.0, 50, 90, 99, 99.9, 100 })
        {
            var wanted = exact[(int)Math.Ceiling(exact.Count * percent / 100) - 1];
            Assert.InRange(times.Percentile(percent).TotalMicroseconds, wanted, wanted * 1.02 + 1);
        }

        Assert.Equal(exact[^1], times.Max.TotalMicroseconds);
    }

    [Fact]
    public void Every_time_from_zero_to_hours_has_a_bucket()
    {
        var times = new LatencyHistogram();
        foreach (var time in new[] { TimeSpan.Zero, TimeSpan.FromMicroseconds(1), TimeSpan.FromHours(30) })
            times.Add(time);
        Assert.Equal(TimeSpan.Zero, times.Percentile(1));
        Assert.Equal(3, times.Count);
    }

    [Fact]
    public void Histograms_of_clients_add_up()
    {
        var (one, other) = (new LatencyHistogram(), new LatencyHistogram());
        one.Add(TimeSpan.FromMilliseconds(1));
        other.Add(TimeSpan.FromMilliseconds(9));
        one.Add(other);
        Assert.Equal((2, 9.0), (one.Count, one.Max.TotalMilliseconds));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task In_a_file_or_a_pipe_the_report_is_one_line_with_tabs_for_each_kind_of_request()
    {
        await using var node = await FakeNode.Start();

        var bench = await CliRun.Run(
            "bench", "--nodes", $"{node.Address}", "--clients", "1", "--count", "2000", "--warm-up", "0");

        Assert.Equal((0, ""), (bench.Code, bench.Error));
        Assert.Matches(@"^http [0-9.:]+\twrites\t2000\t\d+(\t\d+\.\d\d){5}\n$", bench.Output);
    }

    [Fact]
    public async Task A_report_in_JSON_has_the_breakdown()
    {
        await using var node = await FakeNode.Start();

        var bench = await CliRun.Run(
            "bench", "--nodes", $"{node.Address}", "--count", "50", "--warm-up", "0", "--breakdown", "--json");

        var breakdown = JsonNode.Parse(bench.Output)![0]!["breakdown"]!;
        Assert.Equal(node.Address.Authority, (string?)Assert.Single(breakdown["nodes"]!.AsArray())!["node"]);
    }

    [Fact]
    public async Task A_run_deletes_its_keys_and_no_others()
    {
        await using var node = await FakeNode.Start();
        await node.Set("bench-mark", "1");
        string[] run = ["bench", "--nodes", $"{node.Address}", "--count", "50", "--keys", "9", "--warm-up", "0"];

        await CliRun.Run([.. run, "--keep-keys"]);
        Assert.Equal(10, (await Keys(node)).Length);
        await CliRun.Run(run);

        Assert.Equal(["bench-mark"], await Keys(node));
    }

    private static async Task<string[]> Keys(FakeNode node)
    {
        var shown = await CliRun.Run("show", "--nodes", $"{node.Address}");
        return [.. shown.Output.Split('\n')[..^1].Select(line => line.Split('\t')[0])];
    }

    [Fact]
    public async Task A_run_with_a_fixed_count_sends_exactly_that_many_requests_and_counts_errors_separately()
    {
        await using var target = new EveryThirdFails();
        var report = await new BenchRun(target, new BenchPlan
        {
            Clients = 4,
            Keys = 10,
            ValueBytes = 8,
            ReadPercent = 50,
            Count = 300,
        }).Run(CancellationToken.None);

        Assert.Equal(300, target.Asked);
        Assert.Equal(200, report.Writes.Count + report.Reads.Count);
        Assert.Equal(100, report.Errors["full"]);
        Assert.True(report.Writes.Count > 0 && report.Reads.Count > 0);
    }

    [Theory]
    [InlineData("akka.ssl.tcp://raft@127.0.0.1:9001: a cluster with TLS is measured over HTTP: use --transport http",
        "--transport", "akka", "--nodes", "akka.ssl.tcp://raft@127.0.0.1:9001")]
    [InlineData("http://127.0.0.1:8001: must be an address such as akka.tcp://raft@127.0.0.1:9001",
        "--transport", "akka", "--nodes", "http://127.0.0.1:8001")]
    [InlineData("--ca: needs --transport http", "--transport", "akka", "--ca", "ca.pem")]
    [InlineData("--secret-file: needs --transport akka", "--secret-file", "secret")]
    public async Task An_unsupported_request_is_refused_in_one_line(string line, params string[] arguments)
    {
        Assert.Equal(new CliRun(ExitCode.Usage, "", $"raft: {line}\n"), await CliRun.Run(["bench", .. arguments]));
    }

    [Theory]
    [InlineData("http", "http://127.0.0.1:{0}", "")]
    [InlineData("akka", "akka.tcp://raft@127.0.0.1:{0}", "Nodes with raft.host.peers.tls accept no plain Akka.Remote")]
    public async Task A_run_without_a_served_request_says_so(string transport, string node, string remedy)
    {
        var address = string.Format(null, node, FreePort.Next());

        var run = await CliRun.Run(
            "bench", "--transport", transport, "--nodes", address, "--duration", "100ms", "--warm-up", "0", "--json");

        Assert.Equal(ExitCode.Unavailable, run.Code);
        Assert.Contains("no request was served", run.Error, StringComparison.Ordinal);
        Assert.Contains(remedy, run.Error, StringComparison.Ordinal);
    }

    private sealed class EveryThirdFails : IBenchTarget
    {
        private int _asked;

        public int Asked => _asked;

        public string Name => "a target";

        public Task<BenchResult> Put(int client, string key, byte[] value, CancellationToken cancel) => Answer();

        public Task<BenchResult> Get(int client, string key, CancellationToken cancel) => Answer();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private Task<BenchResult> Answer() =>
            Task.FromResult(
                Interlocked.Increment(ref _asked) % 3 == 0 ? new BenchResult(false, "full") : new BenchResult(true));
    }
}
