using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>A node whose state machine cannot apply entry 2 yet, because it converts its state.</summary>
public sealed class HeldEntrySpecs
{
    private static readonly TimeSpan Now = Start + TimeSpan.FromSeconds(5);

    private readonly Replica _node;
    private bool _isReady;

    public HeldEntrySpecs() =>
        _node = new Replica(Me, new(), Node(term: 1, log: [1, 1]).Ledger, new Random(1), TimeSpan.Zero)
        {
            Holds = entry => entry.Index == 2 && !_isReady,
        };

    [Fact]
    public void A_follower_acknowledges_later_entries_and_commits_them_when_it_is_ready()
    {
        var follower = new Follower(_node, Start);

        var turn = follower.Receive(Other, Append(1, 2, 1, Entries(3, 1, 1), commit: 3));

        Assert.Equal(4, turn.Sent<AppendReply>(Other).MatchIndex);
        Assert.Equal((1, 2), (_node.CommitIndex, _node.HeldAt));
        _isReady = true;
        Assert.Equal([2, 3], follower.On(ResumeCommit.Instance, Now).Committed.Select(one => one.Entry.Index));
    }

    [Fact]
    public void A_new_leader_does_not_count_as_up_to_date_until_it_is_ready()
    {
        var leader = Elect(_node);

        Done(leader.Receive(Other, new AppendReply(2, true, _node.Ledger.Log.LastIndex, 0, 0, 1, 1)));

        Assert.Equal((1, false, false), (_node.CommitIndex, leader.IsEstablished, _node.HasReplayed));
        _isReady = true;
        Done(leader.On(ResumeCommit.Instance, Now));
        Assert.True(leader.IsEstablished && _node.HasReplayed);
    }

    [Fact]
    public void A_leader_that_holds_commands_appends_none()
    {
        _isReady = true;
        var leader = Elect(_node);
        Done(leader.Receive(Other, new AppendReply(2, true, _node.Ledger.Log.LastIndex, 0, 0, 1, 1)));
        _node.HoldsCommands = true;

        Done(leader.On(new Propose(7, EntryKind.Command, new byte[] { 1 }), Now));
        Done(leader.On(Flush.Instance, Now));

        Assert.Equal(1, leader.PendingCount);
        _node.HoldsCommands = false;
        Done(leader.On(Flush.Instance, Now));
        Assert.Equal(0, leader.PendingCount);
    }
}
