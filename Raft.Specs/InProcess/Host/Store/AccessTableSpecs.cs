using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Users;
using Raft.Specs.InProcess.Host.Security;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>One table of operations and users, for HTTP, gRPC and the gateway, tokens and certificates.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class AccessTableSpecs : ServiceFixture
{
    private const long LeaseOfA = 1, LeaseOfB = 2;

    // Each user has a letter in the table. The administrator may do everything, and the last three may do nothing.
    private static readonly (char Letter, string Name)[] Users =
    [
        ('n', "nothing"), ('r', "reader"), ('w', "writer"), ('a', "ana"), ('k', "one-key"), ('m', "up-to-m"),
        ('R', "reads-all"), ('W', "writes-all"), ('!', "admin"), ('-', "deleted"), ('-', "unknown"), ('-', ""),
    ];

    private static readonly string[] ForAdmins =
    [
        "MemberAdd", "MemberRemove", "MemberUpdate", "MemberPromote", "Defragment", "Snapshot", "MoveLeader",
        "AuthEnable", "AuthDisable", "UserGet", "UserList", "UserDelete", "UserChangePassword",
        "UserGrantRole", "UserRevokeRole", "RoleAdd", "RoleGet", "RoleList", "RoleDelete", "RoleGrantPermission",
        "RoleRevokePermission",
    ];

    /// <summary>Who may; the method of etcd's API with its request; and the same over HTTP, if it has that.</summary>
    private static readonly (string May, string Method, IMessage Request, string? Http)[] Table =
    [
        ("ramRW", "Range", Range("a/1"), "GET /v1/kv/a/1"),
        ("raRW", "Range", Range("a/z"), "GET /v1/kv/a/z?revision=0"),
        ("RW", "Range", Range("b/1"), "GET /v1/kv/b/1"),
        ("raRW", "Range", Range("a/", "a0"), null),
        ("RW", "Range", Range("a/", "\0"), null),
        ("wamW", "Put", PutOf("a/2"), "PUT /v1/kv/a/2"),
        ("wakW", "Put", PutOf("a/zz"), "PUT /v1/kv/a/zz?ttl=9s"),
        ("W", "Put", PutOf("b/2"), "PUT /v1/kv/b/2"),
        ("amW", "Put", new PutRequest(PutOf("a/2")) { PrevKv = true }, null),
        ("wamW", "Put", new PutRequest(PutOf("a/3")) { Lease = LeaseOfA }, null),
        ("W", "Put", new PutRequest(PutOf("a/4")) { Lease = LeaseOfB }, null),
        ("wamW", "DeleteRange", Delete("a/2"), "DELETE /v1/kv/a/2"),
        ("W", "DeleteRange", Delete("b/2"), "DELETE /v1/kv/b/2"),
        ("waW", "DeleteRange", Delete("a/zz", "a/z{"), "DELETE /v1/kv?prefix=a/zz"),
        ("amW", "DeleteRange", new DeleteRangeRequest(Delete("a/2")) { PrevKv = true }, null),
        ("ramRW", "Txn", Then(new() { RequestRange = Range("a/1") }), Txn("""{"then":[{"get":"a/1"}]}""")),
        ("raRW", "Txn", Then(new() { RequestRange = Range("a/", "a0") }), Txn("""{"then":[{"list":"a/"}]}""")),
        ("raRW", "Txn", Then(new() { RequestRange = Range("a/zz", "a/z{") }), Txn("""{"then":[{"list":"a/zz"}]}""")),
        ("waW", "Txn", Then(new() { RequestDeleteRange = Delete("a/zz", "a/z{") }),
            Txn("""{"then":[{"deletePrefix":"a/zz"}]}""")),
        ("RW", "Txn", new TxnRequest { Compare = { new Compare { Key = Bytes("b/1") } } },
            Txn("""{"if":[{"key":"b/1","version":0}]}""")),
        ("RW", "Txn", Else(new() { RequestRange = Range("b/1") }), Txn("""{"else":[{"get":"b/1"}]}""")),
        ("W", "Txn", Then(new() { RequestTxn = Else(new() { RequestPut = PutOf("b/2") }) }),
            Txn("""{"then":[{"txn":{"else":[{"put":"b/2","value":""}]}}]}""")),
        ("W", "Txn", Else(new() { RequestPut = new PutRequest(PutOf("a/4")) { Lease = LeaseOfB } }), null),
        ("RW", "Range", Range("b/1"), "GET /v1/kv/b/1?details"),
        ("RW", "Range", Range("b/1"), "GET /v1/kv?prefix=b/&count"),
        ("W", "Compact", new CompactionRequest { Revision = 1 }, null),
        ("raRW", "Watch", Watching("a/", "a0"), null),
        ("RW", "Watch", Watching("b/1", ""), null),
        ("wakmW", "LeaseGrant", new LeaseGrantRequest { TTL = 9 }, "POST /v1/sessions"),
        ("wamW", "LeaseKeepAlive", new LeaseKeepAliveRequest { ID = LeaseOfA }, null),
        ("W", "LeaseKeepAlive", new LeaseKeepAliveRequest { ID = LeaseOfB }, null),
        ("W", "LeaseRevoke", new LeaseRevokeRequest { ID = LeaseOfB }, null),
        ("rakmRW", "LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = LeaseOfB }, "GET /v1/watch?from=1"),
        ("RW", "LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = LeaseOfB, Keys = true }, null),
        ("rakmRW", "LeaseLeases", new LeaseLeasesRequest(), "GET /v1/kv"),
        ("wamW", "Lock", new LockRequest { Name = Bytes("a/lock"), Lease = LeaseOfA }, null),
        ("W", "Lock", new LockRequest { Name = Bytes("a/lease"), Lease = LeaseOfB }, null),
        ("W", "Unlock", new UnlockRequest { Key = Bytes("b/2") }, null),
        ("W", "Campaign", new CampaignRequest { Name = Bytes("b/lead"), Lease = LeaseOfB }, null),
        ("W", "Proclaim", new ProclaimRequest { Leader = new LeaderKey { Key = Bytes("b/1") } }, null),
        ("W", "Resign", new ResignRequest { Leader = new LeaderKey { Key = Bytes("b/1") } }, null),
        ("RW", "Leader", new LeaderRequest { Name = Bytes("b") }, null),
        ("RW", "Observe", new LeaderRequest { Name = Bytes("b") }, null),
        ("nrwakmRW", "MemberList", new MemberListRequest(), null),
        ("nrwakmRW", "Status", new StatusRequest(), "GET /v1/status"),
        ("nrwakmRW", "Alarm", new AlarmRequest(), null),
        ("", "Alarm", new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate }, null),
        ("RW", "Hash", new HashRequest(), null),
        ("RW", "HashKV", new HashKVRequest(), "GET /v1/hash"),
        ("nrwakmRW", "AuthStatus", new AuthStatusRequest(), null),
        ("nrwakmRW-", "Authenticate", new AuthenticateRequest(), "GET /health"),
        ("", "UserAdd", new AuthUserAddRequest { Name = "no name" }, "GET /v1/users"),
        .. ForAdmins.Select(name => ("", name, ThreeProtocols.MethodOf(name).InputType.Parser.ParseFrom([]),
            name == "Snapshot" ? "GET /v1/backup" : null)),
    ];

    [Fact]
    public void The_table_has_every_method() => Assert.Equal(
        ThreeProtocols.Methods.Select(method => method.Name).Order(),
        Table.Select(row => row.Method).Distinct().Order());

    [CertificateTheory]
    [InlineData("http", "token")]
    [InlineData("grpc", "token")]
    [InlineData("json", "token")]
    [InlineData("http", "certificate")]
    [InlineData("grpc", "certificate")]
    [InlineData("json", "certificate")]
    public async Task Each_user_may_do_what_the_table_says_and_sees_no_other_key(string protocol, string login)
    {
        using var tls = new MutualTls();
        var hasCertificates = login == "certificate";
        // The certificate of "writes-all" is in the settings, and that of "reads-all" is that of a user.
        if (hasCertificates)
            await Secure(tls, "admin = [admin], write = [writes-all], all-users = on");
        var clients = Users.ToDictionary(
            user => user.Name,
            user => hasCertificates && user.Name.Length > 0 ? tls.Client(Node.Address, user.Name) : Client);
        await AddUsers();
        var wrong = new List<string>();
        foreach (var (may, method, request, http) in Table)
        {
            foreach (var (letter, name) in Users)
            {
                await Fill();
                var token = name.Length == 0 || hasCertificates ? null : TokenOf(name);
                if (await Send(clients[name], protocol, method, request, http, token) is not var (isDenied, text))
                    continue;
                var seesB = letter is not ('R' or 'W' or '!') && !isDenied
                    && text.Contains("b/", StringComparison.Ordinal);
                if (isDenied == (letter == '!' || may.Contains(letter)) || seesB)
                    wrong.Add($"{name}: {method} {request} {http}: {(isDenied ? "denied" : "allowed")}, {text}");
            }
        }

        Assert.Equal("", string.Join('\n', wrong));
    }

    private static RangeRequest Range(string key, string end = "") => new() { Key = Bytes(key), RangeEnd = Bytes(end) };

    private static PutRequest PutOf(string key) => new() { Key = Bytes(key) };

    private static DeleteRangeRequest Delete(string key, string end = "") =>
        new() { Key = Bytes(key), RangeEnd = Bytes(end) };

    private static TxnRequest Then(RequestOp operation) => new() { Success = { operation } };

    private static TxnRequest Else(RequestOp operation) => new() { Failure = { operation } };

    private static WatchRequest Watching(string key, string end) =>
        new() { CreateRequest = new WatchCreateRequest { Key = Bytes(key), RangeEnd = Bytes(end) } };

    private static string Txn(string body) => $"POST /v1/txn {body}";

    private async Task AddUsers()
    {
        Node.Users.Add("nothing", TokenOf("nothing"));
        Node.Users.Add("reader", TokenOf("reader"), "read a/");
        Node.Users.Add("reads-all", TokenOf("reads-all"), "read ");
        Node.Users.Add("writes-all", TokenOf("writes-all"), "write ");
        Node.Users.Add("deleted", TokenOf("deleted"), "write ");
        Node.Users.Do(new UserCommand.Remove("deleted"));
        AddUser("writer", read: false, write: true, "a/", "a0");
        AddUser("one-key", read: true, write: true, "a/zz", null);
        AddUser("up-to-m", read: true, write: true, "a/", "a/m");
        await Grant(LeaseOfA);
        await Put("a/1", lease: LeaseOfA);
    }

    // An allowed request may have revoked the lease.
    private async Task Fill()
    {
        if (await Node.Store.Client.Grant(LeaseOfB, TimeSpan.FromHours(1), default)
            is Actors.Client.KeyValueReply.Leased)
            await Put("b/1", lease: LeaseOfB);
    }

    /// <summary>Returns null if the protocol does not have the operation.</summary>
    private static async Task<(bool IsDenied, string Text)?> Send(
        ThreeProtocols client, string protocol, string method, IMessage request, string? http, string? token)
    {
        if (protocol == "http")
        {
            if (http?.Split(' ', 3) is not [var verb, var path, .. var body])
                return null;
            var (code, line) = await client.Http(verb, path, body.FirstOrDefault(), token);
            Assert.True(code != 500, line);
            return (code is 401 or 403, line);
        }

        if (protocol == "json" && !ThreeProtocols.HasJson(method))
            return null;
        var type = ThreeProtocols.MethodOf(method).OutputType;
        var (status, text) = protocol == "json"
            ? await client.Json(method, JsonFormatter.Default.Format(request), token)
            : await client.Grpc(method, request.ToByteArray(), token) is var (sent, bytes)
                ? (sent, type.Parser.ParseFrom(bytes).ToString()!)
                : default;
        Assert.True(status.StatusCode != StatusCode.Internal, $"{method}: {status}");
        var isDenied = status.StatusCode is StatusCode.PermissionDenied or StatusCode.Unauthenticated
            || (token is null && status.Detail == "etcdserver: user name is empty")
            || text.Contains("code = PermissionDenied", StringComparison.Ordinal);
        // "b/1" in Base64.
        return (isDenied, text.Replace("Yi8x", "b/1", StringComparison.Ordinal));
    }
}
