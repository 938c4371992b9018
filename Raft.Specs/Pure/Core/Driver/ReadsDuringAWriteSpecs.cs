using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A message needs 1 ms here, and each write of a journal 40 ms.</summary>
public sealed class ReadsDuringAWriteSpecs
{
    private static readonly TimeSpan WriteTime = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(2);
    private static readonly ClientRead Linearizable = new(new byte[] { 0 }, ReadConsistency.Linearizable);
    private static readonly ClientRead Stale = Linearizable with { Consistency = ReadConsistency.Stale };

    private readonly SimulatedCluster _cluster = new(3);
    private readonly SimulatedNode _leader;
    private readonly SimulatedNode _follower;

    public ReadsDuringAWriteSpecs()
    {
        _leader = _cluster.Elect();
        _follower = _cluster.All.First(node => node != _leader);
        _cluster.Run(TimeSpan.FromSeconds(1));
        _cluster.Faults = new FaultMix { WriteMin = WriteTime, WriteMax = WriteTime };
    }

    [Fact]
    public void A_leader_confirms_a_read_while_all_nodes_write_a_batch()
    {
        var before = _leader.AppliedIndex;
        var write = BeginWrite();

        var read = _cluster.Ask(_leader, Linearizable);
        _cluster.Run(RoundTrip);

        Assert.Equal(before, Assert.IsType<ReadAnswer.Value>(_cluster.Answers[read]).AppliedIndex);
        Assert.DoesNotContain(write, _cluster.Answers);
    }

    [Fact]
    public void An_answer_to_a_round_does_not_commit_the_batch_that_the_follower_still_writes()
    {
        foreach (var follower in _cluster.All.Where(node => node != _leader))
            follower.Disk.Slowness = 10;
        var write = BeginWrite();

        var read = _cluster.Ask(_leader, Linearizable);
        _cluster.Run(WriteTime * 5);

        Assert.IsType<ReadAnswer.Value>(_cluster.Answers[read]);
        Assert.DoesNotContain(write, _cluster.Answers);
    }

    [Fact]
    public void A_leader_without_its_majority_answers_no_read_during_a_write()
    {
        BeginWrite();
        _cluster.Isolate(_leader);

        var read = _cluster.Ask(_leader, Linearizable);
        _cluster.Run(TimeSpan.FromSeconds(3));

        Assert.IsType<ReadAnswer.Unavailable>(_cluster.Answers[read]);
    }

    [Fact]
    public void A_follower_has_the_read_index_when_its_write_ends()
    {
        BeginWrite();

        var read = _cluster.Ask(_follower, Linearizable);
        _cluster.Run(WriteTime);

        Assert.IsType<ReadAnswer.Value>(_cluster.Answers[read]);
    }

    [Fact]
    public void A_follower_answers_a_stale_read_at_once_unless_it_has_a_condition()
    {
        // The second batch tells the follower that the first one is committed. It applies that after its write.
        var first = BeginWrite();
        _cluster.Propose(_leader, "second");
        Assert.True(_cluster.RunUntil(() => _follower.Replica.CommitIndex > _follower.AppliedIndex, WriteTime * 2));
        var index = Assert.IsType<CommandAnswer.Committed>(_cluster.Answers[first]).Index;

        var (any, own) = (_cluster.Ask(_follower, Stale), _cluster.Ask(_follower, Stale with { MinIndex = index }));

        Assert.IsType<ReadAnswer.Value>(_cluster.Answers[any]);
        _cluster.Run(WriteTime);
        Assert.Equal(index, Assert.IsType<ReadAnswer.Value>(_cluster.Answers[own]).AppliedIndex);
    }

    [Fact]
    public void A_follower_answers_no_round_before_the_term_of_its_leader_is_durable()
    {
        var (term, log) = (_follower.Replica.Ledger.Term + 1, _follower.Replica.Ledger.Log);
        var first = new AppendEntries(
            term, log.LastIndex, log.LastTerm, [log[log.LastIndex] with { Index = log.LastIndex + 1, Term = term }],
            0, Round: 1, Request: 1);
        var answers = 0;
        _cluster.Delivers = (from, _, _) => from == _follower.Id && ++answers < 0;

        _follower.Tell(new Received(_leader.Id, first));
        _follower.Tell(new Received(_leader.Id, first with { Entries = [], Round = 1_000, Request = 2 }));
        _cluster.Run(WriteTime / 2);

        Assert.Equal(0, answers);
    }

    [Fact]
    public void An_answer_from_another_term_confirms_no_read_during_a_write()
    {
        BeginWrite();
        _cluster.Isolate(_leader);
        var read = _cluster.Ask(_leader, Linearizable);
        var (term, disk) = (_leader.Replica.Ledger.Term, _follower.Replica.Ledger.Bootstrap!.Incarnation);

        for (var round = 1; round < 100; round++)
            _leader.Tell(new Received(_follower.Id, new AppendReply(term - 1, true, 0, 0, 0, round, 1), disk));

        Assert.DoesNotContain(read, _cluster.Answers);
    }

    [Fact]
    public void Reads_do_not_keep_a_leader_whose_disk_hangs()
    {
        _leader.Disk.HangsUntil = _cluster.Now + TimeSpan.FromSeconds(8);
        BeginWrite();

        for (var i = 0; i < 100; i++)
        {
            _cluster.Ask(_leader, Linearizable);
            _cluster.Run(TimeSpan.FromMilliseconds(30));
        }

        Assert.NotSame(_leader, _cluster.Leader);
    }

    /// <summary>Proposes a command, and returns its call when all nodes write it.</summary>
    private long BeginWrite()
    {
        var call = _cluster.Propose(_leader, "first");
        _cluster.Run(RoundTrip);
        return call;
    }
}
