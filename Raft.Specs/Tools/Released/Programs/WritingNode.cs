using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Persistence;

namespace Raft.Specs.Released;

/// <summary>
/// A user's program with a node of <see cref="Errands"/>, of <see cref="TableErrands"/>, of a placed set or of the
/// journal for persistent actors. It writes unique texts all the time, and prints each one that a group has promised to
/// keep. It ends with its standard input.
/// </summary>
internal sealed class WritingNode(ActorSystem system, string name, WritingNode.Kind kind, PlacedErrands? host)
{
    /// <summary>Begins a line with an acknowledged text.</summary>
    public const string Wrote = "wrote ";

    /// <summary>The lines of input. The response is the line, " = ", and a list with commas.</summary>
    public const string AskRole = "role", EndWrites = "end", AskContent = "content";

    private const int SnapshotEvery = 7;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30), Think = TimeSpan.FromMilliseconds(50);

    private readonly RaftClient? _client = kind switch
    {
        Kind.Placed => null,
        Kind.Journal => RaftPersistence.Get(system).Client,
        Kind.Tables => RaftGroups.Get(system).Start(Errands.Group, () => new ErrandsWithFacts()).Client,
        _ => RaftGroups.Get(system)
            .Start(Errands.Group, () => new Errands((text, _) => Task.FromResult($"delivered {text}"))).Client,
    };

    private IActorRef? _scribe;

    public enum Kind { Machine, Tables, Placed, Journal }

    /// <summary>A client of each group of this process.</summary>
    private IEnumerable<RaftClient> Groups => host?.Replicas ?? [_client!];

    /// <param name="file">The configuration of its system, in which <c>kind</c> says what it runs.</param>
    public static async Task<int> Run(string file)
    {
        var config = ConfigurationFactory.ParseString(await File.ReadAllTextAsync(file));
        var kind = Enum.Parse<Kind>(config.GetString("kind"));
        using var host = kind == Kind.Placed ? await PlacedErrands.Start(config) : null;
        using var system = host?.System ?? ActorSystem.Create(
            "shop", kind == Kind.Journal ? config.WithFallback(RaftPersistence.DefaultConfig()) : config);
        var node = new WritingNode(system, config.GetString("raft.node"), kind, host);
        using var end = new CancellationTokenSource();
        var writes = node.Write(end.Token);
        while (Console.ReadLine() is { } line)
        {
            if (line.StartsWith(EndWrites, StringComparison.Ordinal))
                await Task.WhenAll(end.CancelAsync(), writes);
            Console.WriteLine($"{line} = {string.Join(',', await node.Answer(line.Split(' ')[0]))}");
        }

        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        return 0;
    }

    private async Task<IEnumerable<string>> Answer(string question) => question switch
    {
        AskRole => await Task.WhenAll(Groups.Select(async group => $"{(await group.Status(MaxWait)).Role}")),
        AskContent when kind == Kind.Journal => await system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
            .CurrentAllEvents().Select(one => $"{one.Event}").RunWith(Sink.Seq<string>(), system),
        AskContent => (await Task.WhenAll(Groups.Select(
            group => Typed(group).TryRead(new Errands.AllNotes(), ReadConsistency.Stale))))
            .SelectMany(notes => notes.Value ?? []),
        _ => [],
    };

    private IRaftClient<RaftMachine> Typed(RaftClient group) =>
        kind == Kind.Machine ? group.For<Errands>(MaxWait) : group.For<TableErrands>(MaxWait);

    private async Task Write(CancellationToken end)
    {
        var run = Guid.NewGuid();
        for (var number = 1; !end.IsCancellationRequested; number++)
        {
            try
            {
                var text = $"{name}-{run:n}-{number}";
                await (kind == Kind.Journal ? Persist(text) : Send(text));
                if (number % SnapshotEvery == 0)
                    await Task.WhenAll(Groups.Select(group => group.TakeSnapshot(MaxWait, CancellationToken.None)));
            }
            catch (Exception failure) when (failure is RaftRequestException or RaftJournalException or AkkaException)
            {
                // The outcome may be unknown. A persistent actor stops after a failure, so the next write recovers it.
                Console.WriteLine($"not acknowledged: {failure.Message}");
                _scribe = null;
            }

            await Task.Delay(Think, CancellationToken.None);
        }
    }

    private async Task Persist(string text)
    {
        await (_scribe ??= Scribe.In(system, name)).Ask(text, MaxWait);
        Console.WriteLine(Wrote + text);
    }

    // An acknowledged timer or effect is a promise of a later note.
    private async Task Send(string text)
    {
        var errands = host?.Client ?? Typed(_client!);
        if (kind != Kind.Machine)
        {
            // The first command goes to every later leader too. Only its receipt keeps it from adding another note.
            await errands.Send(new TableErrands.NoteOnce($"{name}-first"));
            Console.WriteLine($"{Wrote}{name}-first");
            await errands.Send(new TableErrands.NoteOnce(text));
        }
        else
            await errands.Send(new Errands.Note(text));
        Console.WriteLine(Wrote + text);
        await errands.Send(new Errands.Remind(text, DelayMs: 2_000));
        Console.WriteLine($"{Wrote}rang {text}");
        await errands.Send(new Errands.Post(text));
        Console.WriteLine($"{Wrote}delivered {text}");
    }

    /// <summary>Its flags make a leader store facts beside the catalog.</summary>
    private sealed class ErrandsWithFacts : TableErrands
    {
        public ErrandsWithFacts() => Table<long, FileAccess>("rights");
    }
}
