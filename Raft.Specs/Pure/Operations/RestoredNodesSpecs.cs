using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Operations;

/// <summary>Whichever nodes are restored from one file, and whenever, they continue from one position.</summary>
public sealed class RestoredNodesSpecs
{
    private static readonly DateTimeOffset Monday = new(2027, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly Site _site = new(1, new HashSet<Subject> { Subject.AllFounders });
    private readonly List<Server> _three;
    private readonly byte[] _file;

    public RestoredNodesSpecs()
    {
        _three = [.. _site.Servers.Take(3)];
        _three.ForEach(server => server.File = Site.FileOf(_three));
        _three.ForEach(server => server.Start());
        AwaitReady(_three);
        _file = new Runbook(_site).TakeBackup(_site.Leader!)!.Value.File;
        _three.ForEach(server => server.Wipe());
    }

    [Fact]
    public void A_member_that_is_restored_a_week_later_joins_and_the_positions_do_not_jump_again()
    {
        Restore(_three[0], Monday);
        Restore(_three[1], Monday.AddMinutes(1));
        AwaitReady(_three[..2]);
        var start = _site.Leader!.Ledger.Configuration.Base;

        Restore(_three[2], Monday.AddDays(7));
        AwaitReady(_three);
        _site.Leader!.Stop();
        AwaitReady(_three.FindAll(server => server.IsRunning));

        Assert.InRange(start.Position, PositionBase.OfTime(Monday), PositionBase.OfTime(Monday.AddMinutes(1)));
        Assert.All(_three, server => Assert.Equal(start, server.Ledger.Configuration.Base));
    }

    [Fact]
    public void A_second_restore_beside_running_nodes_raises_the_alarm_and_cannot_be_added_until_it_is_emptied()
    {
        _three.ForEach(server => Restore(server, Monday));
        AwaitReady(_three);
        _site.Cluster.Run(Site.Ms(2000));

        _three[0].Wipe();
        Restore(_three[0], Monday.AddDays(1));
        _site.Cluster.Run(Site.Ms(3000));

        Assert.Contains("another history", _three[0].Status.Problem());
        Assert.Equal([_three[0].Id], _site.Leader!.Status.OtherHistories);
        Assert.Contains("another history", Assert.IsType<CommandAnswer.NotCommitted>(Add()).Reason);

        _three[0].Wipe();
        _three[0].Start();
        _site.Cluster.Run(Site.Ms(1000));
        Assert.IsNotType<CommandAnswer.NotCommitted>(Add());
        AwaitReady(_three);

        ClientAnswer? Add() => _site.Ask(
            _site.Leader!, Reconfiguration.With(_site.Leader!.Ledger.Configuration, _three[0].Member, votes: true));
    }

    [Fact]
    public void A_folder_that_version_0_4_0_has_restored_passes_its_jump_on_too()
    {
        using var backup = Backup.Open(new MemoryStream(_file));
        var disk = new NodeBootstrapped("simulated", _three[0].Id, 7, ClusterConfiguration.Empty);
        var record = RestorePlan.Of("shop", backup.Snapshot, disk, Members(), Monday, Assert.Fail)
            .WriteImage(_three[0].Node.Disk, backup.CopyImageTo);
        var members = record.Snapshot.Configuration.From(default, 0);
        record = record with { Snapshot = record.Snapshot with { Configuration = members } };
        _three[0].Node.Disk.Restore(record);

        _three[..2].ForEach(server => server.Start());
        Assert.True(_site.Cluster.RunUntil(() => _three[1].Ledger.Log.LastIndex > 0, Site.Ms(5000)));
        _three[0].Stop();
        _three[2].Start();
        AwaitReady(_three[1..]);

        Assert.Equal(PositionBase.OfTime(Monday), _site.Leader!.Ledger.Configuration.Base.Position);
    }

    private NewMembers Members() => new([.. _three.Select(server => server.Member)]);

    private void Restore(Server server, DateTimeOffset now)
    {
        using var backup = Backup.Open(new MemoryStream(_file));
        new Runbook(_site).Restore(server, backup, Members(), now);
        server.Start();
    }

    private void AwaitReady(List<Server> servers) => _site.Await(
        "ready nodes", () => _site.Leader is not null && servers.TrueForAll(server => server.Status.Problem() is null));
}
