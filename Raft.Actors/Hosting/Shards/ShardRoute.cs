using Akka.Actor;
using Raft.Actors.Client;

namespace Raft.Actors.Hosting;

/// <summary>
/// The way to a shard. Commands and queries find a serving member as those of any group do. Where this process has no
/// running member, stale reads and the requests about one node go there too.
/// </summary>
internal sealed class ShardRoute
{
    private readonly HostedGroup _hosted;
    private readonly RaftGroupsExtension _groups;
    private readonly Lazy<IActorRef> _proxy;

    /// <param name="hosted">The shard, which has been started.</param>
    public ShardRoute(HostedGroup hosted)
    {
        var first = hosted.Group!;
        (_hosted, _groups) = (hosted, RaftGroups.Get(first.System));
        _proxy = new(() => first.System.ActorOf(GroupActor.Props(
            hosted.Requests!(first.Client.AnyMember), first.Settings.AskTimeout, checksSenders: true)));
    }

    /// <summary>This process's latest node of the shard.</summary>
    public RaftGroup Group => _groups.Latest(_hosted.Name)!;

    public RaftClient Client => IsRemote ? Group.Client.AnyMember : Group.Client;

    /// <summary>The actor for commands and queries, or null if there is none.</summary>
    public IActorRef? Actor => IsRemote && _hosted.Requests is not null ? _proxy.Value
        : Group is { Stopped.IsCompleted: false } own ? own.Node
        : null;

    private bool IsRemote =>
        Group.Own is ({ State: ReplicaState.Elsewhere } or { Stopped.IsCompleted: true }) and { HasOthers: true };
}
