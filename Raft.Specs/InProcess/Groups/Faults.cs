using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Specs.InProcess.Typed.Immutable;
using Raft.Specs.Pure.Typed;
using Raft.Testing;

namespace Raft.Specs.InProcess.Groups;

/// <summary>A problem that has been caused.</summary>
/// <param name="Witness">A node that will know of it.</param>
/// <param name="Member">The node that has it, or null for the whole group.</param>
/// <param name="Cure">Does what its remedy says.</param>
internal sealed record Fault(TestNode Witness, TestNode? Member, Action<GroupProblem> Cure);

/// <summary>Causes each kind of problem.</summary>
internal static class Faults
{
    /// <summary>Text from the state, which an effect's error quotes.</summary>
    public const string Secret = "card 4111";

    private const string SlowLink = "raft { batch.max-size = 1B, window.max-messages = 1 }";

    public static Fault Cause(ProblemCode code, Ward ward) => code switch
    {
        ProblemCode.NodeStopped => Stop(ward),
        ProblemCode.Outvoted => Diverge(ward, stops: true),
        ProblemCode.Diverged => Diverge(ward, stops: false),
        ProblemCode.ReplayDiffers => ReleaseFaults.EditHandler(ward),
        ProblemCode.ReleaseDiffers => ReleaseFaults.EditBesideAddition(ward),
        ProblemCode.TablesIncompatible => TableFaults.Rename(ward),
        ProblemCode.IndexFailed => TableFaults.Duplicate(ward),
        ProblemCode.TimersBlocked => TableFaults.BlockTimer(ward),
        ProblemCode.MigrationFailing => TableFaults.BreakMigration(ward),
        ProblemCode.TablesPaused => TableFaults.Pause(ward),
        ProblemCode.JobFailing => TableFaults.FailJob(ward),
        ProblemCode.FillFailing => TableFaults.LeaveFill(ward),
        ProblemCode.ConversionFails => ReleaseFaults.BreakConversion(ward),
        ProblemCode.Repairing => Damage(ward),
        ProblemCode.MemberRemoved => Remove(ward),
        ProblemCode.DiskLost => LoseDisk(ward),
        ProblemCode.NotFounded => MissFounder(ward),
        ProblemCode.MemberNotAdded => ForgetToAdd(ward),
        ProblemCode.NoLeader => LoseMajority(ward),
        ProblemCode.EntriesLost => LoseLastEntryEverywhere(ward),
        ProblemCode.VoteWithheld => LoseLastEntry(ward),
        ProblemCode.Outnumbered => Outnumber(ward),
        ProblemCode.AwaitsVoters => Recover(ward, ward.Start()),
        ProblemCode.CutOff => CutOneWay(ward),
        ProblemCode.OtherHistory => Secede(ward),
        ProblemCode.MemberTooOld => AddOldVersion(ward),
        ProblemCode.MemberSilent => Crash(ward, isGone: true),
        ProblemCode.NoSpareVoter => Crash(ward, isGone: false),
        ProblemCode.Starting => FallBehind(ward, isNew: true),
        ProblemCode.DiskSlow => SlowDown(ward),
        ProblemCode.MemberLagging => FallBehind(ward, isNew: false),
        ProblemCode.FailedOver => FailOver(ward),
        ProblemCode.StateFull => FillState(ward),
        ProblemCode.LeasesFull => FillLeases(ward),
        ProblemCode.CertificateRefused => Certify(ward, days: -1),
        ProblemCode.CertificateExpires => Certify(ward, days: 10),
        ProblemCode.WrongSecret => SettingFaults.WrongSecret(ward),
        ProblemCode.WrongCluster => SettingFaults.WrongCluster(ward),
        ProblemCode.DiskLow => SettingFaults.SmallDisk(ward),
        ProblemCode.SnapshotsFailing => BreakSnapshots(ward),
        ProblemCode.EffectsFailing => BreakEffects(ward),
        ProblemCode.OnHold => Hold(ward),
        ProblemCode.EffectsUnrecorded => DelaySnapshotOfOldCommands(ward),
        ProblemCode.FailuresUnhandled => DropTimer(ward),
        ProblemCode.ServiceFailing => WorkFaults.BreakService(ward),
        ProblemCode.BackupFailing => WorkFaults.BreakBackups(ward, isOverdue: false),
        ProblemCode.BackupOverdue => WorkFaults.BreakBackups(ward, isOverdue: true),
        ProblemCode.BackupGap => WorkFaults.OutrunLogBackup(ward),
        ProblemCode.ClockDiffers => SetOneClock(ward),
        ProblemCode.TimeAhead => SetAllClocks(ward),
        _ => throw new NotSupportedException($"Add a fault here that causes {code}, and its cure"),
    };

