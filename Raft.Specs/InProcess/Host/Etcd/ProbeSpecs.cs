using System.Net;
using System.Text.Json;
using Grpc.Core;
using Raft.Actors.Machines;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Host.Etcd;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.InProcess.Host.Store;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;
using Kind = Raft.Host.Etcd.Protocol.AlarmRequest.Types.AlarmAction;
using Serving = Raft.Host.Etcd.Protocol.HealthCheckResponse.Types.ServingStatus;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>What the probes, monitors and alerts that were written for etcd see of a node.</summary>
public sealed class ProbeSpecs
{
    private const string Admin = "admin-0123456789";

    [Theory]
    [InlineData("well", "", 200, null)]
    [InlineData("full", "", 200, "ALARM NOSPACE")]
    [InlineData("full", "?exclude=NOSPACE", 200, null)]
    [InlineData("full", "?exclude=CORRUPT&serializable=true", 200, "ALARM NOSPACE")]
    [InlineData("differs", "?exclude=NOSPACE", 503, "ALARM CORRUPT")]
    [InlineData("damaged", "", 503, "ALARM CORRUPT")]
    [InlineData("alone", "?serializable=false", 503, "RAFT NO LEADER")]
    [InlineData("alone", "?exclude=NOSPACE&serializable=true", 503, null)]
    [InlineData("starting", "", 503, "NOT CAUGHT UP")]
    [InlineData("silent", "?serializable=true", 503, "NO STATUS")]
    public async Task Each_probe_has_its_verdict(string state, string query, int ready, string? reason)
    {
        await using var node = await Start(AccessTokens.None.With(Right.Admin, Admin));

        Become(node.Node, state);

        Assert.Equal((200, "ok\n"), await Get(node.Node.Address, "/livez"));
        Assert.Equal(ready, (await Get(node.Node.Address, "/readyz")).Status);
        Assert.Equal(
            reason is null ? (200, """{"health":"true"}""") : (503, $$"""{"health":"false","reason":"{{reason}}"}"""),
            await Get(node.Node.Address, "/health" + query));
    }

    [Theory]
    [InlineData("/readyz")]
    [InlineData("/health/ready")]
    public async Task A_probe_answers_the_OPTIONS_of_HAProxy(string path)
    {
        await using var node = await Start();
        using var http = new HttpClient { BaseAddress = node.Node.Address };
        using var request = new HttpRequestMessage(HttpMethod.Options, path);

        using var response = await http.SendAsync(request);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Theory]
    [InlineData("full", true)]
    [InlineData("differs", false)]
    [InlineData("starting", false)]
    [InlineData("silent", false)]
    public async Task The_health_check_of_gRPC_passes_on_a_node_that_serves_keys(string state, bool serves)
    {
        await using var node = await Start();
        node.Node.Follow("node-1");

        Become(node.Node, state);

        Assert.Equal(
            serves ? Serving.Serving : Serving.NotServing,
            (await node.Health.CheckAsync(new HealthCheckRequest())).Status);
    }

    [Theory]
    [InlineData("full", "NOSPACE", "raise raft.max-state-size")]
    [InlineData("differs", "CORRUPT", "run raft reset")]
    [InlineData("damaged", "CORRUPT", "waits until a leader sends it")]
    public async Task An_alarm_with_a_cause_cannot_be_disarmed_and_the_error_says_what_to_do(
        string state, string name, string advice)
    {
        await using var node = await Start();
        var (member, type) = (EtcdCalls.NumberOf("node-1"), Enum.Parse<AlarmType>(name, ignoreCase: true));
        var disarm = new AlarmRequest { Action = Kind.Deactivate, MemberID = member, Alarm = type };

        Become(node.Node, state);

        var (code, text) = await Refusal(node.Maintenance.AlarmAsync(disarm));
        Assert.Equal(StatusCode.FailedPrecondition, code);
        Assert.Contains(advice, text);
        Assert.Contains(
            $$""","alarms":[{"type":"{{name}}","node":"node-1"}]""", (await Get(node.Node.Address, "/v1/status")).Text);
        node.Node.Status = FakeStatus.Of("node-1");
        Assert.Empty((await node.Maintenance.AlarmAsync(disarm)).Alarms);
    }

