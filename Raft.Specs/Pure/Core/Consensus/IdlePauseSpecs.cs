using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>An idle leader sends fewer heartbeats, and its followers wait longer (<c>raft.idle-pause</c>).</summary>
public sealed class IdlePauseSpecs
{
    private static readonly ConsensusSettings Settings = new() { IdlePause = Ms(2000) };

    private readonly Leader _leader = Leader(term: 0, log: [], settings: Settings);
    private TimeSpan _now = Start + Ms(5000);

    [Fact]
    public void An_idle_leader_pauses_and_tells_its_followers()
    {
        BecomeIdle();

        Assert.Equal(2000, Heartbeat().PauseMs);
        Assert.Equal(_now + Ms(2100), _leader.Wake.At);
        Assert.Equal(2000, Heartbeat().PauseMs);
    }

    [Fact]
    public void Idle_leaders_send_their_heartbeats_at_the_same_time()
    {
        BecomeIdle();

        Assert.InRange(_leader.Wake.At, _now, _now + Ms(2100));
        Assert.Equal(0, _leader.Wake.At.TotalMilliseconds % 2100);
    }

    [Fact]
    public void A_request_ends_the_pause_and_a_heartbeat_follows_at_once()
    {
        BecomeIdle();

        _now += Ms(10);
        Done(_leader.On(new Read(1, ReadConsistency.Stale), _now));

        Assert.Equal(_now, _leader.Wake.At);
        Assert.Equal(0, Heartbeat().PauseMs);
        Assert.Equal(_now + Ms(100), _leader.Wake.At);
    }

    [Fact]
    public void A_refused_vote_ends_the_pause_because_the_candidate_needs_a_heartbeat()
    {
        BecomeIdle();

        _now += Ms(10);
        var reply = _leader.Receive(Third, new RequestVote(2, 1, 1, PreVote: true), _now).Sent<VoteReply>(Third);

        Assert.False(reply.Granted);
        Assert.Equal(_now, _leader.Wake.At);
    }

    /// <summary>A machine can sleep for longer than the pause. Then the others may have another leader.</summary>
    [Theory]
    [InlineData(-1, false)]
    [InlineData(60_000, true)]
    public void A_leader_refuses_votes_during_its_pause_and_not_after_its_machine_slept(int afterBeatMs, bool votes)
    {
        BecomeIdle();

        var at = _leader.Wake.At + Ms(afterBeatMs);
        var request = new RequestVote(2, 100, 1, PreVote: true);
        var reply = _leader.Receive(Third, request, at).Sent<VoteReply>(Third);

        Assert.Equal(votes, reply.Granted);
    }

    [Fact]
    public void A_leader_does_not_pause_while_a_follower_that_answers_lacks_entries()
    {
        for (var i = 0; i < 30; i++)
            Heartbeat(thirdMatches: 0);

        Assert.Equal(_now + Ms(100), _leader.Wake.At);
    }

    [Fact]
    public void A_leader_steps_down_if_no_majority_answers_after_the_pause()
    {
        BecomeIdle();

        var answeredAt = _now;
        Role role = _leader;
        for (var beat = 0; beat < 20 && role is Leader; beat++)
        {
            _now = _leader.Wake.At;
            role = Done(_leader.On(HeartbeatDue.Instance, _now));
        }

        // The first unanswered heartbeat can still announce a pause.
        Assert.InRange(_now - answeredAt, Ms(2100 + 1000), Ms(4200 + 1200));
    }

    [Fact]
    public void A_leader_whose_machine_slept_during_the_pause_asks_its_followers_before_it_steps_down()
    {
        BecomeIdle();

        var wokeAt = _leader.Wake.At + Ms(60_000);
        var turn = _leader.On(HeartbeatDue.Instance, wokeAt);
        Assert.Same(_leader, Done(turn));
        Assert.NotNull(turn.Sent<AppendEntries>(Other));
        Role role = _leader;
        for (var beat = 0; beat < 20 && role is Leader; beat++)
        {
            _now = _leader.Wake.At;
            role = Done(_leader.On(HeartbeatDue.Instance, _now));
        }

        Assert.IsType<Follower>(role);
        Assert.InRange(_now - wokeAt, Ms(1000), Ms(4200 + 1200));
    }

    [Fact]
    public void A_follower_waits_for_its_election_timeout_and_the_pause()
    {
        var follower = Follower(term: 1, log: []);

        Done(follower.Receive(Other, Append(1, 0, 0) with { PauseMs = 2000 }, Start));

        Assert.InRange(follower.Wake.At, Start + Ms(2500), Start + Ms(3000));
        Assert.False(PreVoteIsGranted(follower, Start + Ms(2400)));
        Assert.True(PreVoteIsGranted(follower, Start + Ms(2500)));
    }

    [Theory]
    [InlineData(long.MinValue, 0)]
    [InlineData(long.MaxValue, 600)]
    public void A_faulty_pause_is_limited(long pauseMs, int seconds)
    {
        var follower = Follower(term: 1, log: []);

        Done(follower.Receive(Other, Append(1, 0, 0) with { PauseMs = pauseMs }, Start));

        Assert.InRange(follower.Wake.At, Start, Start + TimeSpan.FromSeconds(seconds + 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_broken_connection_ends_the_pause_of_a_follower(bool leaseReads)
    {
        var follower = Follower(term: 1, log: [], settings: new ConsensusSettings { LeaseReads = leaseReads });
        Done(follower.Receive(Other, Append(1, 0, 0) with { PauseMs = 2000 }, Start));

        Done(follower.On(new PeerLost(Other), Start + Ms(10)));

        Assert.InRange(follower.Wake.At, Start, Start + Ms(1010));
        Assert.True(PreVoteIsGranted(follower, Start + Ms(600)));
    }

    private static bool PreVoteIsGranted(Follower follower, TimeSpan at) =>
        follower.Receive(Third, new RequestVote(2, 0, 0, PreVote: true), at).Sent<VoteReply>(Third).Granted;

    /// <summary>Both followers answer heartbeats until the leader pauses.</summary>
    private void BecomeIdle()
    {
        for (var i = 0; i < 30 && Heartbeat().PauseMs == 0; i++)
        {
        }
    }

    /// <summary>The next heartbeat, and the answers of both followers.</summary>
    private AppendEntries Heartbeat(long thirdMatches = long.MaxValue)
    {
        _now = _leader.Wake.At > _now ? _leader.Wake.At : _now;
        var turn = _leader.On(HeartbeatDue.Instance, _now);
        Done(turn);
        foreach (var (to, message) in turn.Requests.Concat(turn.Promises).ToList())
        {
            var append = Assert.IsType<AppendEntries>(message);
            var match = Math.Min(_leader.Replica.Ledger.Log.LastIndex, to == Third ? thirdMatches : long.MaxValue);
            Done(_leader.Receive(to, new AppendReply(1, true, match, 0, 0, append.Round, append.Request), _now));
        }

        return turn.Requests.Concat(turn.Promises).Select(sent => sent.Message).OfType<AppendEntries>().Last();
    }
}
