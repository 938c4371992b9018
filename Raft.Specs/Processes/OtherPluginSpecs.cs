using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.Processes;

/// <summary>A group with a journal and a snapshot store that are not ours.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OtherPluginSpecs
{
    // An image of this size is stored in several parts.
    private const int Large = 600 * 1024;

    [Fact]
    public async Task A_group_keeps_and_deletes_its_data_in_the_SQL_plug_ins_of_Akka()
    {
        await using var hosts = new GroupHosts(3, folder => $$"""
            raft {
              journal-plugin = "akka.persistence.journal.sql"
              snapshot-plugin = "akka.persistence.snapshot-store.sql"
            }
            akka.extensions = ["Akka.Persistence.Sql.SqlPersistenceProvider, Akka.Persistence.Sql"]
            akka.persistence {
              journal.sql { connection-string = "Data Source={{folder}}-events.db", provider-name = "SQLite.MS" }
              snapshot-store.sql { connection-string = "Data Source={{folder}}-images.db", provider-name = "SQLite.MS" }
            }
            """);
        var group = hosts.Start("kv", Ballast.Create);
        await Write(group[0].Client, Large);
        foreach (var node in group)
        {
            Assert.Equal(Large, await Read(node.Client));
            Assert.IsType<CommandAnswer.Committed>(await node.Client.Order(TakeSnapshot.Instance, MaxWait));
        }

        await Task.WhenAll(group.Select(node => node.Stop())).WaitAsync(MaxWait);
        group = hosts.Start("kv", Ballast.Create);

        Assert.Equal(Large, await Read(group[0].Client));
        await Write(group[1].Client, 7);
        Assert.Equal(7, await Read(group[2].Client));

        var groups = RaftGroups.Get(group[2].System);
        await group[2].Stop();
        await group[0].Client.Members.Remove(group[2].Settings.Node, MaxWait);
        Assert.True(await groups.Delete("kv", MaxWait));
        group[2] = groups.Start("kv", Ballast.Create);
        var refused = await Record.ExceptionAsync(() => group[2].Stopped.WaitAsync(MaxWait));
        Assert.Equal(ReplicaDeleted.Reason, refused?.Message);
    }
}
