using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Client;
using Raft.Actors.Store;
using Raft.AspNetCore;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>Reads without values: the number of keys with a prefix, and the details of one key.</summary>
internal sealed class KeyDetailsApi(StoreService service, RequestReader requests)
{
    /// <summary>The parameters that select these reads.</summary>
    public const string CountParameter = "count", DetailsParameter = "details";

    /// <summary><c>GET /v1/kv?count</c>.</summary>
    public async Task Count(HttpContext context)
    {
        if (await Options(context, CountParameter, "prefix") is not var (timeout, freshness))
            return;
        var keys = KeyRange.Prefix(RequestReader.Target(context)["prefix"] ?? "");
        var read = await service.Read(
            Callers.Of(context), new RangeRead(keys) { CountOnly = true }, freshness, timeout);
        await JsonParts.Send(context, to =>
        {
            to.Json.WriteStartObject();
            to.Json.WriteNumber("count", read.Result.Count);
            to.Json.WriteEndObject();
            return default;
        });
    }

    /// <summary><c>GET /v1/kv/{key}?details</c>.</summary>
    public async Task Details(HttpContext context, string key)
    {
        if (await Options(context, DetailsParameter) is not var (timeout, freshness))
            return;
        var caller = Callers.Of(context);
        var read = await service.Read(caller, new RangeRead(KeyRange.Of(key)) { KeysOnly = true }, freshness, timeout);
        if (read.Result.Items is not [var item])
        {
            await Problems.NoSuchKey(context, key);
            return;
        }

        var lease = item.Lease == 0 ? null : await service.ReadLease(caller, item.Lease, withKeys: false, timeout);
        await JsonParts.Send(context, async to =>
        {
            to.Json.WriteStartObject();
            await to.Key(Encoding.UTF8.GetBytes(key));
            to.Json.WriteNumber("index", item.Modified);
            to.Json.WriteNumber("created", item.Created);
            to.Json.WriteNumber("version", item.Version);
            // As etcdctl prints it. A number of JavaScript would lose its last digits.
            if (item.Lease != 0)
                to.Json.WriteString("lease", item.Lease.ToString("x16", CultureInfo.InvariantCulture));
            if (lease is not null)
            {
                to.Json.WriteNumber("ttlMs", (long)lease.TimeToLive.TotalMilliseconds);
                to.Json.WriteNumber("ttlLeftMs", (long)lease.Left.TotalMilliseconds);
            }

            to.Json.WriteEndObject();
        });
    }

    /// <summary>The time limit and the consistency. If one is not valid, the client has a response.</summary>
    private async Task<(TimeSpan Timeout, Freshness Freshness)?> Options(HttpContext context, params string[] others) =>
        await requests.Timeout(context, ["forward", "consistency", "maxStaleness", .. others]) is { } timeout
        && await RequestReader.Freshness(context) is { } freshness
            ? (timeout, freshness)
            : null;
}
