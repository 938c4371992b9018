using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>
/// Carries out operations and makes mistakes. One that takes data away begins when the cluster is in order, so that a
/// good copy is left. None waits for its effects, so the next one meets them.
/// </summary>
internal sealed class Operator(Site site, Runbook runbook, SiteClients clients)
{
    private readonly List<List<Server>> _files = [];

    public List<Server> Members => site.Shuffled(runbook.Members.Members.Keys.Select(node => site[node]));

    private OperatorBackups Backups => field ??= new OperatorBackups(site, runbook, this);

    private List<Server> Voters => Members.FindAll(server => runbook.Members.IsVoter(server.Id));

    private List<Server> Spare => site.Shuffled(site.Servers.Except(Members).Where(server => !server.IsWrong));

    /// <summary>Starts a cluster. Its first leaders may crash at any step.</summary>
    public void Bootstrap()
    {
        var first = site.Servers.Take(site.Pick([site.Has(Subject.Autopilot) ? 2 : 1, 2, 3, 3, 3, 5])).ToList();
        _files.Add(first);
        foreach (var server in site.Shuffled(first))
        {
            StartWith(server, first);
            site.Run(site.Pick([1, 1, 1500]));
        }

        for (var crashes = site.Random.Next(3); crashes > 0; crashes--)
        {
            site.Cluster.RunUntil(() => site.Cluster.Leader is not null, Site.Ms(2000));
            site.Run(12);
            site.Cluster.Leader?.Crash(stores: site.Coin());
            site.Run(600);
            first.ForEach(server => server.Start());
        }

        runbook.Mend();
        if (site.Has(Subject.Learners))
            runbook.Add(Spare[0], votes: false);
    }

    /// <summary>Returns false if the cluster does not allow the operation now.</summary>
    public bool Do(Subject operation)
    {
        if (operation is not (Subject.Backup or Subject.Outage))
        {
            runbook.Mend();
            _files.Add(Voters);
        }

        site.Cluster.Say($"the operator: {operation}");
        return operation switch
        {
            Subject.MixedLevels => ChangeVersions(),
            Subject.Add => Add(),
            Subject.Remove => Remove(),
            Subject.Backup => Backups.Backup(),
            Subject.Restore => Backups.Restore(),
            Subject.RestoreOne => Backups.RestoreOne(),
            Subject.RestoreEach => Backups.RestoreEach(),
            Subject.RemoveBesideOutage => RemoveBesideOutage(),
            Subject.Recover => Recover(),
            Subject.Reset => Reset(),
            Subject.Move => Move(),
            Subject.Damage => Damage(),
            Subject.Diverge => Diverge(),
            Subject.Outage => Outage(),
            Subject.WipeMinority => Wipe((Voters.Count - 1) / 2, Voters),
            Subject.WipeMajority => Wipe((Voters.Count / 2) + 1, Voters),
            Subject.OldFile => Wipe(1, site.Pick(_files)),
            Subject.EditMembers => EditMembers(),
            _ => throw new ArgumentOutOfRangeException(nameof(operation)),
        };
    }

    /// <summary>Upgrades some nodes and rolls others back, until clients use the new commands.</summary>
    private bool ChangeVersions()
    {
        // The previous version keeps no state on the disk, and no verdict.
        var mayRollBack = !clients.UseNewCommands && !site.Has(Subject.Disk) && !site.Servers.Any(one => one.IsWrong);
        foreach (var server in Members.Where(server => (server.Node.IsOld || mayRollBack) && site.Coin()))
        {
            SetVersion(server, !server.Node.IsOld);
            site.Run(600);
        }

        return true;
    }

    /// <summary>The previous version has no protection. What follows at once meets data without an identity.</summary>
    public void UpgradeAll()
    {
        foreach (var server in site.Servers.Where(server => server.Node.IsOld))
            SetVersion(server, isOld: false);
        clients.UseNewCommands = true;
    }

    private void SetVersion(Server server, bool isOld)
    {
        site.Cluster.Say($"{server.Id} gets the {(isOld ? "previous" : "present")} version");
        server.Node.Crash(stores: true);
        server.Node.RunsOldVersion = isOld;
        if (server.IsInUse)
            server.Start();
    }

    private bool Add()
    {
        if (Spare is not [var server, ..])
            return false;
        runbook.Add(server, votes: !site.Has(Subject.Learners) || site.Coin());
        return true;
    }

    private bool Remove()
    {
        // Autopilot adds each node that runs, so that one must stop first.
        var stopsFirst = site.Has(Subject.Autopilot) || site.Coin();
        if (Dispensable() is not { } server || (stopsFirst && Voters.Count < 3))
            return false;
        // Beside an outvoted node, it may have the only state that a follower can get.
        if (stopsFirst && Members.Any(one => one.IsWrong))
            return false;
        if (stopsFirst)
            server.Stop();
        runbook.Remove(server);
        if (site.Coin())
            server.Stop();
        return true;
    }

    /// <summary>A voter is down, and the operator removes another one. The cluster must go on.</summary>
    private bool RemoveBesideOutage()
    {
        if (site.Servers.Any(one => one.IsWrong || one.Node.IsOld) || Voters is not [var down, var removed, _, ..])
            return false;
        down.Node.Crash();
        site.Run(site.Pick([20, 1500]));
        site.Await("a leader", () => site.Leader is not null);
        site.Cluster.Say($"raft remove {removed.Id}, while {down.Id} is down");
        if (Reconfiguration.Without(site.Leader!.Ledger.Configuration, removed.Id) is { } removal)
            site.Ask(site.Leader, removal);
        Backups.AwaitWrite($"a write after the removal of {removed.Id}");
        return true;
    }

