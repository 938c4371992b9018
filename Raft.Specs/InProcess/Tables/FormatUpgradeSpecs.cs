using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Specs.InProcess.Groups;
using Raft.Testing;
using static Raft.Specs.InProcess.Tables.UserTables;

namespace Raft.Specs.InProcess.Tables;

/// <summary>When a group of tables takes the format that version 0.7.0 cannot read.</summary>
public sealed class FormatUpgradeSpecs : IDisposable
{
    private const int Old = FeatureLevel.FormerRows - 1, New = FeatureLevel.FormerRows;

    private readonly Ward _ward = new($"format-{Guid.NewGuid():N}");

    private RaftTestCluster Cluster => _ward.Cluster;

    private NodeStatus Status => Cluster.Wait(Cluster.WaitForLeader().Group().Client.Status(Ward.Limit));

    private string? Hint => StatusBody.From(Status, null, null, "users").Hint;

    public void Dispose() => _ward.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_group_has_it_from_its_start(bool lacksNode)
    {
        _ward.Boot(machine: _ => First());
        if (lacksNode)
            Cluster.Crash(Cluster.Nodes[2]);
        _ward.Pass(30);

        Assert.Equal(New, Status.Configuration.LibraryLevel);
        Assert.DoesNotContain("--upgrade-format", Hint ?? "");
    }

    [Fact]
    public void An_existing_group_takes_it_only_when_its_operator_says_so_and_all_members_know_it()
    {
        _ward.Boot(machine: _ => First());
        foreach (var node in Cluster.Nodes)
            _ward.Restart(node, settings => settings with { LibraryLevel = Old });
        _ward.Pass(10);
        Upgrade(Cluster.Nodes[0], Cluster.Nodes[1]);

        Assert.Equal([new(Cluster.Nodes[2].Name)], Assert.IsType<CommandAnswer.NeedsUpgrade>(Order()).Nodes);

        Upgrade(Cluster.Nodes[2]);
        Assert.Equal(1, Send(new(1, "ana@a.org")));
        Assert.Equal(Old, Status.Configuration.LibraryLevel);
        Assert.Contains("raft tables --group users --upgrade-format", Hint);

        Assert.IsType<CommandAnswer.Committed>(Order());
        Assert.IsType<CommandAnswer.Committed>(Order());
        Assert.Equal(2, Send(new(2, "bob@b.org")));
        Assert.Equal(New, Status.Configuration.LibraryLevel);
        Assert.DoesNotContain("--upgrade-format", Hint ?? "");
    }

    [Fact]
    public void Other_state_machines_have_no_new_format()
    {
        _ward.Start();
        _ward.Count();

        Assert.InRange(Status.Configuration.LibraryLevel, 0, Old);
        Assert.DoesNotContain("--upgrade-format", Hint ?? "");
    }

    private void Upgrade(params TestNode[] nodes)
    {
        foreach (var node in nodes)
        {
            _ward.Restart(node);
            _ward.Pass(5);
        }
    }

    private long Send(Put put) =>
        Cluster.Wait(Cluster.Start(() => Cluster.Nodes[0].Group().Client.For<RaftMachine>().Send(put)));

    private CommandAnswer Order() => Cluster.Wait(Cluster.Start(() =>
        Cluster.Nodes[0].Group().Client.Execute(TableMessages.Request(TableRequestKind.UpgradeFormat), Ward.Limit)));
}
