using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed;

/// <summary>A user's text in an exception can neither begin a line of the log nor give orders to a terminal.</summary>
public sealed class ForgedLogSpecs
{
    private const string Forged = "x\nwarn: forged\u001b]0;renamed\u0007";

    [Theory]
    [InlineData("command")]
    [InlineData("query")]
    [InlineData("effect")]
    public void The_exception_of_a_handler_is_escaped(string where)
    {
        using var cluster = new RaftTestCluster(node => node.Start("doors", () => new Parser()), nodes: 1);
        var client = cluster.WaitForLeader().Group().Client.For<Parser>();

        cluster.Wait(where == "query" ? client.TryRead(new Look()) : client.TrySend(new Act(where == "effect")));
        cluster.AdvanceUntil(() => cluster.Log.Any(line => line.Contains(@"x\u000awarn: forged")));

        Assert.DoesNotContain(cluster.Log, line => line.Contains("\nwarn", StringComparison.Ordinal));
        Assert.DoesNotContain(cluster.Log, line => line.Contains('\u001b'));
    }

    [Fact]
    public void An_escaped_exception_keeps_its_types_and_the_lines_of_its_stack_trace()
    {
        var thrown = Record.Exception(() => Parse());

        var text = PlainText.Of(new AggregateException(new TimeoutException(), thrown));

        Assert.Contains(@"System.FormatException: x\u000awarn: forged\u001b", text, StringComparison.Ordinal);
        Assert.Contains("\n   at ", text, StringComparison.Ordinal);
        Assert.DoesNotContain("\nwarn", text, StringComparison.Ordinal);
    }

    private static int Parse() => throw new InvalidOperationException("outer", new FormatException(Forged));

    [RaftType("act")]
    private sealed record Act(bool Emits) : IRaftCommand;

    [RaftType("look")]
    private sealed record Look : IRaftQuery<int>;

    [RaftType("call")]
    private sealed record Call : IRaftEffect;

    private sealed class Parser : RaftMachine<int>
    {
        public Parser()
            : base(0)
        {
            Command((Act act) => Emit(act.Emits ? new Call() : throw new FormatException(Forged)));
            Query<Look, int>(_ => throw new FormatException(Forged));
            Effect((Call _, RaftEffectRun _) => Task.FromException(new FormatException(Forged)));
        }
    }
}
