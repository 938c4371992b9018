using Raft.Actors;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Host.Api;

namespace Raft.AspNetCore;

/// <summary>
/// Adds the other members to the events of this process's node. A browser opens only six connections to one address, so
/// all share one stream. This class asks for their states regularly, and so does not see their messages.
/// </summary>
internal sealed class MemberEvents(RaftGroup group, NodeFeed feed, Func<ReadOnlyMemory<byte>, string>? commandOf)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);

    private readonly MemberClients _clients = MemberClients.Of(group);

    public Task Run(Func<FeedFrame, Task> send, CancellationToken cancel) => Task.WhenAll(
        _clients.Members.Members.Keys.Where(node => node != group.Settings.Node)
            .Select(node => Follow(node, send, cancel)));

    private async Task Follow(NodeId node, Func<FeedFrame, Task> send, CancellationToken cancel)
    {
        for (NodePicture? before = null; ; await Task.Delay(Interval, cancel))
        {
            var now = _clients.Find(node) is { } client ? await GroupNode.PictureOf(client, cancel) : null;
            var frame = new FeedFrame(node.Value, NodeFeed.Now(), null, null, null, null);
            var hasChanged = now is not null && (before?.Role, before?.Term) != (now.Role, now.Term);
            await send(now is null ? frame with { Down = true } : frame with
            {
                // The entries of a picture end early if they are large.
                State = feed.StateOf(now, commandOf) with
                {
                    Last = Math.Max(now.LastIndex, now.CommitIndex),
                    LatencyMs = null,
                    Autopilot = null,
                },
                News = hasChanged ? [NodeFeed.RoleNews(now, frame.At)] : null,
            });
            before = now;
        }
    }
}
