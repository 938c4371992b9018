using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Http;

public sealed class StatusApiSpecs : HttpFixture
{
    [Fact]
    public async Task The_status_API_returns_the_status_of_the_node()
    {
        Assert.Equal(
            """
            {"node":"node-2","role":"follower","term":4,"leader":"node-1","votedFor":null,
            "commitIndex":8,"appliedIndex":7,
            "lastIndex":9,"snapshotIndex":0,
            "peers":[{"node":"node-1","address":"127.0.0.1:9001","role":"voter","matchIndex":null,"lastHeardMs":null}],
            "version":"VERSION","featureLevel":5,"clusterFeatureLevel":0,"alarms":[],"problems":[]}
            """.ReplaceLineEndings("").Replace("VERSION", FakeStatus.Version, StringComparison.Ordinal),
            (await Get("/v1/status")).Text);
    }

    [Fact]
    public async Task The_status_shows_what_autopilot_does()
    {
        Operations.Autopilot = "Nothing to do: 3 voters";

        Assert.Contains(",\"autopilot\":\"Nothing to do: 3 voters\",", (await Get("/v1/status")).Text,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_leader_is_null()
    {
        Status = Status! with { Leader = null, Role = NodeRole.Candidate };

        Assert.Contains("\"role\":\"candidate\",\"term\":4,\"leader\":null", (await Get("/v1/status")).Text,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_is_ready_while_a_leader_is_known()
    {
        Assert.Equal(200, (await Get("/health/ready")).Status);

        Status = Status! with { Leader = null };

        var ready = await Get("/health/ready");
        Assert.Equal(503, ready.Status);
        Assert.StartsWith("No leader is known.", ready.Json.GetProperty("detail").GetString());
    }

    [Fact]
    public async Task A_node_without_a_round_trip_to_its_leader_is_only_live()
    {
        Status = Status! with { IsCutOff = true };

        Assert.Equal(503, (await Get("/health/ready")).Status);
        Assert.Equal(503, (await Get("/health")).Status);
        Assert.Equal(200, (await Get("/health?serializable=true")).Status);
    }

    [Fact]
    public async Task A_node_without_the_data_of_its_cluster_is_not_ready()
    {
        Status = Status! with { CommitIndex = 0, AppliedIndex = 0, AnnouncedCommit = 1 };

        var ready = await Get("/health/ready");
        Assert.Equal(503, ready.Status);
        Assert.StartsWith("The node has no data yet.", ready.Json.GetProperty("detail").GetString());
    }

    [Fact]
    public async Task A_node_that_lags_behind_the_commit_index_is_not_ready_and_reports_the_lag()
    {
        Status = Status! with { AnnouncedCommit = Status.AppliedIndex + MaxApplyLag };
        Assert.Equal(200, (await Get("/health/ready")).Status);

        Status = Status with { AnnouncedCommit = Status.AppliedIndex + MaxApplyLag + 1 };

        var ready = await Get("/health/ready");
        Assert.Equal((503, "application/problem+json"), (ready.Status, ready.Type));
        Assert.StartsWith(
            $"{MaxApplyLag + 1} committed entries are not applied yet, and raft.host.max-apply-lag is {MaxApplyLag}.",
            ready.Json.GetProperty("detail").GetString());
    }

    [Fact]
    public async Task A_stopping_node_is_not_ready_although_it_still_answers()
    {
        Readiness.Stop();

        var ready = await Get("/health/ready");

        Assert.Equal((503, "The node stops."), (ready.Status, ready.Json.GetProperty("detail").GetString()));
        Assert.Equal(200, (await Get("/health/live")).Status);
        Assert.Equal(200, (await Get("/v1/status")).Status);
    }

    /// <summary>Otherwise a client could send a request on a connection that closes at the same time.</summary>
    [Fact]
    public async Task A_stopping_node_closes_connections_with_their_next_answers_and_waits_for_clients()
    {
        using var before = await Client.GetAsync("/v1/status");
        Readiness.Stop();
        using var after = await Client.GetAsync("/v1/status");

        Assert.Equal((null, true), (before.Headers.ConnectionClose, after.Headers.ConnectionClose));
        await Readiness.WaitForClients(TimeSpan.FromMinutes(1)).WaitAsync(TimeSpan.FromSeconds(30));
        // The last request is long ago now, as after a slow transfer of leadership.
        var again = Readiness.WaitForClients(TimeSpan.FromMinutes(1));
        Assert.False(again.IsCompleted);
        await again;
    }

    [Fact]
    public async Task A_node_that_does_not_report_its_status_in_time_is_live_and_not_ready()
    {
        Status = null;

        Assert.Equal(200, (await Get("/health/live")).Status);
        Assert.Equal(503, (await Get("/health/ready")).Status);
        Assert.Equal(503, (await Get("/v1/status")).Status);
    }

    [Fact]
    public async Task Without_memory_for_a_request_the_answer_is_503_and_any_other_exception_is_named()
    {
        Operations.Failure = new InsufficientMemoryException();
        var full = await Get("/v1/status");
        Operations.Failure = new InvalidOperationException();
        var broken = await Get("/v1/status");

        Assert.Equal(503, full.Status);
        Assert.Contains("The node had no memory for this request", full.Text);
        Assert.Equal(500, broken.Status);
        Assert.Contains("GET ended with InvalidOperationException", broken.Text);
    }
}
