using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Raft.Host.Course.Controller;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Course;

/// <summary>The exact bytes of the course's protocol between a node and a controller.</summary>
public sealed class ControllerServiceSpecs
{
    private const string LeaderInfo =
        """{"sender_name": "Node2", "request": "LEADER_INFO", "term": 3, "key": "LEADER", "value": "Node1"}""";

    private static readonly ControllerSettings Settings = new(
        true, IPAddress.Loopback, 5555, EntryKeyCase.Lower, 16 << 10);

    private readonly List<string> _console = [];

    [Theory]
    [InlineData("LEADER_INFO", "")]
    [InlineData("STORE", ""","key":"k1","value":"v1" """)]
    [InlineData("STORE", ""","key":"k1","value":null""")]
    [InlineData("RETRIEVE", ""","key":null,"value":null""")]
    public async Task A_follower_names_the_leader(string request, string rest)
    {
        var service = Service(new FakeNode("Node2"));

        Assert.Equal(LeaderInfo,
            await Ask(service, $$"""{"sender_name":"Controller","request":"{{request}}","term":null{{rest}}}"""));
    }

    [Fact]
    public async Task A_read_of_the_log_and_an_order_are_recorded()
    {
        var node = new FakeNode("Node1");
        foreach (var request in (string[])["LEADER_INFO", "RETRIEVE", "SHUTDOWN"])
            await Ask(Service(node), Request(request));

        Assert.Equal([("RETRIEVE", true), ("SHUTDOWN", false)], node.Recorded);
    }

    [Fact]
    public async Task A_node_without_a_leader_reports_that() => Assert.Equal(
        """{"sender_name": "Node2", "request": "LEADER_INFO", "term": 3, "key": "LEADER", "value": null}""",
        await Ask(Service(new FakeNode("Node2") { Leader = null }), Request("LEADER_INFO")));

    [Fact]
    public async Task The_leader_stores_without_an_answer_and_returns_committed_entries()
    {
        var node = new FakeNode("Node1") { Term = 1 };
        var service = Service(node);

        Assert.Null(await Ask(
            service, """{"sender_name":"Controller","request":"STORE","term":null,"key":"k1","value":"v1"}"""));
        node.Term = 3;
        Assert.Null(
            await Ask(service, """{"sender_name":"Controller","request":"STORE","term":null,"key":"k2","value":7}"""));

        Assert.Equal(
            """{"sender_name": "Node1", "request": "RETRIEVE", "term": 3, "key": "COMMITED_LOGS", "value": ["""
                + """{"term": 1, "key": "k1", "value": "v1"}, {"term": 3, "key": "k2", "value": 7}]}""",
            await Ask(service, Request("RETRIEVE")));
    }

    [Theory]
    [InlineData("7")]
    [InlineData("\"7\"")]
    [InlineData("7.5")]
    [InlineData("true")]
    [InlineData("null")]
    [InlineData("\"null\"")]
    [InlineData("\"\\\"quoted\\\"\"")]
    [InlineData("[1, {\"a\": \"b\"}]")]
    [InlineData("\"gr\\u00fcn\"")]
    public async Task A_value_keeps_its_type(string value)
    {
        var service = Service(new FakeNode("Node1"));
        await Ask(service, $$"""{"request":"STORE","key":"k","value":{{value}}}""");

        Assert.EndsWith(
            $$"""[{"term": 3, "key": "k", "value": {{value}}}]}""", await Ask(service, Request("RETRIEVE")),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Answers_go_to_the_port_that_the_settings_name()
    {
        using var receiver = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)receiver.Client.LocalEndPoint!).Port;
        await using var server = ControllerServer.Start(
            Settings with { Port = FreePort.Next(), AnswerTo = new DnsEndPoint("localhost", port) },
            Service(new FakeNode("Node2")));
        using var sender = new UdpClient();

        await sender.SendAsync(Encoding.UTF8.GetBytes(Request("LEADER_INFO")), server.EndPoint);

        using var patience = new CancellationTokenSource(ProcessCluster.MaxWait);
        Assert.Equal(LeaderInfo, Encoding.UTF8.GetString((await receiver.ReceiveAsync(patience.Token)).Buffer));
    }

