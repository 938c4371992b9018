using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using static Raft.Specs.InProcess.Typed.Immutable.Succession.BillingCluster;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>What belongs to a version that is not active is converted or refused.</summary>
public sealed class OtherVersionSpecs : IDisposable
{
    private readonly BillingCluster _billing = BeforeActivation();

    public void Dispose() => _billing.Dispose();

    [Fact]
    public void A_client_asks_which_version_is_active_and_new_requests_are_refused_until_then()
    {
        var client = ClientOf(_billing.Follower);
        var command = new V3.Subscribe("bob", new("Rome"), 1);

        Assert.False(_billing.Cluster.Wait(client.IsActive(3).AsTask()));
        var refused = Assert.IsType<CommandAnswer.NeedsUpgrade>(_billing.Cluster.Wait(client.TrySend(command)).Outcome);
        Assert.Matches("version 3 of the state machine, which is not active", refused.Reason);
        Assert.Matches("not active yet", $"{_billing.Cluster.Wait(client.TryRead(new V3.All())).Outcome}");
        Assert.Equal(1, _billing.Read(new V3.Count()));

        _billing.Activate(3);
        Assert.True(_billing.Cluster.Wait(client.IsActive(3).AsTask()));
        Assert.True(client.IsActive(3).AsTask().IsCompletedSuccessfully);
        _billing.Send(command);
    }

    [Fact]
    public void Old_requests_and_their_replies_are_converted()
    {
        _billing.Pass(10);
        _billing.Activate(3);

        var id = _billing.Send(new V2.Subscribe("bob", "Rome", 1));
        _billing.Send(new V2.Cancel("bob"));

        Assert.True(_billing.Agreed().Subs[new(id)] is { Address.City: "Rome", HasEnded: true });
        Assert.Equal(12.5, _billing.Read(new V2.All()).Revenue);
        Assert.IsType<CommandAnswer.Failed>(_billing.Outcome(new V2.Subscribe("bob", "Rome", 1)));
    }

    [Fact]
    public void An_old_request_that_cannot_be_converted_is_refused()
    {
        _billing.Activate(3);

        Assert.Matches(
            "'coupon' belongs to an earlier version.*neither a handler nor a conversion",
            Assert.IsType<CommandAnswer.Refused>(_billing.Outcome(new V2.Coupon("ana", 1))).Reason);
        Assert.IsType<CommandAnswer.Refused>(_billing.Outcome(new V2.Cancel("nobody")));
        Assert.False(_billing.Cluster.Wait(_billing.Client.TryRead(new V1.All())).IsAnswered);
        Assert.Equal(12.5m, Assert.Single(_billing.Agreed().Subs.Values).Price);
    }

    [Fact]
    public void A_command_whose_reply_cannot_be_converted_says_that_it_is_applied()
    {
        _billing.Activate(3);
        _billing.Check = (_, what) => _ = what == "reply" ? throw new FormatException("a bug") : _;

        var unknown = Assert.IsType<CommandAnswer.Unknown>(_billing.Outcome(new V2.Subscribe("bob", "Rome", 1)));

        Assert.Matches("is applied.*a bug", unknown.Reason);
        Assert.Equal(2, _billing.Agreed().Subs.Count);
    }

    [Fact]
    public void A_node_without_the_conversions_repeats_the_converted_reply()
    {
        _billing.Activate(3);
        _billing.Pass(2);
        var (leader, next) = (_billing.Leader, _billing.Follower);
        _billing.Start(next, 4);
        var session = Assert.IsType<CommandAnswer.Committed>(
            _billing.Cluster.Wait(leader.Group().Client.OpenSession(Limit))).Index;
        var bytes = new V2.Billing(new()).Core.Handlers.WriteCommand(new V2.Subscribe("bob", "Rome", 1));
        var command = new ClientCommand(bytes) { Session = session, Sequence = 1 };
        var first = Reply(leader.Group().Client);

        _billing.Pass(1);
        _billing.Cluster.Wait(leader.Group().Client.TransferLeadership(new NodeId(next.Name), Limit));

        Assert.Equal(next, _billing.Leader);
        Assert.Equal(first, Reply(next.Group().Client));
        Assert.Equal(first, _billing.Agreed().Ids["bob"].Value);

        Guid Reply(RaftClient client) => TypedAnswer<Guid>.Of(
            _billing.Cluster.Wait(client.Submit(command, Limit, default)), TypedBytes.ForStorable(null)).Value;
    }

