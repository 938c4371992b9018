using Akka.Actor;
using Raft.Actors;
using Raft.Specs.Processes;
using static Raft.Specs.Released.Errands;

namespace Raft.Specs.Released;

/// <summary>A user's machine continues from what <see cref="FrozenWriter"/> wrote with each release.</summary>
public sealed class FrozenMachineSpecs
{
    public static TheoryData<string> Versions => Release.Since("0.3.0");

    [Theory]
    [MemberData(nameof(Versions))]
    public Task Pending_timers_ring_and_open_effects_run_with_their_ids_and_nothing_else_does(string version) =>
        AssertOpens(Release.Of(version).Folder);

    internal static async Task AssertOpens(string frozen)
    {
        using var folder = TempFolder.Create("frozen");
        Folders.Copy(Path.Combine(frozen, FrozenWriter.MachineFolder), folder);
        var effects = await File.ReadAllLinesAsync(Path.Combine(folder, FrozenWriter.OpenEffects));
        using var system = ActorSystem.Create("shop", FrozenWriter.Settings(folder));
        var client = RaftGroups.Get(system)
            .Start(Group, () => new Errands((name, run) => Task.FromResult(FrozenWriter.NoteOf(name, run.Id)))).Client;
        var errands = client.For<Errands>(Wait.Limit);

        await errands.Send(new Note(LetGo));
        // Timers ring in order, so each held one comes before this.
        await errands.Send(new Remind("last", HeldMs + 1));
        List<string> notes = [];
        await Wait.Until("the last timer and the open effects are done", async () =>
            !effects.Append("rang last").Except(notes = [.. await errands.Read(new AllNotes())]).Any(),
            () => string.Join('\n', notes));
        await system.Terminate();

        Assert.Equal(2, effects.Length);
        Assert.Equal(["in the snapshot", "delivered done in the log", "rang in the log"], notes[..3]);
        Assert.Equal(
            [.. effects, LetGo, "rang held in the log", "rang held in the snapshot", "rang last"],
            notes[3..].Order(StringComparer.Ordinal));
    }
}
