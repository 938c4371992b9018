using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Raft.Specs.Processes.Shipped;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Migration;

/// <summary>A control plane of Kubernetes moves from etcd to three nodes, with the steps of etcd.md.</summary>
public sealed class ControlPlaneMoveSpecs
{
    private const string Core = "api/v1/namespaces/default", Apps = "apis/apps/v1/namespaces/default";
    private const string Maps = $"{Core}/configmaps", Event = $"{Core}/events/before";

    private static readonly string[] Collections =
    [
        Maps, $"{Core}/secrets", $"{Core}/pods", $"{Core}/services", $"{Apps}/deployments",
        $"{Apps}/replicasets", "api/v1/namespaces", $"{Core}/serviceaccounts",
    ];

    [NightlyFact("etcd", "etcdctl", "kube-apiserver", "kube-controller-manager")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Objects_are_unchanged_controllers_go_on_and_events_expire()
    {
        await using var etcd = await OldEtcd.Start();
        await using var cluster = ProcessCluster.Prepare(3);
        await using var server = await KubernetesServer.Start(
            TempFolder.Create("move"), etcd.Address, "--event-ttl=60s");
        // It stands for kubelets and operators too, which have no election and remember a revision of etcd.
        var controllers = await server.StartController("kube-controller-manager", "--leader-elect=false");
        var objects = await Fill(server);
        await server.StopServer();
        var (revision, keys) = await OldEtcd.Everything(etcd.Address);

        await etcd.MoveTo(cluster, []);

        await cluster.Leader();
        var moved = await OldEtcd.Everything(cluster.Nodes);
        Assert.True(keys.Length > 150, $"only {keys.Length} keys");
        // The API server's own keys with a lease of some seconds may expire at any time.
        Assert.Equal(keys.Where(IsNotOfServer), moved.Keys.Where(IsNotOfServer));
        Assert.True(moved.Revision > revision);
        await server.StartServer(cluster.Nodes);
        Assert.Equal(HttpStatusCode.OK, (await server.Send(HttpMethod.Get, Event)).Status);
        Assert.Equal(objects, await Objects(server));
        await Scale(server, 5);
        Assert.False(controllers.HasExited, controllers.Error);
        await Wait.Until("the Event expires", async () =>
            (await server.Send(HttpMethod.Get, Event)).Status == HttpStatusCode.NotFound);
    }

    private static bool IsNotOfServer(string key) => !System.Text.Encoding.UTF8
        .GetString(Convert.FromBase64String((string)JsonNode.Parse(key)!["key"]!))
        .StartsWith("/registry/masterleases/", StringComparison.Ordinal);

    private static async Task<string[]> Fill(KubernetesServer server)
    {
        for (var number = 0; number < 100; number++)
            await Create(server, Maps, $$$"""{"metadata":{"name":"map-{{{number}}}"},"data":{"a":"1"}}""");
        var large = new JsonObject(Enumerable.Range(0, 1000).Select(
            number => KeyValuePair.Create($"entry-{number}", (JsonNode?)new string('v', 1040))));
        await Create(server, Maps, $$"""{"metadata":{"name":"large"},"data":{{large.ToJsonString()}} }""");
        await Create(server, $"{Core}/secrets", """{"metadata":{"name":"key"},"data":{"bytes":"AP+AgQ=="}}""");
        await Create(server, $"{Apps}/deployments", """
            {"metadata":{"name":"web"},"spec":{"replicas":1,"selector":{"matchLabels":{"app":"web"}},"template":{
            "metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"name":"web","image":"example.invalid/web"}]}}}}
            """);
        await Scale(server, 3);
        // The controllers write the status of objects after the Pods exist.
        string[] objects = [];
        await Wait.Until("the controllers rest", async () =>
        {
            var earlier = objects;
            await Task.Delay(TimeSpan.FromSeconds(3));
            objects = await Objects(server);
            return earlier.SequenceEqual(objects);
        });
        await Create(server, $"{Core}/events", """
            {"metadata":{"name":"before"},"involvedObject":{"kind":"ConfigMap","name":"large","namespace":"default"}}
            """);
        return objects;
    }

    private static async Task Create(KubernetesServer server, string path, string json)
    {
        var (status, body) = await server.Send(HttpMethod.Post, path, json);
        Assert.True(status == HttpStatusCode.Created, body.GetRawText());
    }

    private static async Task Scale(KubernetesServer server, int replicas)
    {
        var (status, body) = await server.Send(
            HttpMethod.Put, $"{Apps}/deployments/web/scale",
            $$$"""{"metadata":{"name":"web","namespace":"default"},"spec":{"replicas":{{{replicas}}}}}""");
        Assert.True(status == HttpStatusCode.OK, body.GetRawText());
        await Wait.Until(
            $"there are {replicas} Pods", async () => (await Items(server, $"{Core}/pods")).Length == replicas);
    }

    private static async Task<string[]> Objects(KubernetesServer server) =>
        [.. (await Task.WhenAll(Collections.Select(path => Items(server, path)))).SelectMany(items => items)
            .Select(item => item.GetRawText())];

    private static async Task<JsonElement[]> Items(KubernetesServer server, string path) =>
        [.. (await server.Send(HttpMethod.Get, path)).Body.GetProperty("items").EnumerateArray()];
}
