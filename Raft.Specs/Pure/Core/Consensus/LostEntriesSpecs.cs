using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>A disk lost entries that its node had acknowledged, and there is no leader.</summary>
public sealed class LostEntriesSpecs
{
    private static readonly TimeSpan Now = Start + TimeSpan.FromSeconds(5);

    private readonly Replica _node;
    private Role _role;

    public LostEntriesSpecs()
    {
        var ledger = Given.Node(term: 2, log: [1, 1]).Ledger;
        _node = new Replica(Me, new ConsensusSettings(), ledger, new Random(1), Start) { LostEnd = (2, 4) };
        _role = new Follower(_node, Start);
    }

    [Fact]
    public void It_starts_an_election_when_each_voter_has_answered_that_it_lacks_them_too()
    {
        Ask(Now);
        Assert.IsType<Follower>(Answer(Other, term: 1, last: 2));

        Assert.IsType<Candidate>(Answer(Third, term: 1, last: 1));
        Assert.False(_node.LacksEntries);
    }

    /// <summary>Two of three may have stored the entries, so a client may have got its answer.</summary>
    [Theory]
    [InlineData(2, 4)]
    [InlineData(1, 2)]
    public void It_never_gives_them_up_if_a_majority_has_lost_entries(long otherTerm, long otherIndex)
    {
        Ask(Now);
        Answer(Other, term: 1, last: 1, lost: (otherTerm, otherIndex));

        Assert.IsType<Follower>(Answer(Third, term: 1, last: 2));
        Assert.Equal((3, 4), _node.Lost.Gone);
        Assert.Equal((2, 4), _node.PromisedEnd);
    }

    [Fact]
    public void It_votes_for_no_one_if_another_damaged_voter_has_had_more_than_is_left()
    {
        _node.Lost.AwaitBound(null);
        Ask(Now);
        Answer(Other, term: 1, last: 1, lost: (2, 6));
        Answer(Third, term: 2, last: 5);

        Assert.Equal((6, 6), _node.Lost.Gone);
        Assert.True(_node.Lost.AwaitsBound);
    }

    /// <summary>Otherwise it could be elected without entries that are committed.</summary>
    [Fact]
    public void It_waits_for_the_voter_with_the_longest_log()
    {
        Ask(Now);
        Answer(Other, term: 1, last: 3);

        Assert.IsType<Follower>(Answer(Third, term: 1, last: 2));
        Assert.Equal((1, 3), _node.PromisedEnd);
    }

    [Fact]
    public void Answers_to_an_earlier_question_do_not_count()
    {
        Ask(Now);
        Answer(Other, term: 1, last: 2);
        Ask(Now + TimeSpan.FromSeconds(5));

        Assert.IsType<Follower>(Answer(Third, term: 1, last: 2));
        Assert.Equal((2, 4), _node.PromisedEnd);
    }

    [Fact]
    public void A_voter_answers_with_the_end_of_its_log()
    {
        var voter = Follower(term: 2, log: [1, 1, 2]);

        var answer = voter.Receive(Other, new RequestVote(3, 9, 2, PreVote: true) { AsksLogEnd = true })
            .Sent<VoteReply>(Other);

        Assert.Equal((false, 2, 3L), (answer.Granted, answer.LogEndTerm, answer.LogEndIndex));
    }

    /// <summary>Its journal has gone back to the time before the shard came to its host.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_empty_replica_of_a_placed_set_answers_only_if_its_mark_shows_that_it_has_lost_entries(bool hasLost)
    {
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 1, ClusterConfiguration.Empty));
        var node = new Replica(Me, new ConsensusSettings(), ledger, new Random(1), Start)
        {
            LostEnd = hasLost ? (2, 4) : default,
        };
        node.Founding.Location = () => ShardLocation.Unknown;
        node.Lost.AwaitBound(_node.Ledger.Configuration);

        var turn = new Follower(node, Start).Receive(Other, new RequestVote(3, 9, 2, true) { AsksLogEnd = true }, Now);

        Assert.Equal(hasLost ? 1 : 0, turn.Promises.Count);
    }

    private void Ask(TimeSpan at)
    {
        var turn = _role.On(ElectionTimeout.Instance, at);
        _role = Done(turn);
        Assert.True(turn.Sent<RequestVote>(Third).AsksLogEnd);
    }

    private Role Answer(NodeId from, long term, long last, (long Term, long Index) lost = default)
    {
        var reply = new VoteReply(2, 3, false, true, 1) { LogEndTerm = term, LogEndIndex = last };
        return _role = Done(_role.Receive(from, reply with { LostTerm = lost.Term, LostIndex = lost.Index }, Now));
    }
}
