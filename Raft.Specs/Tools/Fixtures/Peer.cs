using Akka.Actor;
using Akka.Configuration;

namespace Raft.Specs.Tools.Fixtures;

/// <summary>An actor system with remoting on loopback. It ends with its spec.</summary>
internal sealed class Peer : IAsyncDisposable
{
    private readonly List<MessageRecorder> _recorders = [];

    private Peer(ActorSystem system)
    {
        System = system;
    }

    public ActorSystem System { get; }

    public IActorRefProvider Provider => ((ExtendedActorSystem)System).Provider;

    public Address Address => Provider.DefaultAddress;

    public static Peer Start(string name, string config = "", int port = 0, Config? defaults = null) =>
        new(ActorSystem.Create(
            name, ConfigurationFactory.ParseString(config).WithFallback(Basics(port)).SafeWithFallback(defaults)));

    /// <summary>Starts an actor under <c>/user</c> that records its messages for the spec.</summary>
    public MessageRecorder NewRecorder(string name)
    {
        var recorder = new MessageRecorder();
        recorder.Ref = System.ActorOf(recorder.Props, name);
        _recorders.Add(recorder);
        return recorder;
    }

    /// <summary>Records the events of this type on the event stream.</summary>
    public async Task<MessageRecorder> Listen<T>()
    {
        var recorder = NewRecorder($"listener-{typeof(T).Name}-{_recorders.Count}");
        System.EventStream.Subscribe(recorder.Ref, typeof(T));
        // After its answer the actor has started, so it gets all events.
        await recorder.Ref.Ask<ActorIdentity>(new Identify(null), Timeouts.MaxWait);
        return recorder;
    }

    public IActorRef Echo(string name) => System.ActorOf(Props.Create(() => new EchoActor()), name);

    public ActorSelection Select(Peer other, string path) => System.ActorSelection($"{other.Address}{path}");

    /// <summary>A reference by path, without a uid.</summary>
    public IActorRef Resolve(Peer other, string path) => Provider.ResolveActorRef($"{other.Address}{path}");

    public async ValueTask DisposeAsync() => await System.Terminate();

    private static Config Basics(int port) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = WARNING
          stdout-loglevel = OFF
          loggers = []
          log-dead-letters = off
          actor.provider = remote
          remote {
            retry-gate-closed-for = 200ms
            dot-netty.tcp {
              hostname = "127.0.0.1"
              port = {{port}}
            }
          }
        }
        """);

    private sealed class EchoActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (!Sender.IsNobody())
                Sender.Tell(message);
        }
    }
}

/// <summary>The limits of waits with real sockets on a busy machine.</summary>
internal static class Timeouts
{
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    public static IEnumerable<Exception> Causes(Exception? error)
    {
        switch (error)
        {
            case null:
                return [];
            case AggregateException many:
                return many.InnerExceptions.SelectMany(Causes).Prepend(many);
            default:
                return Causes(error.InnerException).Prepend(error);
        }
    }
}
