using System.Diagnostics;
using System.Text.Json;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary><c>raft user</c> on a cluster of real processes.</summary>
public sealed class UserSpecs
{
    private const string Admin = "admin-0123456789";

    private static readonly string[] Tokens = ["--set", $"raft.host.http.tokens.admin=[\"{Admin}\"]"];

    // A new right applies within a second. The rest is for busy machines.
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(5);

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Rights_apply_on_all_nodes_also_after_a_crash_of_the_leader_and_are_in_backups()
    {
        await using var cluster = ProcessCluster.Prepare(3);
        cluster.Show(Admin);
        for (var node = 1; node <= 3; node++)
            cluster.Start(node, Tokens);
        var leader = await cluster.Leader();
        var token = (await User(cluster, "add", "ana")).Output.Trim();
        Assert.Equal(0, (await User(cluster, "grant", "ana", "write", "a/")).Code);

        await EveryNode(cluster, token, "a/1", 200);
        await EveryNode(cluster, token, "b/1", 403);
        await cluster[leader].Kill();
        await cluster.Leader();
        await EveryNode(cluster, token, "a/1", 200);
        Assert.Equal(0, (await User(cluster, "revoke", "ana", "write", "a/")).Code);
        await EveryNode(cluster, token, "a/1", 403);
        Assert.Equal(0, (await User(cluster, "grant", "ana", "write", "c/")).Code);

        // The restarted node gets the change before it serves or refuses a request.
        cluster.Start(leader, Tokens);
        await cluster.Leader();
        await EveryNode(cluster, token, "a/1", 403);
        await EveryNode(cluster, token, "c/1", 200);
        await ABackupHolds(cluster, token);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Requests_that_wait_at_an_empty_node_are_judged_by_the_users_that_it_then_gets()
    {
        await using var first = await ProcessCluster.Start(1);
        var file = Path.Combine(first.Folder, "secured.backup");
        await Post("user/add", """{"name":"root","password":"secret"}""");
        await Post("role/add", """{"name":"root"}""");
        await Post("user/grant", """{"user":"root","role":"root"}""");
        await Post("enable", "{}");
        var token = (await Post("authenticate", """{"name":"root","password":"secret"}""")).GetProperty("token");
        Assert.Equal(
            0, (await CliRun.RunPatiently("backup", file, "--nodes", first.Nodes, "--token", $"{token}")).Code);
        await using var next = ProcessCluster.Prepare(3);
        Assert.Equal(0, (await CliRun.Run("restore", file, "--config", next.ConfigOf(1), "--data", next.Data)).Code);
        next.Start(2, "--join");
        await next[2].WaitForOutput("listens:");

        using var http = new HttpClient { BaseAddress = next.AddressOf(2), Timeout = Wait.Limit };
        Task<int>[] anonymous =
        [
            StatusOf(HttpMethod.Get, "/v1/users?timeout=60s"),
            StatusOf(HttpMethod.Get, "/v1/backup?consistency=linearizable&timeout=60s"),
            StatusOf(HttpMethod.Get, "/v1/watch?from=1"),
            StatusOf(HttpMethod.Put, "/v1/kv/a?timeout=60s"),
        ];
        var renewal = http.PostAsync(
            new Uri("/v3/lease/keepalive", UriKind.Relative), new StringContent("""{"ID":7}"""));
        next.Start(1);

        // As etcdctl does, until the node knows that it must log in.
        await next.Until("a backup is refused for good", async () =>
            await StatusOf(HttpMethod.Get, "/v1/backup") is var status && status != 200
                ? status == 401
                : throw new InvalidOperationException("the backup was sent without a login"));
        using var renewed = await renewal;
        Assert.Contains("\"error\"", await renewed.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        // A node that has only a part of the data says that it starts.
        Assert.All(await Task.WhenAll(anonymous), status => Assert.Contains(status, (int[])[401, 503]));

        async Task<int> StatusOf(HttpMethod method, string path)
        {
            using var request = new HttpRequestMessage(method, path);
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            return (int)response.StatusCode;
        }

        async Task<JsonElement> Post(string path, string body)
        {
            var (status, json) = await first.Send(1, HttpMethod.Post, $"/v3/auth/{path}", body);
            Assert.True(status == 200, $"{path}: {json}");
            return json;
        }
    }

    private static async Task ABackupHolds(ProcessCluster cluster, string token)
    {
        var file = Path.Combine(cluster.Folder, "all.backup");
        Assert.Equal(
            0, (await CliRun.Run("backup", file, "--nodes", cluster.Nodes, "--token", Admin, "--timeout", "60s")).Code);
        await using var another = ProcessCluster.Prepare(1);
        another.Show(Admin);
        var restored = await CliRun.Run("restore", file, "--config", another.ConfigOf(1), "--data", another.Data);
        Assert.Equal(0, restored.Code);
        Assert.Contains("revoked tokens and removed users return", restored.Error, StringComparison.Ordinal);
        another.Start(1, Tokens);
        await another.Leader();
        await EveryNode(another, token, "a/1", 403);
        await EveryNode(another, token, "c/1", 200);
    }

    private static Task<CliRun> User(ProcessCluster cluster, params string[] arguments) =>
        CliRun.Run(["user", .. arguments, "--nodes", cluster.Nodes, "--token", Admin, "--timeout", "60s"]);

    private static async Task EveryNode(ProcessCluster cluster, string token, string key, int status)
    {
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Add("Authorization", $"Bearer {token}");
        foreach (var node in cluster.Running)
        {
            var clock = Stopwatch.StartNew();
            await cluster.Until($"node-{node} answers {status} to a write of {key}", async () =>
            {
                var asked = clock.Elapsed;
                using var answer = await http.PutAsync(
                    new Uri(cluster.AddressOf(node), $"/v1/kv/{key}"), new ByteArrayContent([1]));
                // Only a node that is starting needs longer. It answers 503.
                if ((int)answer.StatusCode == 503)
                    clock.Restart();
                else if ((int)answer.StatusCode != status)
                    Assert.InRange(asked, TimeSpan.Zero, Soon);
                return (int)answer.StatusCode == status;
            });
        }
    }
}
