using System.Globalization;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations.Slips;

/// <summary>Faults of a node's data, and the commands with which an operator repairs them.</summary>
internal sealed class DataRepairs(Site site, Shell shell)
{
    private const string SkipAdvice = "raft recover --skip ";

    private List<RaftEvent> _journalEnd = [];
    private Machine? _wrong;
    private long _deadly;

    /// <summary>The last disk has a damaged journal. Of its two copies, one lacks the last events.</summary>
    public void DamageLastJournal()
    {
        site.Cluster.Run(Site.Ms(500));         // the node saves its high-water mark
        shell.Three[0].Stop();
        Array.ForEach(shell.Three[1..], machine => machine.MoveFolderAside());
        var disk = shell.Three[0].Own.Node.Disk;
        var records = disk.Records.ToList();
        disk.LoseLast(site.Random.Next(1, 4));
        _journalEnd = records[disk.Records.Count()..];
    }

    /// <summary>Continues with the copy that has the longer log, or by a slip with the other one.</summary>
    public void ChooseCopy(Slip slip)
    {
        if (slip == Slip.OtherFolder)
            return;
        shell.Three[0].Own.Node.Disk.Write(_journalEnd);
        _journalEnd = [];
    }

    /// <summary>The state of a follower becomes wrong, and the others outvote it.</summary>
    public void Diverge()
    {
        site.Cluster.Run(Site.Ms(1500));        // a comparison confirms the states that are copies
        _wrong = shell.Three.First(machine => machine.Own != site.Leader);
        _wrong.Own.Corrupt();
        site.Await("the verdict", () => _wrong.Own.IsOutvoted);
    }

    /// <summary><c>raft reset</c>. It is interrupted by a crash of the node.</summary>
    public void Reset(Slip slip)
    {
        var server = (slip == Slip.OtherNode ? site.Pick([.. shell.Three.Except([_wrong!])]) : _wrong!).Own;
        site.Await("a leader", () => server.Node.Role?.Replica.Leader is not null);
        if (site.Ask(server, new ResetState(server.Id)) is not CommandAnswer.Committed and var answer)
            throw new CommandRefused($"{answer}");
        if (slip != Slip.Interrupt)
            return;
        site.Run(30);
        server.Node.Crash(stores: site.Coin());
        server.Start();
    }

    /// <summary>A command stops each node that applies it, and their last words name its index.</summary>
    public void SendDeadlyCommand()
    {
        site.Cluster.OnStop = reason => reason.Split(SkipAdvice) is [_, var index]
            && long.TryParse(index, CultureInfo.InvariantCulture, out _deadly);
        site.Await("a leader", () => site.Leader is not null);
        site.Ask(site.Leader!, new ClientCommand(new RegisterCommand(1, 1, RegisterMachine.ThrowingKey, 1).ToBytes()));
        site.Await("the end of the majority", () => shell.Three.Count(one => one.Running is not null) < 2);
    }

    /// <summary><c>raft recover --skip</c>. Another name is a mistyped index.</summary>
    public void Skip(Machine machine, Slip slip)
    {
        Shell.RefuseIfRunning(machine);
        var disk = machine.Own.Node.Disk;
        var (log, index) = (disk.ReadLedger().Log, slip == Slip.OtherName ? _deadly - 1 : _deadly);
        // The command tells the operator to leave out a node that lacks the entry.
        if (slip != Slip.OtherFolder && index <= log.LastIndex)
            disk.Write([RecoveryEvents.Skip(log, index, "")]);
    }
}
