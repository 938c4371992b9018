using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public sealed class PriorityOffersSpecs
{
    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    [Fact]
    public void Each_refused_offer_doubles_the_pause_up_to_a_bound()
    {
        var (offers, now) = (new PriorityOffers(new ConsensusSettings()), Start);
        foreach (var pause in new[] { 4, 8, 16, 32, 64, 128, 256, 512, 512 })
        {
            Assert.True(offers.MayOffer(now));
            offers.Offered(Third, now);
            Assert.False(offers.MayOffer(now + Seconds(pause - 0.1)));
            now += Seconds(pause);
        }
    }

    [Fact]
    public void The_pause_is_reset_when_the_voter_becomes_leader()
    {
        var (offers, now) = (new PriorityOffers(new ConsensusSettings()), Start);
        offers.Offered(Third, now);
        offers.LeaderElected(Other);
        offers.Offered(Third, now += Seconds(4));
        Assert.False(offers.MayOffer(now + Seconds(4)));

        offers.LeaderElected(Third);
        offers.Offered(Third, now += Seconds(8));

        Assert.True(offers.MayOffer(now + Seconds(4)));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_voter_of_higher_priority_that_only_the_leader_reaches_does_not_cause_repeated_elections()
    {
        var cluster = new SimulatedCluster(5);
        var leader = cluster.Elect();
        cluster.Run(Seconds(3));
        var senior = cluster.All.First(n => !ReferenceEquals(n, leader)).Id;
        cluster.Delivers = (from, to, _) => (from != senior && to != senior) || from == leader.Id || to == leader.Id;
        var members = leader.Replica.Ledger.Configuration.Members.Values
            .Select(m => m.Node == senior ? m with { Priority = 5 } : m).ToList();
        cluster.Ask(leader, new ChangeMembership(members, [.. members.Select(m => m.Node)]));

        cluster.Run(Seconds(600));

        Assert.InRange(leader.Replica.Ledger.Term, 3, 30);
    }

    [Fact]
    public void A_voter_of_priority_zero_leads_until_another_voter_has_its_entries()
    {
        var cluster = new SimulatedCluster(3);
        var leader = cluster.Elect();
        cluster.Run(Seconds(3));
        var (zero, behind) = (cluster.All.First(n => n != leader), cluster.All.Last(n => n != leader));
        var members = leader.Replica.Ledger.Configuration.Members.Values
            .Select(m => m.Node == zero.Id ? m with { Priority = 0 } : m).ToList();
        cluster.Ask(leader, new ChangeMembership(members, [.. members.Select(m => m.Node)]));
        cluster.Run(Seconds(3));
        Assert.Same(leader, cluster.Leader);
        cluster.Cut(leader.Id, behind.Id);
        var call = cluster.Propose(leader, "write");
        cluster.Run(Seconds(0.1));
        Assert.IsType<CommandAnswer.Committed>(cluster.Answers[call]);

        leader.Crash();
        cluster.Heal();

        Assert.True(cluster.RunUntil(() => cluster.Leader == zero, Seconds(10)));
        Assert.True(cluster.RunUntil(() => cluster.Leader == behind, Seconds(10)));
        cluster.Run(Seconds(60));
        Assert.Same(behind, cluster.Leader);
    }
}
