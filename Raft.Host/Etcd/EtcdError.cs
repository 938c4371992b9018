using Grpc.Core;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.AspNetCore;
using Raft.Host.Store;
using Raft.Host.Users;

namespace Raft.Host.Etcd;

/// <summary>
/// The errors of etcd's API. Clients compare the message and the code, so both are exactly those of etcd.
/// </summary>
internal static class EtcdError
{
    /// <summary>The trailer that names the limit behind an error, with its setting.</summary>
    public const string LimitTrailer = "raft-limit";

    private const string Sender = "etcdserver: ";

    public static RpcException NoKey => Invalid("key is not provided");

    public static RpcException KeyNotFound => Invalid("key not found");

    public static RpcException ValueProvided => Invalid("value is provided");

    public static RpcException LeaseProvided => Invalid("lease is provided");

    public static RpcException TooManyOperations => Invalid("too many operations in txn request");

    public static RpcException DuplicateKey => Invalid("duplicate key given in txn request");

    public static RpcException InvalidSort => Invalid("invalid sort option");

    public static RpcException NoLease => Of(StatusCode.NotFound, "requested lease not found");

    public static RpcException LeaseExists => Of(StatusCode.FailedPrecondition, "lease already exists");

    public static RpcException LongLease => Of(StatusCode.OutOfRange, "too large lease TTL");

    public static RpcException Compacted => Of(StatusCode.OutOfRange, "mvcc: required revision has been compacted");

    public static RpcException Future => Of(StatusCode.OutOfRange, "mvcc: required revision is a future revision");

    public static RpcException NoMember => Of(StatusCode.NotFound, "member not found");

    public static RpcException MemberExists => Of(StatusCode.FailedPrecondition, "Peer URLs already exists");

    public static RpcException BadMemberAddress => Invalid("given member URLs are invalid");

    public static RpcException NoLearner =>
        Of(StatusCode.FailedPrecondition, "can only promote a learner member");

    public static RpcException LearnerBehind => Of(
        StatusCode.FailedPrecondition, "can only promote a learner member which is in sync with leader");

    public static RpcException NotLeader => Of(StatusCode.FailedPrecondition, "not leader");

    public static RpcException BadTransferee => Of(StatusCode.FailedPrecondition, "bad leader transferee");

    public static RpcException NoLeader => Of(StatusCode.Unavailable, "no leader");

    public static RpcException TimedOut => Of(StatusCode.Unavailable, "request timed out");

    public static RpcException Stopped => Of(StatusCode.Unavailable, "server stopped");

    private static RpcException NoSpace => Of(StatusCode.ResourceExhausted, "mvcc: database space exceeded");

    private static RpcException TooManyRequests => Of(StatusCode.ResourceExhausted, "too many requests");

    private static RpcException LargeRequest => Invalid("request is too large");

    public static RpcException Forbidden => Of(StatusCode.PermissionDenied, "permission denied");

    /// <summary>A call without a token, or a command without a name.</summary>
    public static RpcException NoUser => Invalid("user name is empty");

    public static RpcException WrongPassword => Invalid("authentication failed, invalid user ID or password");

    /// <summary>Clients then go on without a token.</summary>
    public static RpcException NoAuthentication => Of(StatusCode.FailedPrecondition, "authentication is not enabled");

    public static RpcException NoRole => Invalid("role name is empty");

    public static RpcException NoRootUser => Of(StatusCode.FailedPrecondition, "root user does not exist");

    public static RpcException NoRootRole => Of(StatusCode.FailedPrecondition, "root user does not have root role");

    public static RpcException NoPermission => Invalid("permission not given");

    /// <summary>A change that leaves no administrator, one of the role root, or an invalid permission.</summary>
    public static RpcException InvalidManagement => Invalid("invalid auth management");

    public static RpcException InvalidToken => Of(StatusCode.Unauthenticated, "invalid auth token");

    /// <summary>Kubernetes compares this message, so only the trailer has the limit.</summary>
    public static RpcException TooLarge(Limit limit) => Because(LargeRequest.Status, limit.Text);

    /// <summary>A limit that etcd does not have.</summary>
    public static RpcException Busy(Limit limit) => Because(
        new Status(
            StatusCode.ResourceExhausted,
            limit == Limit.ResponseSize || limit == Limit.MessageSize
                ? limit.Text
                : $"{TooManyRequests.Status.Detail}: {limit.Text}"),
        limit.Text);

    /// <summary>An error that etcd does not have. The text is for people.</summary>
    public static RpcException Refused(string reason) => new(new Status(StatusCode.FailedPrecondition, reason));

    /// <summary>The text of an error in an answer. Go's client compares this form.</summary>
    public static string TextOf(RpcException error) =>
        $"rpc error: code = {error.StatusCode} desc = {error.Status.Detail}";

