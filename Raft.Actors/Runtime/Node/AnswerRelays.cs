using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>
/// The way back for callers that the leader may be unable to reach. A follower forwards their requests with an actor of
/// its own as the sender, which passes the answers on. To the leader that actor is an ordinary client.
/// </summary>
/// <param name="node">The node's actor.</param>
/// <param name="clock">The monotonic clock.</param>
internal sealed class AnswerRelays(IActorContext node, Func<TimeSpan> clock)
{
    private const int MostCallers = 256;

    private static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(1);

    private readonly Dictionary<IActorRef, (IActorRef Relay, TimeSpan UsedAt)> _relays = [];

    /// <summary>The sender for a caller's requests. Above the limit it is the caller itself.</summary>
    public IActorRef For(IActorRef caller)
    {
        var now = clock();
        if (!_relays.TryGetValue(caller, out var known))
        {
            StopIdle(now);
            if (_relays.Count >= MostCallers)
                return caller;
            known.Relay = node.ActorOf(Props.Create(() => new Relay(caller)).WithDispatcher(DirectDispatcher.Path));
        }

        _relays[caller] = (known.Relay, now);
        return known.Relay;
    }

    private void StopIdle(TimeSpan now)
    {
        foreach (var (caller, idle) in _relays.Where(one => now - one.Value.UsedAt > IdleLimit).ToList())
        {
            node.Stop(idle.Relay);
            _relays.Remove(caller);
        }
    }

    /// <summary>Keeps nothing. The caller fetches a large answer through it, one part at a time.</summary>
    private sealed class Relay(IActorRef caller) : UntypedActor
    {
        private IActorRef _leader = ActorRefs.Nobody;

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case ClientReturn { Answer: AnswerOffer }:
                    _leader = Sender;
                    caller.Tell(message, Self);
                    break;
                case ClientReturn or ReturnBatch or AnswerPart:
                    HostWindows.Of(Context.System).Send(null, caller, message, Self);
                    break;
                case FetchPart or ReleaseAnswer when Sender.Equals(caller): _leader.Tell(message, Self); break;
                default: Unhandled(message); break;
            }
        }
    }
}
