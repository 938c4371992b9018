using System.Text;
using System.Text.Json;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.InProcess.Host.Http;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

public sealed class ClientVerbSpecs : HttpFixture
{
    private string Nodes => Client.BaseAddress!.ToString();

    [Fact]
    public async Task Get_prints_the_value_and_nothing_else()
    {
        Assert.Equal(new CliRun(0, "ana set to 4\n", ""), await CliRun.Run("set", "ana", "4", "--nodes", Nodes));
        Assert.Equal(new CliRun(0, "4\n", ""), await CliRun.Run("get", "ana", "--nodes", Nodes));
    }

    [Theory]
    [InlineData("with blank/and slash", "x")]
    [InlineData("..", "x")]
    [InlineData("50%", "100%")]
    [InlineData("ключ?a=b&c#d", "значение")]
    [InlineData("k", "")]
    [InlineData("@home", "@file")]
    [InlineData("n", "-5")]
    [InlineData("[k]", "a=b:c")]
    public async Task Keys_and_values_arrive_unchanged(string key, string value)
    {
        await CliRun.Run("set", key, value, "--nodes", Nodes);

        Assert.Equal(value + "\n", (await CliRun.Run("get", key, "--nodes", Nodes)).Output);
    }

    [Fact]
    public async Task A_value_may_look_like_an_option()
    {
        await CliRun.Run("set", "--nodes", Nodes, "n", "--", "--json");

        Assert.Equal("--json\n", (await CliRun.Run("get", "n", "--nodes", Nodes)).Output);
    }

    [Fact]
    public async Task A_missing_key_is_exit_code_1_with_the_reason_on_standard_error()
    {
        Assert.Equal(
            new CliRun(
                1, "", "raft: There is no key 'nobody'.\n"), await CliRun.Run("get", "nobody", "--nodes", Nodes));
        Assert.Equal(
            new CliRun(
                1, "", "raft: There is no key 'nobody'.\n"), await CliRun.Run("delete", "nobody", "--nodes", Nodes));
    }

    [Fact]
    public async Task A_timeout_over_the_limit_of_a_node_is_no_error()
    {
        Assert.Equal(0, (await CliRun.Run("set", "ana", "4", "--nodes", Nodes, "--timeout", "90s")).Code);
    }

    [Fact]
    public async Task Delete_removes_a_key()
    {
        await CliRun.Run("set", "d", "8", "--nodes", Nodes);

        Assert.Equal(new CliRun(0, "d deleted\n", ""), await CliRun.Run("delete", "d", "--nodes", Nodes));
        Assert.Equal(1, (await CliRun.Run("get", "d", "--nodes", Nodes)).Code);
    }

    [Fact]
    public async Task Show_prints_one_line_for_each_item_with_any_value()
    {
        await CliRun.Run("set", "a/1", "one\ntwo", "--nodes", Nodes);
        await CliRun.Run("set", "b", "2", "--nodes", Nodes);
        await Send(HttpMethod.Put, "/v1/kv/a%2F2", [0xFF, 0xFE]);

        Assert.Equal(
            "a/1\tone\\u000atwo\t1\na/2\t(2 bytes)\t3\n", (await CliRun.Run("show", "a/", "--nodes", Nodes)).Output);
        Assert.Equal(3, (await CliRun.Run("show", "--nodes", Nodes)).Output.Split('\n').Length - 1);
    }

    [Fact]
    public async Task Show_reads_all_pages()
    {
        for (var n = 0; n < KeyValueLimits.MaxPageItems + 5; n++)
            await Store.Client.Put($"key-{n:D5}", Encoding.UTF8.GetBytes("x"), null, null, TimeSpan.FromSeconds(1));

        var shown = await CliRun.Run("show", "--nodes", Nodes, "--json");

        var items = JsonElement.Parse(shown.Output).GetProperty("items");
        Assert.Equal(KeyValueLimits.MaxPageItems + 5, items.GetArrayLength());
    }

