using Raft.Actors.Storage;
using Raft.Specs.Processes;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>Before 0.7.0 a journal had no stamp, so only the node's mark shows that a copy of it is too old.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OlderJournalSpecs
{
    [UnixTheory]
    [InlineData("0.6.0", false)]
    [InlineData("0.0.1", true)]
    public async Task After_a_move_an_older_copy_does_not_serve_until_it_is_replaced_or_recovered(
        string version, bool recovers)
    {
        await using var cluster = FrozenStore.PrepareNode();
        var (frozen, journal) = (Release.Of(version).Folder, cluster.JournalOf(1));
        var outside = Directory.CreateDirectory(Path.Combine(cluster.Folder, "disk")).FullName;
        FrozenDataSpecs.CopyDatabases(frozen, Path.GetDirectoryName(journal)!);
        Move(Path.GetDirectoryName(journal)!, outside);
        File.CreateSymbolicLink(journal, Path.Combine(outside, "journal.db"));
        cluster.Start(1);
        Assert.NotEqual(0, await cluster[1].Exit(Wait.Limit));
        File.Delete(journal);
        Move(outside, Path.GetDirectoryName(journal)!);
        await Start();
        await cluster.Send(1, HttpMethod.Put, "/v1/kv/after", "1");
        await Stop();

        Move(Path.GetDirectoryName(journal)!, outside);
        File.Copy(Path.Combine(frozen, "journal.db"), journal);
        cluster.Start(1);
        await cluster.Until("it reports the loss", async () =>
            (await cluster.Status(1))?.Problems?.Any(one => one.Code == "entries-lost") == true);
        Assert.InRange((await cluster.Send(1, HttpMethod.Get, "/v1/kv/after")).Status, 503, 504);
        await Stop();

        if (recovers)
            Assert.Equal(0, (await CliRun.Run(
                "recover", "--yes", "--config", cluster.ConfigOf(1), "--data", cluster.Data)).Code);
        else
        {
            SqliteFile.Delete(journal);
            Move(outside, Path.GetDirectoryName(journal)!);
        }

        await Start();
        Assert.NotNull(await cluster.Get(1, "key-0"));
        Assert.Equal(recovers ? null : "1", await cluster.Get(1, "after"));

        Task Start()
        {
            cluster.Start(1);
            return cluster.Leader();
        }

        Task Stop()
        {
            cluster[1].Signal("TERM");
            return cluster[1].Exit(Wait.Limit);
        }
    }

    private static void Move(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "journal.db*"))
            File.Move(file, Path.Combine(to, Path.GetFileName(file)), overwrite: true);
    }
}
