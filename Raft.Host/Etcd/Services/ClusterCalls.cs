using System.Net;
using Grpc.Core;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Server;
using Raft.Host.Store;
using Raft.Host.Users;
using EtcdMember = Raft.Host.Etcd.Protocol.Member;
using Member = Raft.Actors.Protocol.Member;

namespace Raft.Host.Etcd;

/// <summary>etcd's Cluster service: the members. An id is a number that follows from the name of the member.</summary>
/// <param name="calls">What all calls share.</param>
/// <param name="clients">Has the addresses for clients.</param>
/// <param name="peerScheme">The scheme in the addresses for peers: <c>https</c> if they use TLS.</param>
internal sealed class ClusterCalls(EtcdCalls calls, ClientUrls clients, string peerScheme) : Cluster.ClusterBase
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public override async Task<MemberListResponse> MemberList(MemberListRequest request, ServerCallContext context)
    {
        if (request.Linearizable && calls.Service.NotServing() is { Kind: Refusal.Removed } removed)
            throw removed;
        if (request.Linearizable
            && await calls.Service.CatchUp(calls.Timeout(context), context.CancellationToken) is not null)
            throw EtcdError.NoLeader;
        var response = new MemberListResponse { Header = calls.Header() };
        response.Members.Add(await Members(context));
        return response;
    }

    public override async Task<MemberAddResponse> MemberAdd(MemberAddRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        var before = await Status(context);
        var wanted = NewMember(request.PeerURLs, before.Configuration);
        // This raises the feature level if all members know it. The new member needs that to publish its own address.
        if (before.Configuration.Level < UserCommand.HighestLevel)
            await clients.Publish(before, calls.Timeout(context) / 2, context.CancellationToken);
        using var known = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        var change = Change(
            context, now => Reconfiguration.With(now, wanted, votes: !request.IsLearner), known.Token);
        // A voter first gets the log. Its node may not run yet: the operator starts it after this answer.
        while (!change.IsCompleted && !WillVote((await Status(context)).Configuration, wanted.Node))
            await Task.WhenAny(change, Task.Delay(Pause, context.CancellationToken));
        if (change.IsCompleted)
            await change;
        // The change goes on without this call, which would add the member again after its removal.
        await known.CancelAsync();
        await change.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var response = new MemberAddResponse
        {
            Header = calls.Header(),
            Member = new EtcdMember
            {
                ID = EtcdCalls.NumberOf(wanted.Node.Value),
                Name = wanted.Node.Value,
                PeerURLs = { UrlOf(wanted) },
                IsLearner = request.IsLearner,
            },
        };
        response.Members.Add(await Members(context));
        return response;
    }

    public override async Task<MemberRemoveResponse> MemberRemove(
        MemberRemoveRequest request, ServerCallContext context)
    {
        await Change(context, now => Reconfiguration.Without(now, Known(now, request.ID).Node));
        var response = new MemberRemoveResponse { Header = calls.Header() };
        response.Members.Add(await Members(context));
        return response;
    }

    public override async Task<MemberUpdateResponse> MemberUpdate(
        MemberUpdateRequest request, ServerCallContext context)
    {
        calls.Admin(context);
        var url = UrlOf(request.PeerURLs);
        await Change(context, now =>
        {
            var member = Known(now, request.ID);
            return Reconfiguration.With(now, member with { Address = AddressOf(url) }, WillVote(now, member.Node));
        });
        var response = new MemberUpdateResponse { Header = calls.Header() };
        response.Members.Add(await Members(context));
        return response;
    }

    public override async Task<MemberPromoteResponse> MemberPromote(
        MemberPromoteRequest request, ServerCallContext context)
    {
        var members = calls.Admin(context).Members;
        var (now, timeout) = ((await Status(context)).Configuration, calls.Timeout(context) / 2);
        var node = Known(now, request.ID).Node;
        if (WillVote(now, node))
            throw EtcdError.NoLearner;
        var (answer, _) = await members.Change(
            known => Reconfiguration.As(known, node, votes: true), timeout, cancel: context.CancellationToken);
        if (answer is not CommandAnswer.Committed)
        {
            if (!WillVote((await Status(context)).Configuration, node))
                throw EtcdError.Of(answer);
            await members.Change(Reconfiguration.Abort, timeout, cancel: context.CancellationToken);
            throw EtcdError.LearnerBehind;
        }
        var response = new MemberPromoteResponse { Header = calls.Header() };
        response.Members.Add(await Members(context));
        return response;
    }

    /// <summary>The member with an id of this API, or null.</summary>
    public static Member? Find(ClusterConfiguration now, ulong id) =>
        now.Members.Values.FirstOrDefault(member => EtcdCalls.NumberOf(member.Node.Value) == id);

    private static Member Known(ClusterConfiguration now, ulong id) => Find(now, id) ?? throw EtcdError.NoMember;

    /// <summary>Whether a node votes, or will do so as soon as it has the log.</summary>
    private static bool WillVote(ClusterConfiguration now, NodeId node) =>
        now.IsVoter(node) || now.Target?.Contains(node) == true;

    private async Task Change(
        ServerCallContext context, Func<ClusterConfiguration, ChangeMembership?> change,
        CancellationToken? cancel = null)
    {
        var (answer, _) = await calls.Admin(context).Members.Change(
            change, calls.Timeout(context), cancel: cancel ?? context.CancellationToken);
        if (answer is not CommandAnswer.Committed)
            throw EtcdError.Of(answer);
    }

    private async Task<NodeStatus> Status(ServerCallContext context) =>
        await calls.Service.Status(context.CancellationToken) ?? throw EtcdError.TimedOut;

    /// <summary>
    /// A member that is not one yet. etcd learns its name when it starts, but here the name comes first:
    /// <c>http://NAME@HOST:PORT</c>, or <c>http://HOST:PORT/NAME</c>, which etcdctl does not accept. Without a name the
    /// host is the name. An IP address is one only in a cluster that has such names.
    /// </summary>
    private static Member NewMember(IReadOnlyList<string> peerAddresses, ClusterConfiguration now)
    {
        var url = UrlOf(peerAddresses);
        var address = AddressOf(url);
        if (now.Members.Values.Any(member => member.Place == HostNames.PlaceOf(address)))
            throw EtcdError.MemberExists;
        var name = url.UserInfo.Length > 0 ? url.UserInfo : url.AbsolutePath.Trim('/');
        if (name.Length == 0 && IPAddress.TryParse(url.Host, out _)
            && !now.Members.Keys.Any(node => IPAddress.TryParse(node.Value, out _)))
            throw EtcdError.Refused($"The URL must have the name of the new node: {url.Scheme}://NAME@{address}.");
        if (name.Length == 0)
            name = now.Members.ContainsKey(new NodeId(url.Host)) ? $"{url.Host}-{url.Port}" : url.Host;
        return NodeId.IsValid(name)
            ? new Member(new NodeId(name), address)
            : throw EtcdError.Refused($"'{name}' cannot be the name of a node: use http://NAME@HOST:PORT.");
    }

    private static Uri UrlOf(IReadOnlyList<string> peerAddresses) =>
        peerAddresses is [var text] && Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Host.Length > 0
            ? url
            : throw EtcdError.BadMemberAddress;

    private static string AddressOf(Uri url) => $"{url.Host}:{url.Port}";

    private string UrlOf(Member member) => $"{peerScheme}://{member.Address}";

    private async Task<IReadOnlyList<EtcdMember>> Members(ServerCallContext context)
    {
        var now = await Status(context);
        return [.. now.Configuration.Members.Values.Select(member => Of(member, now, context))];
    }

    /// <summary>As in etcd, a member that has never run has no name and no address for clients.</summary>
    private EtcdMember Of(Member member, NodeStatus now, ServerCallContext context)
    {
        var one = new EtcdMember
        {
            ID = EtcdCalls.NumberOf(member.Node.Value),
            IsLearner = !WillVote(now.Configuration, member.Node),
        };
        if (EtcdCalls.CallerOf(context).Allows(AccessRequest.Token))
            one.PeerURLs.Add(UrlOf(member));
        if (!HasStarted(member, now))
            return one;
        (one.Name, one.IsLearner) = (member.Node.Value, !now.Configuration.IsVoter(member.Node));
        if (ClientUrlOf(member, now, context) is { } url)
            one.ClientURLs.Add(url);
        return one;
    }

    // The leader writes the disk and the level of a member into the log, but not during another change of the members.
    private bool HasStarted(Member member, NodeStatus now) =>
        member.Incarnation != 0 || member.Level != 0 || member.Node == now.Node || member.Node == now.Leader
        || clients.Published(member) is not null
        || now.Peers.Any(peer => peer.Node == member.Node && peer.LastHeardMs is not null);

    private string? ClientUrlOf(Member member, NodeStatus now, ServerCallContext context)
    {
        if (member.Node != now.Node)
            return clients.Published(member) ?? clients.Configured(member);
        // The address that this client has used works for it, also behind a relay.
        var request = context.GetHttpContext().Request;
        return clients.Configured(member)
            ?? (request.Host is { HasValue: true, Value: not AuthorityEncoding.NoHost }
                ? $"{request.Scheme}://{request.Host}"
                : clients.Own);
    }
}
