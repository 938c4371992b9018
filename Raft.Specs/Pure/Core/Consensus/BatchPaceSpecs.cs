using Raft.Actors.Consensus;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public sealed class BatchPaceSpecs
{
    private static readonly TimeSpan WaitEnds = Start + Ms(5);

    private readonly BatchPace _pace = new();

    [Fact]
    public void The_first_request_does_not_wait() => Assert.Equal(TimeSpan.Zero, _pace.BeginAt(1));

    [Fact]
    public void A_batch_waits_until_the_clients_with_an_answer_have_sent_their_next_requests()
    {
        _pace.Answered(3, waiting: 2, Start);

        Assert.Equal(WaitEnds, _pace.BeginAt(4));
        Assert.Equal(TimeSpan.Zero, _pace.BeginAt(5));
    }

    [Fact]
    public void A_single_client_never_waits()
    {
        _pace.Answered(1, waiting: 0, Start);

        Assert.Equal(TimeSpan.Zero, _pace.BeginAt(1));
    }

    [Fact]
    public void After_each_wait_in_vain_more_batches_do_not_wait()
    {
        foreach (var batches in new[] { 4, 16, 64, 256, 256 })
            Assert.Equal(batches, BatchesWithoutWaitAfter(arrived: 1, duringTheBatch: 0));
    }

    [Fact]
    public void A_wait_is_useful_if_no_requests_came_during_its_batch()
    {
        Assert.Equal(4, BatchesWithoutWaitAfter(arrived: 4, duringTheBatch: 2));
        Assert.Equal(0, BatchesWithoutWaitAfter(arrived: 4, duringTheBatch: 1));
        Assert.Equal(8, BatchesWithoutWaitAfter(arrived: 4, duringTheBatch: 2));
    }

    /// <summary>Four clients get answers. The next batch waits for their requests.</summary>
    /// <param name="arrived">The number of requests that come in time.</param>
    /// <param name="duringTheBatch">The number of requests that come during the next batch.</param>
    private int BatchesWithoutWaitAfter(int arrived, int duringTheBatch)
    {
        _pace.Answered(4, waiting: 0, Start);
        Assert.Equal(WaitEnds, _pace.BeginAt(1));
        _pace.Began(arrived);
        _pace.Answered(arrived, duringTheBatch, Start);
        for (var batches = 0; ; batches++)
        {
            if (_pace.BeginAt(1) > TimeSpan.Zero)
                return batches;
            _pace.Began(1);
            _pace.Answered(4, waiting: 0, Start);
        }
    }
}
