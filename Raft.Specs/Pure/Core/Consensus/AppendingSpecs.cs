using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public class AppendingSpecs
{
    [Fact]
    public void Entries_are_on_disk_before_they_are_acknowledged()
    {
        var turn = Follower(term: 1, log: [1]).Receive(Other, Append(1, 1, 1, Entries(2, 1, 1)));

        Assert.Equal(2, Assert.IsType<EntriesAppended>(Assert.Single(turn.Unsaved())).Entries.Count);
        Assert.Empty(turn.Requests);
        Assert.Equal(3, turn.Sent<AppendReply>(Other).MatchIndex);
    }

    [Fact]
    public void A_gap_is_refused_with_the_end_of_the_log()
    {
        var reply = Follower(term: 2, log: [1, 1]).Receive(Other, Append(2, 5, 2)).Sent<AppendReply>(Other);
        Assert.Equal((false, 0, 3), (reply.Success, reply.ConflictTerm, reply.ConflictIndex));
    }

    [Fact]
    public void A_conflict_is_refused_with_the_start_of_its_term()
    {
        var reply = Follower(term: 4, log: [1, 2, 2, 2]).Receive(Other, Append(4, 4, 3)).Sent<AppendReply>(Other);
        Assert.Equal((false, 2, 2), (reply.Success, reply.ConflictTerm, reply.ConflictIndex));
    }

    [Fact]
    public void A_refused_AppendEntries_still_resets_the_election_timer()
    {
        var follower = Follower(term: 2, log: []);
        Done(follower.Receive(Other, Append(2, 5, 2), Start + Ms(450)));
        Assert.True(follower.Wake.At >= Start + Ms(950));
    }

    [Fact]
    public void A_conflicting_suffix_is_deleted()
    {
        var turn = Follower(term: 3, log: [1, 2, 2]).Receive(Other, Append(3, 1, 1, Entries(2, 3)));
        Assert.Equal(1, Assert.IsType<EntriesAppended>(Assert.Single(turn.Events)).After);
        Assert.Equal(2, turn.Role.Replica.Ledger.Log.LastIndex);
    }

    [Fact]
    public void A_delayed_shorter_request_deletes_nothing()
    {
        var turn = Follower(term: 1, log: [1, 1, 1]).Receive(Other, Append(1, 0, 0, Entries(1, 1)));
        Assert.Empty(turn.Events);
        Assert.Equal(3, turn.Role.Replica.Ledger.Log.LastIndex);
    }

    [Fact]
    public void A_committed_entry_is_never_overwritten()
    {
        var follower = Follower(term: 1, log: [1, 1]);
        Done(follower.Receive(Other, Append(1, 2, 1, commit: 2)));
        Assert.Throws<InvariantViolation>(() => follower.Receive(Third, Append(2, 0, 0, Entries(1, 2))));
    }

    [Fact]
    public void A_follower_commits_only_entries_that_the_request_confirms()
    {
        var turn = Follower(term: 2, log: [1, 1, 1]).Receive(Other, Append(2, 1, 1, commit: 3));
        Assert.Equal([1L], turn.Committed.Select(c => c.Entry.Index));
    }

    [Fact]
    public void A_commit_index_after_the_end_of_the_log_is_limited_to_it()
    {
        var turn = Follower(term: 2, log: [1]).Receive(Other, Append(2, 1, 1, Entries(2, 2), commit: 99));
        Assert.Equal(2, turn.Role.Replica.CommitIndex);
    }

    [Fact]
    public void A_follower_acknowledges_only_entries_that_the_request_confirms()
    {
        var reply = Follower(term: 2, log: [1, 1, 1]).Receive(Other, Append(2, 1, 1)).Sent<AppendReply>(Other);
        Assert.Equal((true, 1), (reply.Success, reply.MatchIndex));
    }

    [Fact]
    public void A_commit_index_does_not_go_back()
    {
        Role follower = Follower(term: 2, log: [1, 2]);
        follower = Done(follower.Receive(Other, Append(2, 2, 2, commit: 2)));
        var late = follower.Receive(Other, Append(2, 2, 2, commit: 1));

        Assert.Equal(2, late.Role.Replica.CommitIndex);
    }

    [Fact]
    public void A_leader_of_an_earlier_term_gets_the_current_term()
    {
        var follower = Follower(term: 5, log: []);
        var wake = follower.Wake.At;
        var reply = follower.Receive(Other, Append(4, 0, 0), Start + Ms(300)).Sent<AppendReply>(Other);
        // the reply has no number of the request: its sender may lead term 5 by now and may have sent other requests
        Assert.Equal(new AppendReply(5, false, 0, 0, 0, 0, 0), reply);
        Assert.Equal(wake, follower.Wake.At);
    }
}
