using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Host.Http;

/// <summary>
/// Commands of an operator to the API. The API sends one command to the node, computed from its current members.
/// </summary>
public sealed class MembersApiSpecs : HttpFixture
{
    private static readonly Member[] Three = [.. Enumerable.Range(1, 3).Select(Node)];

    public MembersApiSpecs() => Configure(ClusterConfiguration.Of(Three));

    [Fact]
    public async Task The_answer_has_the_address_and_role_of_each_member()
    {
        Configure(ClusterConfiguration.Create([.. Three, Node(4)], Names(1, 2), Names(1, 2, 3)));

        Assert.Equal(
            """
            {"members":[{"node":"node-1","address":"127.0.0.1:9001","role":"voter"},
            {"node":"node-2","address":"127.0.0.1:9002","role":"voter"},
            {"node":"node-3","address":"127.0.0.1:9003","role":"leaving"},
            {"node":"node-4","address":"127.0.0.1:9004","role":"learner"}]}
            """.ReplaceLineEndings(""),
            (await Get("/v1/members")).Text);
    }

    [Fact]
    public async Task A_node_that_cannot_catch_up_returns_its_known_members_only_on_request()
    {
        Operations.Behind = "no leader is known";

        Assert.Equal(503, (await Get("/v1/members")).Status);
        Assert.Equal(200, (await Get("/v1/members?consistency=stale")).Status);
    }

    [Theory]
    [InlineData("""{"node":"node-4","address":"127.0.0.1:9004","role":"voter"}""", "1 2 3 4", "1 2 3 4")]
    [InlineData("""{"node":"node-4","address":"127.0.0.1:9004"}""", "1 2 3 4", "1 2 3 4")]
    [InlineData("""{"node":"node-4","address":"127.0.0.1:9004","role":"learner"}""", "1 2 3 4", "1 2 3")]
    public async Task A_POST_adds_one_member(string body, string members, string voters)
    {
        var answer = await Post("/v1/members", body);

        Assert.Equal(200, answer.Status);
        Assert.Equal(12, answer.Json.GetProperty("index").GetInt32());
        Assert.Equal((members, voters), Ordered());
    }

    [Fact]
    public async Task A_change_is_applied_after_one_that_is_in_progress()
    {
        Configure(ClusterConfiguration.Create([.. Three, Node(4)], Names(1, 2, 3), target: Names(1, 2, 4)));

        await Post("/v1/members", """{"node":"node-5","address":"127.0.0.1:9005","role":"learner"}""");

        Assert.Equal(("1 2 4 5", "1 2 4"), Ordered());
    }

    [Fact]
    public async Task A_DELETE_removes_one_member()
    {
        var answer = await Send(HttpMethod.Delete, "/v1/members/node-2");

        Assert.Equal(200, answer.Status);
        Assert.Equal(("1 3", "1 3"), Ordered());
        Assert.Equal(404, (await Send(HttpMethod.Delete, "/v1/members/node-9")).Status);
    }

    [Theory]
    [InlineData("""{"members":[{0},{1}]}""")]
    [InlineData("""[{0},{1}]""")]
    public async Task A_PUT_replaces_all_members_in_one_change(string shape)
    {
        var body = shape
            .Replace("{0}", """{"node":"node-4","address":"127.0.0.1:9004","role":"voter"}""", StringComparison.Ordinal)
            .Replace("{1}", """{"node":"node-5","address":"127.0.0.1:9005","role":"learner"}""",
                StringComparison.Ordinal);

        Assert.Equal(200, (await Send(HttpMethod.Put, "/v1/members", Encoding.UTF8.GetBytes(body))).Status);
        Assert.Equal(("4 5", "4"), Ordered());
    }

    [Fact]
    public async Task After_another_membership_change_the_request_is_computed_again()
    {
        Operations.Answers.Enqueue(new CommandAnswer.Busy("another membership change is in progress"));

        Assert.Equal(200, (await Send(HttpMethod.Delete, "/v1/members/node-2")).Status);
        Assert.Equal(2, Operations.Orders.Count);
    }

    [Fact]
    public async Task A_change_applies_only_to_the_members_that_it_was_computed_from()
    {
        Status = Status! with { LastIndex = 40 };
        Operations.Answers.Enqueue(new CommandAnswer.MembersChanged(41));

        Assert.Equal(200, (await Send(HttpMethod.Delete, "/v1/members/node-2")).Status);
        Assert.Equal(2, Operations.Orders.Count);
        Assert.All(
            Operations.Orders.Cast<ChangeMembership>(),
            order => Assert.Equal(40, order.ExpectedConfigurationIndex));
    }

