using Raft.Actors;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// Adds the other members to the events of this process's node. A browser opens only six connections to one address, so
/// all share one stream. Their states come from <see cref="GroupPolls"/>, which does not see their messages.
/// </summary>
internal sealed class MemberEvents(RaftGroup group, NodeFeed feed, bool isAdmin)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);

    public Task Run(Func<FeedFrame, Task> send, CancellationToken cancel) => Task.WhenAll(
        MemberClients.Of(group).Members.Members.Keys.Where(node => node != group.Settings.Node)
            .Select(node => Follow(node, send, cancel)));

    private async Task Follow(NodeId node, Func<FeedFrame, Task> send, CancellationToken cancel)
    {
        for (TurnRecord? before = null; ; await Task.Delay(Interval, cancel))
        {
            var member = await GroupPolls.Of(group).Member(node).Latest(cancel);
            var now = member is null ? null : GroupNode.PictureOf(member.Status, []);
            var frame = new FeedFrame(node.Value, NodeFeed.Now(), null, null, null, null);
            var hasChanged = (before?.Role, before?.Term) != (now?.Role, now?.Term);
            await send(now is null ? frame with { Down = true } : frame with
            {
                State = feed.StateOf(now) with
                {
                    LogFrom = member!.Tail is [var first, ..] ? first.Index : now.LastIndex + 1,
                    Log = [.. member.Tail.Select(line => line.For(isAdmin))],
                    LatencyMs = null,
                    Autopilot = null,
                },
                News = hasChanged ? [NodeFeed.RoleNews(now, frame.At)] : null,
            });
            before = now;
        }
    }
}
