using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// What a node does for its tables besides applying results. It declares its release to the leader, keeps leadership
/// and promotions away from incompatible releases, admits activations, and proposes the background work.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="thread">Reads rows in the background.</param>
/// <param name="tables">Its state machine.</param>
/// <param name="images">Knows its free disk space.</param>
/// <param name="observer">Gets the warnings about the release.</param>
/// <param name="submit">Handles a request like that of a client.</param>
internal sealed class TableWatch(
    INodeState node, INodeThread thread, TableEngine tables, IImageStore images, TurnObserver observer,
    Action<ClientCall, ICaller> submit) : IResultDuties, ICaller
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly MemberReleases _releases = new(node, tables);
    private readonly MigrationRoom _room = new(node, tables, images);
    private readonly RowAudit _audit = new(node, thread, tables, submit);
    private TimeSpan _declareAt = TimeSpan.MinValue;
    private string? _warned;
    private bool _hasWarnedOfFacts;

    /// <summary>
    /// What each message tells the peers: the <see cref="TableEngine.StepsHash"/> once this node has applied the
    /// catalog and found its release compatible, and otherwise 0.
    /// </summary>
    public int Report { get; private set; }

    public ReadOnlyMemory<byte> Knowledge => _releases.OwnReport;

    public ReleaseHandover Handover => field ??= new(node, _releases);

    public bool MayWork => tables.Fit == TableFit.Fits;

    public bool IsInDoubt => !HasCatalog || tables.Conflict is not null;

    public Blockers Blockers => !HasCatalog ? Blockers.None
        : tables.Fit == TableFit.Incompatible ? Blockers.Incompatible
        : tables.Fit == TableFit.Undeclared || Migrations.IsStarting ? Blockers.Undeclared
        : Blockers.None;

    public IEnumerable<Symptom> Symptoms =>
        !HasCatalog ? []
        : tables.Mismatch is { } why
            ? tables.Symptoms.Prepend(new(ProblemCode.TablesIncompatible, node.Settings.Node, Sentence(why)))
        : node.Role is Leader && _room.WhyPaused is { } full ? tables.Symptoms.Concat(tables.Paused(full))
        : tables.Symptoms;

    public Shortage Shortage => _room.Shortage;

    public TimeSpan DueAt { get; private set; } = TimeSpan.MaxValue;

    private MigrationWatch Migrations => field ??= new(node, thread, tables, _room, submit);

    private Func<bool> IsRolledOut => field ??= () => NotUpgraded() is [];

    private IndexRepair Indexes => field ??= new(node, thread, tables, _audit, submit);

    private Replica Replica => node.Role.Replica;

    // An earlier catalog says nothing about a release: it may be from before an activation that the release needs.
    private bool HasCatalog =>
        node.HasState && Replica is { HasReplayed: true, IsJoining: false } && node.Applier.AppliedIndex > 0;

    public void Heard(Received received)
    {
        _releases.Add(received);
        if (received.Message is ReadIndexRequest)
            tables.Pace.Yield();
    }

    public bool IsCompatible(NodeId member) => ReportOf(member) != 0;

    public bool KnowsAsMuch(NodeId member) => tables.Mismatch is not null || Handover.KnowsAsMuch(member);

    public CommandAnswer? Refuse(ReadOnlyMemory<byte> command)
    {
        // The first command marks the log as one of tables, which must not happen to that of another state machine.
        if (node.Ledger.Configuration.Level < FeatureLevel.Tables && node.ActingLeader is null)
            return new CommandAnswer.NotCommitted("the leader has not applied its log yet");
        if (tables.Mismatch is { } why && TableMessages.ReadRequest(command) is not (TableRequestKind.Declare, _))
            return new CommandAnswer.NotCommitted($"the release of the leader would misread the tables: {why}");
        var order = ActivationRequest.Read(command) is { } read && read.Version > tables.Versions.Active
            ? read
            : default;
        if ((order is { Version: > 0, IsRehearsal: false }
                || TableMessages.ReadRequest(command) is (TableRequestKind.DropIndex, _))
            && NotUpgraded() is [_, ..] others)
            return RefuseDuringRollout(others, order.Version);
        // A paused build would leave the tables without that index, and so perhaps without a way to make room.
        if (TableMessages.ReadRequest(command) is (TableRequestKind.RebuildIndex, _) && tables.WrongEntry is null
            && _room.WhyPaused is { } full)
            return new CommandAnswer.StateFull($"the index could not be built again, because {full}. Make room first");
        return order.Version > 0 ? Migrations.Refuse(order) : Migrations.RefusePaused(command);
    }

    public ReadAnswer.Value Versions() => new(
        (tables.Versions with { NotUpgraded = NotUpgraded(), StepsHash = tables.StepsHash }).Write(),
        node.Applier.Position);

    public StartTransfer? TurnEnded()
    {
        Report = HasCatalog && tables.Fit != TableFit.Incompatible ? tables.StepsHash : 0;
        _audit.TurnEnded();
        Indexes.TurnEnded();
        _room.Measure();
        if (Handover.TurnEnded() is { } transfer)
            return transfer;
        if (!HasCatalog)
            return null;
        if (tables.Mismatch is { } why)
            return HandOver(why);
        if (!_hasWarnedOfFacts && (_hasWarnedOfFacts = tables.Binding.HasTooManyFacts))
            observer.Warns(CatalogFacts.TooMany, null);
        if (tables.Fit == TableFit.Undeclared)
        {
            Declare();
            return null;
        }

        Migrations.TurnEnded(IsRolledOut);
        ProposeChore();
        return null;
    }

    public void Continue()
    {
        if (node.Now < DueAt)
            return;
        DueAt = TimeSpan.MaxValue;
        if (HasCatalog && MayWork)
            ProposeChore();
    }

    void ICaller.Answer(ClientAnswer answer) => tables.Pace.Answered(node.Now, answer is CommandAnswer.Committed);

    private static string Sentence(string why) => $"The node's release would misread the tables. {why}";

    private int ReportOf(NodeId member) => member == node.Settings.Node ? Report : _releases.StepsHashOf(member);

    private List<NodeId> NotUpgraded() =>
    [
        .. node.Ledger.Configuration.Members.Keys.Where(member => ReportOf(member) != tables.StepsHash),
        .. Replica.Levels.HostsBehind(new(node.Applier.MachineLevel, 0)),
    ];

    /// <summary>The members that differ from the leader are not behind if it lacks the version itself.</summary>
    private CommandAnswer.NeedsUpgrade RefuseDuringRollout(List<NodeId> others, int version) =>
        version > tables.Versions.Newest
            ? new(
                $"the release of the leader, {node.Settings.Node}, lacks version {version}: finish the rollout first",
                [node.Settings.Node])
            : new(
                $"{string.Join(", ", others)} has not shown that it runs a release with the leader's steps and "
                + "indexes: finish the rollout first, and let new or restarted members catch up", others);

    private void ProposeChore()
    {
        DueAt = TimeSpan.MaxValue;
        if (node.ActingLeader is not { } leader)
            return;
        var (pace, clockMs, mayGrow) = (tables.Pace, leader.ClockMs(node.Now), _room.WhyPaused is null);
        tables.IsOnHold = node.Ledger.Configuration.IsOnHold;
        var hasJob = tables.HasJob(clockMs, mayGrow);
        if (pace.NextAt(hasJob) is var at && node.Now < at)
        {
            DueAt = at;
            return;
        }

        if (!hasJob && !tables.HasChore(clockMs, mayGrow))
            return;
        pace.Proposed(awaitsDisk: node.Applier.UncommittedBytes / 3
            > Math.Max(node.Settings.SnapshotEveryBytes, node.Settings.LeastWaitingBytes / 4));

        // Marked as forwarded, so that a node that has stepped down meanwhile refuses it.
        var chore = TableMessages.Request(mayGrow ? TableRequestKind.Chore : TableRequestKind.CleanUp);
        submit(new ClientCall(0, new ClientCommand(chore), 0) { IsForwarded = true }, this);
    }

    private void Declare()
    {
        if (node.Now < _declareAt || Replica.Leader is null || node.Serving.IsLagging)
            return;
        _declareAt = node.Now + RetryPause;
        submit(new ClientCall(0, new ClientCommand(tables.Declaration), 0), new Unanswered());
    }

    private StartTransfer? HandOver(string why)
    {
        if (_warned != why)
            observer.Warns($"{Sentence(_warned = why)} The node replicates and votes, but runs no handler", null);
        return Handover.FromIncompatible();
    }

    /// <summary>The applied catalog shows whether a declaration has arrived.</summary>
    private sealed class Unanswered : ICaller
    {
        public void Answer(ClientAnswer answer)
        {
        }
    }
}
