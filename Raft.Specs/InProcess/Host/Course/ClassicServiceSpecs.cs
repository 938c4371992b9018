using System.Net;
using System.Net.Sockets;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Host.Course;
using Raft.Host.Course.Classic;
using Raft.Specs.InProcess.Host.Store;

namespace Raft.Specs.InProcess.Host.Course;

/// <summary>The exact bytes of the course's text protocol, with a key-value store.</summary>
public sealed class ClassicServiceSpecs : ServiceFixture
{
    private bool _leads = true;

    [Fact]
    public async Task A_client_needs_no_token_and_its_writes_are_in_the_audit_log()
    {
        await Ask("set ana 4");
        Node.Store.Always = new CommandAnswer.Busy("too many");
        Assert.Equal(">> DELETE response:\nNot done: too many", await Ask("delete ana"));

        Assert.Equal(
            [("classic", "127.0.0.1", "put ana", "done"), ("classic", "127.0.0.1", "delete ana", "notCommitted")],
            (await Audit()).Select(line => (line.Method, line.From, line.Change, line.Outcome)));
    }

    [Fact]
    public async Task Each_request_gets_the_answer_that_the_course_describes()
    {
        Assert.Equal(">> SET response:\nana set to 4", await Ask("set ana 4"));
        Assert.Equal(">> GET response:\n4", await Ask("get ana"));
        Assert.Equal(">> GET response:\n4", await Ask("client@get ana"));
        Assert.Equal(">> SET response:\ngreeting set to hello world", await Ask("set greeting hello world"));
        Assert.Equal(">> SHOW response:\n'ana': '4'\n'greeting': 'hello world'", await Ask("show"));
        Assert.Equal(">> DELETE response:\nana has been deleted", await Ask("delete ana"));
        Assert.Equal(">> GET response:\nEntry not found", await Ask("get ana"));
        Assert.Equal("Invalid command.", await Ask("get"));
    }

    [Fact]
    public async Task A_follower_answers_only_with_the_last_leader()
    {
        _leads = false;

        Assert.Equal("Sorry, I am not the leader. Last leader I heard from is: s1", await Ask("set ana 4"));
        Assert.Empty(Node.Store.Timeouts);
    }

    [Theory]
    [InlineData("POST / HTTP/1.1")]
    [InlineData("set ana \u001b[2J")]
    [InlineData("\u0016\u0003\u0001")]
    public async Task A_request_of_a_browser_is_not_answered(string request) => Assert.Null(await Ask(request));

    [Fact]
    public async Task An_answer_that_is_too_long_for_the_client_is_replaced_by_a_message()
    {
        await Node.Set("ana", new string('x', 2000));

        Assert.StartsWith("The response has ", await Ask("get ana"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_send_is_a_request_unless_the_client_ends_its_lines()
    {
        var requests = new ClassicRequests();
        Assert.Equal(["get a"], Take(requests, "get a"));
        Assert.Equal(["get b", "get c"], Take(requests, "get b\r\nget c\nset a 4"));
        Assert.Equal(["set a 41"], Take(requests, "1\n"));
        Assert.Equal([], Take(requests, "get d"));
        Assert.Equal(["get d"], requests.Take(0));

        Assert.Equal([], Take(requests, new string('x', ClassicRequests.MaxBytes)));
        Assert.True(requests.Room.IsEmpty);
    }

    [Fact]
    public async Task Connections_and_the_time_without_a_request_are_bounded()
    {
        await using var full = Listen(mostConnections: 1, TimeSpan.FromHours(1));
        using var first = await Connect(full);
        first.Send("get a"u8);
        Assert.NotEqual(0, await first.ReceiveAsync(new byte[100]));
        using var second = await Connect(full);
        Assert.Equal(0, await second.ReceiveAsync(new byte[100]));

        await using var impatient = Listen(mostConnections: 1, TimeSpan.FromMilliseconds(1));
        using var silent = await Connect(impatient);
        Assert.Equal(0, await silent.ReceiveAsync(new byte[100]));
    }

    private ClassicServer Listen(int mostConnections, TimeSpan idleTimeout) => ClassicServer.Start(
        new ClassicSettings(true, IPAddress.Loopback, 0, mostConnections, idleTimeout), Service());

    private static async Task<Socket> Connect(ClassicServer server)
    {
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(server.EndPoint);
        return client;
    }

    private static IReadOnlyList<string> Take(ClassicRequests requests, string text) =>
        requests.Take(Encoding.UTF8.GetBytes(text, requests.Room.Span));

    private Task<string?> Ask(string request) =>
        Service().Answer(IPAddress.Loopback, request, CancellationToken.None);

    private ClassicService Service() =>
        new(new CourseStore(Node.Service, "classic", TimeSpan.FromSeconds(5)), () => _leads, () => new NodeId("s1"));
}
