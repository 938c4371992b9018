using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Autopilot;

/// <summary>The data about members on which autopilot bases its decisions.</summary>
public sealed class AutopilotMembersSpecs
{
    private static readonly TimeSpan Start = TimeSpan.FromHours(1);

    [Fact]
    public void A_member_is_alive_only_if_it_answered_the_leader_a_short_time_ago()
    {
        var health = new MemberHealth(answersWithin: TimeSpan.FromSeconds(2));
        var leader = AutopilotGroup.WithoutGroup(new AutopilotProcess(1, "")) with
        {
            Peers = [Peer("n2", 2000), Peer("n3", 2001), Peer("n4", null)],
        };

        health.Update(leader, Start);

        Assert.Equal([true, true, false, false], new[] { "n1", "n2", "n3", "n4" }.Select(n => health.IsAlive(new(n))));
    }

    /// <summary>With <c>raft.idle-pause</c> the leader sends no heartbeats for this time.</summary>
    [Fact]
    public void A_member_is_alive_while_its_leader_is_idle()
    {
        var idle = new ConsensusSettings { IdlePause = TimeSpan.FromSeconds(5) };
        var health = new MemberHealth(MemberHealth.LimitOf(idle));
        var leader = AutopilotGroup.WithoutGroup(new AutopilotProcess(1, "")) with { Peers = [Peer("n2", 5100)] };

        health.Update(leader, Start);

        Assert.True(health.IsAlive(new("n2")));
        Assert.Equal(TimeSpan.Zero, health.SilentFor(new("n2")));
    }

    [Theory]
    [InlineData(false, "Waits for the seed node host2:1")]
    [InlineData(true, "Waits until the group of n2 is back")]
    public void An_empty_founder_still_waits_for_a_seed_node_that_has_left_again(bool hasAnswered, string reason)
    {
        var (founder, seed) = (new AutopilotProcess(1, ""), new AutopilotProcess(2, ""));
        var driver = new AutopilotDriver(
            new() { Founder = founder.Address, BootstrapExpect = 1, AwaitedSeeds = [founder.Address, seed.Address] },
            founder.Address, TimeSpan.FromSeconds(1));
        var own = AutopilotGroup.WithoutGroup(founder);
        foreach (var address in new[] { founder.Address, seed.Address })
        {
            driver.Joined(address);
            driver.ClusterMembers.Update(address, "", isUp: true);
        }

        driver.ClusterMembers.RecordAnswer(founder.Address, own);
        if (hasAnswered)
            driver.ClusterMembers.RecordAnswer(seed.Address, AutopilotGroup.Leading([seed], 1, _ => 0));
        driver.Left(seed.Address, Start);

        Assert.StartsWith(reason, driver.Decide(own, Start).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_removed_member_is_known_as_removed_until_it_returns()
    {
        var members = new ClusterMembers();
        members.Update("host1:1", "", isUp: true);
        Assert.Null(members.TimeSinceRemoval("host1:1", Start));

        members.Remove("host1:1", Start);
        Assert.Equal(TimeSpan.FromSeconds(5), members.TimeSinceRemoval("host1:1", Start + TimeSpan.FromSeconds(5)));

        members.Update("host1:1", "", isUp: true);
        Assert.Null(members.TimeSinceRemoval("host1:1", Start));
    }

    private static PeerStatus Peer(string name, long? lastHeardMs) =>
        new(new NodeId(name), "", "voter", 0, lastHeardMs);
}
