using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Testing;

namespace Raft.Specs.InProcess.Stores.Replicated;

/// <summary>Counters, sets and queues on three nodes in virtual time.</summary>
public sealed class CollectionSpecs : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly RaftTestCluster _cluster = new(node => node.Start("shared", () => new ContainerMachine()));
    private readonly TestNode _leader;
    private readonly RaftClient _client;
    private readonly ReplicatedContainers _shared;

    public CollectionSpecs()
    {
        _leader = _cluster.WaitForLeader();
        _client = _cluster.Nodes.First(node => node != _leader).Group().Client;
        _shared = new ReplicatedContainers(_client, Limit);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_counter_starts_at_zero_and_each_addition_returns_the_new_number()
    {
        var visits = _shared.Counter("visits");

        Assert.Equal(0, Ask(visits.Get()));
        Assert.Equal(1, Do(visits.Add()));
        Assert.Equal(-6, Do(visits.Add(-7)));
        Assert.Equal(-6, Ask(visits.Get()));
    }

    [Fact]
    public void A_counter_is_a_value_that_can_be_set()
    {
        Do(_shared.Value<long>("visits").Set(long.MaxValue - 1));
        var visits = _shared.Counter("visits");

        Assert.Equal(long.MaxValue, Do(visits.Add()));
        var refused = Assert.IsType<CommandAnswer.Refused>(_cluster.Wait(visits.Add()).Outcome);

        Assert.Equal($"visits is {long.MaxValue}; adding 1 would exceed 64 bits", refused.Reason);
        Assert.Equal(long.MaxValue, Ask(visits.Get()));
    }

    [Fact]
    public void A_value_that_is_not_an_integer_cannot_be_counted()
    {
        Do(_shared.Value<double>("visits").Set(1.5));

        var visits = _shared.Counter("visits");

        var refused = Assert.IsType<CommandAnswer.Refused>(_cluster.Wait(visits.Add()).Outcome);

        Assert.Equal("visits is not a 64-bit integer", refused.Reason);
        Assert.IsType<ReadAnswer.Unavailable>(_cluster.Wait(visits.Get()).Outcome);
    }

    [Fact]
    public void A_set_has_each_item_once_in_the_order_in_which_they_came()
    {
        var guests = _shared.Set<string>("guests");

        Assert.True(Do(guests.Add("bob")));
        Assert.True(Do(guests.Add("ana")));
        Assert.False(Do(guests.Add("bob")));

        Assert.Equal(["bob", "ana"], Ask(guests.Items())!);
        Assert.Equal(2, Ask(guests.Length()));
        Assert.True(Do(guests.Remove("bob")));
        Assert.False(Do(guests.Remove("bob")));
        Assert.False(Ask(guests.Contains("bob")));
        Assert.True(Ask(guests.Contains("ana")));
        Assert.True(Do(guests.Clear()));
        Assert.Equal(0, Ask(guests.Length()));
    }

    [Fact]
    public void A_key_that_exists_is_not_added_and_keeps_its_value()
    {
        var stock = _shared.Dictionary<string, int>("stock");

        Assert.True(Do(stock.TryAdd("tea", 3)));
        Assert.False(Do(stock.TryAdd("tea", 4)));

        Assert.Equal(3, Ask(stock.Get("tea")).Value);
    }

    [Fact]
    public void An_entry_expires_also_in_a_group_without_commands()
    {
        var sessions = _shared.Dictionary<string, int>("sessions");
        Do(sessions.Set("ana", 1, TimeSpan.FromSeconds(60)));
        Do(sessions.Set("bob", 2));
        Assert.Equal(1, Ask(sessions.Get("ana")).Value);

        _cluster.Advance(TimeSpan.FromSeconds(61));

        // A new client has not seen the cluster's time yet, and must ask for it.
        sessions = new ReplicatedContainers(_client, Limit).Dictionary<string, int>("sessions");
        Assert.False(Ask(sessions.Get("ana")).Exists);
        Assert.Equal(["bob"], Ask(sessions.Keys())!);
        Assert.Equal(1, Ask(sessions.Length()));
    }

    [Fact]
    public void A_queue_gives_its_items_first_in_first_out_and_each_once()
    {
        var jobs = _shared.Queue<string>("jobs");
        Do(jobs.Enqueue("a"));
        Do(jobs.Enqueue("b"));

        Assert.Equal("a", Ask(jobs.Peek()).Value);
        Assert.Equal(2, Ask(jobs.Length()));
        Assert.Equal("a", Do(jobs.Dequeue()).Value);
        Assert.Equal("b", Do(jobs.Dequeue()).Value);
        Assert.False(Do(jobs.Dequeue()).Exists);
        Assert.False(Ask(jobs.Peek()).Exists);
    }

    /// <summary>After "refused" the caller would wait for an item that the queue does not have any more.</summary>
    [Fact]
    public void A_dequeued_item_of_another_type_is_not_reported_as_refused()
    {
        Do(_shared.Queue<string>("jobs").Enqueue("seven"));

        var taken = _cluster.Wait(_shared.Queue<int>("jobs").Dequeue());

        Assert.IsType<CommandAnswer.Unknown>(taken.Outcome);
        Assert.Equal(0, Ask(_shared.Queue<string>("jobs").Length()));
    }

    /// <summary>
    /// If the leader crashes before it answers, the client sends the command again with the same number.
    /// </summary>
    [Fact]
    public void An_addition_that_is_sent_again_counts_once()
    {
        var addition = InSession(new ContainerCommand.AddToValue("visits", 2));

        var first = Commit(addition);
        _cluster.Crash(_leader);
        var again = Commit(addition);

        Assert.Equal("2"u8, ContainerFrame.Read(first.Result, out _)!.Blobs.Single().Span);
        Assert.Equal(first.Result.Span, again.Result.Span);
        Assert.Equal(2, Ask(_shared.Counter("visits").Get()));
    }

    [Fact]
    public void A_dequeue_that_is_sent_again_takes_no_second_item()
    {
        Do(_shared.List<int>("jobs").Extend([1, 2, 3]));
        var dequeue = InSession(new ContainerCommand.RemoveAt("jobs", new ListPlace(0, IsFromEnd: false)));

        var first = Commit(dequeue);
        _cluster.Crash(_leader);
        var again = Commit(dequeue);

        Assert.Equal("1"u8, ContainerFrame.Read(first.Result, out _)!.Blobs.Single().Span);
        Assert.Equal(first.Result.Span, again.Result.Span);
        Assert.Equal([2, 3], Ask(_shared.List<int>("jobs").Items())!);
    }

    private ClientCommand InSession(ContainerCommand command) => new(command.ToBytes())
    {
        Session = Commit(OpenSession.Instance).Index,
        Sequence = 1,
    };

    private CommandAnswer.Committed Commit(IClientRequest<CommandAnswer> request) =>
        Assert.IsType<CommandAnswer.Committed>(_cluster.Wait(_client.Order(request, Limit)));

    /// <summary>Returns the value of a command that must be committed.</summary>
    private T? Do<T>(Task<TypedAnswer<T>> call)
    {
        var answer = _cluster.Wait(call);
        Assert.True(answer.IsCommitted, $"{answer.Outcome}");
        return answer.Value;
    }

    /// <summary>Returns the value of a query that must be answered.</summary>
    private T? Ask<T>(Task<TypedReadAnswer<T>> call)
    {
        var answer = _cluster.Wait(call);
        Assert.True(answer.IsAnswered, $"{answer.Outcome}");
        return answer.Value;
    }
}
