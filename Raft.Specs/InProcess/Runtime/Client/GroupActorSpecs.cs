using Akka.Actor;
using Akka.Hosting;
using Akka.TestKit.Xunit2;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Typed.Mutable;
using Raft.Testing;
using Shop.Mutable;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>Actors use a group as an actor.</summary>
public sealed class GroupActorSpecs : TestKit
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void The_requests_of_one_sender_keep_their_order_through_a_change_of_the_leader()
    {
        using var cluster = Banks();
        var leader = cluster.WaitForLeader();
        var bank = cluster.Nodes.First(node => node != leader).Group().Node;

        for (var i = 0; i < 20; i++)
            bank.Tell(new Deposit("ana", 1), TestActor);
        bank.Tell(new BalanceOf("ana"), TestActor);
        cluster.Advance(TimeSpan.FromMilliseconds(15));
        cluster.Crash(leader);
        cluster.Advance(Second * 9);

        for (var i = 1; i <= 20; i++)
            Assert.Equal(new Balance(i), ExpectMsg<TypedAnswer<Balance>>().Value);
        var read = ExpectMsg<TypedReadAnswer<Balance>>();
        Assert.Equal((new Balance(20), new BalanceOf("ana")), (read.Value, read.Request));
        Assert.Equal(bank, LastSender);
    }

    [Fact]
    public void Without_a_majority_each_request_gets_an_outcome_at_its_time_limit()
    {
        using var cluster = Banks();
        cluster.Isolate(cluster.Nodes[0]);

        for (var i = 0; i <= GroupActor.MaxPending; i++)
            cluster.Nodes[0].Group().Node.Tell(new Deposit("ana", 1), TestActor);
        cluster.Advance(Second * 11);

        var outcomes = ReceiveN(GroupActor.MaxPending + 1).Select(answer => ((TypedAnswer<Balance>)answer).Outcome);
        Assert.Equal(["Busy", "NotCommitted"], outcomes.Select(outcome => outcome.GetType().Name).Distinct());
    }

    [Fact]
    public void Another_message_fails_and_one_that_is_a_command_and_a_query_needs_an_envelope()
    {
        using var cluster = new RaftTestCluster(node => node.Start("one", () => new Holder<int>(7)), nodes: 1);
        var group = cluster.Nodes[0].Group().Node;

        Assert.Contains("not this String", Failure("hello"), StringComparison.Ordinal);
        Assert.Contains("both a command and a query", Failure(new Go()), StringComparison.Ordinal);
        Assert.Equal(7, cluster.Wait(group.Ask<TypedAnswer<int>>(new TypedCommand(new Go()))).Value);
        Assert.Equal(7, cluster.Wait(group.Ask<TypedReadAnswer<int>>(new TypedQuery(new Go(), default))).Value);

        string Failure(object message) =>
            Assert.Throws<ArgumentException>(() => cluster.Wait(group.Ask<TypedAnswer<int>>(message))).Message;
    }

    [Fact]
    public void A_subscriber_gets_each_command_of_any_node_and_hears_of_a_snapshot()
    {
        using var cluster = Banks("raft.snapshot.retain-entries = 0");
        var leader = cluster.WaitForLeader();
        var follower = cluster.Nodes.First(node => node != leader);
        follower.Group().Node.Tell(new SubscribeToChanges(TestActor));
        cluster.Advance(Second);
        ExpectMsg(new ChangesMissed("bank"));

        var index = ((CommandAnswer.Committed)Deposit(cluster, leader).Outcome).Index;
        cluster.Advance(Second);
        ExpectMsg(new CommandApplied("bank", index, new Deposit("ana", 1), new Balance(1)));

        cluster.Isolate(follower);
        Deposit(cluster, leader);
        cluster.Snapshot(leader);
        cluster.Heal();
        cluster.Advance(Second * 2);
        ExpectMsg(new ChangesMissed("bank"));

        follower.Group().Node.Tell(new UnsubscribeFromGroup(TestActor));
        Deposit(cluster, leader);
        cluster.Advance(Second);
        TestActor.Tell("nothing else");
        ExpectMsg("nothing else");
    }

    [Fact]
    public void A_subscriber_gets_the_present_role_first_and_no_leader_when_the_node_stops()
    {
        using var cluster = new RaftTestCluster(node => node.Start("bank", () => new Bank()), nodes: 1);
        var group = cluster.Nodes[0].Group();
        cluster.Advance(Second * 2);

        group.Node.Tell(new SubscribeToLeadership(TestActor));
        cluster.Advance(Second);
        cluster.Wait(group.Stop());

        Assert.Equal(NodeRole.Leader, ExpectMsg<LeadershipChanged>().Role);
        Assert.Null(ExpectMsg<LeadershipChanged>().Leader);
    }

    [Fact]
    public void Subscribers_and_hooks_do_not_lead_while_the_group_is_on_hold()
    {
        using var cluster = new RaftTestCluster(node => node.Start("bank", () => new Bank()), nodes: 1);
        var (group, calls) = (cluster.WaitForLeader().Group(), new List<string>());
        group.Node.Tell(new SubscribeToLeadership(TestActor));
        using var leads = group.Leadership.OnLeader(_ => calls.Add("leads"));
        cluster.Advance(Second);

        cluster.Wait(group.Client.Hold(Second));
        cluster.Advance(Second);
        using var rests = group.Leadership.OnFollower(_ => calls.Add("rests"));
        cluster.Advance(Second);
        cluster.Wait(group.Client.ReleaseHold(Second));
        cluster.Advance(Second);

        Assert.Equal(["leads", "rests", "leads"], calls);
        foreach (var role in new[] { NodeRole.Leader, NodeRole.Follower, NodeRole.Leader })
            Assert.Equal(role, ExpectMsg<LeadershipChanged>().Role);
    }

    [Fact]
    public void The_actor_of_the_document_pays_once_a_minute_on_whichever_node_leads()
    {
        using var cluster = new RaftTestCluster(node =>
        {
            var registry = ActorRegistry.For(node.System);
            registry.Register<Shop.Bank>(node.Start("bank", () => new Shop.Bank()).Node);
            node.System.ActorOf(Props.Create<Shop.Clerk>(new RequiredActor<Shop.Bank>(registry)));
        });

        cluster.Advance(Second * 65);
        cluster.Isolate(cluster.WaitForLeader());
        cluster.Advance(Second * 65);

        var bank = cluster.WaitForLeader().Group().Client.For<Shop.Bank>();
        Assert.Equal(2, cluster.Wait(bank.Read(new Shop.BalanceOf("ana"))));
    }

    [Fact]
    public void A_read_on_the_leader_waits_for_an_entry_that_comes_later()
    {
        using var cluster = Banks();
        var leader = cluster.WaitForLeader();
        var next = ((CommandAnswer.Committed)Deposit(cluster, leader).Outcome).Index + 1;

        leader.Group().Node.Tell(new ClientRead(default, ReadConsistency.Stale) { MinIndex = next }, TestActor);
        cluster.Advance(Second / 2);
        Deposit(cluster, leader);
        cluster.Advance(Second / 2);

        Assert.Equal(next, ExpectMsg<ReadAnswer.Value>().AppliedIndex);
    }

    [Fact]
    public void WhenStarted_waits_for_each_node_of_a_group_and_the_first_client_outlives_its_node()
    {
        using var cluster = new RaftTestCluster(_ => { }, nodes: 1);
        var node = cluster.Nodes[0];
        TypedClient<Deposit, BalanceOf, Balance>? bank = null;
        for (var life = 1; life <= 2; life++)
        {
            var started = RaftGroups.Get(node.System).WhenStarted("bank");
            cluster.Advance(Second);
            var group = node.Start("bank", () => new Bank());
            bank ??= new(group);

            Assert.Same(group, cluster.Wait(started));
            Assert.Equal(new Balance(life), cluster.Wait(bank.Execute(new Deposit("ana", 1), Calls.Limit)).Value);
            cluster.Wait(group.Stop());
            cluster.Advance(Second);
        }
    }

    [Fact]
    public void The_stop_of_a_node_does_not_depend_on_the_thread_pool()
    {
        using var cluster = new RaftTestCluster(node => node.Start("bank", () => new Bank()), nodes: 1);
        var group = cluster.WaitForLeader().Group();

        var thread = group.Stop().ContinueWith(
            _ => Environment.CurrentManagedThreadId, CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

        Assert.Equal(Environment.CurrentManagedThreadId, cluster.Wait(thread));
        Assert.True(group.Stopped.IsCompletedSuccessfully);
    }

    private static RaftTestCluster Banks(string hocon = "") =>
        new(node => node.Start("bank", () => new Bank()), hocon: hocon);

    private static TypedAnswer<Balance> Deposit(RaftTestCluster cluster, TestNode node) =>
        cluster.Wait(node.Group().Node.Ask<TypedAnswer<Balance>>(new Deposit("ana", 1)));
}
