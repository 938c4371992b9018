using Akka.Actor;
using Akka.Persistence;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.OfTools.Simulation.VirtualTime;

/// <summary>
/// A scenario without Raft: persistent actors on three systems store messages and send them to each other. Their disks
/// are slow, fail and lose data. One system crashes during a write and starts again.
/// </summary>
internal static class PersistenceScenario
{
    private static readonly string[] Names = ["ann", "bob", "cid"];

    public static void Play(VirtualWorld world)
    {
        world.Disk.Serializes = true;
        world.Disk.Faults.Rule = (_, operation) => Draw(world.Random, operation);
        var systems = Names.ToDictionary(name => name, name => Start(world, name));
        world.Run(TimeSpan.FromSeconds(5));
        world.Abort(systems["bob"]);
        world.Disk.LosePending("bob");
        world.Run(TimeSpan.FromSeconds(1));
        Start(world, "bob");
        world.Run(TimeSpan.FromSeconds(5));
        foreach (var name in Names)
            world.Trace.Note($"{name} has {string.Join(',', world.Disk.SequenceNrs(name))}");
    }

    private static Fault Draw(Random random, DiskOperation operation)
    {
        var delay = TimeSpan.FromMilliseconds(random.Next(0, 30));
        var kind = (operation, random.Next(100)) switch
        {
            (DiskOperation.Write, < 2) => FaultKind.Fail,
            (DiskOperation.Write, < 4) => FaultKind.FailButStored,
            (DiskOperation.Write, < 6) => FaultKind.Reject,
            (DiskOperation.Save, < 10) => FaultKind.Fail,
            _ => FaultKind.None,
        };
        return new Fault(kind, delay);
    }

    private static ActorSystem Start(VirtualWorld world, string name)
    {
        var system = world.StartSystem(name);
        var supervisor = world.Spawn(system, Props.Create(() => new Supervisor(world, name)), "supervisor");
        world.Network.Register(name, system, supervisor);
        return system;
    }

    private sealed record Entry(string Text);

    /// <summary>Starts the actor again some time after it stopped. A failed write stops it.</summary>
    private sealed class Supervisor(VirtualWorld world, string name) : UntypedActor, IWithTimers
    {
        private int _started;
        private IActorRef _writer = ActorRefs.Nobody;

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => StartWriter();

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case Terminated:
                    world.Trace.Note($"{name} lost its writer");
                    Timers.StartSingleTimer("start", "start", TimeSpan.FromMilliseconds(100));
                    break;
                case "start":
                    StartWriter();
                    break;
                default:
                    _writer.Tell(message);
                    break;
            }
        }

        private void StartWriter() =>
            _writer = Context.Watch(
                Context.ActorOf(Props.Create(() => new Writer(world, name)), $"writer-{_started++}"));
    }

    private sealed class Writer(VirtualWorld world, string name) : UntypedPersistentActor, IWithTimers
    {
        private readonly List<string> _entries = [];
        private int _written;

        public override string PersistenceId => name;

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void OnRecover(object message)
        {
            switch (message)
            {
                case SnapshotOffer { Snapshot: Entry all }:
                    _entries.Clear();
                    _entries.AddRange(all.Text.Split(';'));
                    break;
                case Entry entry:
                    _entries.Add(entry.Text);
                    break;
                case RecoveryCompleted:
                    world.Trace.Note($"{name} recovered {_entries.Count} entries up to {LastSequenceNr}");
                    Rearm();
                    break;
            }
        }

        protected override void OnCommand(object message)
        {
            switch (message)
            {
                case "write":
                    Rearm();
                    Write(new Entry($"{name}{_written++}"));
                    break;
                case Entry entry:
                    Write(entry);
                    break;
                default:
                    world.Trace.Note($"{name} got {message.GetType().Name}");
                    break;
            }
        }

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
            world.Trace.Note($"{name} had {@event} rejected at {sequenceNr}");

        private void Write(Entry entry) => Persist(entry, Written);

        private void Written(Entry entry)
        {
            _entries.Add(entry.Text);
            world.Trace.Note($"{name} wrote {entry.Text} at {LastSequenceNr}");
            if (entry.Text.StartsWith(name, StringComparison.Ordinal))
                foreach (var other in Names.Where(other => other != name))
                    world.Network.Send(name, other, entry);
            if (_entries.Count % 10 == 0)
                SaveSnapshot(new Entry(string.Join(';', _entries)));
        }

        private void Rearm() =>
            Timers.StartSingleTimer("write", "write", TimeSpan.FromMilliseconds(world.Random.Next(50, 150)));
    }
}
