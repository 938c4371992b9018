using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using static Raft.Specs.Released.Stockroom;

namespace Raft.Specs.Released;

/// <summary>Rows that 0.8.0 has filled. README.md says how each folder was made.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenFillSpecs
{
    [Theory]
    [InlineData("fill-finished", 2, true)]
    [InlineData("fill-overwritten", 3, true)]
    [InlineData("fill-overwriting", 3, false)]
    public async Task A_release_that_succeeds_a_fill_has_all_rows_and_names_an_unfinished_one(
        string name, int version, bool isFinished)
    {
        var frozen = Release.Of("0.8.0").File(name);
        using var folder = TempFolder.Create("frozen");
        Folders.Copy(frozen, folder);
        using var system = ActorSystem.Create("shop", FrozenWriter.Settings(folder));

        var group = RaftGroups.Get(system).Start(FrozenStockroom.Group, () => new Successor(version));
        var client = group.Client.For<Successor>(Wait.Limit);
        await Wait.Until("the leader has ended the fill", () => isFinished || IsNamed());
        var rows = await client.Read(new AllLabelled());
        var named = IsNamed();
        await system.Terminate();

        Assert.Equal(File.ReadLines(Path.Combine(frozen, "rows.txt")), rows.Select(row => $"{row}"));
        Assert.Equal(!isFinished, named);

        bool IsNamed() => group.Problems().Any(problem => problem.Remedy.Contains("--accept-fill items.Label"));
    }

    [RaftType("labelled")] private sealed record AllLabelled : IRaftQuery<RaftList<Labelled>>;

    private sealed class Successor : TableErrands
    {
        public Successor(int version)
        {
            var items = Table<int, Labelled>("items");
            Unrelated("command:stock");
            Succeeds(version);
            Query(RaftList<Labelled> (AllLabelled _) => [.. items.Seek().Select(item => item.Value)]);
        }
    }
}
