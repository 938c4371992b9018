using System.Collections.Concurrent;
using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Node;

namespace Raft.Specs.InProcess.Runtime.Node;

public sealed class DirectDispatcherSpecs : IDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly ActorSystem _system = ActorSystem.Create("direct", RaftSettings.DefaultConfig());

    public void Dispose() => _system.Dispose();

    [Fact]
    public void An_idle_actor_handles_a_message_on_the_thread_of_its_sender()
    {
        var actor = Idle();
        Thread? used = null;

        actor.Tell(() => { used = Thread.CurrentThread; });

        Assert.Same(Thread.CurrentThread, used);
    }

    [Fact]
    public async Task An_actor_of_another_dispatcher_does_not_wait_for_its_receiver()
    {
        var (actor, other) = (Idle(), _system.ActorOf(Props.Create<Runner>()));
        var (returned, waited) = (new TaskCompletionSource(), new TaskCompletionSource<bool>());

        other.Tell(() =>
        {
            actor.Tell(() => waited.SetResult(returned.Task.Wait(MaxWait)));
            returned.SetResult();
        });

        Assert.True(await waited.Task.WaitAsync(MaxWait * 2));
    }

    [Fact]
    public async Task A_long_chain_of_actors_continues_on_another_thread()
    {
        var chain = Enumerable.Range(0, DirectDispatcher.MostNested * 3).Select(_ => Idle()).ToList();
        var (sender, onSender, end) = (Thread.CurrentThread, 0, new TaskCompletionSource());
        var isSending = true;
        void Pass(int at)
        {
            if (at == chain.Count)
                end.SetResult();
            else
                chain[at].Tell(() =>
                {
                    if (Thread.CurrentThread == sender && isSending)
                        onSender++;
                    Pass(at + 1);
                });
        }

        Pass(0);
        isSending = false;
        await end.Task.WaitAsync(MaxWait);

        Assert.Equal(DirectDispatcher.MostNested, onSender);
    }

    [Fact]
    public void An_actor_that_always_has_messages_does_not_keep_the_thread_of_a_sender()
    {
        var actor = Idle();
        var (handled, hasReturned) = (0, false);
        void Again()
        {
            if (!Volatile.Read(ref hasReturned) && Interlocked.Increment(ref handled) < int.MaxValue)
                actor.Tell((Action)Again);
        }

        var sender = new Thread(() => actor.Tell((Action)Again));
        sender.Start();
        var isFree = sender.Join(MaxWait);
        Volatile.Write(ref hasReturned, true);

        Assert.True(isFree, $"the sender has handled {handled} messages");
    }

    [Fact]
    public async Task The_messages_of_each_sender_stay_in_order_and_only_one_thread_runs_the_actor()
    {
        const int senders = 4, each = 20_000;
        var actor = Idle();
        var (last, wrong) = (new int[senders], new ConcurrentQueue<string>());
        var (inside, left, end) = (0, senders * each, new TaskCompletionSource());
        void Handle(int sender, int number)
        {
            if (Interlocked.Increment(ref inside) != 1 || ++last[sender] != number)
                wrong.Enqueue($"message {number} of sender {sender}");
            Interlocked.Decrement(ref inside);
            if (Interlocked.Decrement(ref left) == 0)
                end.SetResult();
        }

        Parallel.For(0, senders, sender =>
        {
            foreach (var number in Enumerable.Range(1, each))
                actor.Tell(() => Handle(sender, number));
        });
        await end.Task.WaitAsync(MaxWait);

        Assert.Empty(wrong);
    }

    /// <summary>An actor that has started, on the default dispatcher, and has left that thread.</summary>
    private IActorRef Idle()
    {
        var actor = _system.ActorOf(Props.Create<Runner>().WithDispatcher(DirectDispatcher.Path));
        var sender = Thread.CurrentThread;
        Assert.True(
            SpinWait.SpinUntil(
                () =>
                {
                    var used = new TaskCompletionSource<Thread>();
                    actor.Tell(() => used.SetResult(Thread.CurrentThread));
                    return used.Task.Wait(MaxWait) && used.Task.Result == sender;
                },
                MaxWait),
            "the actor never ran on the thread of its sender");
        return actor;
    }

    private sealed class Runner : UntypedActor
    {
        protected override void OnReceive(object message) => ((Action)message)();
    }
}
