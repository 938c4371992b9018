using Microsoft.AspNetCore.Http;
using Raft.Actors;
using Raft.Actors.Autopilot;
using Raft.Actors.Driver;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// The routes in which a placed set differs from others. Its operator changes hosts, and not members.
/// </summary>
internal static class PlacementApi
{
    /// <summary>What placement knows and does; null before this host's first round.</summary>
    public static PlacementBody? Describe(PlacedSet placed)
    {
        if (placed.Latest is not { View: var set } round)
            return null;
        var hosts = from host in set.Hosts
                    let held = set.HeldBy(host.Node).ToList()
                    where !host.IsGivenUp || held.Count > 0
                    select new PlacedHostBody(
                        host.Node.Value, host.Entry.Address, host.Entry.Zone, StateOf(set, host), held.Count,
                        held.Sum(shard => shard.Lead?.MemoryBytes ?? 0), host.Report?.MemoryRoom,
                        host.Report?.DiskRoom);
        var moves = from shard in set.Shards
                    where shard.IsMoving
                    let before = shard.Members.IsJoint ? shard.Members.Outgoing : shard.Members.Voters
                    select MoveOf(set.NameOf(shard), before.Except(shard.NextVoters), shard.NextVoters.Except(before));
        var recent = placed.RecentMoves.All.Select(
            move => MoveOf(move.Shard, move.From, move.To) with { Ended = move.At.UtcDateTime });
        var state = round.State switch
        {
            AutopilotState.Settled => "settled",
            AutopilotState.Acts => "moving",
            AutopilotState.Waits => "waiting",
            _ => PlacementBody.Blocked,
        };
        return new(set.Settings.Replicas, state, round.Summary, [.. hosts], [.. moves]) { RecentMoves = [.. recent] };
    }

    /// <summary>
    /// Drains or gives up a host, or ends that. The response does not wait for the moves: a shard that the host still
    /// has is not done yet, and the request can be repeated.
    /// </summary>
    public static async Task Change(
        HttpContext context, PlacedSet placed, string node, SetMemberBody? wanted, List<ShardPlace> shards,
        TimeSpan timeout)
    {
        if (wanted is { Role: not null } or { Priority: not null } or { Replaces: not null })
        {
            await Problems.Conflict(
                context,
                "Placement chooses the roles and the priorities, and rebuilds a lost disk by itself. To replace a "
                + "host, start the new one, and remove the old one.");
            return;
        }

        var host = new NodeId(node);
        try
        {
            if (await placed.SetRemoved(host, wanted is null, mayReturn: false, timeout, context.RequestAborted)
                is { } refusal)
                await (placed.Latest is { } round && round.View.Find(host) is null
                    ? Problems.NotFound(context, refusal)
                    : Problems.Conflict(context, refusal));
            else
                await Report(context, placed.Latest!.View, host, isRemoval: wanted is null, shards);
        }
        catch (TimeoutException)
        {
            await Problems.Write(
                context, Problems.Unavailable("Not complete", "This host has not stored the change yet.", "unknown"));
        }
    }

    /// <summary>Sets one replica of a shard aside: see <see cref="ReplicaRemoval"/>.</summary>
    public static async Task RemoveReplica(RaftGroup shard, HttpContext context)
    {
        if (await GroupSite.Reader.Timeout(context) is not { } timeout)
            return;
        var node = (string)context.Request.RouteValues["node"]!;
        try
        {
            var folder = await ReplicaRemoval.Run(shard, new NodeId(node), timeout);
            var members = Membership.Of(MemberClients.Of(shard).Members).Where(member => member.Node != node);
            await context.Response.WriteAsJsonAsync(
                new MembersBody([.. members]) { SetAside = folder }, AdminJson.Bodies.MembersBody);
        }
        catch (InvalidDataException refused)
        {
            await Problems.Conflict(context, $"Nothing was changed: {refused.Message}.");
        }
        catch (IOException failed)
        {
            await Problems.Write(
                context, Problems.Unavailable("Not complete", $"{failed.Message}. Repeat it.", "unknown"));
        }
    }

    private static MoveBody MoveOf(string shard, IEnumerable<NodeId> from, IEnumerable<NodeId> to) =>
        new(shard, [.. from.Select(host => host.Value)], [.. to.Select(host => host.Value)]);

    private static string StateOf(SetView set, HostView host) => host switch
    {
        { IsGivenUp: true } => PlacedHostBody.GivenUp,
        { IsRemoved: true } => set.IsEmpty(host.Node) ? PlacedHostBody.Drained : PlacedHostBody.Draining,
        { Entry.IsRefused: true } => "refused",
        { IsDead: true } => "dead",
        { Report: null } => "silent",
        { Report.IsSteady: false } => "starting",
        _ => "up",
    };

    private static Task Report(HttpContext context, SetView set, NodeId host, bool isRemoval, List<ShardPlace> shards)
    {
        var (name, isDraining) = (set.Settings.Set, isRemoval && set[host].IsLive && !set.IsEmpty(host));
        var summary = isRemoval ? DrainCheck.Outcome(set, host) : $"{host} gets its share of {name} while it runs";
        var items = shards.Select(shard => isDraining && set.Shards[shard.Index].Members.IsMember(host)
            ? new ShardChangeBody(shard.Group, ShardChangeBody.Failed, "It has not moved yet.")
            : new ShardChangeBody(shard.Group, ShardChangeBody.Done));
        context.Response.StatusCode = isDraining ? StatusCodes.Status202Accepted : StatusCodes.Status200OK;
        return context.Response.WriteAsJsonAsync(new SetChangeBody(summary, [.. items]), SetJson.Bodies.SetChangeBody);
    }
}
