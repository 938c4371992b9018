using Raft.Actors.Protocol;
using Raft.Actors.Replicated;

namespace Raft.Specs.Library.Replicated;

/// <summary>Counters, sets and queues on three nodes in virtual time.</summary>
public sealed class CollectionSpecs : IDisposable
{
    private readonly SharedRaft _shared = new();

    public void Dispose() => _shared.Dispose();

    [Fact]
    public void A_counter_starts_at_zero_and_each_addition_returns_the_new_number()
    {
        var visits = _shared.Containers.Counter("visits");

        Assert.Equal(0, _shared.Ask(visits.Get()));
        Assert.Equal(1, _shared.Do(visits.Add()));
        Assert.Equal(-6, _shared.Do(visits.Add(-7)));
        Assert.Equal(-6, _shared.Ask(visits.Get()));
    }

    [Fact]
    public void A_counter_is_a_value_that_can_be_set()
    {
        _shared.Do(_shared.Containers.Value<long>("visits").Set(long.MaxValue - 1));
        var visits = _shared.Containers.Counter("visits");

        Assert.Equal(long.MaxValue, _shared.Do(visits.Add()));
        var refused = Assert.IsType<CommandAnswer.Refused>(_shared.Run(visits.Add()).Outcome);

        Assert.Equal($"visits is {long.MaxValue}; adding 1 would exceed 64 bits", refused.Reason);
        Assert.Equal(long.MaxValue, _shared.Ask(visits.Get()));
    }

    [Fact]
    public void A_value_that_is_not_an_integer_cannot_be_counted()
    {
        _shared.Do(_shared.Containers.Value<double>("visits").Set(1.5));

        var visits = _shared.Containers.Counter("visits");

        var refused = Assert.IsType<CommandAnswer.Refused>(_shared.Run(visits.Add()).Outcome);

        Assert.Equal("visits is not a 64-bit integer", refused.Reason);
        Assert.IsType<ReadAnswer.Unavailable>(_shared.Run(visits.Get()).Outcome);
    }

    [Fact]
    public void A_set_has_each_item_once_in_the_order_in_which_they_came()
    {
        var guests = _shared.Containers.Set<string>("guests");

        Assert.True(_shared.Do(guests.Add("bob")));
        Assert.True(_shared.Do(guests.Add("ana")));
        Assert.False(_shared.Do(guests.Add("bob")));

        Assert.Equal(["bob", "ana"], _shared.Ask(guests.Items())!);
        Assert.Equal(2, _shared.Ask(guests.Length()));
        Assert.True(_shared.Do(guests.Remove("bob")));
        Assert.False(_shared.Do(guests.Remove("bob")));
        Assert.False(_shared.Ask(guests.Contains("bob")));
        Assert.True(_shared.Ask(guests.Contains("ana")));
        Assert.True(_shared.Do(guests.Clear()));
        Assert.Equal(0, _shared.Ask(guests.Length()));
    }

    [Fact]
    public void A_key_that_exists_is_not_added_and_keeps_its_value()
    {
        var stock = _shared.Containers.Dictionary<string, int>("stock");

        Assert.True(_shared.Do(stock.TryAdd("tea", 3)));
        Assert.False(_shared.Do(stock.TryAdd("tea", 4)));

        Assert.Equal(3, _shared.Ask(stock.Get("tea")).Value);
    }

    [Fact]
    public void An_entry_expires_also_in_a_group_without_commands()
    {
        var sessions = _shared.Containers.Dictionary<string, int>("sessions");
        _shared.Do(sessions.Set("ana", 1, TimeSpan.FromSeconds(60)));
        _shared.Do(sessions.Set("bob", 2));
        Assert.Equal(1, _shared.Ask(sessions.Get("ana")).Value);

        _shared.Raft.Run(TimeSpan.FromSeconds(61));

        // The client's clock is real time, so a new client must ask for the cluster's time.
        sessions = _shared.NewClient().Dictionary<string, int>("sessions");
        Assert.False(_shared.Ask(sessions.Get("ana")).Exists);
        Assert.Equal(["bob"], _shared.Ask(sessions.Keys())!);
        Assert.Equal(1, _shared.Ask(sessions.Length()));
    }

    [Fact]
    public void A_queue_gives_its_items_first_in_first_out_and_each_once()
    {
        var jobs = _shared.Containers.Queue<string>("jobs");
        _shared.Do(jobs.Enqueue("a"));
        _shared.Do(jobs.Enqueue("b"));

        Assert.Equal("a", _shared.Ask(jobs.Peek()).Value);
        Assert.Equal(2, _shared.Ask(jobs.Length()));
        Assert.Equal("a", _shared.Do(jobs.Dequeue()).Value);
        Assert.Equal("b", _shared.Do(jobs.Dequeue()).Value);
        Assert.False(_shared.Do(jobs.Dequeue()).Exists);
        Assert.False(_shared.Ask(jobs.Peek()).Exists);
    }

    /// <summary>After "refused" the caller would wait for an item that the queue does not have any more.</summary>
    [Fact]
    public void A_dequeued_item_of_another_type_is_not_reported_as_refused()
    {
        _shared.Do(_shared.Containers.Queue<string>("jobs").Enqueue("seven"));

        var taken = _shared.Run(_shared.Containers.Queue<int>("jobs").Dequeue());

        Assert.IsType<CommandAnswer.Unknown>(taken.Outcome);
        Assert.Equal(0, _shared.Ask(_shared.Containers.Queue<string>("jobs").Length()));
    }

    /// <summary>
    /// If the leader crashes before it answers, the client sends the command again with the same number.
    /// </summary>
    [Fact]
    public void An_addition_that_is_sent_again_counts_once()
    {
        var addition = InSession(new ContainerCommand.AddToValue("visits", 2));

        var first = Commit(addition);
        _shared.Raft.Leader!.Crash();
        var again = Commit(addition);

        Assert.Equal("2"u8, ContainerFrame.Read(first.Result, out _)!.Blobs.Single().Span);
        Assert.Equal(first.Result.Span, again.Result.Span);
        Assert.Equal(2, _shared.Ask(_shared.Containers.Counter("visits").Get()));
    }

    [Fact]
    public void A_dequeue_that_is_sent_again_takes_no_second_item()
    {
        _shared.Do(_shared.Containers.List<int>("jobs").Extend([1, 2, 3]));
        var dequeue = InSession(new ContainerCommand.RemoveAt("jobs", new ListPlace(0, IsFromEnd: false)));

        var first = Commit(dequeue);
        _shared.Raft.Leader!.Crash();
        var again = Commit(dequeue);

        Assert.Equal("1"u8, ContainerFrame.Read(first.Result, out _)!.Blobs.Single().Span);
        Assert.Equal(first.Result.Span, again.Result.Span);
        Assert.Equal([2, 3], _shared.Ask(_shared.Containers.List<int>("jobs").Items())!);
    }

    private ClientCommand InSession(ContainerCommand command) => new(command.ToBytes())
    {
        Session = Commit(OpenSession.Instance).Index,
        Sequence = 1,
    };

    private CommandAnswer.Committed Commit(IClientRequest request) => Assert.IsType<CommandAnswer.Committed>(
        _shared.Raft.Answer(_shared.Raft.Nodes.First(node => node.IsUp).Submit(request)));
}
