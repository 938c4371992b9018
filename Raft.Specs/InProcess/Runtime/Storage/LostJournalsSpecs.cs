using Raft.Actors;
using Raft.Actors.Node;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Two of three voters have lost their journals, which were outside their data folders.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class LostJournalsSpecs
{
    private const string Group = "bank";

    /// <summary>If the two started from their snapshots, they could elect each other.</summary>
    [Fact]
    public async Task The_last_write_survives_on_the_third_although_the_operator_accepts_lost_entries()
    {
        await using var hosts = new GroupHosts(3, folder => $"""
            raft.accept-lost-entries = on
            raft.journal.connection-string = "Data Source={Directory.CreateDirectory($"{folder}/disk")}/journal.db"
            """.WithSlashes());
        var nodes = hosts.Start(Group, Ballast.Create);
        await GroupHosts.Write(nodes[0].Client, 1);
        foreach (var node in nodes)
        {
            Assert.Equal(1, await GroupHosts.Read(node.Client));
            Assert.IsType<CommandAnswer.Committed>(await node.Client.TakeSnapshot(GroupHosts.MaxWait));
        }

        await GroupHosts.Write(nodes[2].Client, 2);
        await Wait.Until("the third node has the write", async () =>
            await nodes[2].Client.Read(new byte[1], ReadConsistency.Stale, GroupHosts.MaxWait) is ReadAnswer.Value state
            && BitConverter.ToInt32(state.Result.Span) == 2);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(hosts.Restart));

        for (var host = 0; host < 2; host++)
        {
            var journal = Path.Combine(hosts.FolderOf(host).FullName, "disk", "journal.db");
            SqliteFile.Delete(journal);
            await File.WriteAllBytesAsync(journal, []);
            var stopped = hosts[host].Start(Group, Ballast.Create).Stopped.WaitAsync(GroupHosts.MaxWait);
            var failure = await Assert.ThrowsAsync<RaftNodeFailedException>(() => stopped);
            Assert.Contains("is not the journal", failure.Message);
        }

        var settings = RaftSettings.Create(hosts.Systems[2].Settings.Config.GetConfig("raft"));
        await new OfflineNode(hosts.Systems[2], Group, settings).Recover([hosts.MemberOf(2)], "a spec");
        Assert.Equal(2, await GroupHosts.Read(hosts[2].Start(Group, Ballast.Create).Client));
    }
}
