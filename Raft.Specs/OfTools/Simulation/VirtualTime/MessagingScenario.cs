using System.Globalization;
using Akka.Actor;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.OfTools.Simulation.VirtualTime;

/// <summary>
/// A scenario without Raft: actors on three systems send each other messages and use timers, on a network with faults.
/// One system crashes and starts again. It uses all parts of a virtual world except the disk.
/// </summary>
internal static class MessagingScenario
{
    private static readonly string[] Names = ["ann", "bob", "cid"];

    public static void Play(VirtualWorld world)
    {
        world.Network.Serializes = false;
        world.Network.Faults = new LinkFaults
        {
            MinDelay = TimeSpan.FromMilliseconds(1),
            MaxDelay = TimeSpan.FromMilliseconds(40),
            Loss = 0.1,
            Duplication = 0.1,
            Reorders = true,
        };
        var systems = Names.ToDictionary(name => name, name => Start(world, name));
        world.Run(TimeSpan.FromSeconds(2));
        world.Abort(systems["bob"]);
        world.Run(TimeSpan.FromSeconds(1));
        Start(world, "bob");
        world.Network.Isolate("ann");
        world.Run(TimeSpan.FromSeconds(1));
        world.Network.Heal();
        world.Run(TimeSpan.FromSeconds(2));
    }

    private static ActorSystem Start(VirtualWorld world, string name)
    {
        var system = world.StartSystem(name);
        var participant = world.Spawn(system, Props.Create(() => new Participant(world, name)), "participant");
        world.Network.Register(name, system, participant);
        return system;
    }

    private sealed record TestMessage(string Source, int Number, int Hops)
    {
        public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Source}#{Number}/{Hops}");
    }

    private sealed class Participant(VirtualWorld world, string name) : UntypedActor, IWithTimers
    {
        private readonly IActorRef[] _echoes =
            [.. Enumerable.Range(0, 3).Select(i => Context.ActorOf(Echo.Props(world, $"{name}.{i}")))];

        private int _sent;

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Rearm();

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case "send":
                    SendToOthers(new TestMessage(name, _sent++, 0));
                    Rearm();
                    break;
                case TestMessage { Hops: < 3 } received:
                    foreach (var echo in _echoes)
                        echo.Tell(received);
                    SendToOthers(received with { Hops = received.Hops + 1 });
                    break;
            }
        }

        private void SendToOthers(TestMessage message)
        {
            foreach (var other in Names.Where(other => other != name))
                world.Network.Send(name, other, message);
        }

        private void Rearm() =>
            Timers.StartSingleTimer("send", "send", TimeSpan.FromMilliseconds(world.Random.Next(50, 150)));
    }

    private sealed class Echo(VirtualWorld world, string name) : UntypedActor
    {
        public static Props Props(VirtualWorld world, string name) =>
            Akka.Actor.Props.Create(() => new Echo(world, name));

        protected override void OnReceive(object message)
        {
            world.Trace.Note($"{name} received {message}");
            if (message is TestMessage)
                Context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(7), Self, "again", Self);
        }
    }
}