    private static Fault Stop(Ward ward)
    {
        ward.Start();
        ward.Cluster.Wait(ward.Cluster.Start(() => ward.Follower.Group().Stop()));
        return new(ward.Follower, ward.Follower, _ => ward.Restart(ward.Follower));
    }

    private static Fault Diverge(Ward ward, bool stops)
    {
        Dictionary<TestNode, Ward.Counter> machines = [];
        ward.Start(hocon: stops ? "" : "raft.on-divergence = report", machine: node => machines[node] = new());
        machines[ward.Follower].Total = 100;
        ward.Count();
        return new(stops ? ward.Follower : ward.Leader, ward.Follower, problem => ward.Type(problem.Command!));
    }

    private static Fault Damage(Ward ward)
    {
        ward.Start();
        ward.Count();
        ward.Cluster.Isolate(ward.Follower);
        ward.Follower.Group().DiscardState("a page is damaged");
        return new(ward.Follower, ward.Follower, _ => ward.Cluster.Heal());
    }

    private static Fault Remove(Ward ward)
    {
        ward.Start();
        ward.Type($"raft remove {ward.Follower} --group {ward.Group}");
        return new(ward.Follower, ward.Follower, problem => ward.Type(problem.Command!));
    }

    private static Fault LoseDisk(Ward ward)
    {
        ward.Start();
        ward.Erase(ward.Follower);
        ward.Restart(ward.Follower);
        return new(ward.Leader, ward.Follower, problem => ward.Type(problem.Command!));
    }

    private static Fault MissFounder(Ward ward)
    {
        ward.Boot(hocon: "raft.founders = all");
        var (first, missing) = (ward.Cluster.Nodes[0], ward.Cluster.Nodes[2]);
        ward.Cluster.Crash(missing);
        return new(first, first, _ => ward.Restart(missing));
    }

    private static Fault ForgetToAdd(Ward ward)
    {
        ward.Start();
        var spare = ward.Join();
        return new(spare, spare, problem => ward.Type(problem.Command!));
    }

    private static Fault LoseMajority(Ward ward)
    {
        ward.Start();
        var down = ward.Cluster.Nodes.Except([ward.Follower]).ToList();
        down.ForEach(ward.Cluster.Crash);
        return new(ward.Follower, ward.Follower, _ => down.ForEach(node => ward.Restart(node)));
    }

    private static Fault LoseLastEntry(Ward ward)
    {
        var dead = ward.Start();
        ward.Count();
        ward.Pass(1);
        ward.Cluster.Crash(dead);
        ward.Cluster.Crash(ward.Follower);
        ward.Cluster.World.Disk.LoseLast(StoredNode.IdOf(ward.Group, new NodeId(ward.Follower.Name)), events: 1);
        ward.Restart(ward.Follower);
        return new(ward.Follower, ward.Follower, _ => ward.Restart(dead));
    }

    private static Fault LoseLastEntryEverywhere(Ward ward)
    {
        var survivor = ward.Start();
        ward.Count();
        ward.Pass(1);
        var nodes = ward.Cluster.Nodes.ToList();
        nodes.ForEach(ward.Cluster.Crash);
        foreach (var node in nodes)
            ward.Cluster.World.Disk.LoseLast(StoredNode.IdOf(ward.Group, new NodeId(node.Name)), events: 1);
        nodes.ForEach(node => ward.Restart(node));
        return new(survivor, survivor, problem => Recover(ward, survivor).Cure(problem));
    }

    private static Fault Outnumber(Ward ward)
    {
        var (alone, other) = (ward.Start(nodes: 1), ward.Join());
        ward.Secede(other, calls: alone);
        return new(alone, alone, _ => ward.Cluster.Crash(other));
    }

