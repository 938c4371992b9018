using System.Text;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Tables.Rows;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Node;

/// <summary>
/// Tables behind the registers of a simulated node, whose driver also runs their <see cref="TableWatch"/>: it declares
/// the release, proposes chores and hands the lead over, as in a process.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="registers">Its registers.</param>
/// <param name="machine">Its release.</param>
/// <param name="files">Its files.</param>
/// <param name="frame">Puts a command for the tables behind one for the registers.</param>
internal abstract class WatchedTables(
    SimulatedNode node, RegisterMachine registers, RaftTableMachine machine, NodeFiles files,
    Func<ReadOnlyMemory<byte>, ClientCommand> frame) : ReplicaOnFiles(node, registers, machine, files)
{
    public TableEngine Engine { get; } = machine.Engine;

    /// <summary>The position of the last result that the tables have.</summary>
    protected long Position { get; private set; }

    /// <summary>Whether no node has a wrong row on purpose.</summary>
    protected virtual bool HasSoundRows => true;

    protected override IRehearsal Wrap(IRehearsal own) => new Writer(this, base.Wrap(own));

    protected override ReadOnlyMemory<byte> Run(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (HasSoundRows)
            FormerRowCheck.Before(Engine, command);
        try
        {
            return Machine.Apply(context, command);
        }
        catch (CommandFailedException failed)
        {
            return Encoding.UTF8.GetBytes(failed.Message);
        }
    }

    protected override void Applied(CommandContext context, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
    {
        Applied(context, TableResult.Read(command, Position));
        Position = context.Index;
    }

    /// <summary>Checks a result. <see cref="Position"/> is still that of the one before.</summary>
    protected abstract void Applied(CommandContext context, TableResult result);

    /// <summary>The node drafts a result.</summary>
    protected virtual void Leads(long term)
    {
    }

    /// <summary>The node has decided to transfer its leadership.</summary>
    protected virtual void HandsOver()
    {
    }

    protected override void Restored(long index) => Position = Engine.Disk.Rows.Head.Position;

    // SimulatedTables checks the images.
    protected override Action<string, byte[]> ExpectImage() => (_, _) => { };

    private void Submit(ClientCall call, ICaller caller) => Node.Ask(
        call.Request is ClientCommand own ? call with { Request = frame(own.Command) } : call, caller.Answer);

    private sealed class Writer(WatchedTables owner, IRehearsal inner) : IResultWriter
    {
        public bool WritesResults => true;

        public void Begin() => inner.Begin();

        public Rehearsed Rehearse(
            CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader)
        {
            if (!isInLog)
                owner.Leads(context.Term);
            return inner.Rehearse(context, command, isInLog, leader);
        }

        public IResultDuties DutiesOn(
            INodeState node, INodeThread thread, IImageStore images, TurnObserver observer,
            Action<ClientCall, ICaller> submit) =>
            new Duties(owner, owner.Engine.DutiesOn(node, thread, images, observer, owner.Submit));
    }

    private sealed class Duties(WatchedTables owner, IResultDuties inner) : IResultDuties
    {
        public int Report => inner.Report;

        public ReadOnlyMemory<byte> Knowledge => inner.Knowledge;

        public bool MayWork => inner.MayWork;

        public bool IsInDoubt => inner.IsInDoubt;

        // The registers serve whatever the release of the tables is.
        public Blockers Blockers => Blockers.None;

        public IEnumerable<Symptom> Symptoms => inner.Symptoms;

        public Actors.Memory.Shortage Shortage => inner.Shortage;

        public TimeSpan DueAt => inner.DueAt;

        public void Continue() => inner.Continue();

        public void Heard(Received received) => inner.Heard(received);

        public bool IsCompatible(NodeId member) => inner.IsCompatible(member);

        public bool KnowsAsMuch(NodeId member) => inner.KnowsAsMuch(member);

        public CommandAnswer? Refuse(ReadOnlyMemory<byte> command) =>
            command.Length > RegisterCommand.Length ? inner.Refuse(command[RegisterCommand.Length..]) : null;

        public ReadAnswer.Value Versions() => inner.Versions();

        public StartTransfer? TurnEnded()
        {
            var transfer = inner.TurnEnded();
            if (transfer is not null)
                owner.HandsOver();
            return transfer;
        }
    }
}
