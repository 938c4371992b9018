using Akka.Actor;
using Akka.TestKit.Xunit2;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>The addresses to which a node sends its messages.</summary>
public sealed class RemotePeersSpecs : TestKit
{
    private static readonly NodeId Moved = new("n1");
    private static readonly PeerEnvelope Vote = In(new VoteReply(1, 1, true));
    private static readonly PeerEnvelope Answer = In(new AppendReply(1, true, 1, 0, 0, 1, 1));

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly ExtendedActorSystem _system;
    private readonly RemotePeers _peers;

    public RemotePeersSpecs()
        : base("""
            akka { loglevel = ERROR, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """)
    {
        _system = (ExtendedActorSystem)Sys;
        _peers = new RemotePeers(_system, "g");
    }

    private static PeerEnvelope In(PeerMessage message) => new("c", new("n9"), 1, Moved, message);

    private void SetMembers(params (string Node, int Port)[] members) => _peers.UpdateMembers(
        ClusterConfiguration.Of(members.Select(m => new Member(new NodeId(m.Node), $"127.0.0.1:{m.Port}"))));

    private Address At(int port) => new(_system.Provider.DefaultAddress.Protocol, _system.Name, "127.0.0.1", port);

    [Fact]
    public void A_broken_connection_concerns_the_member_that_has_the_address_now()
    {
        SetMembers(("n1", 1), ("n2", 2));
        SetMembers(("n1", 1));
        Assert.Equal(new NodeId("n2"), _peers.At(At(2)));       // a former member still gets answers

        SetMembers(("n1", 1), ("n3", 2));

        Assert.Equal(new NodeId("n3"), _peers.At(At(2)));
    }

    [Fact]
    public void A_leader_that_has_moved_gets_answers_there_until_the_configuration_has_another_address()
    {
        var sender = new Sender(_system, At(2));
        SetMembers(("n1", 1));
        _peers.RecordSender(Moved, sender);
        SetMembers(("n1", 1), ("n3", 3));                       // an earlier configuration, with the old address
        _peers.Send(Moved, Answer, TestActor);
        Assert.Equal([Answer], sender.Received);

        SetMembers(("n1", 2));
        _peers.Send(Moved, Answer, TestActor);

        Assert.Single(sender.Received);
    }

    [Fact]
    public async Task A_second_node_with_the_name_of_a_member_gets_no_vote_and_does_not_take_its_messages()
    {
        var member = new TaskCompletionSource<object>();
        var guardian = _system.ActorOf(Props.Create(() => new Guardian(member)), RaftGuardian.NameOf("g"));
        await guardian.Ask<ActorIdentity>(new Identify(null), Limit);       // now its child exists
        var (own, second) = (_system.Provider.DefaultAddress.Port!.Value, new Sender(_system, At(2)));
        SetMembers(("n1", own));
        _peers.RecordSender(Moved, second);

        _peers.Send(Moved, CallBatch.Of([new ClientCall(1, GetStatus.Instance, 0)]), TestActor);
        _peers.Send(Moved, Vote, TestActor);

        Assert.Same(Vote, await member.Task.WaitAsync(Limit));
        Assert.IsType<ClientCall>(Assert.Single(second.Received));       // a client's request must not arrive twice
    }

    [Fact]
    public void A_thread_that_has_served_a_stopped_node_finds_the_next_one()
    {
        foreach (var peers in (RemotePeers[])[_peers, new(_system, "g")])
        {
            var guardian = ActorOf(Props.Create(() => new Parent(TestActor)), RaftGuardian.NameOf("g"));
            var node = ExpectMsg<IActorRef>(Limit);
            peers.UpdateMembers(ClusterConfiguration.Of([new(Moved, $"{_system.Provider.DefaultAddress}")]));

            peers.Send(Moved, new Identify(null), TestActor);

            Assert.Equal(node, ExpectMsg<ActorIdentity>(Limit).Subject);
            Sys.Stop(guardian);
            Assert.True(SpinWait.SpinUntil(() => _system.Guardian.GetChild([guardian.Path.Name]).IsNobody(), Limit));
        }
    }

    [Fact]
    public void Two_processes_that_send_as_one_member_by_turns_are_reported_with_both_addresses()
    {
        SetMembers(("n1", 1));

        EventFilter.Error(contains: "n1: the member at 127.0.0.1:1, and another one at 127.0.0.1:2").ExpectOne(
            Limit, () =>
            {
                foreach (var port in (int[])[3, 1, 2, 1, 2, 1, 2])
                    _peers.RecordSender(Moved, new Sender(_system, At(port)));
            });
    }

    private sealed class Sender(ExtendedActorSystem system, Address address) : MinimalActorRef
    {
        public List<object> Received { get; } = [];

        public override ActorPath Path { get; } = new RootActorPath(address) / "sender";

        public override IActorRefProvider Provider => system.Provider;

        protected override void TellInternal(object message, IActorRef sender) => Received.Add(message);
    }

    /// <summary>Has the path of a node's guardian. Its child gets the messages for the node.</summary>
    private sealed class Guardian : UntypedActor
    {
        public Guardian(TaskCompletionSource<object> first) =>
            Context.ActorOf(Props.Create(() => new Node(first)), RaftGuardian.NodeName);

        protected override void OnReceive(object message) => Unhandled(message);
    }

    /// <summary>Has the path of a node's guardian, and reports its child.</summary>
    private sealed class Parent : UntypedActor
    {
        public Parent(IActorRef spec) => spec.Tell(Context.ActorOf(Props.Empty, RaftGuardian.NodeName));

        protected override void OnReceive(object message) => Unhandled(message);
    }

    private sealed class Node(TaskCompletionSource<object> first) : UntypedActor
    {
        protected override void OnReceive(object message) => first.TrySetResult(message);
    }
}
