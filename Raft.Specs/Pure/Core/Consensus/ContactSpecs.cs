using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Links that are slow, or that work in one direction.</summary>
public sealed class ContactSpecs
{
    private static readonly TimeSpan ElectedAt = Start + Ms(5000);

    [Theory]
    [InlineData("n2", 10_000, true)]
    [InlineData("n2", 61_000, false)]
    [InlineData("n3", 10_000, false)]
    public void A_follower_waits_up_to_a_minute_while_bytes_of_its_leader_arrive(string from, int afterMs, bool waits)
    {
        var (follower, now) = (Follower(term: 1, log: []), Start + Ms(afterMs));
        Done(follower.Receive(Other, Append(1, 0, 0), Start));

        Done(follower.On(new PeerActive(new NodeId(from)), now));
        now += Ms(2500);                        // TCP waits after lost packets

        var vote = follower.Receive(Third, new RequestVote(2, 0, 0, PreVote: true), now).Sent<VoteReply>(Third);
        Assert.Equal((waits, waits), (follower.Wake.At > now, !vote.Granted));
    }

    [Theory]
    [InlineData("n2", 62, 66)]
    [InlineData("n9", 0, 2)]
    public void A_leader_stays_up_to_a_minute_while_a_majority_takes_its_bytes(string peer, int least, int most)
    {
        var leader = Leader(term: 0, log: []);

        Assert.InRange(SecondsInOffice(leader, now => leader.On(new PeerActive(new(peer)), now)), least, most);
    }

    [Fact]
    public void A_leader_stays_while_a_follower_acknowledges_entries_of_an_old_round()
    {
        var (leader, match) = (Leader(term: 1, log: [.. Enumerable.Repeat(1L, 100)]), 0);

        var seconds = SecondsInOffice(
            leader, now => leader.Receive(Other, new AppendReply(2, true, Math.Min(++match, 100), 0, 0, 1, 1), now));

        Assert.InRange(seconds, 10, 12);
    }

    [Fact]
    public void Moving_bytes_confirm_no_read()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, new AppendReply(1, true, 1, 0, 0, 1, 1)));
        Done(leader.On(new Read(1, ReadConsistency.Linearizable), ElectedAt));
        Done(leader.On(HeartbeatDue.Instance, ElectedAt + Ms(100)));

        Assert.Empty(leader.On(new PeerActive(Other), ElectedAt + Ms(150)).Reads);
        Assert.Empty(leader.On(HeartbeatDue.Instance, ElectedAt + Ms(200)).Reads);
    }

    [Fact]
    public void Both_ends_are_cut_off_while_the_answers_of_the_follower_are_lost()
    {
        var leader = Leader(term: 0, log: [], settings: new ConsensusSettings { CheckQuorum = false });
        var follower = new Follower(Node(Other, Voters(3), term: 1, log: []), Start);

        Assert.Equal((false, false), Beat(100, isLost: false));
        Assert.Equal((false, false), Beat(60_000, isLost: true));       // a pause of the leader is not their silence
        Assert.Equal((false, false), Beat(62_900, isLost: true));
        Assert.Equal((true, true), Beat(63_100, isLost: true));
        Assert.False(Beat(63_200, isLost: false).Leader);               // its next message tells the follower
        Assert.Equal((false, false), Beat(63_300, isLost: false));

        (bool Leader, bool Follower) Beat(int ms, bool isLost)
        {
            var now = ElectedAt + Ms(ms);
            Carry(leader.On(HeartbeatDue.Instance, now));
            return (leader.IsCutOff(now), follower.IsCutOff(now));

            void Carry(Turn turn)
            {
                Done(turn);
                foreach (var (to, message) in turn.Requests.Concat(turn.Promises))
                {
                    if (to == Other)
                        Carry(follower.Receive(Me, message, now));
                    else if (to == Me && !isLost)
                        Carry(leader.Receive(Other, message, now));
                }
            }
        }
    }

    private static double SecondsInOffice(Leader leader, Func<TimeSpan, Turn> beforeEachHeartbeat)
    {
        var now = ElectedAt;
        do
            Done(beforeEachHeartbeat(now += Ms(100)));
        while (Done(leader.On(HeartbeatDue.Instance, now)) is Leader && now < ElectedAt + Ms(100_000));
        return (now - ElectedAt).TotalSeconds;
    }
}
