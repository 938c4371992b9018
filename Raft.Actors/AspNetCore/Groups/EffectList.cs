using System.Text.Json.Nodes;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>The effects of a <c>RaftMachine</c>, the oldest first. Only the leader knows their attempts.</summary>
internal static class EffectList
{
    public static async Task<ListPart> Part(
        GroupSite site, ListRequest asked, bool onlyFailing, CancellationToken cancel)
    {
        var failing = onlyFailing
            ? await Failing(site.Group, asked.From, asked.Count, asked.Timeout, cancel)
                ?? throw new IOException("no leader reports the failing effects now")
            : default;
        var (all, ids) = (PendingWorkLists.MachineOf(site).Applied.PendingWork.Effects, failing.Ids?.ToHashSet());
        var shown = (ids is null
            ? all.Skip((int)Math.Min(asked.From, all.Count)).Take(asked.Count)
            : all.Where(effect => ids.Contains(effect.Id)).Take(ids.Count)).ToList();
        var progress = await Progress(site.Group, [.. shown.Select(effect => effect.Id)], asked.Timeout, cancel);
        var items = shown.Select((effect, at) => new JsonObject
        {
            ["id"] = effect.Id.In(site.Group.Name),
            ["type"] = effect.Kind,
            ["json"] = CommandText.JsonOf(effect.Effect),
            ["attempts"] = progress?[at].Attempts,
            ["running"] = progress?[at].IsRunning,
            ["nextAttemptInMs"] = progress?[at] is { IsRunning: false } waiting ? waiting.PauseMs : null,
            ["lastError"] = progress?[at].Error,
        });
        var total = onlyFailing ? failing.Total : all.Count;
        return new ListPart(
            [.. items], ListPart.NextOf(total, asked.From, asked.Count), total,
            progress is null && shown.Count > 0 ? "No leader reports the attempts now." : null);
    }

    /// <summary>The number of failing effects, and a part of them; null if no leader reports them.</summary>
    public static async Task<(long Total, List<EffectId> Ids)?> Failing(
        RaftGroup group, long from, int count, TimeSpan timeout, CancellationToken cancel) =>
        // A leader that has had no effects does not answer the query.
        GroupSite.CoreOf(group) is not { } machine ? null
        : machine.Applied.PendingWork.Effects.IsEmpty ? (0, [])
        : EffectAttempts.ReadFailing(
            await AskLeader(group, EffectAttempts.QueryForFailing(from, count), timeout, cancel));

    /// <summary>The attempts of some effects; null if no leader reports them.</summary>
    public static async Task<List<EffectProgress>?> Progress(
        RaftGroup group, List<EffectId> ids, TimeSpan timeout, CancellationToken cancel) => ids.Count == 0
        ? null
        : EffectAttempts.Read(await AskLeader(group, EffectAttempts.QueryFor(ids), timeout, cancel));

    private static async Task<ReadOnlyMemory<byte>> AskLeader(
        RaftGroup group, ReadOnlyMemory<byte> query, TimeSpan timeout, CancellationToken cancel) =>
        group.Link.Role.Now?.Leader is { } leader && MemberClients.Of(group).Find(leader) is { } client
        && await client.Read(query, ReadConsistency.Stale, timeout, cancel) is ReadAnswer.Value answer
            ? answer.Result
            : default;
}
