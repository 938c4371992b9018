using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>One request to an embedded group.</summary>
/// <param name="group">The group in this process.</param>
/// <param name="client">The client of the node that the request is for.</param>
/// <param name="isAdmin">Whether the user may see commands.</param>
/// <param name="stopping">Is cancelled when the host begins to stop.</param>
internal sealed class GroupSite(RaftGroup group, RaftClient client, bool isAdmin, CancellationToken stopping)
    : AdminSite(new GroupNode(group, client), Reader)
{
    /// <summary>Has the same time limits as the store by default.</summary>
    public static readonly RequestReader Reader = new(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(60));

    /// <summary>The longest time limit for a request that may convert or copy a whole state.</summary>
    public static readonly TimeSpan LongestTask = TimeSpan.FromHours(24);

    /// <summary>The application checks a user only when a request begins, so the page must connect again.</summary>
    private static readonly TimeSpan LongestStream = TimeSpan.FromMinutes(1);

    private static readonly Lock Attaching = new();

    public RaftGroup Group => group;

    public NodeId Self => group.Settings.Node;

    public bool IsAdmin => isAdmin;

    /// <summary>The members, and this process's node unless that only stands for a placed shard.</summary>
    public IEnumerable<NodeId> Members => MemberClients.Of(group).Members.Members.Keys
        .Union(group.Own.Location is { IsElsewhere: true, Entry.History: not 0 } ? [] : [Self]);

    /// <summary>The <c>RaftMachine</c> of this process's node; null for other kinds, and without a state.</summary>
    public HandlerHost? Machine => CoreOf(group);

    // Behind a load balancer, no earlier request can have made sure that this node is up to date.
    public override NodeFeed Feed
    {
        get
        {
            lock (Attaching)
                return (NodeFeed)(group.Link.Observer ??= new NodeFeed(Self.Value, group.Settings.Consensus)
                {
                    Autopilot = () => group.Autopilot,
                });
        }
    }

    /// <summary>See <see cref="Machine"/>.</summary>
    public static HandlerHost? CoreOf(RaftGroup group) => (MachineOf(group) as RaftMachine)?.Runner.Active;

    /// <summary>What the page can show of a group: see <see cref="DashboardBody.Kind"/>.</summary>
    public static string KindOf(RaftGroup group) =>
        group.Journal is not null ? "journal" : MachineOf(group) is RaftMachine ? "machine" : "other";

    /// <summary>What a command does. Unless it is asked for whole, a long one is cut.</summary>
    public static string TextOf(RaftGroup group, ReadOnlyMemory<byte> command, bool isWhole = false) =>
        group.Journal?.Describe(command) ?? CommandText.Of(command, group.Name, isWhole);

    public override bool SeesState(HttpContext context) => isAdmin;

    public override Task<TurnRecord?> Picture(CancellationToken cancel) => GroupNode.PictureOf(client, cancel);

    // A status does not carry the version of its process.
    public override StatusBody StatusOf(HttpContext context, NodeStatus status) => status.Node == Self
        ? StatusBody.From(status, group.Autopilot, MachineOf(group)?.Level, group.Name)
        : StatusBody.From(status, null, null, group.Name) with { Version = "-" };

    public override async Task SendLog(HttpContext context, Func<Task<LogPage>> read, TimeSpan timeout) =>
        await context.Response.WriteAsJsonAsync(
            LogBody.From(await read(), command => CommandText.BodyOf(TextOf(command))), AdminJson.Bodies.LogBody);

    public override CancellationToken BeginBackup(HttpContext context)
    {
        context.Response.Headers[InspectionApi.NodeHeader] = Self.Value;
        return context.RequestAborted;
    }

    public override Task<EventStream> BeginEvents(HttpContext context)
    {
        var ending = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        context.Response.RegisterForDispose(ending);
        ending.CancelAfter(LongestStream);
        // Compression would hold the events back.
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        Func<ReadOnlyMemory<byte>, string>? summary = isAdmin ? command => NodeFeed.Shorten(TextOf(command)) : null;
        return Task.FromResult(new EventStream(summary, static () => { }, ending.Token)
        {
            Others = new MemberEvents(group, Feed, isAdmin).Run,
            IsDown = () => group.Stopped.IsCompleted,
        });
    }

    private static IStateMachine? MachineOf(RaftGroup group) =>
        group.Link.Machine is { IsCompletedSuccessfully: true } created ? created.Result : null;

    private string TextOf(ReadOnlyMemory<byte> command) => TextOf(group, command);
}
