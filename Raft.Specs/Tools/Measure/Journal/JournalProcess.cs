using System.Diagnostics;
using System.Diagnostics.Tracing;
using System.Globalization;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Raft.Actors.Protocol;
using Raft.Persistence;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// A process with persistent actors, on whichever journal its settings name. It answers each line of its input with a
/// line of numbers, and ends with its input. It is also compiled with releases, so it uses only the public API.
/// </summary>
internal sealed class JournalProcess(ActorSystem system, ReceivedBytes? received)
{
    public const string Verb = "journal-process", Answer = "= ";
    public const int EventBytes = 200;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private static string NewName => $"account-{Guid.NewGuid():n}"[..16];

    private string Plugin => system.Settings.Config.GetString("akka.persistence.journal.plugin");

    public static async Task<int> Run(string file, Config? plugin = null)
    {
        CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
        var config = ConfigurationFactory.ParseString(await File.ReadAllTextAsync(file))
            .WithFallback(RaftPersistence.DefaultConfig()).WithFallback(plugin ?? Config.Empty);
        using var received = config.GetBoolean("counts-bytes") ? new ReceivedBytes() : null;
        var system = ActorSystem.Create("journal", config);
        var process = new JournalProcess(system, received);
        if (process.Plugin == RaftPersistence.JournalId)
            await RaftPersistence.Get(system).Client.Status(Limit);
        while (await Console.In.ReadLineAsync() is { } line)
            Console.WriteLine(Answer + string.Join(' ', await process.Do(line.Split(' '))));
        await system.Terminate();
        return 0;
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private async Task<double[]> Do(string[] words) => words switch
    {
        ["write", var actors, var seconds, var atOnce, var tags] =>
            await Write(Number(actors), Number(seconds), Number(atOnce), tags == "tags"),
        ["store", var id, var count] => [await Write(await Start(id), new(null, 100, done => done < Number(count)))],
        ["recover", var id] => await Recover(id),
        ["delay", var samples] => [await Delay(Number(samples))],
        ["compiled"] => [System.Runtime.JitInfo.GetCompilationTime().TotalSeconds],
        ["received"] => [await received!.Next()],
        _ => await RaftPersistence.Get(system).Client.Status(Limit) is var status
            ? [status.Role == NodeRole.Leader ? 1 : 0, status.AppliedIndex, status.StateBytes ?? 0, status.Term]
            : [],
    };

    /// <summary>Returns the number of events, and their seconds. Each actor waits for its last write.</summary>
    private async Task<double[]> Write(int count, int seconds, int atOnce, bool hasTags)
    {
        var actors = await Task.WhenAll(Enumerable.Range(0, count).Select(_ => Start(NewName)));
        var clock = Stopwatch.StartNew();
        var written = await Task.WhenAll(actors.Select((actor, i) =>
            Write(actor, new(hasTags ? $"tag-{i % 10}" : null, atOnce, _ => clock.Elapsed.TotalSeconds < seconds))));
        return [written.Sum(), clock.Elapsed.TotalSeconds];
    }

    private async Task<int> Write(IActorRef actor, Load load)
    {
        var written = await actor.Ask<int>(load, Limit);
        system.Stop(actor);
        return written;
    }

    private async Task<double[]> Recover(string id)
    {
        var clock = Stopwatch.StartNew();
        return [await Write(await Start(id), Load.None), clock.Elapsed.TotalMilliseconds];
    }

    /// <summary>The median time from Persist to a live query, at random moments of an idle journal.</summary>
    private async Task<double> Delay(int samples)
    {
        var (tag, arrived, delays) = (NewName, Channel.CreateUnbounded<long>(), new List<double>());
        var actor = await Start(NewName);
        var stop = system.ReadJournalFor<IEventsByTagQuery>(Plugin.Replace(".journal.", ".query.journal."))
            .EventsByTag(tag, Offset.NoOffset()).ViaMaterialized(KillSwitches.Single<EventEnvelope>(), Keep.Right)
            .To(Sink.ForEach<EventEnvelope>(_ => arrived.Writer.TryWrite(Stopwatch.GetTimestamp()))).Run(system);
        for (var i = 0; i <= samples; i++)
        {
            await Task.Delay(Random.Shared.Next(1000));
            var (begun, before) = (Stopwatch.GetTimestamp(), i);
            await actor.Ask<int>(new Load(tag, 1, done => done == before), Limit);
            var at = await arrived.Reader.ReadAsync().AsTask().WaitAsync(Limit);
            delays.Add(Stopwatch.GetElapsedTime(begun, at).TotalMilliseconds);
        }

        stop.Shutdown();
        return delays.Skip(1).Order().ElementAt(samples / 2);       // the first one includes the start of the query
    }

    private async Task<IActorRef> Start(string id)
    {
        var actor = system.ActorOf(Props.Create(() => new Writer(id)));
        await actor.Ask<int>(Load.None, Limit);
        return actor;
    }

    /// <summary>
    /// Writes while a condition about the actor's number of events holds. The response is that number.
    /// </summary>
    private sealed record Load(string? Tag, int AtOnce, Func<int, bool> GoesOn)
    {
        public static readonly Load None = new(null, 1, _ => false);
    }

    private sealed class Writer(string id) : UntypedPersistentActor
    {
        private readonly byte[] _event = System.Security.Cryptography.RandomNumberGenerator.GetBytes(EventBytes);
        private int _events;

        public override string PersistenceId => id;

        protected override void OnRecover(object message) => _events += message is RecoveryCompleted ? 0 : 1;

        protected override void OnCommand(object message)
        {
            var load = (Load)message;
            if (!load.GoesOn(_events))
            {
                Sender.Tell(_events);
                return;
            }

            var last = _events + load.AtOnce;
            object one = load.Tag is { } tag ? new Tagged(_event, new[] { tag }) : _event;
            PersistAll(Enumerable.Repeat(one, load.AtOnce), _ =>
            {
                if (++_events == last)
                    Self.Forward(load);
            });
        }

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
            Sender.Tell(new Status.Failure(cause));
    }
}

/// <summary>The bytes that all sockets of this process have received, as .NET counts them.</summary>
internal sealed class ReceivedBytes : EventListener
{
    private TaskCompletionSource<double>? _next;

    public Task<double> Next() => (_next = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Net.Sockets")
            EnableEvents(
                eventSource, EventLevel.Informational, EventKeywords.All,
                new Dictionary<string, string?> { ["EventCounterIntervalSec"] = "1" });
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData.Payload is [IDictionary<string, object> counter] && counter["Name"] is "bytes-received")
            _next?.TrySetResult((double)counter["Mean"]);
    }
}
