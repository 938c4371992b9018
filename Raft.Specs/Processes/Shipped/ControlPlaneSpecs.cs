using System.Net;
using System.Text.Json;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Shipped;

/// <summary>A control plane of Kubernetes has its store in three processes of Raft.Host.</summary>
public sealed class ControlPlaneSpecs
{
    private const string Maps = "api/v1/namespaces/default/configmaps";
    private const int Count = 400, Page = 150;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    [ProgramFact("kube-apiserver", "kube-controller-manager", "kube-scheduler")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Kubernetes_misses_nothing_when_the_leader_of_its_store_is_killed()
    {
        await using var cluster = await ProcessCluster.Start(3);
        await using var server = await KubernetesServer.Start(
            TempFolder.Create("control-plane"), cluster.Nodes);
        await server.StartControllers();
        var before = VersionOf((await server.Send(HttpMethod.Get, Maps)).Body);

        await Parallel.ForAsync(0, Count, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, _) =>
        {
            if (number == Count / 2)
                await cluster[await cluster.Leader()].Kill();
            await Create(server, $"map-{number:000}");
        });

        string[] names = [.. Enumerable.Range(0, Count).Select(number => $"map-{number:000}")];
        Assert.Equal(names, await Pages(server));
        var events = (await server.Watch(Maps, before, seconds: 5)).Select(change => change.GetProperty("object"))
            .Where(item => NameOf(item).StartsWith("map-", StringComparison.Ordinal)).ToList();
        Assert.Equal(names, events.Select(NameOf).Order(StringComparer.Ordinal));
        Assert.Equal(events.Select(Revision).Order(), events.Select(Revision));
        var old = (await server.Send(HttpMethod.Get, $"{Maps}/map-000")).Body.GetRawText();
        Assert.Equal(HttpStatusCode.OK, await Update(server, old, "1"));
        Assert.Equal(HttpStatusCode.Conflict, await Update(server, old, "2"));
        await Deploy(server, cluster);
    }

    /// <summary>The request in progress when the leader dies may fail, and may have been carried out.</summary>
    private static async Task Create(KubernetesServer server, string name)
    {
        for (var attempt = 0; ; attempt++)
        {
            var (status, body) = await server.Send(
                HttpMethod.Post, Maps, $$$"""{"metadata":{"name":"{{{name}}}"},"data":{"text":"0"}}""");
            if (status == HttpStatusCode.Created || (status == HttpStatusCode.Conflict && attempt > 0))
                return;
            Assert.True(status >= HttpStatusCode.InternalServerError && attempt < 100, body.GetRawText());
            await Task.Delay(Pause);
        }
    }

    private static async Task<IReadOnlyList<string>> Pages(KubernetesServer server)
    {
        var names = new List<string>();
        for (string? next = ""; next is not null;)
        {
            var page = (await server.Send(HttpMethod.Get, $"{Maps}?limit={Page}&continue={next}")).Body;
            names.AddRange(page.GetProperty("items").EnumerateArray().Select(NameOf));
            next = page.GetProperty("metadata").TryGetProperty("continue", out var more) ? more.GetString() : null;
        }
        return [.. names.Where(name => name.StartsWith("map-", StringComparison.Ordinal))];
    }

    private static async Task<HttpStatusCode> Update(KubernetesServer server, string map, string text) =>
        (await server.Send(
            HttpMethod.Put, $"{Maps}/map-000",
            map.Replace("\"text\":\"0\"", $"\"text\":\"{text}\"", StringComparison.Ordinal))).Status;

    private static async Task Deploy(KubernetesServer server, ProcessCluster cluster)
    {
        var (status, body) = await server.Send(HttpMethod.Post, "apis/apps/v1/namespaces/default/deployments", """
            {"metadata":{"name":"web"},"spec":{"replicas":3,"selector":{"matchLabels":{"app":"web"}},"template":{
            "metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"name":"web","image":"example.invalid/web"}]}}}}
            """);
        Assert.True(status == HttpStatusCode.Created, body.GetRawText());
        await cluster.Until("three Pods wait for a machine", async () =>
            (await server.Send(HttpMethod.Get, "api/v1/namespaces/default/pods")).Body.GetRawText()
                .Split("\"reason\":\"Unschedulable\"").Length == 1 + 3);
    }

    private static string VersionOf(JsonElement item) =>
        item.GetProperty("metadata").GetProperty("resourceVersion").GetString()!;

    private static long Revision(JsonElement item) =>
        long.Parse(VersionOf(item), System.Globalization.CultureInfo.InvariantCulture);

    private static string NameOf(JsonElement item) => item.GetProperty("metadata").GetProperty("name").GetString()!;
}
