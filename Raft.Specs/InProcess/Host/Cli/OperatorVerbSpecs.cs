using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.InProcess.Host.Http;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>The commands of operators, with a node that accepts all of them.</summary>
public sealed class OperatorVerbSpecs : HttpFixture
{
    private static readonly Member[] Two = [Node(1), Node(2)];

    public OperatorVerbSpecs() => Status = Status! with { Configuration = ClusterConfiguration.Of(Two) };

    // The verbs that compare or change all nodes name those that they do not ask.
    private const string Without = "raft: not asked: node-1; --nodes or $RAFT_NODES can name them\n";

    private string Nodes => Client.BaseAddress!.ToString();

    [Fact]
    public async Task Each_member_has_one_line()
    {
        const string lines = "node-1\t127.0.0.1:9001\tvoter\nnode-2\t127.0.0.1:9002\tvoter\n";

        Assert.Equal(new CliRun(0, lines, ""), await Run("members"));
        Assert.Equal((await Get("/v1/members")).Text + "\n", (await Run("members", "--json")).Output);
    }

    [Fact]
    public async Task A_node_is_added_promoted_and_removed()
    {
        Assert.Equal("node-4 added as voter\n", (await Run("add", "node-4", "127.0.0.1:9004")).Output);
        Assert.Equal("node-5 added as learner\n", (await Run("add", "node-5", "127.0.0.1:9005", "--learner")).Output);
        Assert.Equal("node-2 removed\n", (await Run("remove", "node-2")).Output);
        Status = Status! with
        {
            Configuration = ClusterConfiguration.Create([.. Two, Node(4)], [Node(1).Node, Node(2).Node]),
        };
        Assert.Equal("node-4 is a voter\n", (await Run("promote", "node-4")).Output);

        Assert.Equal([3, 2, 1, 3], Operations.Orders.Cast<ChangeMembership>().Select(order => order.Voters.Count));
    }

    [Fact]
    public async Task Only_a_member_can_be_promoted_or_removed()
    {
        Assert.Equal(new CliRun(1, "", "raft: node-9 is not a member.\n"), await Run("promote", "node-9"));
        Assert.Equal(new CliRun(1, "", "raft: node-9 is not a member.\n"), await Run("remove", "node-9"));
        Assert.Equal((await Run("remove", "node-9", "--json")).Error, (await Run("promote", "node-9", "--json")).Error);
    }

    [Fact]
    public async Task A_refusal_of_the_cluster_is_exit_code_1_with_the_reason()
    {
        Operations.Answers.Enqueue(new CommandAnswer.Refused("a cluster needs at least one voter"));

        Assert.Equal(new CliRun(1, "", "raft: A cluster needs at least one voter.\n"), await Run("remove", "node-2"));
    }