    [Theory]
    [InlineData("lower", """{"term": 3, "key": "k", "value": "v"}""")]
    [InlineData("capitalised", """{"Term": 3, "Key": "k", "Value": "v"}""")]
    [InlineData("upper", """{"TERM": 3, "KEY": "k", "VALUE": "v"}""")]
    public async Task Entries_have_the_format_of_the_course(string keyCase, string entry)
    {
        var service = Service(
            new FakeNode("Node1"), Settings with { KeyCase = Enum.Parse<EntryKeyCase>(keyCase, ignoreCase: true) });
        await Ask(service, """{"request":"STORE","key":"k","value":"v"}""");

        var answer = await Ask(service, Request("RETRIEVE"));

        Assert.Equal(
            $$"""
            {"sender_name": "Node1", "request": "RETRIEVE", "term": 3, "key": "COMMITED_LOGS", "value": [{{entry}}]}
            """,
            answer);
    }

    [Fact]
    public async Task A_leader_that_cannot_confirm_its_leadership_answers_with_LEADER_INFO() => Assert.StartsWith(
        """{"sender_name": "Node1", "request": "LEADER_INFO",""",
        await Ask(Service(new FakeNode("Node1") { CannotSay = true }), Request("RETRIEVE")),
        StringComparison.Ordinal);

    [Fact]
    public async Task An_answer_that_is_too_large_has_the_latest_entries_that_fit_and_a_note()
    {
        var node = new FakeNode("Node1");
        var service = Service(node);
        var value = new string('x', 1000);
        for (var i = 0; i < 100; i++)
            await node.Store(IPAddress.Loopback, $"k{i}", value);

        var answer = await Ask(service, Request("RETRIEVE"));

        Assert.InRange(Encoding.UTF8.GetByteCount(answer!), 64_000, ControllerMessage.MaxAnswerBytes);
        Assert.EndsWith("}], \"omitted\": true}", answer, StringComparison.Ordinal);
        using var parsed = JsonDocument.Parse(answer!);
        Assert.Equal(
            "k99", parsed.RootElement.GetProperty("value").EnumerateArray().Last().GetProperty("key").GetString());
    }

    [Fact]
    public async Task Commands_are_executed_without_an_answer()
    {
        var node = new FakeNode("Node1");
        var service = Service(node);

        foreach (var request in new[] { "CONVERT_FOLLOWER", "TIMEOUT", "RESTART", "SHUTDOWN", "RESTART" })
            Assert.Null(await Ask(service, Request(request)));

        Assert.Equal(["step down", "stand", "suspend", "resume"], node.Told);
    }

    [Fact]
    public async Task A_node_that_was_shut_down_sends_nothing_until_it_is_restarted()
    {
        var node = new FakeNode("Node1");
        var service = Service(node);
        await Ask(service, Request("SHUTDOWN"));

        foreach (var request in new[] { "LEADER_INFO", "RETRIEVE", "TIMEOUT", "SHUTDOWN" })
            Assert.Null(await Ask(service, Request(request)));
        await Ask(service, Request("RESTART"));

        Assert.NotNull(await Ask(service, Request("LEADER_INFO")));
        Assert.Equal(["suspend", "resume"], node.Told);
    }

