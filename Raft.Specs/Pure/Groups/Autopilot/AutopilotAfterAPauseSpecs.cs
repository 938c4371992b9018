using Raft.Actors.Autopilot;

namespace Raft.Specs.Pure.Groups.Autopilot;

/// <summary>
/// The leader's process was stopped for longer than <c>dead-server</c> (a debugger, a paused container). When it
/// continues, no member has answered for that time. It cannot know which of them failed.
/// </summary>
public sealed class AutopilotAfterAPauseSpecs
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
    public void A_leader_that_no_majority_answers_removes_nobody()
    {
        for (var seconds = 0; seconds < 10; seconds++)
            Decide(silentMs: 10);

        _now += TimeSpan.FromSeconds(60);
        var decision = Decide(silentMs: 61_000);

        Assert.Null(decision.Order);
    }

    /// <summary>The voters answer before the next check, and the learner a little later.</summary>
    [Fact]
    public void After_a_pause_the_leader_gives_a_member_time_to_answer_again()
    {
        for (var seconds = 0; seconds < 40; seconds++)
            Decide(silentMs: 10);

        _now += TimeSpan.FromSeconds(60);

        Assert.Null(Decide(silentMs: 61_000, votersMs: 10).Order);
        for (var seconds = 0; seconds < 29; seconds++)
            Assert.Null(Decide(silentMs: 62_000 + (seconds * 1000), votersMs: 10).Order);
        Assert.Equal(AutopilotAction.Remove, Decide(silentMs: 92_000, votersMs: 10).Order?.Action);
    }

    /// <summary>Autopilot on n1, which leads n2 and n3. The fourth node is a learner.</summary>
    private AutopilotDecision Decide(long silentMs, long? votersMs = null)
    {
        _now += Settings.Interval;
        var own = AutopilotGroup.Leading(
            _nodes, voters: 3, node => node == _nodes[3] ? silentMs : votersMs ?? silentMs);
        foreach (var node in _nodes)
        {
            if (_driver.ClusterMembers.At(node.Address) is null)
                _driver.ClusterMembers.Update(node.Address, "", isUp: true);
            _driver.ClusterMembers.RecordAnswer(node.Address, own with { Node = node.Name });
        }

        return _driver.Decide(own, _now);
    }
}