    private static Fault Recover(Ward ward, TestNode survivor)
    {
        var (settings, lost) = (survivor.Group().Settings, ward.Cluster.Nodes.Except([survivor]).ToList());
        lost.ForEach(ward.Erase);
        ward.Cluster.Restart(survivor, _ => { });
        var members = new NewMembers([.. ward.Cluster.Nodes.Select(Ward.MemberOf)]).AsLearners();
        var job = new JournalJob(
            ward.Group, settings, _ => { },
            ledger => RecoveryEvents.Of(ledger, settings.Node, members, "", PositionBase.FirstDay), null, new());
        ward.Cluster.World.Spawn(survivor.System, JournalEditor.Props(job), "recover");
        ward.Cluster.Wait(job.Done.Task);
        ward.Restart(survivor);
        return new(survivor, survivor, _ => lost.ForEach(node => ward.Restart(node)));
    }

    private static Fault CutOneWay(Ward ward)
    {
        ward.Start();
        ward.Cluster.World.Network.Cut(ward.Follower.Name, ward.Leader.Name, bothWays: false);
        return new(ward.Follower, ward.Follower, _ => ward.Cluster.Heal());
    }

    private static Fault Secede(Ward ward)
    {
        ward.Start();
        ward.Secede(ward.Follower, calls: ward.Leader);
        return new(ward.Leader, ward.Follower, problem =>
        {
            ward.Erase(ward.Follower);
            ward.Restart(ward.Follower);
            ward.Type(problem.Command!);
            ward.Pass(1);
            Assert.Empty(ward.Leader.Group().Problems());
        });
    }

    private static Fault AddOldVersion(Ward ward)
    {
        var isUpgraded = false;
        ward.Start(machine: node => new Ward.Counter { Level = node.Name != "node-4" || isUpgraded ? 3 : 2 });
        ward.Count(level: 3);
        var old = ward.Join();
        ward.Cluster.Wait(
            ward.Cluster.Start(() => ward.Leader.Group().Client.Members.AddLearner(Ward.MemberOf(old), Ward.Limit)));
        return new(ward.Leader, old, _ =>
        {
            isUpgraded = true;
            ward.Restart(old);
        });
    }

    private static Fault Crash(Ward ward, bool isGone)
    {
        ward.Start();
        ward.Cluster.Crash(ward.Follower);
        return isGone
            ? new(ward.Leader, ward.Follower, problem => ward.Type(problem.Command!))
            : new(ward.Leader, null, _ => ward.Restart(ward.Follower));
    }

    private static Fault FallBehind(Ward ward, bool isNew)
    {
        ward.Start(hocon: SlowLink);
        ward.Cluster.Isolate(ward.Follower);
        ward.Count(800);
        if (isNew)
        {
            ward.Cluster.Crash(ward.Follower);
            ward.Restart(ward.Follower, settings => settings with { OnReplayChange = ReplayChangeAction.Report });
        }

        ward.Cluster.Heal();
        return new(ward.Follower, ward.Follower, _ => ward.Pass(10));
    }

    private static Fault SlowDown(Ward ward)
    {
        ward.Start();
        var delay = TimeSpan.FromSeconds(0.6);
        ward.Cluster.World.Disk.Faults.Rule = (id, _) =>
            Testing.VirtualTime.Fault.Slow(id == $"raft-{ward.Group}-{ward.Follower}" ? delay : TimeSpan.Zero);
        for (var writes = 0; writes < 3; writes++)
        {
            ward.Count();
            ward.Pass(1);
        }

        return new(ward.Follower, ward.Follower, _ => delay = TimeSpan.Zero);
    }

    private static Fault FailOver(Ward ward)
    {
        ward.Start();
        ward.Cluster.World.Network.Cut(ward.Follower.Name, ward.Leader.Name);
        ward.Pass(5);
        Assert.IsType<CommandAnswer.Committed>(
            ward.Cluster.Wait(ward.Follower.Group().Client.Execute(new byte[1], Ward.Limit)));
        return new(ward.Follower, ward.Follower, _ => ward.Cluster.Heal());
    }

    private static Fault FillState(Ward ward)
    {
        var node = ward.Start(nodes: 1, machine: _ => new Diary());
        ward.Cluster.Send(new Diary.Write("a"));
        ward.Restart(node, settings => settings with { MaxStateBytes = 100 });
        ward.Pass(5);
        return new(node, null, _ => ward.Restart(node));
    }