    [Fact]
    public async Task A_change_of_an_address_is_undone_with_the_old_address()
    {
        Status = Status! with { Role = NodeRole.Leader, Leader = Status.Node };
        // The node repeats the order until its time is over.
        for (var n = 0; n < 10_000; n++)
            Operations.Answers.Enqueue(new CommandAnswer.Unknown("no answer in time"));

        var moved = await Wait.For(
            "each step fits into the time",
            () => CliRun.Run("add", "node-1", "127.0.0.1:9009", "--nodes", Nodes, "--timeout", "2s"),
            one => one.Error.Contains("To undo", StringComparison.Ordinal));

        Assert.Equal(4, moved.Code);
        Assert.EndsWith("To undo the change: raft add node-1 127.0.0.1:9001\n", moved.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_addition_that_takes_long_says_how_much_of_the_state_has_arrived()
    {
        var learner = new PeerStatus(Node(4).Node, Node(4).Address, "learner", 0, 5) { SnapshotPercent = 37 };
        Status = Status! with { Role = NodeRole.Leader, Leader = Status.Node, Peers = [learner] };
        for (var n = 0; n < 10_000; n++)
            Operations.Answers.Enqueue(new CommandAnswer.Unknown("no answer in time"));

        var added = await Wait.For(
            "each step fits into the time",
            () => CliRun.Run("add", "node-4", learner.Address, "--nodes", Nodes, "--timeout", "1s"),
            one => one.Error.Contains("is a learner", StringComparison.Ordinal));

        Assert.Contains("has received 37 % of the state", added.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]     // the server's limit is a minute of real time
    public async Task An_addition_outlasts_the_time_limit_of_a_request()
    {
        var voter = new PeerStatus(Node(4).Node, Node(4).Address, "voter", 0, 5);
        Status = Status! with { Role = NodeRole.Leader, Leader = Status.Node, Peers = [voter] };
        var clock = System.Diagnostics.Stopwatch.StartNew();
        Operations.Answer = _ => Task.FromResult<CommandAnswer>(clock.Elapsed.TotalSeconds < 70
            ? new CommandAnswer.Unknown("no answer in time")
            : new CommandAnswer.Committed(12, 3, default));

        var added = await CliRun.Run("add", "node-4", voter.Address, "--nodes", Nodes, "--timeout", "5m");

        Assert.Equal(0, added.Code);
    }

    [Fact]
    public async Task Leadership_is_transferred()
    {
        Assert.Equal(new CliRun(0, "node-1 leads\n", ""), await Run("transfer", "node-1"));
        Assert.Equal(new CliRun(0, """{"leader":"node-1","term":4}""" + "\n", ""), await Run("transfer", "--json"));
    }

    [Fact]
    public async Task The_log_has_one_line_for_each_entry_with_any_value()
    {
        Operations.Page = new LogPage(1, 9, 2, [
            new LogEntry { Index = 1, Term = 1, Kind = EntryKind.NoOp },
            new LogEntry
            {
                Index = 2,
                Term = 1,
                Kind = EntryKind.Command,
                Session = 1,
                Sequence = 7,
                Payload = KeyValueCodec.Encode(new KeyValueCommand.Put("a\tb", "one\ntwo"u8.ToArray())),
            },
        ]);

        Assert.Equal(
            new CliRun(
                0,
                "1\t1\tnoop\n2\t1\tcommand\tput a\\u0009b = one\\u000atwo  (session 1, 7)\n",
                "raft: the log ends at 9: --from 3 shows more\n"),
            await Run("log"));
        Assert.Equal(2, (await Run("log", "--from", "0")).Code);
    }

    [Fact]
    public async Task A_number_of_entries_without_a_beginning_means_the_last_ones()
    {
        Operations.Page = new LogPage(1, 900, 900, []);

        await Run("log", "--count", "5");
        Assert.Equal((896, 5), Operations.Asked);

        await Run("log", "--from", "7", "--count", "5");
        Assert.Equal((7, 5), Operations.Asked);
    }

    [Fact]
    public async Task Nodes_with_the_same_state_have_the_same_hash()
    {
        var address = Client.BaseAddress!.Authority;

        Assert.Equal(new CliRun(0, $"node-2\t{address}\t7\t00000000000000ab\n", Without), await Run("hash"));

        Operations.HashValue = null;
        Assert.Equal(1, (await Run("hash", "--index", "3")).Code);
    }

    [Theory]
    [InlineData(1UL, 0)]
    [InlineData(2UL, 1)]
    [InlineData(null, 0)]                       // a node of 0.1.0
    public async Task The_states_are_compared_too(ulong? state, int code)
    {
        Operations.StateValue = 1;
        await using var other = await OtherNode(new FakeOperations(() => Status) { StateValue = state });

        var compared = await Hash(other);

        Assert.Equal(code, compared.Code);
        Assert.Contains("00000000000000ab\t0000000000000001\n", compared.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_prefers_any_other_node_to_one_that_differs()
    {
        var sound = Status! with { Role = NodeRole.Follower };
        var diverged = sound with { Term = 99, Divergence = new Divergence(7, [sound.Node], true, StopsServing: true) };
        var odd = new FakeOperations(() => diverged);
        await using var other = await OtherNode(odd);
        Status = sound;

        await CliRun.Run("transfer", "--nodes", $"{other.Address},{Nodes}");

        Assert.Equal((0, 1), (odd.Orders.Count, Operations.Orders.Count));
    }

    [Fact]
    public async Task Nodes_that_have_diverged_are_exit_code_1()
    {
        await using var other = await OtherNode(new FakeOperations(() => Status) { HashValue = 0xCD });

        var compared = await Hash(other);

        Assert.Equal(1, compared.Code);
        Assert.Contains("00000000000000ab\n", compared.Output, StringComparison.Ordinal);
        Assert.Contains("00000000000000cd\n", compared.Output, StringComparison.Ordinal);
        Assert.Contains("have diverged", compared.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_snapshot_verb_asks_every_node()
    {
        Assert.Equal(new CliRun(0, "node-2 has a snapshot up to 12\n", Without), await Run("snapshot"));
    }

    [Fact]
    public async Task An_option_of_get_selects_the_consistency()
    {
        await Run("get", "k", "--consistency", "stale", "--max-staleness", "2s");

        Assert.Equal([new(ReadConsistency.Stale, TimeSpan.FromSeconds(2))], Store.Reads);
        Assert.Equal(2, (await Run("get", "k", "--consistency", "perfect")).Code);
    }

    // On a busy machine a node can miss the short limit of a status.
    private Task<CliRun> Hash(LocalServer other) => Wait.For(
        "both nodes answer", () => CliRun.RunPatiently("hash", "--nodes", $"{Nodes},{other.Address}"),
        one => !one.Output.Contains(StatusProbe.NoAnswer, StringComparison.Ordinal));

    private Task<CliRun> Run(params string[] words) => CliRun.Run([.. words, "--nodes", Nodes, "--timeout", "30s"]);

    private static Member Node(int number) => new(new NodeId($"node-{number}"), $"127.0.0.1:900{number}");

    private static Task<LocalServer> OtherNode(FakeOperations operations) =>
        new LocalServer { Operations = operations }.Listen();
}
