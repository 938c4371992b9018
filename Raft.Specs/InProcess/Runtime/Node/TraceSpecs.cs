using System.Diagnostics;
using Raft.Actors.Protocol;
using Raft.Actors.Tracing;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>One write has one trace on all nodes.</summary>
public sealed class TraceSpecs : NodeSpecs
{
    private const string Somebody = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    [Fact]
    public void A_write_is_one_trace_from_the_proposal_to_every_journal_and_every_machine()
    {
        using var traces = new TraceListener(RaftTracing.SourceName);
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Set("before", "1");

        cluster.Answer(cluster.But(leader).First().Submit(KeyValues.Set("ana", "4"), null, traces.TraceParent));
        cluster.Converge();

        var propose = Assert.Single(traces.Ended, Is("raft.propose", leader));
        Assert.Equal(traces.Root, propose.ParentSpanId);
        Assert.Equal(nameof(CommandAnswer.Committed), propose.GetTagItem("raft.outcome"));
        Assert.All(["raft.journal.write", "raft.apply"], name =>
            Assert.Equal(propose.SpanId, Assert.Single(traces.Ended, Is(name, leader)).ParentSpanId));
        foreach (var follower in cluster.But(leader))
        {
            var append = Assert.Single(traces.Ended, Is("raft.append", follower));
            var way = Assert.Single(traces.Ended, span => span.SpanId == append.ParentSpanId);
            Assert.Equal(("raft.replicate", propose.SpanId), (way.OperationName, way.ParentSpanId));
            Assert.Equal(follower.Id.Value, way.GetTagItem("raft.peer"));
            Assert.All(["raft.journal.write", "raft.apply"], name =>
                Assert.Equal(append.SpanId, Assert.Single(traces.Ended, Is(name, follower)).ParentSpanId));
        }
    }

    [Fact]
    public void Without_a_recording_no_events_are_sent_to_other_nodes()
    {
        using var cluster = Cluster(3);
        var sent = new List<PeerEnvelope>();
        cluster.World.Network.Describe = message =>
        {
            if (message is PeerEnvelope envelope)
                sent.Add(envelope);
            return PeerMessageText.Of(message);
        };
        var leader = cluster.ElectNode();

        cluster.Answer(cluster.But(leader).First().Submit(KeyValues.Set("ana", "4"), null, Somebody));
        cluster.Converge();

        Assert.Contains(sent, envelope => envelope.Message is AppendEntries { Entries.Count: > 0 });
        Assert.All(sent, envelope => Assert.Null(envelope.TraceParent));
    }

    [Fact]
    public void A_trace_of_a_lost_leader_ends_too()
    {
        using var traces = new TraceListener(RaftTracing.SourceName);
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        foreach (var other in cluster.But(leader))
            cluster.Isolate(other);

        leader.Tell(new ClientCall(1, KeyValues.Set("ana", "4"), 5000) { TraceParent = traces.TraceParent });
        cluster.RunUntil(() => !leader.Leads, "the leader to step down");

        var propose = Assert.Single(traces.Ended, Is("raft.propose", leader));
        Assert.Equal(nameof(CommandAnswer.Unknown), propose.GetTagItem("raft.outcome"));
        Assert.Null(Activity.Current);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Lost_messages_do_not_end_the_tracing_of_replication()
    {
        using var traces = new TraceListener(RaftTracing.SourceName);
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        var away = cluster.But(leader).First();
        for (var outages = 0; outages < 150; outages++)
        {
            cluster.Isolate(away);
            for (var i = 0; i < 16; i++)
                cluster.Answer(leader.Submit(KeyValues.Set("ana", $"{i}"), null, traces.TraceParent));
            cluster.Heal();
            cluster.Converge();
        }

        var before = traces.Ended.Count(span => span.OperationName == "raft.append");
        cluster.Answer(leader.Submit(KeyValues.Set("ana", "last"), null, traces.TraceParent));
        cluster.Converge();

        Assert.Equal(before + 2, traces.Ended.Count(span => span.OperationName == "raft.append"));
    }

    private static Predicate<Activity> Is(string name, VirtualNode node) =>
        span => span.OperationName == name && (string?)span.GetTagItem("raft.node") == node.Id.Value;
}