    [Fact]
    public async Task The_status_and_the_metrics_count_keys_leases_and_watches()
    {
        await using var node = await Start();
        node.Node.Status = node.Node.Status! with { StateBytes = 70, MaxStateBytes = 100 };
        await node.Put("a", "1", (await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 })).ID);
        await node.Put("b", "1");
        using var watch = await node.Watch(new WatchCreateRequest { Key = Bytes("a") });
        await Next(watch.ResponseStream);

        Assert.Contains(
            ""","keys":2,"leases":1,"watchers":1,"sizeBytes":70,"quotaBytes":100,""",
            (await Get(node.Node.Address, "/v1/status")).Text);
        Assert.Superset(
            new HashSet<string>
            {
                "raft_keys{node=\"node-1\"} 2", "raft_leases{node=\"node-1\"} 1", "raft_watchers{node=\"node-1\"} 1",
                "raft_feature_level{node=\"node-1\"} 5", "raft_state_quota_bytes{node=\"node-1\"} 100",
                $"raft_build_info{{node=\"node-1\",version=\"{FakeStatus.Version}\"}} 1",
                "etcd_mvcc_db_total_size_in_bytes 70", "etcd_server_quota_backend_bytes 100",
            },
            await Metrics(node.Node));
        await watch.RequestStream.WriteAsync(new WatchRequest { CancelRequest = new WatchCancelRequest() });
        await Next(watch.ResponseStream);
        Assert.Contains("raft_watchers{node=\"node-1\"} 0", await Metrics(node.Node));
    }

    [Fact]
    public void The_feature_level_in_the_status_is_the_highest_of_all_parts_of_the_state() => Assert.Equal(
        HostMachine.KnownLevel,
        new IStateMachine[] { new KeyValueMachine(), new ContainerMachine() }.Max(machine => machine.Level));

    [Fact]
    public async Task A_user_with_some_keys_does_not_learn_the_number_of_all()
    {
        await using var node = await Start(AccessTokens.None.With(Right.Admin, Admin));
        node.Node.Users.Add("ana", "ana-0123456789abcdef", "write a/");

        var status = JsonElement.Parse((await Get(node.Node.Address, "/v1/status", "ana-0123456789abcdef")).Text);

        Assert.True(status.TryGetProperty("version", out _));
        Assert.False(status.TryGetProperty("keys", out _));
    }

    [Fact]
    public async Task The_series_of_the_alerts_of_etcd_have_the_values_of_this_node()
    {
        await using var node = await FakeNode.Start("probed");
        var (own, other) = (new NodeMetrics("kv", new NodeId("probed")), new NodeMetrics("kv", new NodeId("another")));
        own.LeaderChanged();
        other.LeaderChanged();
        own.Answered(new CommandAnswer.Unknown(""), TimeSpan.Zero);
        own.Answered(new CommandAnswer.NotCommitted(""), TimeSpan.Zero);
        own.Answered(new CommandAnswer.Committed(1, 1, default), TimeSpan.Zero);
        own.Wrote([], TimeSpan.FromSeconds(2));
        own.AppliedIn(TimeSpan.FromSeconds(3));
        own.Replicated(TimeSpan.FromSeconds(4));
        NodeMetrics.Dropped("kv", new NodeId("probed"));
        Assert.Contains("etcd_server_has_leader 1", await Metrics(node));

        Become(node, "alone");

        Assert.Superset(
            new HashSet<string>
            {
                "etcd_server_has_leader 0", "etcd_server_is_leader 0", "etcd_server_leader_changes_seen_total 1",
                "etcd_server_proposals_failed_total 2", "etcd_network_peer_sent_failures_total 1",
                "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"1\"} 0",
                "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"2.5\"} 1",
                "etcd_disk_backend_commit_duration_seconds_sum 3", "etcd_network_peer_round_trip_time_seconds_sum 4",
            },
            await Metrics(node));
        own.End();
        other.End();
    }

    [Fact]
    public async Task Calls_are_counted_by_their_method_and_their_code()
    {
        await using var node = await Start();

        await node.Put("a", "1");
        await Refusal(node.Keys.RangeAsync(new RangeRequest { Key = Bytes("a"), Revision = 99 }));

        const string rest = "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}";
        Assert.Superset(
            new HashSet<string>
            {
                "grpc_server_handled_total{grpc_method=\"Put\",grpc_code=\"OK\"," + rest,
                "grpc_server_handled_total{grpc_method=\"Range\",grpc_code=\"OutOfRange\"," + rest,
                "grpc_server_handling_seconds_count{grpc_method=\"Put\"," + rest,
            },
            (await Metrics(node.Node)).Select(line => line.Split(' ')[0]).ToHashSet());
    }

    [Fact]
    public async Task The_port_for_probes_needs_no_token_and_has_nothing_but_probes_and_metrics()
    {
        var probes = new IPEndPoint(IPAddress.Loopback, FreePort.Next());
        await using var node = await FakeNode.Start(
            tokens: AccessTokens.None.With(Right.Admin, Admin), change: settings => settings with { Probes = probes });
        await node.Set("a", "1");
        var plain = new Uri($"http://{probes}");

        foreach (var path in (string[])["/livez", "/readyz", "/health", "/health/live", "/health/ready", "/metrics"])
            Assert.Equal((path, 200), (path, (await Get(plain, path)).Status));
        foreach (var path in (string[])["/", "/v1/kv/a", "/v1/status", "/v1/backup", "/v3/kv/range"])
            Assert.Equal((path, 404), (path, (await Get(plain, path, Admin)).Status));
        Assert.Equal(421, (await Get(plain, "/metrics", host: "page.example.com")).Status);
        Assert.Equal(401, (await Get(node.Address, "/metrics")).Status);
    }

    [Fact]
    public async Task The_earlier_paths_of_the_gateway_have_the_same_calls_and_the_same_checks()
    {
        await using var node = await Start(AccessTokens.None.With(Right.Admin, Admin));
        using var client = new ThreeProtocols(node.Node.Address);

        Assert.Equal(400, (await client.Http("POST", "/v3beta/kv/put", """{"key":"YQ=="}""")).Status);
        Assert.Equal(200, (await client.Http("POST", "/v3beta/kv/put", """{"key":"YQ=="}""", Admin)).Status);
        Assert.Contains("YQ==", (await client.Json("Range", """{"key":"YQ=="}""", Admin)).Response);
    }

    private static void Become(FakeNode node, string state)
    {
        var now = node.Status!;
        node.Users.View.IsComplete = state != "starting";
        node.Status = state switch
        {
            "full" => now with { StateBytes = 100, MaxStateBytes = 100 },
            "differs" => now with { Divergence = new(7, [now.Node], HasMajority: true, StopsServing: true) },
            "damaged" => now with { AwaitsRepair = true },
            "alone" => now with { Leader = null },
            "silent" => null,
            _ => now,
        };
    }

    private static async Task<HashSet<string>> Metrics(FakeNode node) =>
        [.. (await Get(node.Address, "/metrics")).Text.Split('\n')];

    private static async Task<(int Status, string Text)> Get(
        Uri node, string path, string? token = null, string? host = null)
    {
        using var http = new HttpClient { BaseAddress = node };
        http.DefaultRequestHeaders.Host = host;
        http.DefaultRequestHeaders.Authorization = token is null ? null : new("Bearer", token);
        using var response = await http.GetAsync(new Uri(path, UriKind.Relative));
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
