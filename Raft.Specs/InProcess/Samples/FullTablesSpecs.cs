using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Shop.FullTables;

/// <summary>The advice of tables.md for tables that have reached their size limit.</summary>
public sealed class FullTablesSpecs
{
    [Fact]
    public void A_command_that_cannot_grow_the_tables_makes_room_again()
    {
        using var cluster = new RaftTestCluster(
            node => node.Start("notes", () => new Notes()), hocon: "raft.max-state-size = 20KiB");
        var notes = cluster.WaitForLeader().Group().Client.For<Notes>();
        cluster.Wait(notes.Send(new Write(new string('a', 30_000))));
        Assert.IsType<CommandAnswer.StateFull>(cluster.Wait(notes.TrySend(new Write("b"))).Outcome);

        Assert.True(cluster.Wait(notes.Send(new Erase())));

        Assert.True(cluster.Wait(notes.TrySend(new Write("b"))).IsCommitted);
    }

    [RaftType("write")] public sealed record Write(string Text) : IRaftCommand;
    [RaftType("erase")] public sealed record Erase : IRaftCommand<bool>;

    private sealed class Notes : RaftTableMachine
    {
        public Notes()
        {
            var notes = Table<int, string>("notes");
            Command((Write write) => notes.Set(1, write.Text));
            Command((Erase _) => notes.Remove(1));
        }

        protected override bool MayGrow(IAnyRaftCommand command) => command is not Erase;
    }
}
