using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using static Raft.Specs.Released.Errands;

namespace Raft.Specs.Released;

/// <summary>A user's machine continues from what <see cref="FrozenWriter"/> wrote with each release.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenMachineSpecs
{
    public static TheoryData<string> Versions => Release.Since("0.3.0");

    public static TheoryData<string> DatedVersions => Release.Since("0.4.0");

    public static TheoryData<string> SetVersions => Release.Since("0.5.0");

    [Theory]
    [MemberData(nameof(DatedVersions))]
    public Task Times_and_GUIDs_replay_as_they_were_and_only_due_UTC_timers_ring(string version) =>
        AssertTheDatedOneOpens(Release.Of(version).Folder);

    [Theory]
    [MemberData(nameof(Versions))]
    public Task Pending_timers_ring_and_open_effects_run_with_their_ids_and_nothing_else_does(string version) =>
        AssertOpens(Release.Of(version).Folder);

    [Theory]
    [MemberData(nameof(SetVersions))]
    public Task Shards_keep_their_successor_and_their_failures_and_their_backup_opens(string version) =>
        AssertTheSetOpens(Release.Of(version).Folder);

    [Theory]
    [MemberData(nameof(SetVersions))]
    public Task A_successor_can_be_activated_on_the_data_of_its_predecessor(string version) =>
        AssertTheEarlierSetActivates(Release.Of(version).Folder);

    internal static async Task AssertTheEarlierSetActivates(string frozen)
    {
        using var folder = TempFolder.Create("frozen");
        Folders.Copy(Path.Combine(frozen, FrozenSet.EarlierFolder), folder);
        await using var set = await FrozenSet.Start<Tally.InCents>(folder);

        for (var shard = 1; shard <= 2; shard++)
        {
            await set.Client<Tally.InCents>(shard).Activate(2);
            Assert.Equal(100 * shard, await set.Client<Tally.InCents>(shard).Send(new Tally.InCents.AddCents(0)));
        }
    }

    internal static async Task AssertTheSetOpens(string frozen)
    {
        using var folder = TempFolder.Create("frozen");
        Folders.Copy(Path.Combine(frozen, FrozenSet.Folder), folder);
        await using var set = await FrozenSet.Start<Tally.InCents>(folder);
        await using var file = File.OpenRead(Path.Combine(frozen, FrozenSet.BackupFile));
        var backup = SetBackup.Open(file);

        for (var shard = 1; shard <= 2; shard++)
        {
            Assert.Equal(101 * shard, await set.Client<Tally.InCents>(shard).Send(new Tally.InCents.AddCents(0)));
            Assert.Equal([$"timer {shard}"], await set.Failures(shard));
            using var part = backup.Read(backup.Parts[shard - 1]);
            Assert.Equal($"{FrozenSet.Name}-{shard}", Backup.GroupOf(part.Snapshot));
        }
    }

    internal static async Task AssertTheDatedOneOpens(string frozen)
    {
        using var folder = TempFolder.Create("frozen");
        Folders.Copy(Path.Combine(frozen, FrozenWriter.DatedFolder), folder);
        var earlier = await File.ReadAllLinesAsync(Path.Combine(folder, FrozenWriter.Notes));
        var later = await File.ReadAllLinesAsync(Path.Combine(folder, FrozenWriter.LaterNotes));
        using var system = ActorSystem.Create("shop", FrozenWriter.Settings(folder));
        var appointments = RaftGroups.Get(system).Start(
            Appointments.Group,
            () => new Appointments((id, run) => Task.FromResult(FrozenWriter.NoteOf($"{id}", run.Id))))
            .Client.For<Appointments>(Wait.Limit);

        await appointments.Send(new Appointments.Note(Appointments.LetGo));
        List<string> notes = [];
        await Wait.Until("the due timers and the open effects are done", async () =>
            !later.Except(notes = [.. await appointments.Read(new Appointments.AllNotes())]).Any(),
            () => string.Join('\n', notes));
        await system.Terminate();

        Assert.Equal((4, 6), (earlier.Length, later.Length));
        Assert.Equal(earlier, notes[..4]);
        Assert.Equal(later.Append(Appointments.LetGo).Order(), notes[4..].Order());
    }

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
