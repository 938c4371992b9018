using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>The groups of a crowded process spread their elections, and wait longer under load.</summary>
public sealed class LoadScalingSpecs
{
    private static readonly LoadScaling Thousand = new(1000, TimeSpan.Zero);
    private static readonly LoadScaling Overloaded = new(100, Ms(1000));
    private static readonly TimeSpan ElectedAt = Start + Ms(5000);

    [Fact]
    public void A_few_groups_keep_their_times_under_any_load()
    {
        var (alone, few) = (Among(default), Among(new(LoadScaling.Many - 1, Ms(5000))));

        Assert.Equal(new Follower(alone, Start).Wake, new Follower(few, Start).Wake);
        Assert.Equal(Elect(alone).Wake, Elect(few).Wake);
        Assert.Equal(1, few.LoadScaling.Backoff(3));
    }

    [Fact]
    public void A_thousand_groups_begin_their_elections_at_a_limited_rate()
    {
        var node = Among(Thousand);

        var timeouts = Enumerable.Range(0, 1000).Select(_ => new Follower(node, Start).Wake.At - Start).ToList();

        Assert.All(timeouts, timeout => Assert.InRange(timeout, Ms(500), Ms(3000)));
        Assert.InRange(MostInATenthOfASecond(timeouts), 1, 70);
    }

    [Fact]
    public void They_do_so_too_when_they_lose_the_host_of_their_leaders()
    {
        var node = Among(Thousand);

        var delays = Enumerable.Range(0, 1000).Select(_ =>
        {
            var follower = new Follower(node, Start);
            Done(follower.Receive(Other, Append(1, 0, 0), Start));
            return Done(follower.On(new PeerLost(Other), Start)).Wake.At - Start;
        }).ToList();

        Assert.All(delays, delay => Assert.InRange(delay, TimeSpan.Zero, Ms(2000)));
        Assert.InRange(MostInATenthOfASecond(delays), 1, 80);
    }

    [Fact]
    public void Load_extends_the_timeouts_that_run_already_up_to_a_limit()
    {
        var node = Among(Overloaded with { Lag = TimeSpan.Zero });
        var follower = new Follower(node, Start);
        Role[] roles = [follower, Done(follower.On(ElectionTimeout.Instance, ElectedAt))];
        var before = roles.Select(role => role.Wake.At).ToList();

        node.LoadScaling = Overloaded;
        Assert.Equal(before.Select(at => at + Ms(4000)), roles.Select(role => role.Wake.At));
        node.LoadScaling = Overloaded with { Lag = TimeSpan.FromHours(1) };
        Assert.Equal(before.Select(at => at + Ms(20_000)), roles.Select(role => role.Wake.At));
    }

    [Theory]
    [InlineData(false, 8)]
    [InlineData(true, 1)]
    public void Elections_that_time_out_back_off_but_unanswered_pre_votes_do_not(bool preVote, int factor)
    {
        var node = Among(new(LoadScaling.Many, TimeSpan.Zero), new() { PreVote = preVote });
        var (role, now) = ((Role)new Follower(node, Start), Start);

        for (var i = 0; i < 6; i++)
            role = Done(role.On(ElectionTimeout.Instance, now = role.Wake.At));

        Assert.InRange(role.Wake.At - now, Ms(500 * factor), Ms(1016 * factor));
        Done(role.Receive(Other, Append(node.Ledger.Term, 0, 0), now));
        Assert.Equal(0, node.TimedOutElections);
    }

    [Fact]
    public void A_leader_under_load_waits_longer_for_its_majority()
    {
        var node = Among(default);
        var (role, now) = ((Role)Elect(node), ElectedAt);
        node.LoadScaling = Overloaded;

        while (role is Leader)
            role = Done(role.On(HeartbeatDue.Instance, now = role.Wake.At));

        Assert.InRange(now - ElectedAt, Ms(5200), Ms(5400));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1500, 1500)]
    [InlineData(9000, 2000)]
    public void A_busy_leader_sends_fewer_heartbeats_within_its_idle_pause_and_says_so(int pauseMs, int delayMs)
    {
        var leader = Elect(Among(Thousand, new() { IdlePause = Ms(pauseMs) }));
        var now = leader.Wake.At;

        var heartbeat = leader.On(HeartbeatDue.Instance, now).Sent<AppendEntries>(Other);

        Assert.Equal((delayMs, now + Ms(100 + delayMs)), (heartbeat.PauseMs, leader.Wake.At));
    }

    [Fact]
    public void Between_those_heartbeats_it_helps_no_candidate()
    {
        var leader = Elect(Among(Thousand, new() { IdlePause = Ms(2000) }));
        Done(leader.Receive(Other, new AppendReply(2, true, 1, 0, 0, 1, 1), ElectedAt));

        var turn = leader.Receive(Third, new RequestVote(3, 9, 2, PreVote: true), ElectedAt + Ms(2000));

        Assert.False(turn.Sent<VoteReply>(Third).Granted);
    }

    private static Replica Among(LoadScaling scaling, ConsensusSettings? settings = null)
    {
        var node = Node(term: 1, log: [], settings: settings);
        node.LoadScaling = scaling;
        return node;
    }

    private static int MostInATenthOfASecond(List<TimeSpan> times) =>
        times.CountBy(time => (int)(time / Ms(100))).Max(one => one.Value);
}
