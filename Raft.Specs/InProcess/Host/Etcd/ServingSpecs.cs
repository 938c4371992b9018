using System.Net;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>What clients get from a node that has just started, has no leader, or was removed.</summary>
public sealed class ServingSpecs
{
    private const string Starting = "etcdserver: the node has not caught up since its start";
    private const string NoLeader = "etcdserver: no leader";
    private const string Removed = "etcdserver: the node was removed from the cluster";

    private static readonly Metadata NeedsLeader = new() { { "hasleader", "true" } };
    private static readonly RangeRequest Stale = new() { Key = Bytes("a"), Serializable = true };

    private static DateTime Deadline => DateTime.UtcNow.AddMinutes(1);

    [Fact]
    public async Task A_node_that_has_not_caught_up_shows_no_old_state_and_does_not_say_no_leader()
    {
        await using var node = await Start();
        LoseLeader(node);
        (node.Node.Users.View.IsComplete, node.Node.Operations.Behind) = (false, "No leader is known.");

        using var plain = await OpenWatch(node, null);
        using var withLeader = await OpenWatch(node, NeedsLeader);

        Assert.Equal((StatusCode.Unavailable, Starting), await Refusal(node.Keys.RangeAsync(Stale)));
        Assert.Equal((StatusCode.Unavailable, Starting), await End(plain.ResponseStream));
        Assert.Equal((StatusCode.Unavailable, Starting), await End(withLeader.ResponseStream));
    }

    [Fact]
    public async Task A_node_that_has_not_caught_up_does_not_say_that_clients_must_log_in()
    {
        await using var node = await Start();
        node.Node.Users.Add("ana", "a-token-of-ana-that-is-long-enough", "write a/");
        node.Node.Users.View.IsComplete = false;

        using var watch = await OpenWatch(node, null);

        Assert.Equal((StatusCode.Unavailable, Starting), await Refusal(node.Keys.RangeAsync(Stale)));
        Assert.Equal((StatusCode.Unavailable, Starting), await End(watch.ResponseStream));
    }

    [Fact]
    public async Task During_an_election_a_call_with_hasleader_is_refused_and_a_watch_begins()
    {
        await using var node = await Start();
        LoseLeader(node);

        using var watch = await OpenWatch(node, NeedsLeader);

        Assert.True((await Next(watch.ResponseStream)).Created);
        Assert.Equal((StatusCode.Unavailable, NoLeader), await Refusal(node.Keys.RangeAsync(Stale, NeedsLeader)));
        await node.Put("a", "1");
        Assert.Single((await Next(watch.ResponseStream)).Events);
    }

    [Fact]
    public async Task A_node_that_is_cut_off_ends_its_watches_and_the_streams_with_hasleader()
    {
        await using var node = await Start();
        using var plain = await OpenWatch(node, null);
        using var withLeader = await OpenWatch(node, NeedsLeader);
        using var renewals = node.Leases.LeaseKeepAlive(NeedsLeader, Deadline);
        await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = 1 });
        await Task.WhenAll(Next(plain.ResponseStream), Next(withLeader.ResponseStream), Next(renewals.ResponseStream));

        LoseLeader(node);
        node.Node.Operations.IsCutOff = true;

        using var later = node.Watches.Watch(NeedsLeader, Deadline);
        Assert.Equal((StatusCode.Unavailable, NoLeader), await End(later.ResponseStream));
        Assert.Equal((StatusCode.Unavailable, NoLeader), await End(withLeader.ResponseStream));
        Assert.Equal((StatusCode.Unavailable, NoLeader), await End(renewals.ResponseStream));
        Assert.Equal(StatusCode.Unavailable, (await End(plain.ResponseStream)).Item1);
    }

    [Fact]
    public async Task A_removed_node_ends_its_streams_and_waits_and_refuses_keys_in_both_APIs()
    {
        await using var node = await Start();
        using var http = new HttpClient { BaseAddress = node.Node.Address };
        await node.Locks.LockAsync(new LockRequest { Name = Bytes("a") });
        using var line = await node.Watch(new WatchCreateRequest { Key = Bytes("a/"), RangeEnd = Bytes("a0") });
        await Next(line.ResponseStream);
        using var waiting = node.Locks.LockAsync(new LockRequest { Name = Bytes("a") }, deadline: Deadline);
        await Next(line.ResponseStream);
        using var watch = await OpenWatch(node, null);
        await Next(watch.ResponseStream);

        node.Node.Operations.Reported = Actors.Protocol.Blockers.Removed;

        Assert.Equal((StatusCode.Unavailable, Removed), await End(watch.ResponseStream));
        Assert.Equal((StatusCode.Unavailable, Removed), await Refusal(waiting));
        Assert.Equal((StatusCode.Unavailable, Removed), await Refusal(node.Keys.RangeAsync(Stale)));
        using var next = await OpenWatch(node, null);
        Assert.Equal((StatusCode.Unavailable, Removed), await End(next.ResponseStream));
        LoseLeader(node);
        Assert.Equal((StatusCode.Unavailable, Removed), await Refusal(node.Keys.RangeAsync(Stale, NeedsLeader)));
        string[] paths = ["/v1/kv/a?consistency=stale", "/v1/watch?from=1", "/health?serializable=true"];
        foreach (var path in paths)
        {
            using var response = await http.GetAsync(new Uri(path, UriKind.Relative));
            Assert.Equal((path, HttpStatusCode.ServiceUnavailable), (path, response.StatusCode));
        }
    }

    private static void LoseLeader(EtcdNode node) => node.Node.Status = node.Node.Status! with { Leader = null };

    private static async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> OpenWatch(
        EtcdNode node, Metadata? headers)
    {
        var call = node.Watches.Watch(headers, Deadline);
        // The node may refuse the stream before its first request is written.
        await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Bytes("a") } })
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return call;
    }

    private static async Task<(StatusCode Code, string Text)> End<T>(IAsyncStreamReader<T> responses)
    {
        var ended = await Assert.ThrowsAsync<RpcException>(() => responses.MoveNext(CancellationToken.None));
        return (ended.StatusCode, ended.Status.Detail);
    }
}