    [Fact]
    public async Task With_JSON_a_verb_prints_the_answer_of_the_API()
    {
        Assert.Equal("""{"key":"k","index":1,"term":7}""" + "\n",
            (await CliRun.Run("set", "k", "v", "--json", "--nodes", Nodes)).Output);
        Assert.Equal(
            """{"key":"k","value":"v","index":1,"term":7}""" + "\n",
            (await CliRun.Run("get", "k", "--json", "--nodes", Nodes)).Output);
        Assert.Equal(
            """{"key":"k","index":2,"term":7,"deleted":true}""" + "\n",
            (await CliRun.Run("delete", "k", "--json", "--nodes", Nodes)).Output);
    }

    [Fact]
    public async Task With_JSON_an_error_is_JSON_too()
    {
        var missing = await CliRun.Run("get", "k", "--json", "--nodes", Nodes);

        Assert.Equal((1, ""), (missing.Code, missing.Output));
        Assert.Equal(404, JsonElement.Parse(missing.Error).GetProperty("status").GetInt32());
    }

    [Fact]
    public async Task A_conditional_set_after_another_write_is_exit_code_1()
    {
        await CliRun.Run("set", "k", "one", "--nodes", Nodes);

        Assert.Equal(1, (await CliRun.Run("set", "k", "no", "--if-index", "0", "--nodes", Nodes)).Code);
        Assert.Equal(0, (await CliRun.Run("set", "k", "two", "--if-index", "1", "--nodes", Nodes)).Code);
    }

    [Fact]
    public async Task A_write_that_was_not_committed_is_exit_code_3_and_an_unknown_outcome_is_4()
    {
        Store.Always = new CommandAnswer.NotCommitted("No leader was found.");
        var not = await Wait.For(
            "the last attempt gets its answer", () => CliRun.Run("set", "k", "v", "--nodes", Nodes, "--timeout", "4s"),
            one => !one.Error.Contains("respond", StringComparison.Ordinal));
        Store.Always = new CommandAnswer.Unknown("The leader went away.");
        var unknown = await CliRun.Run("set", "k", "v", "--nodes", Nodes);

        Assert.Equal(new CliRun(3, "", "raft: No leader was found.\n"), not);
        Assert.Equal(new CliRun(4, "", "raft: outcome unknown: The leader went away.\n"), unknown);
    }

    [Fact]
    public async Task A_write_of_unknown_outcome_is_not_sent_again()
    {
        Store.Always = new CommandAnswer.Unknown("The leader went away.");

        await CliRun.RunPatiently("set", "k", "v", "--nodes", Nodes);

        Assert.Single(Store.Timeouts);
    }

    [Fact]
    public async Task An_invalid_number_and_an_empty_list_of_nodes_are_errors()
    {
        Assert.StartsWith(
            "raft: Cannot parse argument 'x' for option '--if-index' as a whole number\n",
            (await CliRun.Run("set", "k", "v", "--if-index", "x")).Error, StringComparison.Ordinal);
        Assert.Equal(
            new CliRun(2, "", "raft: --nodes: names no node; it must have an address such as http://127.0.0.1:8001\n"),
            await CliRun.Run("get", "k", "--nodes", ""));
    }

    [Fact]
    public async Task A_request_that_the_API_refuses_is_exit_code_2()
    {
        var refused = await CliRun.Run("set", new string('k', 1025), "v", "--nodes", Nodes);

        Assert.Equal(new CliRun(2, "", "raft: The key has 1025 bytes; at most 1024 are allowed.\n"), refused);
    }

    [Fact]
    public async Task A_verb_skips_a_node_that_is_down()
    {
        var nodes = $"http://127.0.0.1:{FreePort.Next()},{Nodes}";

        Assert.Equal(0, (await CliRun.Run("set", "k", "v", "--nodes", nodes)).Code);
    }

    [Fact]
    public async Task Without_any_node_a_verb_ends_immediately_with_exit_code_3()
    {
        var nodes = $"127.0.0.1:{FreePort.Next()},127.0.0.1:{FreePort.Next()}";
        var one = $"127.0.0.1:{FreePort.Next()}";

        Assert.Equal(
            new CliRun(
                3, "", $"raft: no node is running at http://{one}\n"), await CliRun.Run("get", "k", "--nodes", one));
        var get = await CliRun.Run("get", "k", "--nodes", nodes);

        Assert.Equal(3, get.Code);
        Assert.StartsWith("raft: no node is running at http://127.0.0.1:", get.Error, StringComparison.Ordinal);
        Assert.Equal(3, (await CliRun.Run("status", "--nodes", nodes)).Code);
    }

