using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds out who is wrong when a result has replaced another row than this node had. A node with a wrong row cannot
/// add up its rows to the sum in its file, so it repairs itself. If the sum is right, the wrong row was that of a
/// leader, who cannot notice it. So the node then asks all members to add up theirs.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="thread">Reads the rows in the background.</param>
/// <param name="tables">Its state machine.</param>
/// <param name="submit">Handles a request like that of a client.</param>
internal sealed class RowAudit(
    INodeState node, INodeThread thread, TableEngine tables, Action<ClientCall, ICaller> submit) : ICaller
{
    /// <summary>What the log calls <see cref="TableRequestKind.Audit"/>.</summary>
    public const string Name = "the members check their rows";

    private static readonly ReadOnlyMemory<byte> Order = new StoredMessage(Name).Write();

    /// <summary>The time between two audits, which read all rows, and between two requests.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private RowStore<TableHead>? _store;
    private ulong _drift;
    private bool _isDue, _suspectsLeader;
    private long _orderedAt;
    private TimeSpan _beginAt = TimeSpan.MinValue, _askAt = TimeSpan.MinValue;

    /// <summary>The position of the last order after which this node has found its rows sound.</summary>
    public long PassedAt { get; private set; }

    public static bool IsOrderedBy(TableResult result) => result.Cause.Command.Span.SequenceEqual(Order.Span);

    public void TurnEnded()
    {
        if (!node.HasState || tables.Disk.Rows is not { File: { } file } store)
            return;
        // Nothing records that an audit has ended, so a node that starts with a drift repeats it, without the warning.
        if (store.HeadOnDisk.Drift is var drift && drift != _drift)
        {
            if (store == _store || file.HasCorrected)
                thread.WarnOfRepair(Warning(store.HeadOnDisk.Position), null);
            (_drift, _isDue, _suspectsLeader) = (drift, true, true);
        }

        _store = store;
        if (tables.AuditOrderedAt != _orderedAt)
            (_orderedAt, _isDue) = (tables.AuditOrderedAt, true);
        if (_isDue && store.HeadOnDisk.Position < _orderedAt)
            Ask(TakeSnapshot.Instance);         // the wrong row may be in memory
        else if (_isDue && node.Now >= _beginAt)
            Begin(store);
        else if (_suspectsLeader && !_isDue && _beginAt != TimeSpan.MaxValue)
            Ask(new ClientCommand(TableMessages.Request(TableRequestKind.Audit)));
    }

    void ICaller.Answer(ClientAnswer answer)
    {
        if (answer is CommandAnswer.Committed)
            (_suspectsLeader, _askAt) = (false, node.Now);
    }

    private static string Warning(long position) =>
        $"A command up to position {position} has replaced a row that differed between this node and the leader. The "
        + "members now check their rows. The wrong one repairs itself, or raft status names it as diverged. If it was "
        + "leading, its results and index entries may be wrong on all nodes: see \"A wrong row\" in repairs.md";

    private void Ask(IClientRequest request)
    {
        if (node.Now < _askAt)
            return;
        _askAt = node.Now + Pause;
        submit(new ClientCall(0, request, 0), this);
    }

    private void Begin(RowStore<TableHead> store)
    {
        (_isDue, _beginAt) = (false, TimeSpan.MaxValue);
        var (stopped, orderedAt) = (node.Applier.Disk.Stopped, _orderedAt);
        thread.Background(
            () =>
            {
                using var reader = store.File!.OpenView();
                foreach (var _ in reader.View<TableHead>().All())
                    stopped.ThrowIfCancellationRequested();
            },
            failure =>
            {
                (_beginAt, PassedAt) = (node.Now + Pause, failure is null ? orderedAt : PassedAt);
                if (failure is null || store != tables.Disk.Rows || !node.HasState)
                    return null;
                _isDue = true;
                if (!thread.Repairs(failure))
                    thread.Warn("The node could not check its rows, and tries again", failure);
                return null;
            });
    }
}
