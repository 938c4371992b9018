using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>What an operator has named. The more specific it is, the more findings are only warnings.</summary>
internal enum RecoveryScope
{
    Group,
    SomeShards,
    Set,
}

/// <summary>Whether a replica is or can be recovered, or else why it is left alone.</summary>
internal enum RecoveryState
{
    Recoverable,
    Recovered,
    Failed,             // its journal cannot be read or written
    Empty,
    Removed,
    Intact,             // its shard has a majority without the lost hosts
    Suspect,            // it is outvoted, or has lost entries
}

/// <summary>A state, its text in the command's JSON, and the risk of recovering the replica regardless.</summary>
internal sealed record RecoveryFinding(RecoveryState State, string Text, string? Risk = null)
{
    public static readonly RecoveryFinding Recovered = new(RecoveryState.Recovered, "recovered");
}

/// <summary>What the surviving node has of a group. It keeps no log, because there may be a thousand.</summary>
internal sealed record Survivor(
    string Group, (long Term, long Index) End, ClusterConfiguration Before, RecoveryFinding Finding,
    IReadOnlyList<string> Warnings)
{
    /// <summary>Its members and first position after the recovery; null if that leaves it alone.</summary>
    public (NewMembers Members, long Position)? Next { get; init; }

    public bool IsRecovered => Finding.State == RecoveryState.Recovered;
}