    private bool Recover()
    {
        UpgradeAll();
        var survivor = Members.First(server => !server.IsWrong);
        survivor.Node.Crash();
        site.Run(500);
        runbook.Recover(survivor);
        StraysReturn();
        return true;
    }

    public void StraysReturn()
    {
        foreach (var server in site.Servers.Where(server => server.IsStray && site.Random.Next(4) > 0))
            server.Start();
    }

    private bool Reset() => (site.Coin() ? Members.Find(one => one.IsWrong) : null) is var wrong
        && (wrong ?? Dispensable()) is { Node.IsOld: false } server
        && site.Ask(server, new ResetState(server.Id)) is CommandAnswer.Committed;

    private bool Move()
    {
        var running = site.Servers.Where(server => server.IsInUse).ToList();
        if (running.Except(Members).Any() || Members.Any(one => !one.Ledger.Configuration.Equals(runbook.Members)))
            return false;
        running.ForEach(server => server.Stop());
        running.ForEach(server => server.Port++);
        foreach (var disk in running.Select(server => server.Node.Disk))
            disk.Write([RecoveryEvents.Move(disk.ReadLedger(), [.. running.Select(server => server.Member)], "")]);
        running.ForEach(server => server.Start());
        return true;
    }

    private bool Damage()
    {
        if (Dispensable() is not { Node.IsOld: false, Node.Disk: var disk } server)
            return false;
        site.Cluster.Say($"bits flip on the disk of {server.Id}");
        var isHit = disk.FlipBit(site.Random) | disk.Archive.FlipBit(site.Random)
            | (site.Cluster.User is IMachineOnFiles files && files.FlipBit(server.Node, site.Random));
        if (site.Coin())
            disk.Damage();
        site.Run(300);
        server.Node.Crash();
        server.Start();
        return isHit;
    }

    /// <summary>Before the verdict nobody can know which state is right, so this waits for it.</summary>
    private bool Diverge()
    {
        if (!site.Has(Subject.Comparison) || site.Servers.Any(one => one.IsWrong))
            return false;
        UpgradeAll();
        site.Cluster.Run(Site.Ms(1500));        // a comparison confirms the states that are copies
        runbook.Mend();
        if (Voters is not [var server, _, _, ..] || server == site.Leader)
            return false;
        site.Cluster.Say($"the state of {server.Id} becomes wrong");
        server.Corrupt();
        site.Await($"the verdict on {server.Id}", () => server.IsOutvoted || !server.IsWrong);
        site.Ask(server, TakeSnapshot.Instance);
        site.Cluster.Run(Site.Ms(500));
        return true;
    }

    /// <summary>Nodes are down by turns, each time others.</summary>
    private bool Outage()
    {
        for (var rounds = site.Random.Next(1, 5); rounds > 0; rounds--)
        {
            var servers = site.Shuffled(site.Servers.Where(server => server.IsInUse));
            var down = site.Pick([1, 1, servers.Count / 2, site.Random.Next(servers.Count + 1)]);
            servers[..down].ForEach(server => server.Node.Crash(stores: site.Coin()));
            servers[down..].ForEach(server => server.Start());
            site.Run(2000);
        }

        return true;
    }

    /// <summary>Some nodes return with empty disks, and with a file that lets them start a cluster.</summary>
    private bool Wipe(int count, List<Server> file)
    {
        var keeper = Voters.First(server => !server.IsWrong);
        var wiped = site.Shuffled(file.Where(server => server != keeper)).Take(count).ToList();
        if (count == 0 || wiped.Count < count)
            return false;
        runbook.MayLackMajority = Voters.Except(wiped).Count() * 2 <= Voters.Count || site.Has(Subject.Autopilot);
        StartEmpty(wiped, file);
        return true;
    }

    /// <summary>The cluster should grow, and the operator only adds nodes to the files.</summary>
    private bool EditMembers()
    {
        var added = Spare.Take(site.Pick([2, 4])).ToList();
        if (site.Has(Subject.Autopilot) || added.Count == 0)
            return false;
        List<Server> file = [.. Voters, .. added];
        Members.ForEach(server => server.File = Site.FileOf(file));
        StartEmpty(added, file);
        return true;
    }

    private void StartEmpty(List<Server> empty, List<Server> file)
    {
        UpgradeAll();
        var others = Members.Except(empty).ToList();
        var areOthersDown = site.Random.Next(3) > 0;
        if (areOthersDown)
            others.ForEach(server => server.Node.Crash());
        foreach (var server in empty)
        {
            site.Cluster.Say($"{server.Id} starts with an empty disk and the members {Site.FileOf(file)}");
            server.Wipe();
            server.IsStray = true;
            StartWith(server, file);
            site.Run(200);
        }

        site.Run(site.Pick([1000, 6000]));
        var mustAsk = !site.Has(Subject.Autopilot) && (site.Has(Subject.AllFounders) || !areOthersDown);
        if (mustAsk && file.Except(empty).Any(others.Contains)
            && empty.Find(one => one.Node.Role is Leader) is { } founder)
            throw new CheckFailed($"{founder.Id} has founded a second cluster beside a listed member with data");
        others.ForEach(server => server.Start());
    }

    private void StartWith(Server server, List<Server> file)
    {
        server.File = site.Has(Subject.Autopilot) ? ClusterConfiguration.Empty : Site.FileOf(file);
        server.Start();
    }

    /// <summary>A member without which a voter with the right state is left, or null.</summary>
    private Server? Dispensable() => Members.Find(server => Voters.Any(other => other != server && !other.IsWrong));
}
