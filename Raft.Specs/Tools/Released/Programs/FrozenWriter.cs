using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Persistence;
using static Raft.Specs.Released.Errands;

namespace Raft.Specs.Released;

/// <summary>
/// A user's program that writes the frozen data of two machines and of the journal for persistent actors. Each
/// has some of its content in a snapshot, and some only in the log.
/// </summary>
internal static class FrozenWriter
{
    /// <summary>The folders of the data.</summary>
    public const string MachineFolder = "machine", DatedFolder = "dated-machine", JournalFolder = "persistent-actors";

    /// <summary>The file with a line for each open effect, as <see cref="NoteOf"/> writes it.</summary>
    public const string OpenEffects = "open-effects.txt";

    /// <summary>The files with the notes of <see cref="Appointments"/>, and with those still to come.</summary>
    public const string Notes = "notes.txt", LaterNotes = "later-notes.txt";

    private const int DayMs = 86_400_000, CenturyDays = 36_525;

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    public static async Task<int> Run(string folder)
    {
        await WriteMachine(Directory.CreateDirectory(Path.Combine(folder, MachineFolder)).FullName);
        await WriteDatedMachine(Directory.CreateDirectory(Path.Combine(folder, DatedFolder)).FullName);
        await WriteJournal(Path.Combine(folder, JournalFolder).Replace('\\', '/'));
        return 0;
    }

    /// <summary>The settings of the machine's only node.</summary>
    public static string Settings(string folder) => $$"""
        akka.loglevel = WARNING
        raft {
          node = node-1
          members.node-1 = "127.0.0.1:21882"
          journal.connection-string = "Data Source={{folder.Replace('\\', '/')}}/journal.db"
          snapshots.connection-string = "Data Source={{folder.Replace('\\', '/')}}/snapshots.db"
        }
        """;

    public static string NoteOf(string effect, string id) => $"delivered {effect} as {id}";

    private static async Task WriteMachine(string folder)
    {
        var (open, finish) = (new ConcurrentDictionary<string, string>(), new TaskCompletionSource());
        using var system = ActorSystem.Create("shop", Settings(folder));
        var client = RaftGroups.Get(system).Start(Group, () => new Errands(async (name, run) =>
        {
            if (name.StartsWith("open", StringComparison.Ordinal))
            {
                open[name] = run.Id;
                await Task.Delay(Timeout.Infinite, run.Cancel);
            }

            await finish.Task;
            return $"delivered {name}";
        })).Client;
        var errands = client.For<Errands>(MaxWait);
        await errands.Send(new Note("in the snapshot"));
        await errands.Send(new Remind("held in the snapshot", HeldMs));
        await errands.Send(new Remind("held, and cancelled in the log", HeldMs));
        await errands.Send(new Remind("tomorrow", DayMs));
        await errands.Send(new Post("open in the snapshot"));
        await errands.Send(new Post("done in the log"));
        await TakeSnapshot(client);

        await errands.Send(new Forget("held, and cancelled in the log"));
        await errands.Send(new Remind("held in the log", HeldMs));
        await errands.Send(new Post("open in the log"));
        finish.SetResult();
        await UntilNotes(2);
        await errands.Send(new Remind("in the log", 1));
        await UntilNotes(3);
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await File.WriteAllLinesAsync(
            Path.Combine(folder, OpenEffects), open.Select(one => NoteOf(one.Key, one.Value)).Order());

        async Task UntilNotes(int count)
        {
            using var late = new CancellationTokenSource(MaxWait);
            while (open.Count < 2 || (await errands.Read(new AllNotes())).Count < count)
                await Task.Delay(20, late.Token);
        }
    }

    private static async Task WriteDatedMachine(string folder)
    {
        var open = new ConcurrentDictionary<Guid, string>();
        using var system = ActorSystem.Create("shop", Settings(folder));
        var client = RaftGroups.Get(system).Start(Appointments.Group, () => new Appointments(async (id, run) =>
        {
            open[id] = run.Id;
            await Task.Delay(Timeout.Infinite, run.Cancel);
            return "";
        })).Client;
        var appointments = client.For<Appointments>(MaxWait);
        var inSnapshot = await BookTodayAndInACentury();
        await TakeSnapshot(client);
        var inLog = await BookTodayAndInACentury();

        using var late = new CancellationTokenSource(MaxWait);
        while (open.Count < 4)
            await Task.Delay(20, late.Token);
        await File.WriteAllLinesAsync(
            Path.Combine(folder, Notes), await appointments.Read(new Appointments.AllNotes()));
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await File.WriteAllLinesAsync(
            Path.Combine(folder, LaterNotes),
            [$"began {inSnapshot}", $"began {inLog}", .. open.Select(one => NoteOf($"{one.Key}", one.Value)).Order()]);

        async Task<Guid> BookTodayAndInACentury()
        {
            await appointments.Send(new Appointments.Book(CenturyDays));
            return await appointments.Send(new Appointments.Book(0));
        }
    }

    private static async Task WriteJournal(string folder)
    {
        var config = ConfigurationFactory.ParseString(
            $"akka.loglevel = WARNING\nakka.persistence.journal.raft.data-folder = \"{folder}\"");
        using var system = ActorSystem.Create("journal", config.WithFallback(RaftPersistence.DefaultConfig()));
        var (kept, gone) = (Scribe.In(system, "a"), Scribe.In(system, "gone"));
        string[] red = ["red"];
        await Do(kept, "deleted", new Tagged("in the file", red));
        await Do(gone, "deleted");
        await Do(kept, new Scribe.Save(new byte[600_000]), new Scribe.Delete(1));
        await WriteAndForget("forgotten in the file");
        await TakeSnapshot(RaftPersistence.Get(system).Client);
        await Do(kept, new Tagged("in the log", red));
        await Do(gone, new Scribe.Save("state"), new Scribe.Delete(1));
        await WriteAndForget("forgotten in the log");
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);

        async Task WriteAndForget(string id)
        {
            var actor = Scribe.In(system, id);
            await Do(actor, new Tagged(id, red), new Scribe.Save(id));
            await RaftPersistence.Get(system).Forget(id, actor);
        }

        static async Task Do(IActorRef actor, params object[] messages)
        {
            foreach (var message in messages)
                await actor.Ask(message, MaxWait);
        }
    }

    private static async Task TakeSnapshot(RaftClient client)
    {
        if (await client.TakeSnapshot(MaxWait) is not CommandAnswer.Committed and var answer)
            throw new InvalidOperationException($"no snapshot was taken: {answer}");
    }
}