    [Fact]
    public void Timers_keep_their_times_and_effects_their_ids()
    {
        _billing.Provider.Answer = version => version == 2 ? throw new IOException("down") : Task.CompletedTask;
        _billing.Cluster.AdvanceUntil(() => _billing.Provider.Calls.Count > 0);
        var renewed = _billing.Cluster.Now;
        _billing.Pass(4);

        _billing.Activate(3);
        _billing.Cluster.AdvanceUntil(() => _billing.Provider.Calls.Exists(call => call.Period == 2));

        Assert.Equal(V1.Period.TotalSeconds, (_billing.Cluster.Now - renewed).TotalSeconds, tolerance: 0.1);
        var first = _billing.Provider.Calls.FindAll(call => call.Period == 1);
        Assert.Equal([2, 3], first.Select(call => call.Version).Distinct());
        Assert.Single(first.DistinctBy(call => call.Id));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_late_result_is_converted_or_else_leaves_its_effect_pending(bool converts)
    {
        var (old, next) = (new TaskCompletionSource(), new TaskCompletionSource());
        _billing.Provider.Answer = version => (version == 2 ? old : next).Task;
        _billing.Check = (_, what) => _ = what == "result" && !converts ? throw new FormatException("a bug") : _;
        _billing.Cluster.AdvanceUntil(() => _billing.Provider.Calls.Count > 0);
        _billing.Activate(3);

        End(old);
        Assert.Equal(converts ? 12.5m : 0, _billing.Agreed().Income);
        End(next);

        Assert.Equal(12.5m, _billing.Agreed().Income);
        Assert.Single(_billing.Provider.Calls.DistinctBy(call => call.Id));

        void End(TaskCompletionSource call)
        {
            _ = _billing.Cluster.Start(() => Task.FromResult(call.TrySetResult()));
            _billing.Pass(1);
        }
    }

    [Fact]
    public void The_feed_of_the_new_class_has_converted_states_and_that_of_the_old_one_ends()
    {
        var client = _billing.Follower.Group().Client;
        var (old, next) = (new List<RaftChange<V2.Books>>(), new List<RaftChange<V3.Books>>());
        var ofOld = _billing.Cluster.Start(() => Follow(client.For<V2.Billing>().Changes(), old));
        _ = _billing.Cluster.Start(() => Follow(client.For<V3.Billing>().Changes(), next));
        _billing.Pass(0.5);
        _billing.Send(new V2.Subscribe("bob", "Rome", 1));
        _billing.Pass(0.5);

        Assert.IsType<V2.Subscribe>(old[^1].Command);
        Assert.True(next[^1] is { Command: null, State.Subs.Count: 2 });
        _billing.Activate(3);
        _billing.Pass(0.5);
        var id = _billing.Send(new V2.Subscribe("eve", "Bern", 1));
        _billing.Pass(0.5);

        Assert.True(next[^1] is { Command: V3.Subscribe, Reply: V3.SubId reply } && reply.Value == id);
        var ended = Assert.Throws<InvalidOperationException>(() => _billing.Cluster.Wait(ofOld));
        Assert.Contains("is for version 2, and version 3 is active", ended.Message, StringComparison.Ordinal);

        static async Task Follow<T>(IAsyncEnumerable<T> changes, List<T> seen)
        {
            await foreach (var change in changes)
                seen.Add(change);
        }
    }
}
