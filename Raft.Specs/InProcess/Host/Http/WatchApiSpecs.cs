using System.Net;
using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Live;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Http;

/// <summary>The stream of changes: nothing twice, nothing silently left out.</summary>
public class WatchApiSpecs
{
    // Everything here happens within milliseconds; a machine that is busy otherwise takes longer.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_watcher_gets_every_change_since_its_start_and_no_write_without_effect()
    {
        await using var node = await FakeNode.Start();
        await node.Set("before", "1");
        using var watch = await Watch.Open(node, "");
        Assert.Equal("""1 start {"event":"start","index":1,"node":"node-1"}""", await watch.Next());

        await node.Set("ana", "4");
        await node.Delete("nobody");
        await node.Store.Client.Put("ana", "8"u8.ToArray(), 99, null, MaxWait);
        await node.Delete("ana");
        await node.Store.Client.Put("photo", new byte[] { 0xFF }, null, null, MaxWait);

        Assert.Equal("""2 change {"event":"change","index":2,"term":7,"key":"ana","value":"4"}""", await watch.Next());
        Assert.Equal(
            """5 change {"event":"change","index":5,"term":7,"key":"ana","deleted":true}""", await watch.Next());
        Assert.Equal("""6 change {"event":"change","index":6,"term":7,"key":"photo","valueBase64":"/w=="}""",
            await watch.Next());
    }

