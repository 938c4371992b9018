using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public sealed class RoundsSpecs
{
    [Fact]
    public void A_round_is_confirmed_when_a_majority_has_answered_it_or_a_later_one()
    {
        var random = new Random(1);
        var voters = Voters(5);
        var rounds = new Rounds(Me, electedAt: Start);
        var answered = voters.Voters.ToDictionary(v => v, _ => 0L);
        var sentAt = new List<TimeSpan> { Start };
        for (var i = 1; i <= 3000; i++)
        {
            if (random.Next(3) == 0)
            {
                sentAt.Add(Start + Ms(i));
                Assert.Equal(sentAt.Count - 1, answered[Me] = rounds.Begin(Start + Ms(i), voters));
            }

            var (from, round) = (new NodeId($"n{2 + random.Next(4)}"), random.Next(sentAt.Count + 2));
            rounds.Answered(from, round, voters);
            if (round < sentAt.Count)           // no answer is possible before the round begins
                answered[from] = Math.Max(answered[from], round);

            var expected = answered.Values.Order().ElementAt(2);
            Assert.Equal((expected, sentAt[(int)expected]), (rounds.Confirmed, rounds.MajorityAt));
        }
    }

    [Fact]
    public void A_single_voter_confirms_its_own_rounds()
    {
        var rounds = new Rounds(Me, electedAt: Start);
        rounds.Begin(Start + Ms(7), Voters(1));

        Assert.Equal((1, Start + Ms(7)), (rounds.Confirmed, rounds.MajorityAt));
    }

    [Fact]
    public void Answers_to_earlier_rounds_do_not_revoke_a_confirmation()
    {
        var rounds = new Rounds(Me, electedAt: Start);
        rounds.Begin(Start + Ms(1), Voters(1));
        rounds.Begin(Start + Ms(2), Voters(5));

        Assert.Equal((1, Start + Ms(1)), (rounds.Confirmed, rounds.MajorityAt));
    }

    [Fact]
    public void The_number_of_unanswered_rounds_is_limited()
    {
        var rounds = new Rounds(Me, electedAt: Start);
        for (var i = 1; i <= 10_000; i++)
            rounds.Begin(Start + Ms(i), Voters(3));

        rounds.Answered(Other, 100, Voters(3));     // the time of so old a round is deleted
        Assert.Equal((100, Start), (rounds.Confirmed, rounds.MajorityAt));
        rounds.Answered(Other, 10_000, Voters(3));
        Assert.Equal((10_000, Start + Ms(10_000)), (rounds.Confirmed, rounds.MajorityAt));
    }
}
