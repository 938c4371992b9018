using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Autopilot;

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

    [Theory]
    [InlineData("config", "on", 2, "2 of the 3 members that discovery requires")]
    [InlineData("config", "on", 3, "Bootstraps the group")]
    [InlineData("config", "off", 1, "Bootstraps the group")]
    [InlineData("<method>", "on", 1, "Bootstraps the group")]
    public void Without_seed_nodes_an_empty_founder_waits_for_the_members_that_discovery_requires(
        string method, string waits, int joined, string reason)
    {
        var founder = new AutopilotProcess(1, "");
        var config = Akka.Configuration.ConfigurationFactory.ParseString($$"""
            akka.cluster.roles = [raft]
            akka.discovery.method = "{{method}}"
            akka.management.cluster.bootstrap.contact-point-discovery.required-contact-point-nr = 3
            raft.autopilot { enabled = on, bootstrap-expect = 1, wait-for-seeds = {{waits}} }
            raft.autopilot.founder = "{{founder.Address}}"
            """);
        var settings = AutopilotSettings.Create(config.WithFallback(Actors.RaftSettings.DefaultConfig()), true)!;
        var driver = new AutopilotDriver(settings, founder.Address, TimeSpan.FromSeconds(1));
        var own = AutopilotGroup.WithoutGroup(founder);
        driver.ClusterMembers.Update(founder.Address, "", isUp: true);
        driver.ClusterMembers.RecordAnswer(founder.Address, own);

        for (var member = 1; member <= 3; member++)
            driver.Joined($"host{member}:1");
        for (var member = joined + 1; member <= 3; member++)
            driver.Left($"host{member}:1", Start);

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