    [Fact]
    public async Task After_a_change_of_leader_a_membership_change_is_continued_or_found_complete()
    {
        Operations.Answers.Enqueue(new CommandAnswer.Unknown("the next leader continues the membership change"));
        Assert.Equal(200, (await Send(HttpMethod.Delete, "/v1/members/node-2")).Status);
        Assert.Equal(2, Operations.Orders.Count);

        const string known = """{"node":"node-3","address":"127.0.0.1:9003","role":"voter"}""";
        Assert.Equal(200, (await Post("/v1/members", known)).Status);
        Assert.Equal(3, Operations.Orders.Count);       // only the leader knows whether node-3 has its disk
    }

    [Theory]
    [InlineData("""{"node":"node 4","address":"127.0.0.1:9004"}""")]
    [InlineData("""{"node":"node-4","address":"here"}""")]
    [InlineData("""{"node":"node-4","address":"/tmp/x:1"}""")]
    [InlineData("""{"node":"node-4","address":"../x:1"}""")]
    [InlineData("""{"node":"node-4","address":"\u001b]0;pwn\u0007:1"}""")]
    [InlineData("""{"node":"node-4","address":"127.0.0.1:9004","role":"king"}""")]
    [InlineData("""{"node":"node-4","address":"127.0.0.1:9004","rule":"voter"}""")]
    [InlineData("""{"node":"node-4","address":"127.0.0.1:9004","priority":101}""")]
    [InlineData("""{"address":"127.0.0.1:9004"}""")]
    [InlineData("null")]
    [InlineData("")]
    [InlineData("{")]
    public async Task An_invalid_member_is_refused(string body)
    {
        var answer = await Post("/v1/members", body);

        Assert.Equal((400, "application/problem+json"), (answer.Status, answer.Type));
        Assert.Empty(Operations.Orders);
    }

    [Theory]
    [InlineData("""{"members":[]}""")]
    [InlineData("""{"members":[null]}""")]
    [InlineData("""{}""")]
    [InlineData("""[{"node":"a","address":"h:1","role":"learner"}]""")]
    [InlineData("""[{"node":"a","address":"h:1"},{"node":"a","address":"h:2"}]""")]
    [InlineData("""[{"node":"a","address":"h:1"},{"node":"b","address":"h:1"}]""")]
    public async Task An_invalid_list_request_is_refused(string body)
    {
        Assert.Equal(400, (await Send(HttpMethod.Put, "/v1/members", Encoding.UTF8.GetBytes(body))).Status);
        Assert.Empty(Operations.Orders);
    }

    [Fact]
    public async Task The_API_returns_the_answer_of_the_cluster()
    {
        foreach (var answer in new CommandAnswer[]
        {
            new CommandAnswer.Refused("node-1 votes now"), new CommandAnswer.Unknown("the leader went away"),
            new CommandAnswer.NotCommitted("no leader is known"),
        })
            Operations.Answers.Enqueue(answer);

        var refused = await Send(HttpMethod.Delete, "/v1/members/node-2");
        var unknown = await Send(HttpMethod.Delete, "/v1/members/node-2?timeout=20ms");
        var not = await Send(HttpMethod.Delete, "/v1/members/node-2");

        Assert.Equal((409, "node-1 votes now."), (refused.Status, refused.Json.GetProperty("detail").GetString()));
        Assert.Equal((503, "unknown"), (unknown.Status, unknown.Json.GetProperty("outcome").GetString()));
        Assert.Equal((503, "notCommitted"), (not.Status, not.Json.GetProperty("outcome").GetString()));
    }

    [Fact]
    public async Task Leadership_is_transferred_to_the_named_node_or_to_the_most_up_to_date_one()
    {
        var named = await Post("/v1/leader/transfer", """{"to":"node-3"}""");
        var any = await Send(HttpMethod.Post, "/v1/leader/transfer");

        Assert.Equal("""{"leader":"node-1","term":4}""", named.Text);
        Assert.Equal(200, any.Status);
        Assert.Equal([new TransferLeadership(new NodeId("node-3")), new TransferLeadership(null)], Operations.Orders);
        Assert.Equal(400, (await Post("/v1/leader/transfer", """{"too":"node-3"}""")).Status);
        Assert.Equal(400, (await Post("/v1/leader/transfer", """{"to":"no node"}""")).Status);
    }

    private static Member Node(int number) => new(new NodeId($"node-{number}"), $"127.0.0.1:900{number}");

    private static IEnumerable<NodeId> Names(params int[] numbers) => numbers.Select(number => Node(number).Node);

    private void Configure(ClusterConfiguration configuration) =>
        Status = Status! with { Configuration = configuration };

    private Task<Answer> Post(string path, string body) => Send(HttpMethod.Post, path, Encoding.UTF8.GetBytes(body));

    private (string Members, string Voters) Ordered()
    {
        var order = (ChangeMembership)Assert.Single(Operations.Orders);
        return (Numbers(order.Members.Select(member => member.Node)), Numbers(order.Voters));
    }

    private static string Numbers(IEnumerable<NodeId> nodes) =>
        string.Join(' ', nodes.Select(node => node.Value["node-".Length..]).Order(StringComparer.Ordinal));
}