/// <summary>
/// The recovery of one node's replicas: which of them continue, with which members, and at what risk. A group is a set
/// of one. The function returns what autopilot expects of a placed shard or of another group, or null if it is off.
/// </summary>
internal sealed record RecoveryPlan(
    NodeSettings Node, Func<bool, ExpectedVoters?> VotersOf, bool IsAlone = false, IReadOnlyList<Member>? Named = null,
    RecoveryScope Scope = RecoveryScope.Group, Numbering Numbering = default, DateTimeOffset Now = default)
{
    /// <summary>The hosts of a placed set that are gone, or null. Most shards survive their loss.</summary>
    public HashSet<NodeId>? Lost { get; init; }

    /// <summary>Is told why the clock is evidently wrong. It throws to refuse the recovery.</summary>
    public Action<string>? OnWrongClock { get; init; }

    /// <summary>Whether the operator has chosen the members, so that they do not depend on the data.</summary>
    public bool HasMembers => IsAlone || Named is not null;

    /// <exception cref="InvalidDataException">The settings do not say which members to expect.</exception>
    public NewMembers MembersAfter(Ledger ledger)
    {
        var expected = VotersOf(ledger.Bootstrap?.IsPlaced == true);
        return Named is not null
            ? NewMembers.Named(Named, expected is { IsPlaced: true } ? expected : null)
            : NewMembers.Of(Node, expected, ledger.Configuration, IsAlone).AsLearners();
    }

    /// <summary>Decides what becomes of a replica. One that the operator has not chosen is only described.</summary>
    public Survivor Judge(string group, Ledger ledger, HighWaterMark? mark, string? damage = null, bool isChosen = true)
    {
        var (before, end) = (ledger.Configuration, RecoveryEvents.EndOfWrites(ledger));
        if (damage is not null)
            return new(group, end, before, new(RecoveryState.Failed, $"cannot be read: {damage}"), []);
        var findings = FindingsOf(group, ledger, mark).ToList();
        var obstacle = findings.Find(one => !IsOverridden(one));
        List<string> warnings = [.. findings.Where(IsOverridden).Select(one => one.Risk).OfType<string>()];
        if (isChosen && obstacle is { State: RecoveryState.Removed })
            warnings.Add($"{obstacle.Risk}. It is left alone without --shards {ShardPlace.Of(group)!.Index + 1}");
        var survivor = new Survivor(
            group, end, MarkedMembers(mark, ledger) ?? before,
            obstacle ?? new(RecoveryState.Recoverable, "can be recovered"), warnings);
        if (!isChosen || obstacle is { State: not RecoveryState.Recovered })
            return survivor;
        var next = MembersAfter(ledger);
        if (Numbering.ClockProblem(before, Now) is { } clock)
            OnWrongClock?.Invoke(clock);
        return survivor.IsRecovered
            ? survivor
            : survivor with { Next = (next, Numbering.First(before, ledger.Log.LastIndex, Now)) };

        bool IsOverridden(RecoveryFinding finding) => isChosen && (Scope, finding.State) switch
        {
            (RecoveryScope.Group, _) or (RecoveryScope.SomeShards, RecoveryState.Removed) => true,
            (_, RecoveryState.Recovered) => !IsAsAsked(ledger),
            _ => false,
        };
    }

    /// <summary>
    /// Whether the recovery has done all that it should for a replica. The hosts of a placed set each recover their
    /// own. A shard that has moved away is no failure either, unless it was picked or nothing else is recovered.
    /// </summary>
    public bool IsDone(Survivor one, IEnumerable<Survivor> all, bool wasPicked) => one.Finding.State switch
    {
        RecoveryState.Intact or RecoveryState.Empty or RecoveryState.Removed when Lost is not null => true,
        RecoveryState.Removed => !wasPicked && all.Any(other => other.IsRecovered),
        _ => one.IsRecovered,
    };

    /// <summary>The members in the mark after a loss, or null. The lost entries may have changed the members.</summary>
    public static ClusterConfiguration? MarkedMembers(HighWaterMark? mark, Ledger ledger) =>
        EventOrigin.LossOf(mark, ledger) is null ? null : mark!.LastMembers;

    private IEnumerable<RecoveryFinding> FindingsOf(string group, Ledger ledger, HighWaterMark? mark)
    {
        var (lost, isEmpty) = (EventOrigin.LossOf(mark, ledger), ledger.Log.LastIndex == 0);
        var marked = MarkedMembers(mark, ledger);
        var (last, isRecovered) = (marked ?? ledger.Configuration, RecoveryEvents.EndsWithRecovery(ledger));
        if (isEmpty && marked is null)
            yield return new(RecoveryState.Empty, "has no data here");
        else if (RecoveryEvents.RemovalOf(last, Node.Node) is { } removal)
            yield return new(RecoveryState.Removed, "was removed", $"{removal}. Use it only if they are all lost");
        // After a loss the node does not vote while another voter is gone.
        var gone = lost is not null ? Lost?.Append(Node.Node) : Lost;
        if (gone is not null && !isRecovered && new[] { last.Voters, last.Outgoing }
            .All(voters => voters.IsEmpty || 2 * voters.Except(gone).Count > voters.Count))
            yield return new(RecoveryState.Intact, "keeps its majority");
        if (JournalLossDetector.OutvotedAt(mark, ledger) is > 0 and var index)
            yield return new(
                RecoveryState.Suspect,
                $"differs from the majority at index {index}. If it is right, use --group {group}",
                $"the state of {Node.Node} differs from the majority at index {index}, and the new cluster would have "
                + "that state. Use another node or a backup, unless you know that this state is right");
        if (lost is not null)
            yield return new(
                RecoveryState.Suspect,
                isEmpty ? $"{lost}. Use --group {group} on that node"
                    : $"{lost}. If there is none, use --group {group}",
                lost);
        if (isRecovered)
            yield return RecoveryFinding.Recovered;
    }

    /// <summary>Whether an earlier run has done what this one would do. Otherwise this one corrects it.</summary>
    private bool IsAsAsked(Ledger recovered)
    {
        var (stored, next) = (recovered.Configuration, MembersAfter(recovered));
        // With one replica, the log does not show whether the earlier run had --alone.
        if (next.IsAlone && recovered.Bootstrap!.IsPlaced)
            return false;
        // Autopilot's number comes from the voters before the recovery, and only one of them is left in this log.
        return (HasMembers ? stored.AwaitedVoters == next.AwaitedVoters : stored.AwaitedVoters >= next.AwaitedVoters)
            && stored.Base.Position >= Numbering.Least
            && stored.Members.Values.Select(one => (one.Node, one.Address)).ToHashSet()
                .SetEquals(next.Members.Select(one => (one.Node, one.Address)));
    }
}
