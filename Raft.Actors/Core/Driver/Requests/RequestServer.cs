using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Decides which node answers a client's request: this node or the leader. Without a leader the request waits.
/// </summary>
internal sealed class RequestServer(
    INodeState node, INodeThread thread, INodeEffects effects, Requests requests, SnapshotManager snapshots,
    MachineRestorer restorer)
{
    public ConfirmedReads Reads => field ??= new(node, thread, effects, requests, WithoutQuery);

    public Admission Admission { get; } = new(node, thread, requests, snapshots);

    private Replica Replica => node.Role.Replica;

    /// <summary>Whether a request concerns the node that gets it, and not the group.</summary>
    public static bool IsAboutOneNode(IClientRequest request) =>
        request is GetStatus or TakeSnapshot or FreeSpace or GetBackup or ReadLog or GetStateHash or ResetState
            or AllowFounding;

    /// <summary>Handles a request, forwards it to the leader, or keeps it until there is a leader.</summary>
    /// <returns>The signal for the role if the request needs a turn, or null.</returns>
    public Signal? Serve(ClientCall call, ICaller caller)
    {
        if (!node.Gate.Admits(call))
            requests.Answer(caller, Requests.Refusal(call, $"{Replica.Self} belongs to another history"));
        else if (call.Request is ClientRead && Reads.Callers.IsRepeated(call, caller))
            caller.Dismiss();
        else if (call.Request is ClientCommand or ClientRead && WhyMisrouted(call) is { } why)
            requests.Answer(caller, new CommandAnswer.Refused(why));
        else if (Refusal(call.Request) is { } reason)
            requests.Answer(caller, Requests.Refusal(call, reason));
        else if (call.Rights != 0 && node.Role is Leader { IsEstablished: false } && !IsServedByAnyNode(call.Request))
            requests.Park(call, caller, node.Now);              // its rights may be older than an earlier leader's
        else if (node.Role is Leader || IsServedByAnyNode(call.Request))
            return ServeHere(call, caller);
        else if (node.Serving.Has(Blockers.Removed))
            requests.Answer(caller, Requests.Refusal(call, Serving.Removed) with { Code = RefusalCode.Removed });
        else if (node.Role is not Follower || Replica.Leader is not { } leader)
            requests.Park(call, caller, node.Now);
        else if (call.IsForwarded)
            requests.Answer(caller, Requests.Refusal(call, $"{Replica.Self} is not the leader"));
        else if (restorer.IsBusy && call.Request is ClientCommand
            && Replica.Levels.Of(leader).Machine < node.Applier.MachineLevel)
            requests.Answer(caller, Requests.Refusal(call, "a snapshot is replacing this node's state"));
        else if (!restorer.IsBusy && LevelForLeader(call.Request) is not FeatureLevels.Unreadable and var needed
            && needed > Replica.Levels.Of(leader).Machine)
            requests.Answer(caller, NeedsUpgrade(needed));      // an old leader does not check it
        else if (call.Request is ChangeHold && Replica.Levels.Of(leader).Library < FeatureLevel.SafeDefaults)
            requests.Answer(caller, CommandAnswer.NeedsUpgrade.Of(leader));
        else
            effects.Forward(leader, call with { IsForwarded = true, History = Replica.History.Name }, caller);
        return null;
    }

    /// <summary>The answer to a confirmed read that the state machine must not get, or null.</summary>
    private ClientAnswer? WithoutQuery(ClientRead read, long rights)
    {
        var refusal = restorer.IsBusy || node.Applier.AppliedIndex < Replica.Lost.State?.Committed
            ? "a snapshot is replacing this node's state"
            : read is { Consistency: ReadConsistency.Stale, Query.IsEmpty: false } && !Replica.HasReplayed
                ? Serving.NotReplayed
            : node.Comparison.Refusal;
        return refusal is not null ? new ReadAnswer.Unavailable(refusal)
            : rights != 0 && !node.Abilities.HasRights(rights) ? RightsChanged.Instance
            : AsksForVersions(read) ? node.Results?.Versions() ?? node.Succession!.Versions()
            : null;
    }

    /// <summary>
    /// Why the node refuses this request now, or null. Membership changes are never refused here, because they may be
    /// the cure. Neither are empty reads (barriers), which those changes need, unless the state has diverged.
    /// </summary>
    private string? Refusal(IClientRequest request)
    {
        if (node.Comparison.Refusal is { } diverged && request is ClientCommand or ClientRead or GetBackup)
            return diverged;
        if (request is not (ClientCommand
            or ClientRead { Consistency: not ReadConsistency.Stale, Query.IsEmpty: false }))
            return null;
        return node.Serving.Has(Blockers.Outnumbered) && node.Gate.Strangers is { } strangers
            ? NodeStatus.HistoryAlarm(strangers)
            : node.Role is Leader && node.Ledger.Configuration.AwaitedVoters > 0 ? Serving.AwaitsVoters
            : null;
    }

    /// <summary>Only the node that serves a request reads it for its key.</summary>
    private string? WhyMisrouted(ClientCall call) => node.Settings.Shard is not { } shard ? null
        : shard.RefusalOf(call.ShardNumber, call.Shards)
            ?? (node.Settings.Keys is { } keys && (node.Role is Leader || IsServedByAnyNode(call.Request))
                && node.Abilities.ReadRequest(call.Request) is { } request
                ? shard.RefusalOfKeyIn(keys.IndexOf(request))
                : null);

    /// <summary>The level that a leader needs. A successor's new command may have no version of its own.</summary>
    private int LevelForLeader(IClientRequest request) => Math.Max(
        LevelsOf(request).Needed,
        request is ClientCommand command ? node.Succession?.LevelOfClassFor(command.Command) ?? 0 : 0);

    // What a follower has heard from another one may date from before its upgrade, so the configuration counts too.
    private CommandAnswer.NeedsUpgrade NeedsUpgrade(int level) => CommandAnswer.NeedsUpgrade.Of(
    [
        .. node.Ledger.Configuration.Members.Keys.Union([Replica.Leader!.Value]).Where(member =>
            member == Replica.Leader || (Replica.Levels.Of(member).Machine is > 0 and var known && known < level
                && node.Ledger.Configuration.Members[member].Level < level)),
    ]);

    private bool IsServedByAnyNode(IClientRequest request) => request switch
    {
        ClientRead { Query.IsEmpty: false } when node.Comparison.IsInDoubt => false,
        ClientRead read => read.Consistency == ReadConsistency.Stale
            || (Replica.Leader is { } leader && leader != Replica.Self && !IsFasterAt(leader, read)
                && !AsksForVersions(read)),
        _ => IsAboutOneNode(request),
    };

    /// <summary>Only the leader hears from all members, so it answers this query.</summary>
    private bool AsksForVersions(ClientRead read) =>
        (node.Succession is not null || node.Results is not null) && RaftVersions.IsQuery(read.Query);

    /// <summary>
    /// Whether to forward a read because this follower lags too far behind. An empty query is never forwarded, since
    /// its purpose is to wait until this node has caught up. Neither is a read for a leader of an older version, which
    /// may not know the query.
    /// </summary>
    private bool IsFasterAt(NodeId leader, ClientRead read) =>
        node.Serving.IsLagging && !read.Query.IsEmpty
        && Replica.Levels.Of(leader).Machine >= node.Applier.MachineLevel;

    private Signal? ServeHere(ClientCall call, ICaller caller)
    {
        switch (call.Request)
        {
            case ClientCommand or OpenSession or ChangeMembership or TransferLeadership or ReadLog or GetStateHash
                or ChangeHold when call.Rights != 0 && !node.Abilities.HasRights(call.Rights):
                requests.Answer(caller, RightsChanged.Instance);
                break;
            case ClientCommand command when node.Succession is { } versions
                && ActivationRequest.Read(command.Command) is { } activation:
                return versions.Order(activation, caller);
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
            case TransferLeadership { To: null } when Replica.IsLeaving:
                return new StartTransfer(Admit(call, caller), null, "it stops");
            case TransferLeadership order: return new StartTransfer(Admit(call, caller), order.To);
            case ChangeHold hold:
                var level = hold.IsOn ? FeatureLevel.SafeDefaults : 0;
                return new Propose(Admit(call, caller), EntryKind.NoOp, default, LibraryLevel: level)
                {
                    Hold = hold.IsOn,
                };
            case TakeSnapshot: snapshots.TakeFor(caller, wantsImage: false); break;
            case FreeSpace: snapshots.FreeFor(caller); break;
            case GetBackup: snapshots.TakeFor(caller, wantsImage: true); break;
            case ResetState reset: StateReset.Serve(reset, caller, node, thread); break;
            case AllowFounding order: return Allow(order, caller);
            case GetStatus:
                caller.Answer(NodeReport.Status(node, effects.Symptoms) with { Backups = effects.Backups });
                break;
            case ReadLog { Stored: not null } copy: snapshots.Archive.Backup.Serve(copy, caller); break;
            case ReadLog read: caller.Answer(NodeReport.Page(node, read)); break;
            case GetStateHash get: caller.Answer(NodeReport.Hash(node, get, restorer.IsBusy)); break;
            default:
                caller.Answer(new CommandAnswer.Refused($"a node cannot handle a {call.Request.GetType().Name}"));
                break;
        }

        return null;
    }

    private FoundingAllowed? Allow(AllowFounding order, ICaller caller)
    {
        caller.Answer(NodeReport.Status(node));
        return order.Disk == node.Ledger.Bootstrap!.Incarnation ? FoundingAllowed.Instance : null;
    }

    private Propose? Propose(ClientCommand command, ClientCall call, ICaller caller)
    {
        var cost = Admission.CostOf(command.Command);
        var (inactive, first) = node.Succession?.Admit(command.Command) ?? default;
        if ((inactive ?? node.Results?.Refuse(command.Command) ?? Admission.Refuse(command.Command, cost))
            is { } refusal)
        {
            requests.Answer(caller, refusal);
            return null;
        }

        var (needed, wanted) = LevelsOf(command);
        var trial = node.Applier.IsRehearsed && wanted == 0 ? needed : 0;
        return new Propose(
            requests.Admit(call, caller, node.Now, cost), EntryKind.Command, command.Command, command.Session,
            command.Sequence, command.Acknowledged, Math.Max(trial == 0 ? needed : 0, first.Machine), wanted,
            first.Library)
        {
            TrialLevel = trial,
        };
    }

    private (int Needed, int Wanted) LevelsOf(IClientRequest request) =>
        request is ClientCommand command
            ? node.Applier.LevelsOf(command.Command, Replica.Levels.OfLog.Machine)
            : default;

    private long Admit(ClientCall call, ICaller caller) => requests.Admit(call, caller, node.Now);
}
