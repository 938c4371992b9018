using Raft.Actors.Autopilot;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;
using Raft.Host.Http;
using Raft.Specs.Pure.Groups.Autopilot;

namespace Raft.Specs.InProcess.Groups.Autopilot;

/// <summary>The status that autopilot reports, and the nodes that it downs in Akka.Cluster.</summary>
public sealed class AutopilotDecisionSpecs
{
    private static readonly AutopilotSettings Settings = new()
    {
        Founder = AutopilotProcess.AddressOf(1),
        DeadServer = TimeSpan.FromSeconds(30),
        Stabilisation = TimeSpan.FromSeconds(5),
    };

    private readonly List<AutopilotProcess> _nodes =
        [.. Enumerable.Range(1, 4).Select(number => new AutopilotProcess(number, ""))];

    private readonly AutopilotDriver _driver = new(Settings, AutopilotProcess.AddressOf(1), TimeSpan.FromSeconds(2));
    private TimeSpan _now = TimeSpan.FromHours(1);

    [Fact]
    public void Autopilot_does_nothing_in_a_healthy_group()
    {
        var decision = RunAutopilotFor(seconds: 3, answering: 3, silentMs: 0);

        Assert.Equal(AutopilotDecision.Settled("Nothing to do: 3 voters"), decision);
    }

    [Fact]
    public void A_dead_voter_that_cannot_be_removed_needs_an_operator()
    {
        var decision = RunAutopilotFor(seconds: 3, answering: 3, silentMs: 31_000);

        Assert.Equal(AutopilotState.NeedsOperator, decision.State);
        Assert.Equal(
            "Cannot remove n3 (it has not responded for 31 s): "
                + "there would be fewer than 3 voters (raft.autopilot.min-quorum)",
            decision.Reason);
    }

    [Fact]
    public void A_node_that_never_became_a_member_is_downed_after_the_dead_server_timeout_and_a_member_is_not()
    {
        Assert.Null(LostAfter(seconds: 29, answering: 2));
        Assert.Equal(_nodes[3].Address, LostAfter(seconds: 1, answering: 2));
    }

    [Fact]
    public void The_former_address_of_a_member_that_has_moved_is_downed_as_soon_as_it_is_silent()
    {
        var before = AutopilotGroup.Leading(_nodes[..3], voters: 3, _ => 0) with { Node = _nodes[2].Name };
        _driver.ClusterMembers.Update("former:1", "", isUp: true);
        _driver.ClusterMembers.RecordAnswer("former:1", before);

        Assert.Null(LostAfter(seconds: 1, answering: 3));
        Assert.Equal("former:1", LostAfter(seconds: 1, answering: 3));
        // Akka.Cluster needs longer to call it unreachable.
        Assert.Equal("former:1", LostAfter(seconds: 10, answering: 3));
    }

    [Theory]
    [InlineData(5, 5, 1)]
    [InlineData(5, 0, 0)]
    [InlineData(0, 5, 0)]
    public void Only_nodes_with_data_can_be_of_two_histories(long ownEntries, long otherEntries, int strangers)
    {
        var own = AutopilotGroup.Leading(_nodes[..3], voters: 3, _ => 0) with { LastIndex = ownEntries };
        var members = own.Configuration.In(own.Configuration.Epoch + 1);
        _driver.ClusterMembers.Update(_nodes[1].Address, "", isUp: true);
        _driver.ClusterMembers.RecordAnswer(
            _nodes[1].Address, own with { Node = _nodes[1].Name, LastIndex = otherEntries, Configuration = members });

        Assert.Equal(strangers, _driver.Strangers(own).Count);
    }

    [Fact]
    public void The_metrics_show_the_state_and_the_commands_of_autopilot()
    {
        using var text = new MetricsText(NodeMetrics.MeterName);
        var metrics = new AutopilotMetrics("specs", new NodeId("n1"));

        metrics.Show(new AutopilotDecision("") { State = AutopilotState.NeedsOperator }.State);
        metrics.Ordered(AutopilotAction.Promote);

        Assert.Contains(
            "raft_autopilot_state{group=\"specs\",node=\"n1\"} 3\n", text.Render(), StringComparison.Ordinal);
        Assert.Contains(
            "raft_autopilot_orders_total{group=\"specs\",node=\"n1\",action=\"Promote\"} 1\n", text.Render(),
            StringComparison.Ordinal);

        metrics.End();
        using var later = new MetricsText(NodeMetrics.MeterName);
        Assert.DoesNotContain("raft_autopilot_state{group=\"specs\"", later.Render(), StringComparison.Ordinal);
    }

    private string? LostAfter(int seconds, int answering)
    {
        RunAutopilotFor(seconds, answering, silentMs: 0);
        var own = AutopilotGroup.Leading(_nodes[..3], voters: 3, _ => 0);
        return _driver.ClusterMembers.Nodes.Select(node => node.Address)
            .SingleOrDefault(address => _driver.LivenessOf(address, own) is Liveness.Dead or Liveness.Moved);
    }

    private AutopilotDecision RunAutopilotFor(int seconds, int answering, long silentMs)
    {
        for (var i = 1; i < seconds; i++)
            RunAutopilot(answering, silentMs);
        return RunAutopilot(answering, silentMs);
    }

    /// <summary>
    /// Autopilot runs on the first node, one second after its last run. The node leads three members. The cluster has
    /// a fourth node unless all members answer.
    /// </summary>
    private AutopilotDecision RunAutopilot(int answering, long silentMs)
    {
        _now += Settings.Interval;
        var own = AutopilotGroup.Leading(_nodes[..3], voters: 3, node => node == _nodes[2] ? silentMs : 0);
        foreach (var node in _nodes.Take(answering < 3 ? 4 : 3))
        {
            if (_driver.ClusterMembers.At(node.Address) is null)
                _driver.ClusterMembers.Update(node.Address, "", isUp: node != _nodes[3]);
        }

        _driver.ClusterMembers.RequestSent();
        foreach (var node in _nodes.Take(answering))
            _driver.ClusterMembers.RecordAnswer(node.Address, own with { Node = node.Name });
        return _driver.Decide(own, _now);
    }
}
