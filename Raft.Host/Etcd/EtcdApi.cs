using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Client;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Http;
using Raft.Host.Live;
using Raft.Host.Users;

namespace Raft.Host.Etcd;

/// <summary>
/// etcd's v3 API on the port of the HTTP API: the same keys, users and limits. Any node serves any call, over gRPC or
/// as JSON.
/// </summary>
internal sealed class EtcdApi : IMoreRoutes
{
    // etcd accepts requests of 1.5 MiB.
    private const int MaxMessageBytes = 2 << 20;

    private readonly INodeOperations _operations;
    private readonly KeyValueCalls _keys;
    private readonly WatchCalls _watches;
    private readonly LeaseCalls _leases;
    private readonly ClusterCalls _cluster;
    private readonly MaintenanceCalls _maintenance;
    private readonly AuthCalls _auth;
    private readonly LockCalls _locks;
    private readonly ElectionCalls _elections;
    private readonly HealthCalls _health;

    /// <param name="store">The store.</param>
    /// <param name="operations">The node's operations for operators.</param>
    /// <param name="authorization">Finds the rights of a client.</param>
    /// <param name="users">The users.</param>
    /// <param name="monitor">Has the changes of this node's store, and the addresses of all nodes.</param>
    /// <param name="settings">The limits for requests.</param>
    /// <param name="cluster">The name of the cluster.</param>
    /// <param name="isAudited">Whether each call is recorded with its keys.</param>
    public EtcdApi(
        ITransactionStore store, INodeOperations operations, Authorization authorization, UserAdministration users,
        NodeMonitor monitor, HttpSettings settings, string cluster, bool isAudited)
    {
        _operations = operations;
        var history = monitor.History;
        var calls = new EtcdCalls(cluster, monitor, store, operations, authorization, settings.RequestTimeout)
        {
            IsAudited = isAudited,
        };
        var line = new WaitingLine(calls, history);
        _keys = new KeyValueCalls(calls, history);
        _watches = new WatchCalls(calls, history);
        _leases = new LeaseCalls(calls);
        _cluster = new ClusterCalls(calls, operations.Members, monitor.Nodes);
        _maintenance = new MaintenanceCalls(calls);
        _auth = new AuthCalls(calls, users);
        _locks = new LockCalls(calls, line);
        _health = new HealthCalls(monitor);
        _elections = new ElectionCalls(calls, line, history);
    }

    /// <summary>Adds the services before the server is built.</summary>
    public void AddTo(IServiceCollection services)
    {
        services.AddGrpc(options =>
        {
            options.MaxReceiveMessageSize = MaxMessageBytes;
            options.MaxSendMessageSize = null;
            options.Interceptors.Add<Failures>();
        });
        services.AddSingleton(_keys).AddSingleton(_watches).AddSingleton(_leases).AddSingleton(_cluster)
            .AddSingleton(_maintenance).AddSingleton(_locks).AddSingleton(_elections)
            .AddSingleton(_health).AddSingleton(_auth).AddSingleton(new Failures());
    }

