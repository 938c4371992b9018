using System.Collections.Concurrent;
using Grpc.Core;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;
using Action = Raft.Host.Etcd.Protocol.AlarmRequest.Types.AlarmAction;

namespace Raft.Host.Etcd;

/// <summary>etcd's Maintenance service: the status of a node, alarms, and backups.</summary>
internal sealed class MaintenanceCalls(EtcdCalls calls, Func<long>? diskBytes) : Maintenance.MaintenanceBase
{
    /// <summary>
    /// The version of etcd whose API this is. Clients choose their calls by it: kube-apiserver needs 3.5.13 for
    /// consistent lists from its cache, and kubeadm refuses an old one.
    /// </summary>
    public const string ApiVersion = "3.6.14";

    /// <summary>The version of etcd from which all members have these calls.</summary>
    public const string StorageVersion = "3.6.0";

    private const int MaxAlarms = 1000;

    // The largest state, on a slow disk.
    private static readonly TimeSpan MaxBackupTime = TimeSpan.FromHours(1);

    /// <summary>The alarms that clients set. They are notes: only a full state refuses writes.</summary>
    private readonly ConcurrentDictionary<AlarmMember, bool> _alarms = new();

    public override async Task<StatusResponse> Status(StatusRequest request, ServerCallContext context)
    {
        await calls.Service.SeeAnswered(EtcdCalls.CallerOf(context));
        var status = await StatusOf(context);
        // The files of etcd are never empty, and clients check that.
        var size = Math.Max(1, diskBytes?.Invoke() ?? status.StateBytes ?? 0);
        var response = new StatusResponse
        {
            Header = calls.Header(),
            Version = ApiVersion,
            StorageVersion = StorageVersion,
            DbSize = size,
            DbSizeInUse = Math.Clamp(status.StateBytes ?? 0, 1, size),
            DbSizeQuota = status.MaxStateBytes ?? 0,
            Leader = status.Leader is { } leader ? EtcdCalls.NumberOf(leader.Value) : 0,
            RaftIndex = (ulong)status.CommitIndex,
            RaftTerm = (ulong)status.Term,
            RaftAppliedIndex = (ulong)status.AppliedIndex,
            IsLearner = !status.Configuration.IsVoter(status.Node),
            DowngradeInfo = new DowngradeInfo(),
        };
        if (status.Leader is null)
            response.Errors.Add("etcdserver: no leader");
        if (status.Alarm() is { } alarm)
            response.Errors.Add(alarm);
        return response;
    }

    public override async Task<AlarmResponse> Alarm(AlarmRequest request, ServerCallContext context)
    {
        var response = new AlarmResponse { Header = calls.Header() };
        var one = new AlarmMember { MemberID = request.MemberID, Alarm = request.Alarm };
        if (request.Action == Action.Get)
        {
            response.Alarms.Add(AlarmsOf(await StatusOf(context)).Union(_alarms.Keys));
            return response;
        }

        calls.Admin(context);
        if (request.Action == Action.Deactivate && await StatusOf(context) is var now && AlarmsOf(now).Contains(one))
            throw EtcdError.Refused($"This alarm ends only with its cause. {now.Alarm()} {RemedyFor(one, now)}".Trim());
        if (request.Action == Action.Activate && _alarms.Count >= MaxAlarms)
            throw EtcdError.Refused($"This node has {MaxAlarms} alarms of clients: disarm them first.");
        if (request.Action == Action.Activate ? _alarms.GetOrAdd(one, true) : _alarms.TryRemove(one, out _))
            response.Alarms.Add(one);
        return response;
    }

    public override async Task<DefragmentResponse> Defragment(DefragmentRequest request, ServerCallContext context)
    {
        var answer = await calls.Admin(context).Order(FreeSpace.Instance, MaxBackupTime, context.CancellationToken);
        return answer is CommandAnswer.Committed
            ? new DefragmentResponse { Header = calls.Header() }
            : throw EtcdError.Of(answer);
    }

    public override async Task<HashResponse> Hash(HashRequest request, ServerCallContext context)
    {
        var hash = await HashKV(new HashKVRequest(), context);
        return new HashResponse { Header = hash.Header, Hash = hash.Hash };
    }

    public override async Task<HashKVResponse> HashKV(HashKVRequest request, ServerCallContext context)
    {
        var (hash, revision) =
            await calls.Service.HashOfKeys(EtcdCalls.CallerOf(context), Math.Max(0, request.Revision));
        return new HashKVResponse { Header = calls.Header(), Hash = (uint)hash, HashRevision = revision };
    }

    public override async Task<MoveLeaderResponse> MoveLeader(MoveLeaderRequest request, ServerCallContext context)
    {
        var node = calls.Admin(context);
        var status = await StatusOf(context);
        // Clients look for the leader first, and expect this of the others.
        if (status.Leader != status.Node)
            throw EtcdError.NotLeader;
        var target = ClusterCalls.Find(status.Configuration, request.TargetID)?.Node ?? throw EtcdError.BadTransferee;
        if (target == status.Leader)
            return new MoveLeaderResponse { Header = calls.Header() };
        var answer = await node.Order(
            new TransferLeadership(target), calls.Timeout(context), context.CancellationToken);
        return answer is CommandAnswer.Committed
            ? new MoveLeaderResponse { Header = calls.Header() }
            : throw EtcdError.Of(answer);
    }

    public override async Task Snapshot(
        SnapshotRequest request, IServerStreamWriter<SnapshotResponse> responseStream, ServerCallContext context)
    {
        var caller = EtcdCalls.CallerOf(context);
        var node = calls.Admin(context);
        caller.KeepOpen().Hold(AccessRequest.Admin);
        if (await calls.Service.CatchUp(calls.Timeout(context), caller.Cancel) is { } behind)
            throw new RpcException(new(
                StatusCode.FailedPrecondition,
                $"The snapshot could lack acknowledged writes: {behind.TrimEnd('.')}. To save what this node has, "
                + "use raft backup --consistency stale"));
        using var backup = await node.Backup(MaxBackupTime, caller.Cancel);
        await using var blocks = new SnapshotBlocks(responseStream);
        await backup.WriteTo(blocks, blocks.Begin, caller.Cancel);
        await blocks.End();
    }

    private static IEnumerable<AlarmMember> AlarmsOf(NodeStatus status) => AlarmBody.Of(status).Select(
        alarm => new AlarmMember
        {
            MemberID = EtcdCalls.NumberOf(alarm.Node),
            Alarm = alarm.Type == AlarmBody.NoSpace ? AlarmType.Nospace : AlarmType.Corrupt,
        });

    private static string RemedyFor(AlarmMember alarm, NodeStatus status) =>
        alarm.Alarm == AlarmType.Nospace ? "Delete keys, or raise raft.max-state-size on all nodes."
        : status.AwaitsRepair ? ""
        : "Compare the nodes with raft hash, and run raft reset for each one whose state is wrong.";

    private async Task<NodeStatus> StatusOf(ServerCallContext context) =>
        await calls.Service.Status(context.CancellationToken) ?? throw EtcdError.TimedOut;
}
