using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>The steps of the manual, with the code that the commands run.</summary>
internal sealed class Runbook(Site site)
{
    private static readonly DateTimeOffset Today = new(2026, 6, 1, 12, 0, 0, TimeSpan.Zero);

    /// <summary>The members when the cluster was last in order.</summary>
    public ClusterConfiguration Members { get; private set; } = ClusterConfiguration.Empty;

    /// <summary>Whether a mistake may have cost the majority. Otherwise the cluster must elect a leader.</summary>
    public bool MayLackMajority { get; set; }

    // The time of day runs fast, so that some restores lie days apart.
    private DateTimeOffset Now => Today + (site.Cluster.Now * 5000);

    // Half of the sites number their positions like the store.
    private Numbering Numbering => new(IsShort: site.Has(Subject.Archive));

    /// <summary>
    /// Puts the cluster in order: all members run with their disks, and have every promised write. An outvoted node
    /// stays as it is.
    /// </summary>
    public void Mend()
    {
        site.Cluster.Say("the operator puts the cluster in order");
        var strays = site.Servers.Where(server => server.IsStray).ToList();
        foreach (var server in site.Servers.Except(strays).Where(server => server.IsInUse))
            server.Start();
        // Autopilot may have added a stray again, and the others may need its vote.
        foreach (var stray in strays.Where(IsMemberAgain))
        {
            stray.IsStray = false;
            stray.Start();
        }

        strays.RemoveAll(server => !server.IsStray);
        strays.ForEach(stray => stray.Stop());
        if (MayLackMajority)
        {
            site.Cluster.Run(Site.Ms(1000));    // a leader without a majority steps down
            if (!site.Reaches(() => site.Leader is not null, Site.Ms(3000)))
                RecoverBest();
        }

        MayLackMajority = false;
        site.Await("a leader", () => site.Leader is not null);
        var members = site.Leader!.Ledger.Configuration;
        foreach (var stray in site.Servers.Where(server => server.IsStray && members.IsMember(server.Id)).ToList())
        {
            if (site.Coin())
                Remove(stray);
            Add(stray, votes: true);
        }

        site.Await("all members", IsInOrder);
        Members = site.Leader!.Ledger.Configuration;
        if (!site.Leader.State.Includes(site.Promised))
            throw new CheckFailed($"the acknowledged {site.Promised} is lost, and no command has said so");
    }

    /// <summary>Starts a node with <c>--join</c>, and adds it. A stray one gets an empty data folder first.</summary>
    public void Add(Server server, bool votes)
    {
        site.Cluster.Say($"raft add {server.Id}");
        // After a rollback of all members, a node that was removed before can have an earlier identity.
        if (server.IsStray || (site.Has(Subject.MixedLevels) && server.Node.Disk.ReadLedger().History is { } own
            && own.Id != site.Leader?.Ledger.History?.Id))
            server.Wipe();
        (server.File, server.IsStray) = (ClusterConfiguration.Empty, false);
        server.Start();
        Change($"adding {server.Id}", now => now.Members.GetValueOrDefault(server.Id)?.Incarnation is { } disk
            && (disk == 0 || disk == server.Node.Disk.ReadLedger().Bootstrap?.Incarnation)
            ? null
            : Reconfiguration.With(now, server.Member, votes && !site.Has(Subject.Autopilot)));
    }

    public void Remove(Server server)
    {
        site.Cluster.Say($"raft remove {server.Id}");
        Change($"removing {server.Id}", now => Reconfiguration.Without(now, server.Id));
    }

    /// <summary>Returns the file of a node's backup with its last write, or null if the node refuses.</summary>
    public (byte[] File, Write Last)? TakeBackup(Server server)
    {
        site.Cluster.Say($"raft backup of {server.Id}");
        if (site.Ask(server, GetBackup.Instance) is not BackupTaken taken)
            return null;
        using var backup = new Backup(taken.Snapshot, taken.Image);
        using var file = new MemoryStream();
        backup.WriteTo(file).GetAwaiter().GetResult();
        using var machine = new RegisterMachine();
        backup.Image.Position = 0;
        // Only the registers are read. A machine beside them may have raised the level of the log.
        new Applier(machine).Restore(backup.Image, backup.Configuration.At(default));
        return Server.HasWrongValue(machine)
            ? throw new CheckFailed($"the backup of {server.Id} has a state that was outvoted")
            : (file.ToArray(), site.Writes.Find(machine));
    }

    /// <summary>Empties the data folder of a node, and restores a backup into it.</summary>
    /// <param name="server">The node.</param>
    /// <param name="file">The backup.</param>
    /// <param name="members">Gets the members of the backup, and returns the new ones.</param>
    public void Restore(Server server, byte[] file, Func<ClusterConfiguration, NewMembers> members)
    {
        server.Wipe();
        using var backup = Backup.Open(new MemoryStream(file));
        var now = Now + Site.Ms(site.Random.Next(500));
        Restore(server, backup, members(backup.Configuration), now, Numbering);
    }