    [Theory]
    [InlineData("?key=user%2F1", "user/1")]
    [InlineData("?prefix=user%2F", "user/10 user/1")]
    [InlineData("", "other user/10 user/1")]
    public async Task A_watch_has_one_key_or_a_prefix_or_all_keys(string query, string expected)
    {
        await using var node = await FakeNode.Start();
        using var watch = await Watch.Open(node, query);
        await watch.Next();

        await node.Set("other", "1");
        await node.Set("user/10", "1");
        await node.Set("user/1", "1");

        foreach (var key in expected.Split(' '))
            Assert.Contains($"\"key\":\"{key}\"", await watch.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watcher_that_reconnects_continues_after_its_last_position()
    {
        await using var node = await FakeNode.Start();
        foreach (var n in Enumerable.Range(1, 3))
            await node.Set("n", $"{n}");

        using var from = await Watch.Open(node, "?from=2");
        using var again = await Watch.Open(node, "", lastEventId: "2");

        await from.Next();
        await again.Next();
        Assert.StartsWith("2 change", await from.Next(), StringComparison.Ordinal);
        Assert.StartsWith("3 change", await from.Next(), StringComparison.Ordinal);
        Assert.StartsWith("3 change", await again.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watcher_that_is_too_far_behind_gets_a_notice_and_the_whole_current_state()
    {
        await using var node = await FakeNode.Start(watch: WatchSettings.Default with { History = 2 });
        foreach (var n in Enumerable.Range(1, 5))
            await node.Set(n % 2 == 0 ? "even" : "odd", $"{n}");

        using var watch = await Watch.Open(node, "?from=2");
        await watch.Next();

        Assert.Equal(""" lost {"event":"lost","index":5,"after":1,"keys":2}""", await watch.Next());
        Assert.Equal(""" item {"event":"item","index":4,"term":7,"key":"even","value":"4"}""", await watch.Next());
        Assert.Equal(""" item {"event":"item","index":5,"term":7,"key":"odd","value":"5"}""", await watch.Next());
        Assert.Equal("""5 listed {"event":"listed","index":5}""", await watch.Next());
        await node.Set("odd", "7");
        Assert.StartsWith("6 change", await watch.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_last_change_of_a_revision_has_its_id()
    {
        await using var node = await FakeNode.Start();
        await node.Set("before", "1");
        using var watch = await Watch.Open(node, "");
        await watch.Next();

        await node.Store.Client.Execute(
            Transaction.Of(new Operation.Put("a"u8.ToArray(), default), new Operation.Put("b"u8.ToArray(), default)),
            null, MaxWait);

        Assert.StartsWith("1 change {\"event\":\"change\",\"index\":2", await watch.Next(), StringComparison.Ordinal);
        Assert.StartsWith("2 change {\"event\":\"change\",\"index\":2", await watch.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_kept_changes_also_have_a_limit_in_bytes()
    {
        await using var node = await FakeNode.Start(watch: WatchSettings.Default with { HistoryBytes = 3100 });
        foreach (var n in Enumerable.Range(1, 5))
            await node.Set($"{n}", new string('x', 999));

        using var early = await Watch.Open(node, "?from=2");
        using var late = await Watch.Open(node, "?from=3");

        await early.Next();
        await late.Next();
        Assert.StartsWith(" lost", await early.Next(), StringComparison.Ordinal);
        Assert.StartsWith("3 change", await late.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_installed_a_snapshot_sends_its_watchers_the_missed_range()
    {
        await using var node = await FakeNode.Start();
        await node.Set("ana", "4");
        using var watch = await Watch.Open(node, "");
        await watch.Next();

        var sent = new KeyValueMachine();
        sent.Apply(new(80, 7), KeyValueCodec.Encode(new KeyValueCommand.Put("ana", "8"u8.ToArray())));
        using var image = new MemoryStream();
        sent.Capture().WriteTo(image);
        image.Position = 0;
        var machine = node.Store.Restore(image, 90);

        Assert.Equal(""" lost {"event":"lost","index":90,"after":1,"keys":1}""", await watch.Next());
        Assert.StartsWith(" item", await watch.Next(), StringComparison.Ordinal);
        Assert.StartsWith("90 listed", await watch.Next(), StringComparison.Ordinal);
        using var knows = await Watch.Open(node, "?from=91");
        await knows.Next();
        machine.Apply(new(92, 7), KeyValueCodec.Encode(new KeyValueCommand.Delete("ana")));
        Assert.StartsWith("92 change", await knows.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watcher_that_is_after_the_end_of_the_log_gets_the_whole_current_state()
    {
        await using var node = await FakeNode.Start();
        await node.Set("ana", "4");             // the cluster began anew, and the watcher was at 12 before

        using var watch = await Watch.Open(node, "", lastEventId: "12");
        await watch.Next();

        Assert.Equal(""" lost {"event":"lost","index":1,"after":12,"keys":1}""", await watch.Next());
        Assert.StartsWith(" item", await watch.Next(), StringComparison.Ordinal);
        Assert.StartsWith("1 listed", await watch.Next(), StringComparison.Ordinal);
        await node.Set("d", "8");
        Assert.StartsWith("2 change", await watch.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watcher_of_a_node_that_is_only_behind_waits_for_its_position()
    {
        await using var node = await FakeNode.Start();
        node.Operations.Behind = "no leader is known";
        using var watch = await Watch.Open(node, "?from=3");
        await watch.Next();
        await watch.Next(withProgress: true);

        foreach (var n in Enumerable.Range(1, 3))
            await node.Set("n", $"{n}");
        node.Operations.Behind = null;

        Assert.StartsWith("3 change", await watch.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_EventSource_of_a_browser_connects_again_after_a_refusal_that_is_temporary()
    {
        await using var node = await FakeNode.Start();
        node.Operations.Behind = "no leader is known";
        using var client = new HttpClient { BaseAddress = node.Address };
        client.DefaultRequestHeaders.Add("Accept", "text/event-stream");

        using var answer = await client.GetAsync("/v1/watch");

        // It gives up after any other status.
        Assert.Equal((HttpStatusCode.OK, "text/event-stream"),
            (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
        Assert.StartsWith(
            "retry: 1000\nevent: problem\ndata: {", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_has_the_value_before_it_if_the_watcher_wants_it()
    {
        await using var node = await FakeNode.Start();
        await node.Set("ana", "4");
        await node.Set("ana", "5");
        await node.Delete("ana");

        using var watch = await Watch.Open(node, "?from=1&previous");
        await watch.Next();

        Assert.Equal(
            [null, "4", "5"],
            new[] { await watch.Next(), await watch.Next(), await watch.Next() }.Select(line =>
                line!.Split("\"previous\":\"") is [_, var value] ? value[..1] : null));
    }

    [Fact]
    public async Task An_idle_stream_reports_the_position_and_the_leader_of_the_node()
    {
        await using var node = await FakeNode.Start();
        node.Status = node.Status! with { AppliedIndex = 17 };
        using var watch = await Watch.Open(node, "?key=ana");
        await watch.Next(withProgress: true);

        Assert.Equal(
            """17 progress {"event":"progress","index":17,"leader":"node-1"}""", await watch.Next(withProgress: true));
        node.Status = node.Status with { Leader = null };
        Assert.Equal("""17 progress {"event":"progress","index":17}""", await watch.Next(withProgress: true));
    }

    [Theory]
    [InlineData("?key=a&prefix=b", "Watch a key or a prefix, not both.")]
    [InlineData("?from=0", "from must be a whole number, at least 1.")]
    [InlineData("?from=x", "from must be a whole number, at least 1.")]
    [InlineData("?keys=a", "There is no parameter 'keys' here.")]
    public async Task An_invalid_request_is_400(string query, string problem)
    {
        await using var node = await FakeNode.Start();

        await Refused(node, query, HttpStatusCode.BadRequest, problem);
    }

    [Fact]
    public async Task A_node_that_cannot_determine_new_changes_refuses_a_watch_without_a_position()
    {
        await using var node = await FakeNode.Start();
        node.Operations.Behind = "no leader is known";

        await Refused(node, "", HttpStatusCode.ServiceUnavailable, "No leader is known.");
        using var watch = await Watch.Open(node, "?from=1");
        Assert.StartsWith("0 start", await watch.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_number_of_watchers_is_limited_and_does_not_count_closed_ones()
    {
        await using var node = await FakeNode.Start(watch: WatchSettings.Default with { MaxWatchers = 1 });
        using (var first = await Watch.Open(node, ""))
        {
            await first.Next();
            await Refused(
                node, "", HttpStatusCode.ServiceUnavailable,
                "Too many clients watch this node. See raft.host.watch.max-watchers.");
        }

        // The node needs some time to detect the closed connection.
        using var client = new HttpClient { BaseAddress = node.Address };
        var isRoom = false;
        for (var clock = System.Diagnostics.Stopwatch.StartNew(); !isRoom && clock.Elapsed < MaxWait;)
        {
            using var next = await client.GetAsync("/v1/watch", HttpCompletionOption.ResponseHeadersRead);
            isRoom = next.IsSuccessStatusCode;
        }
        Assert.True(isRoom);
    }

    [Fact]
    public async Task A_node_that_stops_ends_the_stream()
    {
        var node = await FakeNode.Start();
        using var watch = await Watch.Open(node, "");
        await watch.Next();

        await node.DisposeAsync();

        Assert.Null(await watch.Next());
    }

    private static async Task Refused(FakeNode node, string query, HttpStatusCode status, string problem)
    {
        using var client = new HttpClient { BaseAddress = node.Address };
        using var answer = await client.GetAsync("/v1/watch" + query, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(status, answer.StatusCode);
        using var body = System.Text.Json.JsonDocument.Parse(await answer.Content.ReadAsStringAsync());
        Assert.Equal(problem, body.RootElement.GetProperty("detail").GetString());
    }

    /// <summary>One reader of the stream; an event reads as its id, its name and its data.</summary>
    private sealed class Watch : IDisposable
    {
        private readonly HttpClient _client = new();
        private readonly CancellationTokenSource _patience = new(MaxWait);
        private StreamReader _lines = null!;

        public static async Task<Watch> Open(FakeNode node, string query, string? lastEventId = null)
        {
            var watch = new Watch();
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(node.Address, "/v1/watch" + query));
            if (lastEventId is not null)
                request.Headers.Add("Last-Event-ID", lastEventId);
            var answer = await watch._client.SendAsync(
                request, HttpCompletionOption.ResponseHeadersRead, watch._patience.Token);
            Assert.Equal("text/event-stream", answer.Content.Headers.ContentType?.MediaType);
            watch._lines = new StreamReader(await answer.Content.ReadAsStreamAsync(), Encoding.UTF8);
            return watch;
        }

        public async Task<string?> Next(bool withProgress = false)
        {
            var (id, name, data) = ("", "", "");
            while (await _lines.ReadLineAsync(_patience.Token) is { } line)
            {
                if (line.StartsWith("id: ", StringComparison.Ordinal))
                    id = line[4..];
                else if (line.StartsWith("event: ", StringComparison.Ordinal))
                    name = line[7..];
                else if (line.StartsWith("data: ", StringComparison.Ordinal))
                    data = line[6..];
                else if (name == "progress" && !withProgress)
                    (id, name, data) = ("", "", "");
                else
                    return $"{id} {name} {data}";
            }
            return null;
        }

        public void Dispose()
        {
            _lines.Dispose();
            _patience.Dispose();
            _client.Dispose();
        }
    }
}