    [Fact]
    public async Task Status_shows_each_node_and_its_exit_code_shows_whether_there_is_a_leader()
    {
        var down = $"127.0.0.1:{FreePort.Next()}";

        var led = await CliRun.Run("status", "--nodes", $"{Nodes},{down}");
        Status = Status! with { Leader = null };
        var lone = await CliRun.Run("status", "--nodes", Nodes);

        Assert.Equal(0, led.Code);
        Assert.StartsWith(
            $"node-2\t{Client.BaseAddress!.Authority}\tfollower\t4\tnode-1\t8\t7\t9\t{FakeStatus.Version}\n"
                + $"-\t{down}\tnot running\t-\t-\t-\t-\t-\t-\n", led.Output,
            StringComparison.Ordinal);
        Assert.Equal(1, lone.Code);
        Assert.Contains("\tnone\t", lone.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_shows_a_leader_that_no_request_reached_and_no_opinion_of_a_follower()
    {
        Status = Status! with { Peers = [Peer(1), Peer(3)] };
        var followers = await CliRun.Run("status", "--nodes", Nodes);
        Status = Status! with { Role = NodeRole.Leader, Leader = Status.Node };
        var leaders = await CliRun.Run("status", "--nodes", Nodes);

        Assert.EndsWith(
            "node-1\t127.0.0.1:9001 (peers)\tleader\t-\t-\t-\t-\t-\t-\n"
                + "node-3\t127.0.0.1:9003 (peers)\tvoter\t-\t-\t-\t-\t-\t-\n", followers.Output,
            StringComparison.Ordinal);
        Assert.Contains("node-1\t127.0.0.1:9001 (peers)\tvoter, no answer\t", leaders.Output, StringComparison.Ordinal);
    }

    private static PeerStatus Peer(int number) =>
        new(new NodeId($"node-{number}"), $"127.0.0.1:900{number}", "voter", null, null);

    [Fact]
    public async Task Status_waits_for_a_node_that_has_just_started()
    {
        await using var other = await FakeNode.Start("node-3");
        Operations.Delay = TimeSpan.FromSeconds(1);

        var result = await Wait.For(
            "the machine adds no second of its own", () => CliRun.Run("status", "--nodes", $"{Nodes},{other.Address}"),
            one => !one.Output.Contains(StatusProbe.NoAnswer, StringComparison.Ordinal));

        Assert.StartsWith(
            $"node-2\t{Client.BaseAddress!.Authority}\tfollower\t", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_shows_what_autopilot_does_or_waits_for()
    {
        Operations.Autopilot = "Nothing to do: 3 voters";
        Assert.Equal(
            "raft: autopilot: Nothing to do: 3 voters\n", (await CliRun.Run("status", "--nodes", Nodes)).Error);

        Operations.Autopilot = "2 of the 3 nodes are up";
        Status = Status! with { Leader = null, Peers = [] };

        Assert.EndsWith(
            "raft: No leader yet: 2 of the 3 nodes are up.\n", (await CliRun.Run("status", "--nodes", Nodes)).Error);
    }

    [Fact]
    public async Task A_request_with_HTTPS_to_a_node_without_it_shows_the_right_address()
    {
        var at = Client.BaseAddress!.Authority;

        var result = await CliRun.Run("get", "ana", "--nodes", $"https://{at}");

        Assert.Equal(new CliRun(3, "", $"raft: {at} uses HTTP: use http://{at}\n"), result);
    }

    [Fact]
    public async Task Status_in_JSON_has_the_answer_of_each_node()
    {
        var status = await CliRun.Run("status", "--json", "--nodes", Nodes);

        var node = JsonElement.Parse(status.Output).GetProperty("nodes")[0];
        Assert.Equal("node-1", node.GetProperty("status").GetProperty("leader").GetString());
    }
}
