using System.Globalization;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>What a node observes of its members, their clocks and its state machine, for its status.</summary>
internal static class NodeSymptoms
{
    public static IEnumerable<Symptom> Of(INodeState node) => OfMembers(node).Concat(OfClocks(node))
        .Concat(node.Gate.Dropped.Symptoms()).Concat(node.Gate.Old.Symptoms)
        .Concat(node.SnapshotSymptoms).Concat(node.Results?.Symptoms ?? [])
        .Concat(new[] { node.Replay.Symptom, node.Comparison.Releases.Symptom, node.Succession?.Symptom }
            .OfType<Symptom>())
        .Concat(node.HasState && node.Abilities.PendingWork?.Failures is { Count: > 0 } failures
            ? [Unhandled(failures)]
            : [])
        .Concat(node.Succession is { WouldReplayUnrecorded: true } ? [WithoutSnapshot(node.Settings.Node)] : [])
        .Concat(node.Ledger.Configuration.IsOnHold ? [OnHold] : []);

    private static Symptom OnHold => new(
        ProblemCode.OnHold, null,
        "The group is on hold after a restore or an order, so it runs no timer, effect, job, leader service or "
        + "scheduled backup.");

    private static IEnumerable<Symptom> OfMembers(INodeState node)
    {
        if (node.Role.Replica.Lost.Gone is var (first, last))
            yield return new(
                ProblemCode.EntriesLost, node.Settings.Node,
                $"No voter has the entries {first} to {last} any more, and they may have been acknowledged. The group "
                + "does not continue without them.");
        else if (node.Role.Replica.Lost.Awaited.ToList() is [_, ..] awaited)
            yield return new(
                ProblemCode.VoteWithheld, node.Settings.Node,
                "The node's journal has lost its last entries, which it may have acknowledged. It withholds its vote "
                + $"until a leader has caught it up, or these voters have answered: {string.Join(", ", awaited)}.");
        if (node.Role is not Leader leader)
            yield break;
        foreach (var member in node.Ledger.Configuration.Members.Values)
        {
            if (leader.Peers.GetValueOrDefault(member.Node) is { } progress && MemberDiagnosis.SymptomOf(
                leader.Replica, member, progress, node.Now, leader.ClockMs(node.Now)) is { } symptom)
                yield return symptom;
        }
    }

    private static IEnumerable<Symptom> OfClocks(INodeState node)
    {
        if (node.WallClock.Report is not { } clocks)
            yield break;
        if (clocks.IsConfirmed == false)
            yield return new(
                ProblemCode.ClockDiffers, node.Settings.Node,
                $"{node.WallClock.Mismatch()}, so commands that read Context.UtcNow and timers for a UTC time wait.")
            {
                Advice = "Correct the clocks of the machines, for example with NTP.",
            };
        foreach (var peer in clocks.Peers.Where(peer => peer.IsWrong))
            yield return new(
                ProblemCode.ClockDiffers, peer.Node,
                $"Its clock is {Duration(peer.DifferenceMs)} {(peer.DifferenceMs > 0 ? "ahead of" : "behind")} "
                + "those of the majority.");
        if (clocks.StoredAheadMs > 0)
            yield return new(
                ProblemCode.TimeAhead, null,
                $"The group's stored time is {Duration(clocks.StoredAheadMs)} ahead of its clocks, so Context.UtcNow "
                + "stands still.");
    }

    private static Symptom WithoutSnapshot(NodeId node) => new(
        ProblemCode.EffectsUnrecorded, node, "The node has no snapshot yet of the commands from before 0.5.0.")
    {
        Advice = "It takes one by itself. Until then, deploy no release that changes a command's effects.",
    };

    private static Symptom Unhandled(Machines.FailureList failures) => new(
        ProblemCode.FailuresUnhandled, null,
        failures.Count == 1
            ? "1 timer or effect was dropped, and the machine has not handled that."
            : $"{failures.Count} timers or effects were dropped, and the machine has not handled that.")
    {
        Detail = failures.Latest is [.., var last] ? $"{last}" : null,
    };

    private static string Duration(long ms) => (Math.Abs(ms) / 1000) switch
    {
        >= 2 * 86_400 and var seconds => string.Create(CultureInfo.InvariantCulture, $"{seconds / 86_400} days"),
        >= 2 * 3600 and var seconds => string.Create(CultureInfo.InvariantCulture, $"{seconds / 3600} hours"),
        var seconds => string.Create(CultureInfo.InvariantCulture, $"{seconds} s"),
    };
}
