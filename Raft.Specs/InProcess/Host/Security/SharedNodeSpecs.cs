using System.Net;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Consensus;
using Raft.Host.Http;
using Raft.Host.Live;
using Raft.Host.Security;
using Raft.Host.Users;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>What one client of a node can do to the others.</summary>
public sealed class SharedNodeSpecs
{
    private const string Ana = "ana-0123456789abcdef", Bob = "bob-0123456789abcdef";

    [Fact]
    public async Task Two_users_do_not_share_the_numbers_of_a_session()
    {
        var users = Users();
        await using var server = await SecuredServer.Start(
            settings => settings with { Tokens = AccessTokens.None.With(Right.Admin, "admin-0123456789") },
            users.Administration);
        (string, string)[] place = [("X-Raft-Session", "17"), ("X-Raft-Sequence", "1")];

        await server.Send("PUT", "/v1/kv/ana/1", Ana, place);
        await server.Send("PUT", "/v1/kv/ana/1", Ana, place);
        await server.Send("PUT", "/v1/kv/bob/1", Bob, place);

        Assert.Equal(3, server.Store.Places.Count);
        Assert.Equal(server.Store.Places[0], server.Store.Places[1]);
        Assert.NotEqual(server.Store.Places[0], server.Store.Places[2]);
    }

    [Fact]
    public async Task The_events_end_when_the_token_loses_its_right()
    {
        var users = Users();
        users.Do(new UserCommand.Allow("ana", new(Right.Read, "")));
        using var monitor = new NodeMonitor(
            "node-1", new ConsensusSettings(), new KnownNodes(new Dictionary<string, string>()),
            WatchSettings.Default, null);
        var settings = LocalServer.Settings with { Tokens = AccessTokens.None.With(Right.Admin, "admin-0123456789") };
        await using var server = await new LocalServer(monitor).Listen(settings, users.Administration);
        using var http = new HttpClient { BaseAddress = server.Address };
        http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", $"Bearer {Ana}");
        using var events = await http.GetAsync("/v1/events", HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, events.StatusCode);

        users.Do(new UserCommand.Remove("ana"));

        await events.Content.ReadAsStringAsync().WaitAsync(SecuredServer.MaxWait);
        monitor.Close();
        await server.Stop(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task A_committed_quota_is_never_reported_as_not_committed()
    {
        var users = new LocalUsers();
        var operations = new FakeOperations(() => null) { Behind = "there is no leader" };
        await using var server = await new LocalServer { Operations = operations }.Listen(users: users.Administration);
        using var http = new HttpClient { BaseAddress = server.Address };

        using var answer = await http.PutAsync("/v1/quotas", new StringContent("""{"prefix":"a/","bytes":10}"""));

        Assert.Single(users.View.Quotas);
        Assert.DoesNotContain("notCommitted", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        await server.Stop(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task Stalled_uploads_of_one_address_leave_memory_for_the_writes_of_others()
    {
        const int most = 1 << 20;
        var bodies = new BodyReader(new(8 * most));
        var stalled = Enumerable.Range(0, 8).Select(
            _ => bodies.Read(Request("10.0.0.1", new Stalled(), most), most, "value")).ToList();

        Assert.Equal([7], await bodies.Read(Request("10.0.0.2", new MemoryStream([7]), 1), most, "value"));
        Assert.Contains(stalled, upload => !upload.IsCompleted);
    }

    private static LocalUsers Users()
    {
        var users = new LocalUsers();
        users.Add("ana", Ana, "write ana/");
        users.Add("bob", Bob, "write bob/");
        return users;
    }

    private static DefaultHttpContext Request(string from, Stream body, long length)
    {
        var context = new DefaultHttpContext();
        context.Connection.RemoteIpAddress = IPAddress.Parse(from);
        (context.Request.Body, context.Request.ContentLength) = (body, length);
        return context;
    }

    /// <summary>Sends 256 KiB and a byte, and then nothing.</summary>
    private sealed class Stalled() : MemoryStream(new byte[(256 << 10) + 1])
    {
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (await base.ReadAsync(buffer, cancellationToken) is > 0 and var count)
                return count;
            return await new TaskCompletionSource<int>().Task.WaitAsync(cancellationToken);
        }
    }
}
