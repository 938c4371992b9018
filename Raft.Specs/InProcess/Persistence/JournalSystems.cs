using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;
using Raft.Persistence;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Persistence;

/// <summary>Actor systems with plain HOCON, on real files.</summary>
public sealed class JournalSystems : IAsyncLifetime
{
    private const string Here = "Raft.Specs.InProcess.Persistence";

    private const string Adapters = $$"""
        event-adapters.words = "{{Here}}.WordsAdapter, Raft.Specs"
        event-adapter-bindings { "{{Here}}.Words, Raft.Specs" = words }
        """;

    /// <summary>The serializer and the event adapter of the specs.</summary>
    internal const string Types = $$"""
        akka.actor.serializers.note = "{{Here}}.NoteSerializer, Raft.Specs"
        akka.actor.serialization-bindings { "{{Here}}.Note, Raft.Specs" = note }
        akka.persistence.journal.raft { {{Adapters}} }
        akka.persistence.journal.sql { {{Adapters}} }

        """;

    private readonly List<ActorSystem> _systems = [];
    private int _names;

    internal TempFolder Folder { get; } = TempFolder.InMemory();

    /// <summary>The system that all specs of a class use.</summary>
    internal JournalProbe? Shared { get; set; }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
        Folder.Dispose();
    }

    internal string NewPath() => Path.Combine(Folder, $"{++_names}").WithSlashes();

    internal JournalProbe Start(string hocon)
    {
        var config = ConfigurationFactory
            .ParseString($"akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n{Types}{hocon}")
            .WithFallback(RaftPersistence.DefaultConfig()).WithFallback(SqlPlugin.Defaults());
        _systems.Add(ActorSystem.Create("journal", config));
        return new JournalProbe(_systems[^1]);
    }

    internal JournalProbe Node(string hocon = "", string? folder = null)
    {
        var node = Start($"akka.persistence.journal.raft.data-folder = \"{folder ?? NewPath()}\"\n{hocon}");
        RaftPersistence.Get(node.System);
        return node;
    }

    internal JournalProbe Sql(string connection, string more = "") => Start(SqlPlugin.On(
        connection, $"refresh-interval = 20ms, journal-sequence-retrieval.query-delay = 20ms\n{more}"));

    /// <summary>Starts three nodes. Returns a follower, and a process without a node.</summary>
    internal async Task<(JournalProbe Follower, JournalProbe Client)> Group()
    {
        int[] ports = [FreePort.Next(), FreePort.Next(), FreePort.Next()];
        var nodes = ports.Select(port => Node($"raft.node = n{port}\n{Remote(port, ports)}")).ToList();
        await nodes[0].Write("first", 1, "event");
        var leader = (await RaftPersistence.Get(nodes[0].System).Client.Status(Wait.Limit)).Leader;
        return (nodes[leader?.Value == $"n{ports[0]}" ? 1 : 0], Start(Remote(0, ports)));
    }

    internal static string Remote(int port, int[] members) => $$"""
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}} }
        raft.secret.text = "only for these specs"
        raft.members { {{string.Join(", ", members.Select(other => $"n{other} = \"127.0.0.1:{other}\""))}} }

        """;
}

/// <summary>An event with a serializer of its own, which cannot write the text "bad".</summary>
internal sealed record Note(string Text)
{
    public static readonly Note Bad = new("bad");

    public override string ToString() => Text;
}

internal sealed class NoteSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => -4711;

    public Action? BeforeRead { get; set; }

    public override string Manifest(object o) => "note";

    public override byte[] ToBinary(object obj) =>
        Serialization.GetCurrentTransportInformation() is not null && obj.Equals(Note.Bad)
            ? throw new NotSupportedException("a bad note")
            : Encoding.UTF8.GetBytes($"{obj}");

    public override object FromBinary(byte[] bytes, string manifest)
    {
        BeforeRead?.Invoke();
        return manifest == "note" ? new Note(Encoding.UTF8.GetString(bytes)) : throw new FormatException(manifest);
    }
}

/// <summary>
/// An event that its adapter tags, and reads as one event for each word. Without a tag the adapter throws.
/// </summary>
internal sealed record Words(string Text, string? Tag);

internal sealed class WordsAdapter : IEventAdapter
{
    public string Manifest(object evt) => "version 2";

    public object ToJournal(object evt) =>
        new Tagged(evt, new[] { ((Words)evt).Tag ?? throw new NotSupportedException("no tag") });

    public IEventSequence FromJournal(object evt, string manifest) =>
        EventSequence.Create([.. ((Words)evt).Text.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
}

/// <summary>
/// An ordinary persistent actor. It persists each message but "?" and its own orders, and responds with its state.
/// </summary>
internal sealed class Notebook(string id) : UntypedPersistentActor
{
    private string _state = "";
    private IActorRef _asker = ActorRefs.Nobody;

    public override string PersistenceId => id;

    public static IActorRef In(ActorSystem system, string id) => system.ActorOf(Props.Create<Notebook>(id));

    protected override void OnRecover(object message) =>
        _state +=
            message switch { SnapshotOffer offer => $"[{offer.Snapshot}]", RecoveryCompleted => "", _ => message };

    protected override void OnCommand(object message)
    {
        _asker = message is Save or DropSnapshots or DropEvents ? Sender : _asker;
        switch (message)
        {
            case "?": DeferAsync(message, _ => Sender.Tell(_state)); break;
            case Save: SaveSnapshot(_state); break;
            case DropSnapshots: DeleteSnapshots(SnapshotSelectionCriteria.Latest); break;
            case DropEvents: DeleteMessages(LastSequenceNr); break;
            case SaveSnapshotSuccess or DeleteSnapshotsSuccess or DeleteMessagesSuccess: _asker.Tell("done"); break;
            case SaveSnapshotFailure failure: _asker.Tell(TextOf(failure.Cause)); break;
            case DeleteSnapshotsFailure failure: _asker.Tell(TextOf(failure.Cause)); break;
            case DeleteMessagesFailure failure: _asker.Tell(TextOf(failure.Cause)); break;
            default: Persist(message, stored => Sender.Tell(_state += stored)); break;
        }
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        Sender.Tell($"rejected: {cause.Message}");

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        Sender.Tell(TextOf(cause));

    private static string TextOf(Exception cause) => $"failed: {(cause as RaftJournalException)?.Problem}";

    public sealed record Save;

    public sealed record DropSnapshots;

    public sealed record DropEvents;
}
