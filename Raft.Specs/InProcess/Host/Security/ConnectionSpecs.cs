using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Raft.AspNetCore;
using Raft.Host.Http;
using Raft.Host.Server;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>Clients that open connections and keep them, to leave none for others.</summary>
public sealed class ConnectionSpecs
{
    private const string Live = "GET /health/live HTTP/1.1\r\nHost: a\r\n\r\n";
    private const string Read = "GET /v1/kv HTTP/1.1\r\nHost: a\r\n\r\n";

    // The server never gets the body, so the request continues until the server ends it.
    private const string Stalled =
        "PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\nExpect: 100-continue\r\n\r\n";

    [Fact]
    public async Task When_all_connections_are_in_use_an_idle_one_is_closed()
    {
        await using var server = await SecuredServer.Start(settings => settings with { MaxConnections = 3 });
        using var first = await Opened(server, Read);
        using var second = await Opened(server, Read);
        using var third = await Opened(server, Read);

        using var fourth = await Opened(server, Read);

        Assert.Equal("", await await Task.WhenAny(first.Rest(), second.Rest(), third.Rest()));
    }

    /// <summary>Without sockets, because a client has its answer before its connection counts as idle.</summary>
    [Fact]
    public async Task The_connection_that_is_idle_for_the_longest_time_makes_room()
    {
        var gate = new ConnectionGate(most: 3);
        var (first, second, third) = (Open(gate, "10.0.0.1"), Open(gate, "10.0.0.1"), Open(gate, "10.0.0.1"));
        foreach (var connection in new[] { second, third, first })
            Assert.True(await IsAnswered(connection));

        var fourth = Open(gate, "10.0.0.1");

        Assert.False(await IsAnswered(second));
        foreach (var connection in new[] { first, third, fourth })
            Assert.True(await IsAnswered(connection));
    }

    [Fact]
    public async Task The_liveness_check_is_answered_when_all_connections_are_busy()
    {
        await using var server = await SecuredServer.Start(settings => settings with { MaxConnections = 2 });
        using var first = await Busy(server);
        using var second = await Busy(server);

        using var probe = await Opened(server, Live);
        using var other = await server.Connect();
        await other.Say(Read);

        Assert.StartsWith("HTTP/1.1 503", await other.Rest(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_over_the_limit_is_503_with_the_reason_and_one_far_over_it_is_closed()
    {
        await using var server = await SecuredServer.Start(settings => settings with { MaxConnections = 2 });
        var connections = new List<RawConnection> { await Busy(server), await Busy(server) };
        for (var more = 0; more < 5; more++)
        {
            connections.Add(await server.Connect());
            await connections[^1].Say("GET /v1/kv HTTP/1.1\r\nHost: a\r\n");
        }

        // The server need not accept them in the order of the connects.
        var ends = connections.Skip(2).Select(connection => connection.Rest()).ToList();
        var closed = ends.IndexOf(await Task.WhenAny(ends));
        var kept = closed == 0 ? 1 : 0;
        await connections[2 + kept].Say("\r\n");
        var refused = await ends[kept];

        Assert.Equal("", await ends[closed]);
        Assert.StartsWith("HTTP/1.1 503", refused, StringComparison.Ordinal);
        Assert.Contains("Too many connections are open.", refused, StringComparison.Ordinal);
        Assert.Contains("Connection: close", refused, StringComparison.Ordinal);
        connections.ForEach(connection => connection.Dispose());
    }

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1", "10.0.0.2")]
    [InlineData("10.0.0.1", "::ffff:10.0.0.1", "10.0.0.2")]
    [InlineData("2001:db8:0:1::1", "2001:db8:0:1:ffff::2", "2001:db8:0:2::1")]
    public async Task One_client_can_use_only_its_share_of_the_connections(
        string address, string same, string other)
    {
        var gate = new ConnectionGate(most: 4, mostOfOne: 2);

        Assert.Equal(200, await Status(gate, address));
        Assert.Equal(200, await Status(gate, same));
        Assert.Equal(503, await Status(gate, address));
        Assert.Equal(503, await Status(gate, same));
        Assert.Equal(200, await Status(gate, other));
    }

    /// <summary>A proxy has one address for all its clients.</summary>
    [Fact]
    public async Task One_client_can_use_half_of_the_connections_if_they_are_free()
    {
        var gate = new ConnectionGate(most: 8, mostOfOne: 2);

        for (var connection = 0; connection < 4; connection++)
            Assert.Equal(200, await Status(gate, "10.0.0.1"));
        Assert.Equal(503, await Status(gate, "10.0.0.1"));
    }

    /// <summary>
    /// The status of a request on a new connection. The connection then stays open with an unfinished request.
    /// </summary>
    private static async Task<int> Status(ConnectionGate gate, string address)
    {
        var context = new DefaultHttpContext();
        context.Features.Set<IConnectionItemsFeature>(Open(gate, address));
        await ConnectionGate.Check(context, _ => Task.CompletedTask, Problems.TooManyConnections);
        return context.Response.StatusCode;
    }

    /// <summary>Whether a request reaches its handler. The connection is idle again after it.</summary>
    private static async Task<bool> IsAnswered(DefaultConnectionContext connection)
    {
        var (context, isAnswered) = (new DefaultHttpContext(), false);
        context.Features.Set<IConnectionItemsFeature>(connection);
        context.Features.Set<IHttpResponseFeature>(new CompletedResponse());
        await ConnectionGate.Check(context, _ =>
        {
            isAnswered = true;
            return Task.CompletedTask;
        }, Problems.TooManyConnections);
        return isAnswered;
    }

    private static DefaultConnectionContext Open(ConnectionGate gate, string address)
    {
        var connection = new DefaultConnectionContext { RemoteEndPoint = new IPEndPoint(IPAddress.Parse(address), 1) };
        _ = gate.Count(_ => new TaskCompletionSource().Task)(connection);
        return connection;
    }

    private static async Task<RawConnection> Opened(SecuredServer server, string request)
    {
        var connection = await server.Connect();
        await connection.Say(request);
        Assert.StartsWith("HTTP/1.1 200", await connection.First(), StringComparison.Ordinal);
        return connection;
    }

    private static async Task<RawConnection> Busy(SecuredServer server)
    {
        var connection = await Opened(server, Live);
        await connection.Say(Stalled);
        // The server waits for the body now, so the connection is not idle.
        Assert.StartsWith("HTTP/1.1 100", await connection.First(), StringComparison.Ordinal);
        return connection;
    }

    private sealed class CompletedResponse : HttpResponseFeature
    {
        public override void OnCompleted(Func<object, Task> callback, object state) => callback(state);
    }
}
