using Akka.Persistence.Journal;
using Raft.Persistence;
using Raft.Specs.Library.PersistentActors;
using Raft.Specs.Processes;

namespace Raft.Specs.Released;

/// <summary>
/// The journal for persistent actors opens the data folder of each release that had one, and of this build. With
/// <c>RAFT_FREEZE</c> set to the version of this build, its folder is kept as that of the release.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenJournalSpecs(JournalSystems systems) : IClassFixture<JournalSystems>
{
    private const string Name = "persistent-actors";

    [Fact]
    public async Task Events_tags_snapshots_and_deletes_are_as_they_were_written()
    {
        var own = await Write();
        var version = typeof(RaftPersistence).Assembly.GetName().Version!.ToString(3);
        if (Environment.GetEnvironmentVariable("RAFT_FREEZE") == version)
            Folders.Copy(own, Release.Of(version).File(Name));

        foreach (var folder in Release.All.Select(one => one.File(Name)).Where(Directory.Exists).Append(own))
        {
            var copy = systems.NewPath();
            Folders.Copy(folder, copy);
            var the = systems.Node(folder: copy);
            var tagged = await the.All(the.Query<RaftReadJournal>().CurrentEventsByTag("red"));

            Assert.Equal(["2:in the file 3:in the log /3", "/1"], [await Text(the, "a"), await Text(the, "gone")]);
            Assert.Equal(["2 in the file", "4 in the log"], tagged.Select(one => $"{one.Offset} {one.Event}"));
            Assert.Equal(600_000, Assert.IsType<byte[]>(await the.Load("a")).Length);
            Assert.Equal("state", await the.Load("gone"));
        }

        static async Task<string> Text(JournalProbe the, string id) => (await the.Replay(id)).Text;
    }

    private async Task<string> Write()
    {
        var folder = systems.NewPath();
        var the = systems.Node(folder: folder);
        await the.Write("a", 1, "deleted", new Tagged(new Note("in the file"), new[] { "red" }));
        await the.Write("gone", 1, "deleted");
        await the.Save("a", 2, new byte[600_000]);
        await the.Delete("a", 1);
        await RaftPersistence.Get(the.System).Client.TakeSnapshot(Wait.Limit);
        await the.Write("a", 3, new Tagged(new Note("in the log"), new[] { "red" }));
        await the.Save("gone", 1, "state");
        await the.Delete("gone", 1);
        await the.System.Terminate();
        return folder;
    }
}