    [Theory]
    [InlineData("APPEND_RPC")]
    [InlineData("APPEND_REPLY")]
    [InlineData("VOTE_REQUEST")]
    [InlineData("VOTE_ACK")]
    public async Task Peer_messages_by_datagram_are_ignored_and_reported_once(string request)
    {
        var node = new FakeNode("Node1");
        var service = Service(node);

        Assert.Null(await Ask(service, Request(request)));
        Assert.Null(await Ask(service, Request(request)));

        Assert.Empty(node.Told);
        Assert.StartsWith(request, Assert.Single(_console), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("{\"request\":\"STORE\",\"value\":\"v\"}")]
    [InlineData("{\"request\":\"STORE\",\"key\":\"\",\"value\":\"v\"}")]
    [InlineData("{\"request\":\"STORE\",\"key\":\"k\",\"value\":\"\\ud800\"}")]
    [InlineData("{\"request\":\"leader_info\"}")]
    [InlineData("{\"request\":\"LEADER_INFO\"")]
    [InlineData("{\"request\":[[[[[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]]]]]}")]
    public async Task An_invalid_datagram_is_dropped(string datagram)
    {
        var node = new FakeNode("Node1");

        Assert.Null(await Ask(Service(node), datagram));

        Assert.Empty((await node.Committed(0))!.Value.Entries);
        Assert.Empty(node.Told);
    }

    [Fact]
    public async Task A_datagram_that_is_too_long_is_dropped_even_if_it_is_valid()
    {
        var request = Request("LEADER_INFO");
        var service = Service(new FakeNode("Node1"), Settings with { MaxRequestBytes = request.Length });

        Assert.NotNull(await Ask(service, request));
        Assert.Null(await Ask(service, request + " "));
    }

    [Fact]
    public void Datagrams_are_accepted_from_allowed_networks_and_up_to_a_rate()
    {
        using var service = Service(new FakeNode("Node1"), Settings with
        {
            Networks = [IPNetwork.Parse("172.16.0.0/12")],
            MaxRequestsPerSecond = 2,
        });

        Assert.True(service.Admits(IPAddress.Loopback));
        Assert.True(service.Admits(IPAddress.Parse("172.18.0.1")));
        Assert.False(service.Admits(IPAddress.Parse("10.0.0.1")));
        Assert.Equal([true, false], Enumerable.Range(0, 20).Select(_ => service.Admits(IPAddress.Loopback)).Distinct());
        Assert.True(service.Admits(IPAddress.Parse("172.18.0.1")));
    }

    [Fact]
    public async Task The_controller_works_after_fifty_thousand_invalid_datagrams()
    {
        var port = FreePort.Next();
        var node = new FakeNode("Node2");
        await using var server = ControllerServer.Start(Settings with { Port = port }, Service(node));
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        await socket.ConnectAsync(server.EndPoint);
        var random = new Random(5);
        var good = Encoding.UTF8.GetBytes(
            """{"sender_name":"Controller","request":"STORE","term":null,"key":"k1","value":"v1"}""");

        for (var i = 0; i < 50_000; i++)
        {
            var bytes = good.AsSpan(0, random.Next(1, good.Length)).ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            socket.Send(i % 100 == 0 ? new byte[60_000] : bytes);
        }

        Assert.Equal(LeaderInfo, await Answer(server.EndPoint));
        Assert.Empty(node.Told);
    }

    // The operating system may drop a datagram, so this sends it until an answer comes.
    private static async Task<string> Answer(IPEndPoint to)
    {
        var client = new ControllerClient(TimeSpan.FromSeconds(1));
        for (var tries = 0; tries < 20; tries++)
        {
            if (await client.Ask(
                to, ControllerRequest.LeaderInfo, null, null, CancellationToken.None) is { Answer: { } answer })
                return Encoding.UTF8.GetString(answer);
        }
        return "no response";
    }

    private ControllerService Service(FakeNode node, ControllerSettings? settings = null) =>
        new(node, settings ?? Settings, _console.Add);

    private static string Request(string request) =>
        $$"""{"sender_name":"Controller","request":"{{request}}","term":null,"key":null,"value":null}""";

    private static async Task<string?> Ask(ControllerService service, string datagram) =>
        await service.Take(IPAddress.Loopback, Encoding.UTF8.GetBytes(datagram)) is { } answer
            ? Encoding.UTF8.GetString(answer)
            : null;
}
