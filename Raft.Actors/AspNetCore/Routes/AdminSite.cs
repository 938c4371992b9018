using Microsoft.AspNetCore.Http;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// The node that a request is for, and what differs between the program's server and an application's: the kind of
/// commands, the budgets, and how a long request keeps its rights.
/// </summary>
internal abstract class AdminSite(IRunningNode node, RequestReader requests)
{
    public IRunningNode Node => node;

    public RequestReader Requests => requests;

    /// <summary>The node's events.</summary>
    public abstract NodeFeed Feed { get; }

    /// <summary>The node's state; null if it does not answer in time.</summary>
    public abstract Task<TurnRecord?> Picture(CancellationToken cancel);

    /// <summary>The node's status, with the symptoms that only its server knows; null if it does not answer.</summary>
    public virtual Task<NodeStatus?> Status(CancellationToken cancel) => node.Status(cancel);

    /// <summary>Whether this client may see text that quotes the state.</summary>
    public abstract bool SeesState(HttpContext context);

    /// <summary>The status as this client may see it.</summary>
    public abstract StatusBody StatusOf(HttpContext context, NodeStatus status);

    /// <summary>Reads a part of the log, and sends it with its commands.</summary>
    public abstract Task SendLog(HttpContext context, Func<Task<LogPage>> read, TimeSpan timeout);

    /// <summary>Begins the transfer of a backup. Returns what ends it.</summary>
    public abstract CancellationToken BeginBackup(HttpContext context);

    /// <summary>Begins a stream of events.</summary>
    public abstract Task<EventStream> BeginEvents(HttpContext context);
}

/// <summary>A stream of events, as its server allows it.</summary>
/// <param name="CommandOf">Says what a command does; null if the client may not know.</param>
/// <param name="Check">Called before each event. It throws if the client has lost its rights.</param>
/// <param name="Ended">Ends it.</param>
internal sealed record EventStream(Func<ReadOnlyMemory<byte>, string>? CommandOf, Action Check, CancellationToken Ended)
{
    /// <summary>Passes on the events of the other members until it is cancelled, or is null.</summary>
    public Func<Func<FeedFrame, Task>, CancellationToken, Task>? Others { get; init; }

    /// <summary>Whether the node has stopped, while its process goes on.</summary>
    public Func<bool> IsDown { get; init; } = () => false;
}
