using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>The nodes of a RaftMachine notice different states, also if all replies are equal.</summary>
public sealed class StateComparisonSpecs
{
    private int _hashed;

    [Theory]
    [InlineData(0.2)]
    [InlineData(3)]
    [InlineData(15)]
    public void A_difference_is_reported_by_all_nodes_whatever_the_pause_between_commands(double seconds)
    {
        using var cluster = Start(node => node.Name == "node-2" ? "odd" : "even");

        for (var until = cluster.Now + TimeSpan.FromSeconds(15); cluster.Now < until; cluster.Pass(seconds))
            cluster.Send(new Note());

        Assert.All(cluster.Nodes, node => Assert.Equal([new NodeId("node-2")], node.Group().Link.Divergence!.Nodes));
    }

    [Fact]
    public void Equal_states_raise_no_alarm_whether_commands_or_a_snapshot_led_to_them()
    {
        using var cluster = Start(_ => "even");
        foreach (var node in cluster.Nodes)
        {
            cluster.Send(new Note());
            cluster.Snapshot(node);
            cluster.Restart(node);
            cluster.Pass(12);
        }

        Assert.DoesNotContain(cluster.Log, line => line.Contains("diverged"));
    }

    [Theory]
    [InlineData(typeof(RaftMap<string, (Weight, RaftSet<string>)>), false)]
    [InlineData(typeof(RaftList<(int, ImmutableSortedSet<int>)>), false)]
    [InlineData(typeof(RaftList<Tags>), true)]
    public void A_state_is_not_compared_if_its_order_can_differ_between_processes(Type state, bool canDiffer) =>
        Assert.Equal(canDiffer, StorableTypes.HasHashTable(state));

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_large_state_is_hashed_less_often_and_its_difference_is_still_found()
    {
        var isOdd = false;
        using var cluster = Start(node => isOdd && node.Name == "node-2" ? "odd" : "even", bytes: 20 << 20);
        Work(10);
        (_hashed, isOdd) = (0, true);

        Work(128);

        Assert.InRange(_hashed, 3, 3 * 2);      // once in 64 s on each node
        Assert.All(cluster.Nodes, node => Assert.NotNull(node.Group().Link.Divergence));

        void Work(int seconds)
        {
            for (var second = 0; second < seconds; second++, cluster.Pass(1))
                cluster.Send(new Note());
        }
    }

    [Fact]
    public void An_idle_state_is_not_hashed_again_and_without_comparison_never()
    {
        using var idle = Start(_ => "even");
        idle.Send(new Note());
        idle.Pass(10);
        _hashed = 0;
        using var off = Start(_ => "even", "raft.compare-interval = 0s");
        off.Send(new Note());

        idle.Pass(20);
        off.Pass(20);

        Assert.Equal(0, _hashed);
    }

    [Fact]
    public void Equal_replies_do_not_clear_a_node_that_its_state_has_stopped()
    {
        using var cluster = Start(node => node.Name == "node-2" ? "odd" : "even");
        var odd = cluster.Nodes.Single(node => node.Name == "node-2");
        cluster.Send(new Note());
        cluster.Pass(15);

        cluster.Restart(odd);
        for (var step = 0; step < 20; step++)
        {
            cluster.Send(new Note());
            cluster.Pass(0.5);
            Assert.True(odd.Group().Link.Divergence!.StopsServing);
        }
    }

    [Fact]
    public void A_node_that_cannot_repeat_a_command_names_nondeterminism()
    {
        var leader = "";
        using var cluster = Start(node => node.Name == leader ? "even" : throw new CommandFailedException("unknown"));
        leader = cluster.WaitForLeader().Name;
        var follower = cluster.Follower();

        cluster.Send(new Note());

        Assert.Contains(
            "nondeterministic", Assert.ThrowsAny<Exception>(() => cluster.Wait(follower.Group().Stopped)).Message);
    }

    private RaftTestCluster Start(Func<TestNode, string> text, string hocon = "", int bytes = 0)
    {
        var json = new JsonSerializerOptions { Converters = { new Ballast(() => Interlocked.Increment(ref _hashed)) } };
        return new(node => node.Start("notes", () => new Notes(() => text(node), bytes, json)), hocon: hocon);
    }

    [RaftType("note")] private sealed record Note : IRaftCommand;

    private sealed record Weight(int Bytes);

    private sealed record Tags(ImmutableHashSet<string> All);

    private sealed class Notes : RaftMachine<(string Text, Weight Weight)>
    {
        public Notes(Func<string> text, int bytes, JsonSerializerOptions json) : base(("", new(bytes)), json) =>
            Command((Note _) => { State = State with { Text = text() }; });
    }

    /// <summary>Makes a state large, and tells when it is written.</summary>
    private sealed class Ballast(Action written) : JsonConverter<Weight>
    {
        public override Weight Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetString()!.Length);

        public override void Write(Utf8JsonWriter writer, Weight value, JsonSerializerOptions options)
        {
            written();
            writer.WriteStringValue(new string('x', value.Bytes));
        }
    }
}