    private static Fault FillLeases(Ward ward)
    {
        var node = ward.Start(nodes: 1, hocon: "raft.memory = 1MiB", machine: _ => new KeyValueMachine());
        for (var key = 0; key < 800; key++)
            Execute(new Operation.Put(BitConverter.GetBytes(key), new byte[1]) { TimeToLiveMs = 1_000_000 });
        return new(node, node, _ => Execute(new Operation.Delete(KeyRange.All)));

        void Execute(Operation operation) => ward.Cluster.Wait(
            new KeyValueStore(node.Group().Client).Execute(Transaction.Of(operation), null, Ward.Limit));
    }

    private static Fault Certify(Ward ward, int days)
    {
        var file = Path.GetTempFileName();
        Issue(days);
        var node = ward.Start(
            nodes: 1,
            hocon: "akka.remote.dot-netty.tcp { enable-ssl = on, ssl.certificate { password = \"\", path = "
                + $"\"{file.Replace('\\', '/')}\" }} }}");
        return new(node, node, _ =>
        {
            Issue(365);
            ward.Restart(node);
            File.Delete(file);
        });

        void Issue(int left)
        {
            var today = new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var issued = new CertificateRequest("CN=node-1", key, HashAlgorithmName.SHA256)
                .CreateSelfSigned(today.AddYears(-1), today.AddDays(left));
            File.WriteAllBytes(file, issued.Export(X509ContentType.Pkcs12, ""));
        }
    }

    private static Fault BreakSnapshots(Ward ward)
    {
        var isBroken = true;
        var node = ward.Start(nodes: 1, machine: _ => new Ward.Counter { LosesState = () => isBroken });
        ward.Count();
        ward.Cluster.Wait(node.Group().Client.TakeSnapshot(Ward.Limit));
        return new(node, node, problem =>
        {
            isBroken = false;
            ward.Type(problem.Command!);
        });
    }

    private static Fault BreakEffects(Ward ward)
    {
        var isBroken = true;
        ward.Start(machine: _ => new Diary(
            send: (text, _) => isBroken ? throw new IOException($"{text} is declined") : Task.CompletedTask));
        ward.Cluster.Send(new Diary.Post(Secret));
        return new(ward.Leader, null, _ => isBroken = false);
    }

    private static Fault Hold(Ward ward)
    {
        var leader = ward.Start();
        ward.Cluster.Wait(leader.Group().Client.Hold(Ward.Limit));
        return new(leader, null, problem => ward.Type(problem.Command!));
    }

    private static Fault DelaySnapshotOfOldCommands(Ward ward)
    {
        ward.Boot(nodes: 1, "raft.replay.on-change = report", _ => new Diary());
        var node = ward.Cluster.Nodes[0];
        ward.Erase(node);
        ward.Restart(node, settings => settings with { LibraryLevel = FeatureLevel.Records - 1 });
        ward.Cluster.Send(new Diary.Write("a"));
        node.BackgroundDelay = TimeSpan.FromMinutes(1);
        ward.Restart(node);
        return new(node, node, _ =>
        {
            node.BackgroundDelay = TimeSpan.Zero;
            ward.Pass(120);
        });
    }

    private static Fault DropTimer(Ward ward)
    {
        ward.Start(machine: node => new Diary(text => _ = text == "ring" ? throw new CommandFailedException("no") : 0));
        ward.Cluster.Send(new Diary.Later("ring", 1));
        return new(ward.Follower, null, problem => ward.Type(problem.Command!));
    }

    private static Fault SetOneClock(Ward ward)
    {
        ward.Start(machine: _ => new Diary());
        ward.Follower.ClockOffset = TimeSpan.FromHours(8);
        return new(ward.Leader, ward.Follower, _ => ward.Follower.ClockOffset = TimeSpan.Zero);
    }

    private static Fault SetAllClocks(Ward ward)
    {
        var node = ward.Start(nodes: 1, machine: _ => new Calendar());
        node.ClockOffset = TimeSpan.FromDays(400);
        ward.Cluster.Wait(node.Group().Client.For<Calendar>().Send(new Calendar.Stamp()));
        node.ClockOffset = TimeSpan.Zero;
        return new(node, null, problem => ward.Type(problem.Command!));
    }

    private sealed class Calendar : RaftMachine<DateTimeOffset>
    {
        public Calendar() : base(default) => Command((Stamp _) => { State = Context.UtcNow; });

        [RaftType("stamp")] public sealed record Stamp : IRaftCommand;
    }
}
