using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Raft.Actors.Client;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Shop;

/// <summary>Pays interest once a minute, but only on the leader.</summary>
public sealed class Clerk : ReceiveActor, IWithTimers
{
    public Clerk(IRequiredActor<Bank> group)
    {
        var bank = group.ActorRef;
        bank.Tell(new SubscribeToLeadership(Self));
        Receive<LeadershipChanged>(now =>
        {
            if (now.Role == NodeRole.Leader)
                Timers.StartPeriodicTimer("pay", new Deposit("ana", 1), TimeSpan.FromMinutes(1));
            else
                Timers.Cancel("pay");
        });
        Receive<Deposit>(deposit => bank.Tell(deposit));
        Receive<TypedAnswer<long>>(answer =>
        {
            if (!answer.IsCommitted)
                Context.GetLogger().Warning("{0}: {1}", answer.Request, answer.Outcome);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;
}