    /// <summary>Restores a backup into the empty folder of a node.</summary>
    public void Restore(
        Server server, Backup backup, NewMembers members, DateTimeOffset now, Numbering numbering = default)
    {
        var plan = RestorePlan.Of("shop", backup.Snapshot, NewDisk(server), members, now, _ => { }, numbering);
        new SimulatedFolder((plan.Group, server)).Restore(plan, backup);
    }

    /// <summary>The disk that a restore gives a node.</summary>
    public NodeBootstrapped NewDisk(Server server)
    {
        site.Cluster.Say($"raft restore on {server.Id}");
        return new("simulated", server.Id, site.Random.NextInt64(1, long.MaxValue), ClusterConfiguration.Empty);
    }

    /// <summary>The members that the settings of a node expect, if its file lists these.</summary>
    public NewMembers Expected(Server server, IEnumerable<Server> file, ClusterConfiguration before) => NewMembers.Of(
        new NodeSettings { Node = server.Id, ClusterId = "simulated", InitialConfiguration = Site.FileOf(file) },
        site.Has(Subject.Autopilot) ? SiteAutopilot.Expected : null, before, alone: false);

    /// <summary>Stops all nodes, and begins a new history with the data of one. All others are stray then.</summary>
    public void Recover(Server survivor)
    {
        site.Cluster.Say($"raft recover on {survivor.Id}");
        Abandon();
        var members = Members.Members.Keys.Union([survivor.Id]).Select(node => site[node].Member);
        var disk = survivor.Node.Disk;
        // Autopilot may remove the members that a recovery names, so there the operator names them for serving at once.
        var next =
            site.Has(Subject.Autopilot) || site.Coin() ? new([.. members]) : new NewMembers([.. members]).AsLearners();
        var random = site.Random.NextInt64();
        disk.Write(RecoveryEvents.Of(disk.ReadLedger(), survivor.Id, next, "", Now, random, Numbering));
        (survivor.IsStray, site.Promised) = (false, survivor.Reached);
        survivor.Start();
    }

    /// <summary>Stops all nodes, and gives up their history.</summary>
    public void Abandon()
    {
        foreach (var server in site.Servers)
        {
            server.Stop();
            server.IsStray = !server.Node.Disk.IsEmpty;
        }
    }

    private void RecoverBest() => Recover(site.Servers
        .Where(server => server is { IsStray: false, IsWrong: false, IsRunning: true })
        .MaxBy(server => server.Ledger.Log.End)!);

    private bool IsMemberAgain(Server stray) => site.Has(Subject.Autopilot)
        && stray.Node.Disk.ReadLedger() is { Epoch: { } epoch } ledger && site.Servers.Any(
            kept => kept is { IsStray: false, IsRunning: true } && kept.Ledger.Epoch == epoch
                && kept.Ledger.History?.Id == ledger.History?.Id
                && kept.Ledger.Configuration.Members.TryGetValue(stray.Id, out var member)
                && (member.Incarnation == 0 || member.Incarnation == ledger.Bootstrap!.Incarnation));

    /// <summary>Repeats a change of members until a committed configuration needs none.</summary>
    private void Change(string what, Func<ClusterConfiguration, ChangeMembership?> next) => site.Await(what, () =>
    {
        if (site.Leader is not { } leader)
            return false;
        if (next(leader.Ledger.Configuration) is not { } change)
            return leader.Ledger.ConfigurationIndex <= leader.Node.Replica.CommitIndex;
        leader.Node.Ask(new ClientCall(1, change, 0), _ => { });
        return false;
    });

    /// <summary>Until its last write is durable, raft recover would refuse the data of a node in repair.</summary>
    private static bool IsRepaired(SimulatedNode node) => !node.Replica.LacksEntries
        && (node.Replica.Lost.State is null || EntryLog.Covers(node.Disk.ReadLedger().Log.End, node.Replica.LostEnd));

    private bool IsInOrder()
    {
        if (site.Leader is not { Ledger.Configuration: { IsJoint: false, Target: null } members } leader)
            return false;
        if (site.Has(Subject.Autopilot) && site.Servers.Any(server => server.IsInUse && !members.IsMember(server.Id)))
            return false;
        var needsIdentity = members.Members.Keys.All(node => !site[node].Node.IsOld);
        return members.Members.Values.All(member => site[member.Node] is { IsRunning: true } server
            && member.Incarnation == server.Ledger.Bootstrap!.Incarnation
            && server.Ledger.Term == leader.Ledger.Term && IsRepaired(server.Node)
            && server.Ledger.Committed >= leader.Ledger.ConfigurationIndex
            && server.Node.AppliedIndex >= leader.Ledger.ConfigurationIndex
            && (!needsIdentity || server.Ledger.History is not null));
    }
}
