using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Testing;

namespace Raft.Specs.InProcess.Groups;

/// <summary>Version 0.8.0 is the oldest that runs beside this one, and every log gets its feature levels.</summary>
public sealed class FloorSpecs : IDisposable
{
    private const string Ways = "0.8.0 first, one at a time. Or stop all nodes";

    private readonly Ward _ward = new($"floor-{Guid.NewGuid():N}");

    private RaftTestCluster Cluster => _ward.Cluster;

    private FeatureLevel LevelOfLog => Cluster.WaitForLeader().Group().Link.Members!.Levels;

    public void Dispose() => _ward.Dispose();

    [Fact]
    public void Two_of_three_new_nodes_serve_every_command_of_the_store()
    {
        _ward.Boot(machine: _ => new KeyValueMachine());
        Cluster.Crash(Cluster.Nodes[2]);

        Assert.IsType<CommandAnswer.Committed>(Send(KeyValueCodec.Encode(new KeyValueCommand.Grant(-7, 1000))));
        Assert.Equal(new(StoreLimits.KnownLevel, FeatureLevel.KnownLibrary), LevelOfLog);
    }

    [Fact]
    public void Two_of_three_new_nodes_serve_the_newest_command_of_a_users_machine()
    {
        _ward.Boot(machine: _ => new Ward.Counter { Level = 4 });
        Cluster.Crash(Cluster.Nodes[2]);
        _ward.Pass(30);
        Assert.Equal(0, LevelOfLog.Machine);    // so the release can still be rolled back

        Assert.IsType<CommandAnswer.Committed>(Send(new byte[] { 4 }));
    }

    [Fact]
    public void The_first_upgraded_node_refuses_older_peers_and_names_both_ways()
    {
        StartOld();
        var upgraded = Cluster.Nodes.First(node => node != Cluster.WaitForLeader());

        _ward.Restart(upgraded);
        _ward.Pass(20);

        Assert.False(upgraded.Group().Link.Serving.IsReady);
        Assert.Contains(Cluster.Log, line => line.Contains(Ways, StringComparison.Ordinal));
        Assert.Contains(
            upgraded.Group().Problems(),
            problem => problem.Code == ProblemCode.MemberTooOld && problem.Text(false).Contains(Ways));
        Assert.IsType<CommandAnswer.Committed>(Send(new byte[] { 0 }));
    }

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [InlineData(false)]
    [InlineData(true)]
    public void The_log_stays_readable_for_an_older_member_until_that_is_upgraded_or_stopped(bool isUpgraded)
    {
        var old = StartOld();
        _ward.Restart(Cluster.Nodes[0]);
        _ward.Restart(Cluster.Nodes[1]);
        _ward.Pass(60);

        var refusal = Assert.IsType<CommandAnswer.NeedsUpgrade>(Send(new byte[] { 0 }, Cluster.Nodes[0]));
        Assert.Equal([new(old.Name)], refusal.Nodes);
        Assert.Contains(Ways, refusal.Reason);
        Assert.Equal(FeatureLevel.OldestLibrary - 1, Cluster.Nodes[0].Group().Link.Members!.LibraryLevel);

        if (isUpgraded)
            _ward.Restart(old);
        else
            Cluster.Crash(old);
        _ward.Pass(60);

        Assert.Equal(isUpgraded ? FeatureLevel.KnownLibrary : FeatureLevel.OldestLibrary, LevelOfLog.Library);
        Assert.IsType<CommandAnswer.Committed>(Send(new byte[] { 0 }));
        Assert.DoesNotContain(Cluster.Nodes[0].Group().Problems(), one => one.Code == ProblemCode.MemberTooOld);
    }

    [Fact]
    public void Empty_nodes_found_no_group_beside_an_older_member_that_has_data()
    {
        var old = StartOld();
        foreach (var node in Cluster.Nodes.Except([old]).ToList())
            _ward.Erase(node);
        foreach (var node in Cluster.Nodes.Except([old]).ToList())
            _ward.Restart(node);

        _ward.Pass(120);

        Assert.All(Cluster.Nodes.Except([old]), node => Assert.Null(node.Group().Link.Role.Now?.Leader));
    }

    /// <summary>Founds the group with the library before the floor, and returns its last node.</summary>
    private TestNode StartOld()
    {
        _ward.Boot();
        foreach (var node in Cluster.Nodes)
            _ward.Restart(node, settings => settings with { LibraryLevel = FeatureLevel.OldestLibrary - 1 });
        _ward.Pass(10);
        Assert.IsType<CommandAnswer.Committed>(Send(new byte[] { 0 }));
        return Cluster.Nodes[2];
    }

    private CommandAnswer Send(ReadOnlyMemory<byte> command, TestNode? through = null)
    {
        var client = (through ?? Cluster.WaitForLeader()).Group().Client;
        return Cluster.Wait(Cluster.Start(() => client.Execute(command, Ward.Limit)));
    }
}
