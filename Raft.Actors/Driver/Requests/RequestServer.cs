using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Decides which node answers a client's request: this node or the leader. Without a leader the request waits.
/// </summary>
internal sealed class RequestServer(
    INodeState node, INodeThread thread, INodeEffects effects, Requests requests, SnapshotManager snapshots,
    MachineRestorer restorer)
{
    private readonly BackgroundQueries _slow = new(node, thread, effects, requests);

    public Admission Admission { get; } = new(node, thread, requests, snapshots);

    private Replica Replica => node.Role.Replica;

    /// <summary>Whether a request concerns the node that gets it, and not the group.</summary>
    public static bool IsAboutOneNode(IClientRequest request) =>
        request is GetStatus or TakeSnapshot or FreeSpace or GetBackup or ReadLog or GetStateHash or ResetState;

    /// <summary>Handles a request, forwards it to the leader, or keeps it until there is a leader.</summary>
    /// <returns>The signal for the role if the request needs a turn, or null.</returns>
    public Signal? Serve(ClientCall call, ICaller caller)
    {
        if (!node.Gate.Admits(call))
            requests.Answer(caller, Requests.Refusal(call, $"{Replica.Self} belongs to another history"));
        else if (call.Request is ClientCommand or ClientRead
            && node.Settings.Shard?.RefusalOf(call.Shards) is { } why)
            requests.Answer(caller, new CommandAnswer.Refused(why));
        else if (node.Comparison.Refusal is { } diverged && call.Request is ClientCommand or ClientRead or GetBackup)
            requests.Answer(caller, Requests.Refusal(call, diverged));
        else if (node.Role is Leader || IsServedByAnyNode(call.Request))
            return ServeHere(call, caller);
        else if (Replica.IsRemoved)
            requests.Answer(caller, Requests.Refusal(call, Requests.Removed));
        else if (node.Role is not Follower || Replica.Leader is not { } leader)
            requests.Park(call, caller, node.Now);
        else if (call.IsForwarded)
            requests.Answer(caller, Requests.Refusal(call, $"{Replica.Self} is not the leader"));
        else if (restorer.IsBusy && call.Request is ClientCommand
            && Replica.Levels.Of(leader).Machine < node.Applier.MachineLevel)
            requests.Answer(caller, Requests.Refusal(call, "a snapshot is replacing this node's state"));
        else if (!restorer.IsBusy && LevelsOf(call.Request).Needed is not FeatureLevels.Unreadable and var needed
            && needed > Replica.Levels.Of(leader).Machine)
            requests.Answer(caller, NeedsUpgrade(needed));      // an old leader does not check it
        else
            effects.Forward(leader, call with { IsForwarded = true, History = Replica.History.Name }, caller);
        return null;
    }

    /// <summary>Answers a confirmed read from the state machine.</summary>
    public void AnswerRead(long ticket)
    {
        var refusal = restorer.IsBusy || node.Applier.AppliedIndex < Replica.Lost.State?.Committed
            ? "a snapshot is replacing this node's state"
            : node.Comparison.Refusal;
        if (requests.QueryOf(ticket) is not { } query || (refusal is null && _slow.Take(ticket, query)))
            return;
        var answer = refusal is null ? node.Applier.Answer(query, _slow.Refusal) : new ReadAnswer.Unavailable(refusal);
        requests.Answer(ticket, answer, node.Now);
    }

    private CommandAnswer.NeedsUpgrade NeedsUpgrade(int level) => CommandAnswer.NeedsUpgrade.Of(
    [
        .. node.Ledger.Configuration.Members.Keys.Union([Replica.Leader!.Value]).Where(member =>
            member == Replica.Leader || (Replica.Levels.Of(member).Machine is > 0 and var known && known < level)),
    ]);

    private bool IsServedByAnyNode(IClientRequest request) => request switch
    {
        ClientRead read => read.Consistency == ReadConsistency.Stale
            || (Replica.Leader is { } leader && !IsFasterAt(leader, read)),
        _ => IsAboutOneNode(request),
    };

    /// <summary>
    /// Whether this node is so far behind that the leader should answer a read. One without a query is a barrier for
    /// this node, and an earlier version may not know the query.
    /// </summary>
    private bool IsFasterAt(NodeId leader, ClientRead read) =>
        Replica.AnnouncedCommit > Replica.CommitIndex && !read.Query.IsEmpty
        && (restorer.IsBusy || !Replica.Data.IsWithin(node.Settings.Consensus.ElectionTimeoutMax, node.Now))
        && Replica.Levels.Of(leader).Machine >= node.Applier.MachineLevel;

    private Signal? ServeHere(ClientCall call, ICaller caller)
    {
        if (node.Settings.Shard?.DoubtOf(call.ShardNumber, call.Shards) is { } doubt)
            requests.Limits.Warn("A ShardedClient lists its shards out of order", doubt);
        switch (call.Request)
        {
            case ClientCommand command: return Propose(command, call, caller);
            case OpenSession:
                var opening = Sessions.OpeningPayload(node.Settings.SessionIdleLimit);
                return new Propose(Admit(call, caller), EntryKind.OpenSession, opening);
            case ClientRead read:
                return new Read(
                    Admit(call, caller), read.Consistency, TimeSpan.FromMilliseconds(read.MaxStalenessMs),
                    node.Applier.IndexOf(read.MinIndex ?? 0));
            case ChangeMembership change:
                return new ChangeMembers(Admit(call, caller), change);
            case TransferLeadership order: return new StartTransfer(Admit(call, caller), order.To);
            case TakeSnapshot: snapshots.TakeFor(caller, wantsImage: false); break;
            case FreeSpace: snapshots.FreeFor(caller); break;
            case GetBackup: snapshots.TakeFor(caller, wantsImage: true); break;
            case ResetState reset: StateReset.Serve(reset, caller, node, thread); break;
            case GetStatus: caller.Answer(NodeReport.Status(node)); break;
            case ReadLog read: caller.Answer(NodeReport.Page(node, read)); break;
            case GetStateHash get: caller.Answer(NodeReport.Hash(node, get, restorer.IsBusy)); break;
            default:
                caller.Answer(new CommandAnswer.Refused($"a node cannot handle a {call.Request.GetType().Name}"));
                break;
        }

        return null;
    }

    private Propose? Propose(ClientCommand command, ClientCall call, ICaller caller)
    {
        var cost = Admission.CostOf(command.Command);
        if (Admission.Refuse(command.Command, cost) is { } refusal)
        {
            requests.Answer(caller, refusal);
            return null;
        }

        var (needed, wanted) = LevelsOf(command);
        return new Propose(
            requests.Admit(call, caller, node.Now, cost), EntryKind.Command, command.Command, command.Session,
            command.Sequence, command.Acknowledged, needed, wanted);
    }

    private (int Needed, int Wanted) LevelsOf(IClientRequest request) =>
        request is ClientCommand command
            ? node.Applier.LevelsOf(command.Command, Replica.Levels.OfLog.Machine)
            : default;

    private long Admit(ClientCall call, ICaller caller) => requests.Admit(call, caller, node.Now);
}
