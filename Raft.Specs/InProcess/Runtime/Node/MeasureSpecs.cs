using System.Diagnostics.Metrics;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>The metrics of a cluster in virtual time.</summary>
public sealed class MeasureSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly MeterListener _listener = new();
    private readonly Dictionary<(string Instrument, string Node), List<double>> _seen = [];
    private int _thread;

    public MeasureSpecs()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == NodeMetrics.MeterName)
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Note(instrument, value, tags));
        _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Note(instrument, value, tags));
        _listener.Start();
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        _listener.Dispose();
    }

    [Fact]
    public void A_leader_measures_the_round_trip_of_entries_to_each_follower()
    {
        _thread = Environment.CurrentManagedThreadId;
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        var before = Seen("raft.replication.duration", leader).Count;

        cluster.Set("ana", "4");
        cluster.Converge();

        var took = Seen("raft.replication.duration", leader)[before..];
        Assert.True(took.Count >= 2, $"{took.Count} were timed");
        Assert.All(took, seconds => Assert.InRange(seconds, 0.0001, 1));
    }

    [Fact]
    public void A_leader_counts_its_elections_writes_messages_and_answers()
    {
        _thread = Environment.CurrentManagedThreadId;
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Set("ana", "4", via: cluster.NumberOf(leader));
        leader.Ask(TakeSnapshot.Instance);

        Assert.InRange(Seen("raft.elections", leader).Count, 1, leader.View!.Term);
        foreach (var instrument in new[]
        {
            "raft.leader_changes", "raft.messages.sent", "raft.requests", "raft.commit.duration",
            "raft.journal.write.duration", "raft.batch.entries", "raft.snapshot.size",
        })
            Assert.True(Seen(instrument, leader).Count > 0, $"{instrument} was not measured");
    }

    [Fact]
    public void A_request_that_is_refused_without_a_leader_or_because_the_state_is_full_is_counted()
    {
        _thread = Environment.CurrentManagedThreadId;
        using var cluster = Cluster(3, tune: s => s with { MaxStateBytes = 1000 });
        var leader = cluster.ElectNode();
        cluster.Set("x", new string('v', 900), via: cluster.NumberOf(leader));
        var before = Seen("raft.requests", leader).Count;

        Assert.IsType<CommandAnswer.StateFull>(cluster.Answer(leader.Submit(KeyValues.Set("y", "1"))));
        Assert.Equal(before + 1, Seen("raft.requests", leader).Count);

        var alone = cluster.But(leader).First();
        cluster.Isolate(alone);
        cluster.RunUntil(() => alone.View!.Leader is null, "it has no leader");
        before = Seen("raft.requests", alone).Count;
        var refused = alone.Request(KeyValues.Set("y", "1"), timeoutMs: 100);
        cluster.Run(Second);

        Assert.IsType<CommandAnswer.NotCommitted>(refused.Answer);
        Assert.Equal(before + 1, Seen("raft.requests", alone).Count);
    }

    [Fact]
    public void An_isolated_node_reports_its_lag_until_it_has_caught_up()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        var away = cluster.But(leader).First();
        cluster.Isolate(away);
        for (var i = 0; i < 5; i++)
            cluster.Set($"k{i}", "v", via: cluster.NumberOf(leader));
        Assert.Equal(0, away.Status()!.ApplyLag());

        cluster.Heal();

        cluster.RunUntil(() => away.Status() is { } status && status.ApplyLag() > 0, "it reports its lag");
        cluster.Converge();
        Assert.Equal(0, away.Status()!.ApplyLag());
    }

    [Fact]
    public void An_idle_leader_transfers_leadership_to_a_live_node()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        var dead = cluster.But(leader).First();
        dead.Crash();
        cluster.Run(Second / 2);

        var handed = leader.Submit(new TransferLeadership(null));

        Assert.IsType<CommandAnswer.Committed>(cluster.Answer(handed));
        Assert.Equal(cluster.But(leader, dead).Single(), cluster.ElectNode(but: leader));
    }

    // Other specs run clusters with the same node names on other threads. A virtual cluster uses only the thread of its
    // spec.
    private void Note(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (Environment.CurrentManagedThreadId != _thread)
            return;
        var node = "";
        foreach (var (key, tag) in tags)
            node = key == "node" ? (string)tag! : node;
        if (!_seen.TryGetValue((instrument.Name, node), out var list))
            _seen[(instrument.Name, node)] = list = [];
        list.Add(value);
    }

    private List<double> Seen(string instrument, VirtualNode node) =>
        _seen.GetValueOrDefault((instrument, node.Id.Value)) ?? [];
}