    /// <summary>A request that cannot be read. The text is for people.</summary>
    public static RpcException Malformed(string reason) =>
        new(new Status(StatusCode.InvalidArgument, ErrorText.Short(reason)));

    /// <summary>The error for a request that the service refused.</summary>
    public static RpcException Of(RefusalException refusal) => refusal.Kind switch
    {
        Refusal.NoToken => NoUser,
        Refusal.InvalidToken => InvalidToken,
        Refusal.Forbidden => Forbidden,
        // Not "no leader": Go's client gives up a watch after that text, and tries again after this one.
        Refusal.Starting => Of(StatusCode.Unavailable, "the node has not caught up since its start"),
        Refusal.Diverged => Of(StatusCode.Unavailable, "the state of this node differs from the majority"),
        Refusal.Removed => Of(StatusCode.Unavailable, "the node was removed from the cluster"),
        Refusal.Stalled => Of(StatusCode.Unavailable, "the node gets no changes from a leader"),
        Refusal.Stopped => Stopped,
        Refusal.ByStore when refusal.Limit is { } limit => Because(Of(refusal.Reply!).Status, limit.Text),
        Refusal.ByStore => Of(refusal.Reply!),
        _ => Busy(refusal.Limit!),
    };

    /// <summary>The error for a reply of the store that is no result.</summary>
    private static RpcException Of(KeyValueReply reply) => reply switch
    {
        KeyValueReply.Rejected rejected => Of(rejected),
        KeyValueReply.Unavailable or KeyValueReply.NotCommitted or KeyValueReply.NoSession => NoLeader,
        KeyValueReply.Unknown => TimedOut,
        KeyValueReply.Busy busy => Because(TooManyRequests.Status, busy.Reason),
        KeyValueReply.Full full => Because(NoSpace.Status, full.Reason),
        KeyValueReply.OverQuota => NoSpace,
        KeyValueReply.NeedsUpgrade old => Refused(old.Reason),
        KeyValueReply.Refused { Code: RefusalCode.TooLarge } => TooLarge(Limit.CommandSize),
        KeyValueReply.Refused refused => Malformed(refused.Reason),
        _ => throw new InvalidOperationException($"unexpected reply: {reply.GetType().Name}"),
    };

    /// <summary>The error for an order of an operator that the cluster did not carry out.</summary>
    public static RpcException Of(CommandAnswer answer) => answer switch
    {
        CommandAnswer.NotCommitted not => new RpcException(new Status(StatusCode.Unavailable, not.Reason)),
        CommandAnswer.Refused refused => Refused(refused.Reason),
        CommandAnswer.MembersChanged => Refused("Another membership change was committed first. Try again."),
        _ => Of(KeyValueStore.Failure(answer)),
    };

    /// <summary>The error for a change of users that the cluster refused.</summary>
    public static RpcException Of(UserOutcome outcome) => outcome switch
    {
        UserOutcome.NoSuchUser => Of(StatusCode.FailedPrecondition, "user name not found"),
        UserOutcome.Exists => Of(StatusCode.FailedPrecondition, "user name already exists"),
        UserOutcome.NoSuchRole => Of(StatusCode.FailedPrecondition, "role name not found"),
        UserOutcome.RoleExists => Of(StatusCode.FailedPrecondition, "role name already exists"),
        UserOutcome.RoleNotGiven => Of(StatusCode.FailedPrecondition, "role is not granted to the user"),
        UserOutcome.NoSuchRight => Of(StatusCode.FailedPrecondition, "permission is not granted to the role"),
        UserOutcome.TooMany => Refused(Limit.Users.Text),
        _ => Refused($"The users were not changed: {outcome}."),
    };

    private static RpcException Of(KeyValueReply.Rejected rejected) => rejected.Problem switch
    {
        StoreProblem.Compacted => Compacted,
        StoreProblem.FutureRevision => Future,
        StoreProblem.NoSuchLease => NoLease,
        StoreProblem.LeaseExists => LeaseExists,
        StoreProblem.NoSuchKey => KeyNotFound,
        StoreProblem.TooManyOperations when rejected.Revision == 0 => TooManyOperations,
        StoreProblem.DuplicateKey => DuplicateKey,
        StoreProblem.InvalidRequest => Malformed(rejected.Reason),
        StoreProblem.LeaseOfAnotherKey or StoreProblem.LeaseChanged => Refused(rejected.Reason),
        // etcd does not have these limits. The text names the one that was reached.
        _ => new RpcException(new Status(StatusCode.ResourceExhausted, rejected.Reason)),
    };

    // A trailer has only printable ASCII.
    private static RpcException Because(Status status, string limit) => new(
        status, new Metadata { { LimitTrailer, string.Concat(limit.Select(c => c is >= ' ' and <= '~' ? c : '?')) } });

    private static RpcException Invalid(string message) => Of(StatusCode.InvalidArgument, message);

    private static RpcException Of(StatusCode code, string message) => new(new Status(code, Sender + message));
}
