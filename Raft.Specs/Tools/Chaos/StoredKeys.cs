using System.Text.Json;
using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos;

/// <summary>Reads back what a <see cref="Writer"/> has written to the store.</summary>
internal static class StoredKeys
{
    /// <summary>All items with a prefix, by their keys.</summary>
    /// <param name="get">Gets a path from one node.</param>
    /// <param name="prefix">The prefix.</param>
    /// <param name="isLocal">Whether the node answers from its own state, without asking the leader.</param>
    public static async Task<Dictionary<string, ListItemBody>> Read(
        Func<string, Task<ListBody>> get, string prefix, bool isLocal = false)
    {
        var items = new Dictionary<string, ListItemBody>();
        for (var after = ""; after is not null;)
        {
            var page = await get($"/v1/kv?prefix={prefix}&after={after}{(isLocal ? "&consistency=stale" : "")}");
            foreach (var item in page.Items)
                items[item.Key] = item;
            after = page.More == true ? page.Items[^1].Key : null;
        }

        return items;
    }

    /// <summary>The same from a process. It asks again while the node is unavailable.</summary>
    public static Task<Dictionary<string, ListItemBody>> Items(
        this ProcessCluster cluster, int node, string prefix = "", bool isLocal = false,
        params (string Name, string Value)[] headers) => Read(
        async path =>
        {
            (int Status, JsonElement Body) page = default;
            await cluster.Until($"node-{node} lists its keys", async () =>
                (page = await cluster.Send(node, HttpMethod.Get, path, "", headers)).Status != 503);
            Assert.True(page.Status == 200, $"node-{node}, {path}: {page}");
            return page.Body.Deserialize(ApiJson.Bodies.ListBody)!;
        },
        prefix, isLocal);
}
