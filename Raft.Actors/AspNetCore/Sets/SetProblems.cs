using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// Turns the cure for a group into the one for a set. A host has one process and one folder for all its shards, so some
/// cures concern them all, and the other shards show whether a silent host runs.
/// </summary>
internal static class SetProblems
{
    /// <summary>One problem that a member has in some shards.</summary>
    /// <param name="set">The set.</param>
    /// <param name="shards">The status of its shards, or of a range of them.</param>
    /// <param name="same">The problem in each shard that has it.</param>
    /// <param name="isPlaced">Whether the set is placed. The cures of its shards then fit it already.</param>
    public static SetProblemBody Of(
        SetBody set, IReadOnlyList<ShardBody> shards, List<(string Shard, GroupProblemBody Problem)> same,
        bool isPlaced = false)
    {
        var (shard, first) = same[0];
        var places = shards.SelectMany(one => one.Members).Where(member => member.Node == first.Member).ToList();
        var isMember = shards.First(one => one.Name == shard).Members.Any(member => member.Node == first.Member);
        var restore = "If only this host's copy is damaged, move its folder aside, and replace its disk with raft add "
            + "--replace. If the data is spoiled on all hosts, or a restore was interrupted, restore the shard: "
            + $"raft restore FILE --group {shard}, with the same --nodes.";
        var (remedy, command) = (ProblemCodes.Find(first.Code), places) switch
        {
            (ProblemCode.MemberSilent, _) when isPlaced && places.Exists(member => member.AppliedIndex is not null) => (
                "Its host answers for other shards, so this node is starting or has stopped. The host's log says why. "
                + "If only this copy is damaged, set it aside:", $"raft remove {first.Member} --group {shard}"),
            (ProblemCode.OnHold, _) when same.Count == set.Shards =>
                (first.Remedy, $"raft hold --release --group {set.Name}"),
            _ when isPlaced => (first.Remedy, first.Command),
            (ProblemCode.MemberSilent, _) when places.Exists(member => member.AppliedIndex is not null) => (
                "Its host answers for other shards, so this node has probably stopped. The host's log and its ready "
                + $"check say why. Remove the cause, and restart the host. {restore}", null),
            (ProblemCode.NodeStopped, _) => ($"{first.Remedy} {restore}", null),
            (ProblemCode.MemberRemoved, _) => (
                "Its copy is outdated, and the shard serves without it. Delete that replica, or stop the host if it "
                + "has no other shards. To bring it back, use raft add.", null),
            // A shard that was restored without this host has given it up, so there is no place to take over.
            (ProblemCode.OtherHistory, [var member, ..])
                when IsLed(shard) && (first.Command is not null || !isMember) => (
                "Each side may hold writes that the other lacks, so delete no data folder. To keep the side without "
                + "this host, first make sure that all its shards have a majority without it. Then stop it, move its "
                + "whole folder aside, start it empty, and then:", Add(member)),
            (ProblemCode.DiskLost, [var member, ..]) when same.Count > 1 && first.Command is not null =>
                (first.Remedy, Add(member)),
            (ProblemCode.MemberSilent or ProblemCode.MemberTooOld, _) when same.Count > 1 && first.Command is not null
                && places.Count == same.Count && shards.Count == set.Shards =>
                (first.Remedy, $"raft remove {first.Member} --group {set.Name}"),
            _ => (first.Remedy, first.Command),
        };
        return new SetProblemBody(
            first.Code, first.Severity, first.Member, ShardPlace.Names(same.Select(one => one.Shard)), first.Message,
            remedy, command);

        bool IsLed(string name) => shards.Any(one => one.Name == name && one.Leader is not null);

        string Add(ShardMemberBody member) => $"raft add {member.Node} {member.Address}"
            + (isMember ? $" --replace {member.Node}" : "") + $" --group {set.Name}";
    }
}
