using Raft.Persistence;
using Raft.Specs.InProcess.Persistence;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>The journal for persistent actors opens what <see cref="FrozenWriter"/> wrote with each release.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenJournalSpecs(JournalSystems systems) : IClassFixture<JournalSystems>
{
    public static TheoryData<string> Versions => Release.Since("0.3.0");

    [Theory]
    [MemberData(nameof(Versions))]
    public Task Events_tags_snapshots_and_deletes_are_as_they_were_written(string version) =>
        AssertOpens(Release.Of(version).Folder, systems);

    internal static async Task AssertOpens(string frozen, JournalSystems systems)
    {
        var copy = systems.NewPath();
        Folders.Copy(Path.Combine(frozen, FrozenWriter.JournalFolder), copy);
        var the = systems.Node(folder: copy.Replace('\\', '/'));
        var tagged = await the.All(the.Query<RaftReadJournal>().CurrentEventsByTag("red"));

        Assert.Equal(["2:in the file 3:in the log /3", "/1"], [await Text("a"), await Text("gone")]);
        // From 0.5.0 on, which also has a set of shards, a forgotten event has used an offset.
        var offset = Directory.Exists(Path.Combine(frozen, FrozenSet.Folder)) ? 5 : 4;
        Assert.Equal(["2 in the file", $"{offset} in the log"], tagged.Select(one => $"{one.Offset} {one.Event}"));
        Assert.Equal(["/0", "/0"], [await Text("forgotten in the file"), await Text("forgotten in the log")]);
        Assert.Equal(600_000, Assert.IsType<byte[]>(await the.Load("a")).Length);
        Assert.Equal("state", await the.Load("gone"));
        await the.Write("gone", 2, "later");
        Assert.Equal("2:later /2", await Text("gone"));

        async Task<string> Text(string id) => (await the.Replay(id)).Text;
    }
}
