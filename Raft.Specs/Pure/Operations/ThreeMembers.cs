using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>The base of specs that tell the story of three simulated members.</summary>
public abstract class ThreeMembers
{
    private protected static readonly ClientRead StaleRead = new(new byte[] { 0 }, ReadConsistency.Stale);

    private long _writes;

    private protected Site Site { get; set; } = new(1, new HashSet<Subject>());

    private protected List<Server> Three => [.. Site.Servers.Take(3)];

    private protected Server Leader => Site.Leader!;

    private protected List<Server> Followers => Three.FindAll(server => server != Site.Leader);

    private protected void Pass(int seconds = 3) => Site.Cluster.Run(TimeSpan.FromSeconds(seconds));

    private protected void Start(List<Server> servers)
    {
        servers.ForEach(server => server.File = Site.FileOf(Three));
        servers.ForEach(server => server.Start());
    }

    private protected void Found()
    {
        Start(Three);
        Pass();
        Assert.IsType<CommandAnswer.Committed>(Write(Leader));
        Pass(seconds: 1);
    }

    private protected Server LoseDisk(int writes = 0)
    {
        Found();
        for (var write = 0; write < writes; write++)
            Write(Leader);
        var emptied = Followers[0];
        emptied.Wipe();
        emptied.Start();
        Pass();
        return emptied;
    }

    private protected ClientCommand Command(int key) =>
        new(new RegisterCommand(++_writes, _writes, key, _writes).ToBytes());

    private protected ClientAnswer? Write(Server server) => Site.Ask(server, Command(key: 0));

    private protected ClientAnswer? Add(Server server, bool votes) =>
        Site.Ask(Leader, Reconfiguration.With(Leader.Ledger.Configuration, server.Member, votes));

    private protected ClientAnswer? Remove(Server server) =>
        Site.Ask(Leader, Reconfiguration.Without(Leader.Ledger.Configuration, server.Id)!);
}
