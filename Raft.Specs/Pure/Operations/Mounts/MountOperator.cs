using Raft.Actors.Driver;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations.Mounts;

/// <summary>
/// Unmounts, copies, empties and recovers journals, on any number of servers at once. It never starts a member from an
/// older whole folder, and no disk loses a write newer than the mark, because nothing can detect either.
/// </summary>
internal sealed class MountOperator
{
    private readonly Site _site;
    private readonly Runbook _runbook;
    private bool _consents;

    public MountOperator(Site site)
    {
        (_site, _runbook) = (site, new Runbook(site));
        Mounts = [.. site.Servers.Select((server, at) => new JournalMount(site, server, at == 0 && site.Coin()))];
        var usual = site.Cluster.Adjusts!;
        site.Cluster.Adjusts = settings => usual(settings) with { AcceptsLostEntries = _consents };
        site.Cluster.OnStop = reason => reason.Contains("no voter has the entries", StringComparison.Ordinal);
    }

    public List<JournalMount> Mounts { get; }

    public void Work()
    {
        new SiteClients(_site).Start();
        foreach (var server in _site.Servers)
        {
            server.File = Site.FileOf(_site.Servers);
            server.Start();
        }

        _runbook.Mend();
        for (var left = _site.Random.Next(3, 7); left > 0; left--)
        {
            _site.Pick<Action>([Confuse, Confuse, Confuse, Tear, ReplaceDisk, Recover])();
            PutRight();
        }
    }

    /// <summary>Servers restart with whatever is at the path of their journal.</summary>
    private void Confuse()
    {
        for (var rounds = _site.Random.Next(1, 6); rounds > 0; rounds--)
        {
            Mounts.FindAll(_ => _site.Coin()).ForEach(mount => mount.Copy(isClone: _site.Coin()));
            _site.Run(300);
            var stopped = Mounts.FindAll(_ => _site.Random.Next(3) > 0);
            stopped.ForEach(Stop);
            foreach (var mount in stopped)
            {
                MountAny(mount);
                // A recovery on the wrong file can cost a server its entries, so only one server risks that.
                if (_site.Coin())
                    mount.RunOtherGroup(
                        isRecovered: (mount == Mounts[1] || mount.Mounted == mount.Right) && _site.Coin());
                if (_site.Random.Next(6) > 0)
                    mount.Server.Start();
            }

            _site.Run(_site.Pick([30, 600, 2500]));
        }
    }

    /// <summary>A disk loses its last writes. A journal inside needs no consent, so this hits one node.</summary>
    private void Tear()
    {
        var mount = Mounts[0];
        var clone = mount.Copy(isClone: true);
        _site.Run(100);
        Stop(mount);
        if (mount.CanNotice(clone) && clone.Highest > 0)
            mount.Mount(clone);
        mount.Server.Start();
        _runbook.Mend();
    }

    /// <summary>The operator gives a node an empty folder, and at first forgets the journal that it refuses.</summary>
    private void ReplaceDisk()
    {
        var mount = _site.Pick(Mounts);
        Stop(mount);
        MountAny(mount);
        mount.Server.Start();
        if (mount is { Server.IsRunning: false, Mounted.WasRefused: true })
        {
            mount.EmptyFolder();
            mount.Server.Start();
        }

        mount.Server.Wipe();
        mount.Server.IsStray = true;
    }

    /// <summary>All journals are given up for lost, and the group continues with any that one server finds.</summary>
    private void Recover()
    {
        var mount = _site.Pick(Mounts);
        Mounts.ForEach(one => one.Stop());
        MountAny(mount);
        if (!mount.BeginRecovery())
            return;
        _runbook.Recover(mount.Server);
        _site.Run(300);
        Stop(mount);
        MountAny(mount);
        mount.Server.Start();
    }

    /// <summary>With the right disks, the group must have every acknowledged write, even if it needs consent.</summary>
    private void PutRight()
    {
        var kept = Mounts.FindAll(mount => !mount.Server.IsStray);
        Restart(kept.FindAll(mount => mount.Mounted != mount.Right || !mount.Server.IsRunning));
        if (!_site.Reaches(() => kept.All(IsWhole), Site.Ms(3000)))
        {
            _site.Cluster.Say("the operator sets raft.accept-lost-entries for one start");
            _consents = true;
            Restart(kept);
            _runbook.Mend();
            _consents = false;
            Restart(Mounts);
        }

        _runbook.Mend();

        static bool IsWhole(JournalMount one) => one.Server is { IsRunning: true, Node.Replica.LacksEntries: false };
    }

    private static void Restart(List<JournalMount> mounts)
    {
        mounts.ForEach(mount => mount.Stop());
        mounts.ForEach(mount => mount.Mount(mount.Right));
        mounts.ForEach(mount => mount.Server.Start());
    }

    /// <summary>Usually stops when the mark has all events, because then any journal may go back.</summary>
    private void Stop(JournalMount mount)
    {
        if (_site.Random.Next(4) > 0)
            _site.Cluster.RunUntil(() => !mount.Server.IsRunning || mount.Server.Node.Disk.IsMarked, Site.Ms(200));
        mount.Stop();
    }

    private void MountAny(JournalMount mount)
    {
        var choice = _site.Random.Next(8);
        if (choice == 0)
            MoveToCopy(mount);
        else if (choice == 1 && (!mount.IsInside || mount.Server.Node.Disk.Mark is { LastLogIndex: > 0 }))
        {
            mount.Mount(mount.Add("mount point", null));
            if (_site.Coin())
                mount.Open();                   // for a persistent actor, or because the file was emptied
        }
        else if (!mount.IsInside && mount.Volumes.FindAll(mount.CanNotice) is [_, ..] volumes)
            mount.Mount(_site.Pick(volumes));
    }

    /// <summary>The manual's way to move a journal.</summary>
    private static void MoveToCopy(JournalMount mount)
    {
        var isWhole = mount.Mounted == mount.Right && mount.FactsOf() is var own && !(own.LastEvent > own.Highest);
        mount.Mount(mount.Copy(isClone: false));
        if (isWhole && mount.FactsOf() is { Verdict: not JournalVerdict.Own } facts)
            throw new CheckFailed($"{mount.Server.Id} refuses a whole copy of its journal: {facts}");
    }
}
