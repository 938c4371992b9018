using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>Turns a leader's proposals into entries of its log, and raises the feature level that they need.</summary>
internal sealed class LogAppender(
    Replica replica, ProposalQueue proposals, Replication replication, MembershipChange change,
    LeadershipTransfer transfer, ClusterClock clock, TimeSpan electedAt)
{
    private Ledger Ledger => replica.Ledger;

    /// <summary>
    /// The time of the next batch. There is none during a transfer of leadership: the transferee would lack its entries
    /// and lose the election. The waiting commands are refused when this leader steps down.
    /// </summary>
    public TimeSpan BatchAt =>
        replica.History.IsFounding || replica.HoldsCommands ? TimeSpan.MaxValue
        : transfer.IsInProgress ? TimeSpan.MaxValue : proposals.BatchAt;

    /// <summary>The refusal to give if the log cannot be raised to a feature level now, or null if it can.</summary>
    public CommandAnswer? Refuse(FeatureLevel level, TimeSpan now) => replica.Levels.Refuse(level, IsNew(now));

    /// <summary>
    /// Accepts a command if all members can apply it. If it needs a higher feature level than the log has, an entry
    /// that raises the level is appended first. An older version stops at that entry, and so never misapplies the
    /// command. The same entry changes the hold.
    /// </summary>
    public void OnPropose(Propose propose, Turn turn)
    {
        var isNew = IsNew(turn.Now);
        var level = replica.Levels.IfKnown(new(propose.WantedLevel, 0), isNew)
            .And(propose.Kind == EntryKind.Command ? replica.Levels.Floor : default)
            .And(new(propose.Level, propose.LibraryLevel)).And(replica.Levels.OfLog);
        var reconfigures = replica.Levels.MustRaise(level) || propose.Hold is not null;
        if (replica.Levels.Refuse(level.And(new(propose.TrialLevel, 0)), isNew) is { } refusal)
            turn.Answer(propose.Ticket, refusal);
        else if (reconfigures && !change.IsCommitted)
            turn.Answer(propose.Ticket, new CommandAnswer.NotCommitted("the last configuration is not committed yet"));
        else if (proposals.Add(propose, transfer.IsInProgress, turn) && reconfigures)
            AppendLevel(level, turn, propose.Hold);
    }

    public void OnRaiseLevel(FeatureLevel level, Turn turn)
    {
        if (Refuse(level, turn.Now) is null && change.IsCommitted && !transfer.IsInProgress)
            AppendLevel(level.And(Ledger.Configuration.Levels), turn);
    }

    /// <summary>Raises the log to the levels that need no command: see <see cref="FeatureLevels.Due"/>.</summary>
    public void RaiseIfDue(Turn turn)
    {
        if (!replica.History.IsFounding && !replica.HoldsCommands
            && replica.Levels.Due(IsNew(turn.Now)) is var level && level != default)
            OnRaiseLevel(level, turn);
    }

    /// <summary>Appends and sends the waiting commands if their batch is due. Returns whether it was.</summary>
    public bool AppendBatch(Turn turn)
    {
        if (turn.Now < BatchAt
            || proposals.TakeBatch(Ledger.Log.LastIndex + 1, Ledger.Term, clock.Ms(turn.Now), turn.Now)
                is not { } batch)
            return false;
        var (ready, needed) = replica.Rehearse?.Invoke(batch) ?? (batch, default);
        if (ready.Count > 0)
            Append(ready, turn);
        turn.IsWritingBatch = ready.Count == batch.Count;
        replication.SendEntries(turn, ready);
        var rest = proposals.TakeBack(batch, ready.Count, needed);
        if (needed == default)
            proposals.PutFirst(rest);
        foreach (var again in needed == default ? [] : rest)
            OnPropose(again, turn);
        return true;
    }

    /// <summary>Writes the whole batch as one event. A leader appends entries and never deletes them (§5.3).</summary>
    public void Append(IReadOnlyList<LogEntry> batch, Turn turn)
    {
        turn.Record(new EntriesAppended(Ledger.Log.LastIndex, batch));
        proposals.Appended(Ledger.Log.LastIndex, turn.Now);
    }

    private void AppendLevel(FeatureLevel level, Turn turn, bool? hold = null)
    {
        var isRaised = hold is null || replica.Levels.MustRaise(level);
        var next = Ledger.Configuration.At(replica.Levels.WithClass(level)).OrWith(replica.Settings.NewTokenKey)
            .WithHold(hold ?? Ledger.Configuration.IsOnHold);
        var kind = !isRaised ? EntryKind.Configuration : level.Library > 0 ? EntryKind.LibraryLevel : EntryKind.Level;
        Append([clock.NewEntry(kind, turn.Now, next)], turn);
        if (isRaised)
            turn.Note(new Decision.LevelRaised(Ledger.Log.LastIndex, level));
        replication.SendEntries(turn);
    }

    private bool IsNew(TimeSpan now) => now - electedAt < replica.Settings.ElectionTimeoutMax;
}
