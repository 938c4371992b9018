using Grpc.Core;

namespace Raft.Host.Etcd;

/// <summary>The paths of the methods below <c>/v3</c>. Some clients still use those of earlier versions.</summary>
internal static class GatewayPaths
{
    public static string[] Of(IMethod method) => method.Name switch
    {
        "Range" => ["kv/range"],
        "Put" => ["kv/put"],
        "DeleteRange" => ["kv/deleterange"],
        "Txn" => ["kv/txn"],
        "Compact" => ["kv/compaction"],
        "Watch" => ["watch"],
        "LeaseGrant" => ["lease/grant"],
        "LeaseRevoke" => ["lease/revoke", "kv/lease/revoke"],
        "LeaseTimeToLive" => ["lease/timetolive", "kv/lease/timetolive"],
        "LeaseLeases" => ["lease/leases", "kv/lease/leases"],
        "LeaseKeepAlive" => ["lease/keepalive"],
        "MemberList" => ["cluster/member/list"],
        "MemberAdd" => ["cluster/member/add"],
        "MemberRemove" => ["cluster/member/remove"],
        "MemberUpdate" => ["cluster/member/update"],
        "MemberPromote" => ["cluster/member/promote"],
        "Status" => ["maintenance/status"],
        "Alarm" => ["maintenance/alarm"],
        "Defragment" => ["maintenance/defragment"],
        "HashKV" => ["maintenance/hash", "maintenance/hashkv"],
        "MoveLeader" => ["maintenance/transfer-leadership"],
        "Snapshot" => ["maintenance/snapshot"],
        "Authenticate" => ["auth/authenticate"],
        "AuthStatus" => ["auth/status"],
        "AuthEnable" => ["auth/enable"],
        "AuthDisable" => ["auth/disable"],
        "UserAdd" => ["auth/user/add"],
        "UserGet" => ["auth/user/get"],
        "UserList" => ["auth/user/list"],
        "UserDelete" => ["auth/user/delete"],
        "UserChangePassword" => ["auth/user/changepw"],
        "UserGrantRole" => ["auth/user/grant"],
        "UserRevokeRole" => ["auth/user/revoke"],
        "RoleAdd" => ["auth/role/add"],
        "RoleGet" => ["auth/role/get"],
        "RoleList" => ["auth/role/list"],
        "RoleDelete" => ["auth/role/delete"],
        "RoleGrantPermission" => ["auth/role/grant"],
        "RoleRevokePermission" => ["auth/role/revoke"],
        "Lock" => ["lock/lock"],
        "Unlock" => ["lock/unlock"],
        "Campaign" => ["election/campaign"],
        "Proclaim" => ["election/proclaim"],
        "Leader" => ["election/leader"],
        "Observe" => ["election/observe"],
        "Resign" => ["election/resign"],
        _ => [],
    };
}
