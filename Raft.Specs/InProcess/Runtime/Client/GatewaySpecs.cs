using Akka.Actor;
using Akka.Remote;
using Akka.TestKit.Xunit2;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>The client gateway as an actor. <c>Driver/ClientCallsSpecs.cs</c> has the specs of its decisions.</summary>
public sealed class GatewaySpecs : TestKit
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly ReadOnlyMemory<byte> Write = new byte[] { 1 };

    private Task<string> End => Sys.WhenTerminated.ContinueWith(_ => "the system has stopped", TaskScheduler.Default);

    /// <summary>The second write has the sequence of the first, so the session can delete the first answer.</summary>
    [Fact]
    public async Task A_cancelled_call_returns_immediately_and_its_request_is_dropped()
    {
        var client = ClientOf(Sys, TestActor);
        using var stop = new CancellationTokenSource();
        var first = client.Execute(Write, Hour, stop.Token);
        Answer<OpenSession>(new CommandAnswer.Committed(7, 1, default));
        const long before = CallerVersion.SequenceBase;
        Assert.Equal(before + 1, ExpectMsg<ClientCall>().Request is ClientCommand sent ? sent.Sequence : 0);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        var second = client.Execute(Write, Hour);

        var command = Answer<ClientCommand>(new CommandAnswer.Committed(9, 1, default));
        Assert.Equal((before + 2, before + 2), (command.Sequence, command.Acknowledged));
        Assert.IsType<CommandAnswer.Committed>(await second);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.Execute(Write, Hour, stop.Token));
    }

    [Fact]
    public async Task Every_request_is_answered_although_the_actor_system_ends_or_has_ended()
    {
        var client = new RaftClient(TestActor, End);         // the test actor never answers
        var before = client.Execute(Write, Hour);
        ExpectMsg<ClientGateway.Submit>();

        await Sys.Terminate();

        Assert.IsType<CommandAnswer.Unknown>(await before);
        Assert.Equal(new CommandAnswer.NotCommitted("the system has stopped"), await client.Execute(Write, Hour));
        Assert.IsType<ReadAnswer.Unavailable>(await client.Read(Write, ReadConsistency.Stale, Hour));
        await Assert.ThrowsAsync<TimeoutException>(() => client.Status(Hour));
    }

    [Fact]
    public async Task After_a_fault_of_its_actor_a_client_continues_and_drops_late_answers()
    {
        var fails = false;
        var client = ClientOf(Sys, TestActor, () => fails
            ? throw new InvalidOperationException("a fault")
            : Sys.Scheduler.MonotonicClock);
        var first = client.Execute(Write, Hour);
        Answer<OpenSession>(new CommandAnswer.Committed(7, 1, default));
        var early = ExpectMsg<ClientCall>();

        fails = true;
        var second = await client.Execute(Write, Hour);
        fails = false;
        var failed = new CommandAnswer.Unknown("the client has failed: a fault");
        Assert.Equal((failed, failed), (await first, second));

        var third = client.Execute(Write, Hour);
        Answer<OpenSession>(new CommandAnswer.Committed(8, 1, default));
        LastSender.Tell(new ClientReturn(early.Call, new CommandAnswer.Committed(9, 1, default)));
        Answer<ClientCommand>(new CommandAnswer.Committed(10, 1, default));
        Assert.Equal(10, Assert.IsType<CommandAnswer.Committed>(await third).Index);
    }

    /// <summary>A node may keep a request for half of the time after which the client sends it again.</summary>
    [Fact]
    public async Task The_client_hurries_after_it_lost_a_node_that_has_answered_and_not_after_another()
    {
        var client = ClientOf(Sys, TestActor, () => TimeSpan.Zero);
        var (answering, other) = (TestActor.Path.Address, new Address("akka.tcp", "other", "127.0.0.1", 9));
        var usual = await TimeoutOfARequest();

        Sys.EventStream.Publish(new DisassociatedEvent(answering, other, inbound: false));
        Assert.Equal(usual, await TimeoutOfARequest());

        Sys.EventStream.Publish(new DisassociatedEvent(other, answering, inbound: true));
        Assert.Equal(usual / 8, await TimeoutOfARequest());

        async Task<int> TimeoutOfARequest()
        {
            var read = client.Barrier(Hour);
            var call = ExpectMsg<ClientCall>();
            LastSender.Tell(new ClientReturn(call.Call, new ReadAnswer.Value(default, 1)), TestActor);
            await read;
            return call.TimeoutMs;
        }
    }

    [Fact]
    public async Task A_request_that_is_null_never_reaches_a_node()
    {
        var client = new RaftClient(TestActor, End);

        await Assert.ThrowsAsync<ArgumentNullException>(() => client.Order(null!, Hour).WaitAsync(Second));
        await Assert.ThrowsAsync<ArgumentNullException>(
            () => client.Execute((ClientCommand)null!, Hour).WaitAsync(Second));

        Assert.False(HasMessages);
    }

    /// <summary>The command may be committed, so "refused" would be wrong.</summary>
    [Fact]
    public async Task A_command_whose_answer_cannot_be_read_is_not_reported_as_refused()
    {
        var client = new RaftClient(TestActor, End);
        var put = new KeyValueStore(client).Put("x", Write, null, null, Hour);
        Apply(KeyValueCodec.Encode(new KeyValueAnswer.Missing()));
        Assert.IsType<KeyValueReply.Unknown>(await put);

        var closed = new KeyValueStore(client).Put("x", Write, null, null, Hour);
        ExpectMsg<ClientGateway.Submit>().Complete(new CommandAnswer.Failed(9, 1, "the account is closed"));
        Assert.Equal(new KeyValueReply.Refused("the account is closed"), await closed);

        var typed = new TypedClient<string, string, string>(client, Sys);
        var unreadable = typed.Execute("x", Hour);
        Apply(new byte[] { 99 });
        Assert.IsType<CommandAnswer.Unknown>((await unreadable).Outcome);

        var refused = typed.Execute("x", Hour);
        Apply(TypedBytes.Refusal("a node of an older build cannot read it"));
        Assert.IsType<CommandAnswer.Refused>((await refused).Outcome);
    }

    /// <summary>A client whose requests go to an actor of the spec.</summary>
    internal static RaftClient ClientOf(ActorSystem system, IActorRef node, Func<TimeSpan>? clock = null)
    {
        SystemDefaults.AddTo(system);
        var setup = new GatewaySetup
        {
            Nodes = [node],
            Clock = clock ?? (() => system.Scheduler.MonotonicClock),
            Overdue = Hour,
            SessionIdleLimit = Hour,
        };
        return new RaftClient(system.ActorOf(ClientGateway.Props(setup)), setup.Ended.Task);
    }

    private void Apply(ReadOnlyMemory<byte> result) =>
        ExpectMsg<ClientGateway.Submit>().Complete(new CommandAnswer.Committed(9, 1, result));

    private T Answer<T>(ClientAnswer answer)
        where T : IClientRequest
    {
        var call = ExpectMsg<ClientCall>();
        LastSender.Tell(new ClientReturn(call.Call, answer));
        return Assert.IsType<T>(call.Request);
    }
}
