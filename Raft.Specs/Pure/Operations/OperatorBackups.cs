using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>The backups that an <see cref="Operator"/> takes, and the ways to restore one.</summary>
internal sealed class OperatorBackups(Site site, Runbook runbook, Operator owner)
{
    private readonly List<(byte[] File, Write Last)> _backups = [];

    public bool Backup()
    {
        var backup = runbook.TakeBackup(owner.Members[0]);
        if (backup is not null)
            _backups.Add(backup.Value);
        return backup is not null;
    }

    public bool Restore()
    {
        if (BeginRestore() is not { } file)
            return false;
        var members = site.Shuffled(site.Servers)[..site.Pick([1, 3, 3])];
        foreach (var server in members)
        {
            // The last of three may get a wrong list of members.
            server.IsStray = members.IndexOf(server) == 2 && site.Coin();
            List<Server> named = server.IsStray ? [server] : members;
            runbook.Restore(server, file, _ => new([.. named.Select(one => one.Member)]));
        }

        members.ForEach(server => server.Start());
        site.Await("the restored cluster", () => members.All(server => server.Ledger.History is not null));
        owner.StraysReturn();
        return true;
    }

    /// <summary>
    /// One node is restored, and the others start empty. Its leader may fail while the last one joins.
    /// </summary>
    public bool RestoreOne()
    {
        if (BeginRestore() is not { } file)
            return false;
        var members = site.Shuffled(site.Servers)[..3];
        runbook.Restore(members[0], file, before => runbook.Expected(members[0], members, before));
        members[0].IsStray = false;
        members[0].Start();
        ExpectNoWrite(members[..1]);
        var late = members[2];
        StartEmptyBeside(members[1], members);
        if (!site.Has(Subject.Autopilot))
            AwaitWrite("a write on the restored majority");
        StartEmptyBeside(late, members);
        if (!site.Has(Subject.Autopilot) && site.Leader is { } leader
            && site.Cluster.RunUntil(() => late.IsRunning && late.Ledger.History is not null, Site.Ms(2000)))
        {
            leader.Node.Crash();
            AwaitWrite("a leader of the other two restored nodes");
        }

        AwaitJoin(members);
        return true;
    }

    /// <summary>Each node is restored, each at its own time. That gives one group, or none that serves.</summary>
    public bool RestoreEach()
    {
        if (BeginRestore() is not { } file)
            return false;
        var members = site.Shuffled(site.Servers)[..3];
        foreach (var server in members)
        {
            runbook.Restore(server, file, before => runbook.Expected(server, members, before));
            server.IsStray = site.Has(Subject.Autopilot) && server != members[0];
            site.Run(20);
        }

        members.ForEach(server => server.Start());
        if (!site.Has(Subject.Autopilot))
            return true;
        ExpectNoWrite(members);
        members[1..].ForEach(server => StartEmptyBeside(server, members));
        AwaitJoin(members);
        return true;
    }

    /// <summary>Stops all nodes, and returns the file of the backup to restore; or null if there is none.</summary>
    private byte[]? BeginRestore()
    {
        if (_backups.Count == 0 && !Backup())
            return null;
        owner.UpgradeAll();
        runbook.Abandon();
        (var file, site.Promised) = site.Pick(_backups);
        return file;
    }

    private void StartEmptyBeside(Server server, List<Server> file)
    {
        server.Wipe();
        server.IsStray = false;
        // Only files with raft.founders = all are safe without --join.
        server.File = site.Has(Subject.AllFounders) && !site.Has(Subject.Autopilot)
            ? Site.FileOf(file)
            : ClusterConfiguration.Empty;
        server.Start();
    }

    /// <summary>
    /// A restore ends when the others have joined. Until then, enough of them could bootstrap a group.
    /// </summary>
    public void AwaitJoin(List<Server> members) => site.Cluster.RunUntil(
        () => members.All(server => !server.IsRunning || server.Ledger.History is not null), Site.Ms(2000));

    private void ExpectNoWrite(List<Server> restored)
    {
        var last = site.Promised;
        site.Run(1500);
        if (restored.Find(server => server.IsRunning && server.State != last) is { } alone)
            throw new CheckFailed($"{alone.Id} was restored, and takes writes without a majority of the members");
    }

    public void AwaitWrite(string what)
    {
        var promised = site.Promised;
        site.Await(what, () => site.Promised != promised);
    }
}
