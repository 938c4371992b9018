using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Specs.Embedding;

namespace Raft.Specs.Processes;

/// <summary>A group with a journal and a snapshot store that are not ours.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OtherPluginSpecs
{
    // An image of this size is stored in several parts.
    private static readonly string Large = new('x', 600 * 1024);

    [Fact]
    public async Task A_group_keeps_and_deletes_its_data_in_the_SQL_plug_ins_of_Akka()
    {
        await using var group = new LoopbackGroup(folder => ConfigurationFactory.ParseString($$"""
            raft {
              journal-plugin = "akka.persistence.journal.sql"
              snapshot-plugin = "akka.persistence.snapshot-store.sql"
            }
            akka.extensions = ["Akka.Persistence.Sql.SqlPersistenceProvider, Akka.Persistence.Sql"]
            akka.persistence {
              journal.sql { connection-string = "Data Source={{folder}}-events.db", provider-name = "SQLite.MS" }
              snapshot-store.sql { connection-string = "Data Source={{folder}}-images.db", provider-name = "SQLite.MS" }
            }
            """));
        Assert.Equal(Large, await group.Write(0, Large));
        for (var node = 0; node < LoopbackGroup.Size; node++)
            Assert.IsType<CommandAnswer.Committed>(
                await group[node].Client.Order(TakeSnapshot.Instance, LoopbackGroup.MaxWait));

        for (var node = 0; node < LoopbackGroup.Size; node++)
            await group.Restart(node);

        Assert.Equal(Large, await group.Read(0));
        Assert.Equal("after the restart", await group.Write(1, "after the restart"));

        var groups = RaftGroups.Get(group[2].System);
        await group[2].Stop();
        await group[0].Client.Members.Remove(group[2].Settings.Node, LoopbackGroup.MaxWait);
        Assert.True(await groups.Delete("kv", LoopbackGroup.MaxWait));
        await group.Restart(2);
        var refused = await Record.ExceptionAsync(() => group[2].Stopped.WaitAsync(LoopbackGroup.MaxWait));
        Assert.Equal(ReplicaDeleted.Reason, refused?.Message);
    }
}
