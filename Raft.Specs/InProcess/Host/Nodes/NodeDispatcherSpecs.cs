using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Node;
using Raft.Actors.Threads;
using Raft.Host.Nodes;

namespace Raft.Specs.InProcess.Host.Nodes;

/// <summary>The threads of a node and its journal, with the program's settings.</summary>
public sealed class NodeDispatcherSpecs : IDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly ActorSystem _system = ActorSystem.Create(
        "threads",
        ConfigurationFactory.ParseString("akka { actor.provider = local, loggers = [] }")
            .WithFallback(NodePlan.Reference()));

    private readonly IActorRef _node, _journal, _transport;

    public NodeDispatcherSpecs()
    {
        var (props, settings) = (Props.Create<Runner>(), _system.Settings.Config);
        _journal = _system.ActorOf(props.WithDispatcher(settings.GetString("raft.journal.plugin-dispatcher")));
        _transport = _system.ActorOf(props.WithDispatcher(settings.GetString("akka.remote.use-dispatcher")));
        var node = new TaskCompletionSource<IActorRef>();
        _system.ActorOf(props, RaftGuardian.NameOf("kv"))
            .Tell(() => node.SetResult(Runner.Current.ActorOf(props, RaftGuardian.NodeName)));
        _node = node.Task.WaitAsync(MaxWait).Result;
    }

    public void Dispose() => _system.Dispose();

    // An actor that has just handled a message may not be idle yet, so there are several tries.
    [Fact]
    public void A_message_of_a_peer_is_written_and_acknowledged_on_one_thread() => Assert.True(SpinWait.SpinUntil(
        () => Pass(OnSocketThread, _node, _journal, _node, _transport).Distinct().Count() == 1, MaxWait));

    [Fact]
    public void A_request_of_a_client_stays_in_the_pool_and_its_write_never_does() => Assert.True(SpinWait.SpinUntil(
        () =>
        {
            var threads = Pass(send => Task.Run(send), _node, _journal);
            Assert.False(threads[1].IsOfPool);
            return threads[0].IsOfPool;
        },
        MaxWait));

    [Fact]
    public async Task The_node_gets_the_response_of_a_journal_whose_next_request_hangs()
    {
        for (var round = 0; round < 100; round++)
        {
            var (heard, ended) = (new TaskCompletionSource(), Outcome<bool>());

            _journal.Tell(() =>
            {
                _journal.Tell(() => ended.SetResult(heard.Task.Wait(MaxWait)));
                Hand(_node, () => heard.SetResult());
            });

            Assert.True(await ended.Task.WaitAsync(MaxWait * 2));
        }
    }

    [Fact]
    public async Task The_node_gets_messages_while_a_write_hangs_on_its_former_thread()
    {
        for (var round = 0; round < 100; round++)
        {
            var (heard, ended) = (new TaskCompletionSource(), Outcome<bool>());

            OnSocketThread(() => _node.Tell(() => Hand(_journal, () =>
            {
                OnSocketThread(() => _node.Tell(() => heard.SetResult()));
                ended.SetResult(heard.Task.Wait(MaxWait));
            })));

            Assert.True(await ended.Task.WaitAsync(MaxWait * 2));
        }
    }

    private static TaskCompletionSource<T> Outcome<T>() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static void OnSocketThread(Action send) => new Thread(() => send()).Start();

    private static void Hand(IActorRef to, Action message)
    {
        Handover.Offer(to);
        to.Tell(message);
    }

    /// <summary>Passes a message from actor to actor, and returns their threads.</summary>
    private static List<(int Id, bool IsOfPool)> Pass(Action<Action> begin, params IActorRef[] actors)
    {
        var (threads, end) = (new List<(int, bool)>(), new TaskCompletionSource());
        begin(Next);
        Assert.True(end.Task.Wait(MaxWait));
        return threads;

        void Next() => Hand(actors[threads.Count], () =>
        {
            threads.Add((Environment.CurrentManagedThreadId, Thread.CurrentThread.IsThreadPoolThread));
            if (threads.Count == actors.Length)
                end.SetResult();
            else
                Next();
        });
    }

    private sealed class Runner : UntypedActor
    {
        public static IActorContext Current => Context;

        protected override void OnReceive(object message)
        {
            Handover.Withdraw();
            ((Action)message)();
        }
    }
}