    /// <summary>Adds the paths.</summary>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGrpcService<KeyValueCalls>();
        routes.MapGrpcService<WatchCalls>();
        routes.MapGrpcService<LeaseCalls>();
        routes.MapGrpcService<ClusterCalls>();
        routes.MapGrpcService<MaintenanceCalls>();
        routes.MapGrpcService<AuthCalls>();
        routes.MapGrpcService<LockCalls>();
        routes.MapGrpcService<ElectionCalls>();
        routes.MapGrpcService<HealthCalls>();
        MapJson(new JsonGateway(routes));
        // Patroni and scripts ask for these two.
        routes.MapGet("/version", context => context.Response.WriteAsync(
            "{\"etcdserver\":\"" + MaintenanceCalls.ApiVersion
                + "\",\"etcdcluster\":\"" + MaintenanceCalls.StorageVersion + "\"}"));
        routes.MapGet("/health", async context =>
        {
            var hasLeader = (await _operations.Status(context.RequestAborted))?.Leader is not null;
            if (!hasLeader)
                context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await context.Response.WriteAsync($$"""{"health":"{{(hasLeader ? "true" : "false")}}"}""");
        });
    }

    private void MapJson(JsonGateway json)
    {
        json.Call<RangeRequest, RangeResponse>("kv/range", _keys.Range);
        json.Call<PutRequest, PutResponse>("kv/put", _keys.Put);
        json.Call<DeleteRangeRequest, DeleteRangeResponse>("kv/deleterange", _keys.DeleteRange);
        json.Call<TxnRequest, TxnResponse>("kv/txn", _keys.Txn);
        json.Call<CompactionRequest, CompactionResponse>("kv/compaction", _keys.Compact);
        json.Stream<WatchRequest, WatchResponse>("watch", _watches.Watch);
        json.Call<LeaseGrantRequest, LeaseGrantResponse>("lease/grant", _leases.LeaseGrant);
        json.Call<LeaseRevokeRequest, LeaseRevokeResponse>("lease/revoke", _leases.LeaseRevoke);
        json.Call<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>("lease/timetolive", _leases.LeaseTimeToLive);
        json.Call<LeaseLeasesRequest, LeaseLeasesResponse>("lease/leases", _leases.LeaseLeases);
        // The same under the names of earlier versions, which some clients still use.
        json.Call<LeaseRevokeRequest, LeaseRevokeResponse>("kv/lease/revoke", _leases.LeaseRevoke);
        json.Call<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>("kv/lease/timetolive", _leases.LeaseTimeToLive);
        json.Call<LeaseLeasesRequest, LeaseLeasesResponse>("kv/lease/leases", _leases.LeaseLeases);
        json.Stream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>("lease/keepalive", _leases.LeaseKeepAlive);
        json.Call<MemberListRequest, MemberListResponse>("cluster/member/list", _cluster.MemberList);
        json.Call<MemberAddRequest, MemberAddResponse>("cluster/member/add", _cluster.MemberAdd);
        json.Call<MemberRemoveRequest, MemberRemoveResponse>("cluster/member/remove", _cluster.MemberRemove);
        json.Call<MemberUpdateRequest, MemberUpdateResponse>("cluster/member/update", _cluster.MemberUpdate);
        json.Call<MemberPromoteRequest, MemberPromoteResponse>("cluster/member/promote", _cluster.MemberPromote);
        json.Call<StatusRequest, StatusResponse>("maintenance/status", _maintenance.Status);
        json.Call<AlarmRequest, AlarmResponse>("maintenance/alarm", _maintenance.Alarm);
        json.Call<DefragmentRequest, DefragmentResponse>("maintenance/defragment", _maintenance.Defragment);
        json.Call<HashKVRequest, HashKVResponse>("maintenance/hash", _maintenance.HashKV);
        json.Call<MoveLeaderRequest, MoveLeaderResponse>("maintenance/transfer-leadership", _maintenance.MoveLeader);
        json.Stream<SnapshotRequest, SnapshotResponse>("maintenance/snapshot", _maintenance.Snapshot);
        json.Call<AuthenticateRequest, AuthenticateResponse>("auth/authenticate", _auth.Authenticate);
        json.Call<AuthStatusRequest, AuthStatusResponse>("auth/status", _auth.AuthStatus);
        json.Call<AuthEnableRequest, AuthEnableResponse>("auth/enable", _auth.AuthEnable);
        json.Call<AuthDisableRequest, AuthDisableResponse>("auth/disable", _auth.AuthDisable);
        json.Call<AuthUserAddRequest, AuthUserAddResponse>("auth/user/add", _auth.UserAdd);
        json.Call<AuthUserGetRequest, AuthUserGetResponse>("auth/user/get", _auth.UserGet);
        json.Call<AuthUserListRequest, AuthUserListResponse>("auth/user/list", _auth.UserList);
        json.Call<AuthUserDeleteRequest, AuthUserDeleteResponse>("auth/user/delete", _auth.UserDelete);
        json.Call<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>(
            "auth/user/changepw", _auth.UserChangePassword);
        json.Call<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse>("auth/user/grant", _auth.UserGrantRole);
        json.Call<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>("auth/user/revoke", _auth.UserRevokeRole);
        json.Call<AuthRoleAddRequest, AuthRoleAddResponse>("auth/role/add", _auth.RoleAdd);
        json.Call<AuthRoleGetRequest, AuthRoleGetResponse>("auth/role/get", _auth.RoleGet);
        json.Call<AuthRoleListRequest, AuthRoleListResponse>("auth/role/list", _auth.RoleList);
        json.Call<AuthRoleDeleteRequest, AuthRoleDeleteResponse>("auth/role/delete", _auth.RoleDelete);
        json.Call<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>(
            "auth/role/grant", _auth.RoleGrantPermission);
        json.Call<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>(
            "auth/role/revoke", _auth.RoleRevokePermission);
        json.Call<LockRequest, LockResponse>("lock/lock", _locks.Lock);
        json.Call<UnlockRequest, UnlockResponse>("lock/unlock", _locks.Unlock);
        json.Call<CampaignRequest, CampaignResponse>("election/campaign", _elections.Campaign);
        json.Call<ProclaimRequest, ProclaimResponse>("election/proclaim", _elections.Proclaim);
        json.Call<LeaderRequest, LeaderResponse>("election/leader", _elections.Leader);
        json.Stream<LeaderRequest, LeaderResponse>("election/observe", _elections.Observe);
        json.Call<ResignRequest, ResignResponse>("election/resign", _elections.Resign);
    }
}
