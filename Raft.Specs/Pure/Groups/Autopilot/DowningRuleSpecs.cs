using Raft.Actors.Autopilot;

namespace Raft.Specs.Pure.Groups.Autopilot;

/// <summary>
/// Each member is a letter, and its address is its position: it (r)esponds, is (d)ead, has (m)oved, is (s)ilent but not
/// marked unreachable yet, is (w)eakly up, or has an (o)ther role, perhaps (u)nreachable. The first one decides.
/// </summary>
public sealed class DowningRuleSpecs
{
    private DowningRule _rule = new("0");

    [Theory]
    [InlineData("rrrdd", "34", "34")]
    [InlineData("rrddd", "", "")]
    [InlineData("rrdd", "", "")]
    [InlineData("rrssd", "", "")]
    [InlineData("rrwwddd", "", "")]
    [InlineData("rrduu", "", "")]
    [InlineData("rrdoo", "", "2")]
    [InlineData("rmmww", "12", "12")]
    [InlineData("rrru", "", "")]
    public void Only_a_majority_of_all_members_downs_a_dead_one(string members, string atOnce, string later) =>
        Assert.Equal((atOnce, later), (Decide(members, TimeSpan.Zero), Decide(members, DowningRule.StableAfter)));

    [Theory]
    [InlineData("rrs", "0", "0")]
    [InlineData("rr", "0", "0")]
    [InlineData("rrr", "", "1")]
    public void After_a_quarantine_the_side_without_a_majority_goes(string members, string atOnce, string later)
    {
        _rule.QuarantinedBy("1");

        Assert.Equal((atOnce, later), (Decide(members, TimeSpan.Zero), Decide(members, DowningRule.StableAfter)));
    }

    [Fact]
    public void A_resolver_with_another_rule_is_never_overruled()
    {
        _rule = new("0", hasOtherResolver: true);
        Decide("roodd", TimeSpan.Zero);
        Assert.Empty(Decide("roodd", DowningRule.StableAfter));

        _rule.QuarantinedBy("3");

        Assert.Equal("0", Decide("roodd", DowningRule.StableAfter));
    }

    [Fact]
    public void Only_the_role_of_the_resolver_counts()
    {
        _rule.QuarantinedBy("1");

        Assert.Equal(["1"], DecideByRole("rrruuu"));
        Assert.Equal(["0"], DecideByRole("rddooo"));

        List<string> DecideByRole(string members)
        {
            var peers = members.Select((kind, at) => PeerOf(kind, at) with { Counts = at < 3 }).ToList();
            _rule.Decide(peers, TimeSpan.Zero);
            return _rule.Decide(peers, DowningRule.StableAfter);
        }
    }

    [Fact]
    public void A_quarantine_ends_with_its_member()
    {
        _rule.QuarantinedBy("2");
        Decide("rr", TimeSpan.Zero);
        Decide("rrr", TimeSpan.Zero);

        Assert.Empty(Decide("rrr", DowningRule.StableAfter));
    }

    private static ClusterPeer PeerOf(char kind, int position) =>
        new($"{position}", IsUp: kind != 'w', IsReachable: kind is not ('d' or 'm' or 'u'), kind switch
        {
            'r' or 'w' => Liveness.Responds,
            's' => Liveness.Silent,
            'd' => Liveness.Dead,
            'm' => Liveness.Moved,
            _ => Liveness.Unknown,
        });

    private string Decide(string members, TimeSpan now) =>
        string.Concat(_rule.Decide([.. members.Select(PeerOf)], now));
}
