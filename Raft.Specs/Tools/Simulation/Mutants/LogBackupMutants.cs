using Raft.Actors.Backups;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Groups.Backups;
using Raft.Specs.Pure.Groups.Backups.Log;
using Raft.Specs.Pure.Tables.History;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the log backup, in rolling forward and in undo.</summary>
internal static class LogBackupMutants
{
    private const string Simulated = nameof(HistorySimulationSpecs), Rolled = nameof(RollForwardSpecs);
    private const string Copied = nameof(ShardCopySpecs), Undone = nameof(UndoSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("log backup: a node gives uncommitted entries", nameof(LogBackupSource),
            "(node.Ledger, node.Applier.AppliedIndex)", "(node.Ledger, node.Ledger.Log.LastIndex)")
        {
            Spec = Simulated,
        },
        new("log backup: the archive keeps nothing for it", nameof(LogBackupSource),
            "part.Last > _stored", "part.Last < 0") { Spec = Simulated },
        new("log backup: a member that is behind proves a time", nameof(ShardCopy),
            "position >= proof?.Position", "position >= 0") { Spec = Copied },
        new("log backup: only the first member is asked", nameof(ShardCopy),
            "IsCurrent(page) && Continues(page)", "IsCurrent(page)") { Spec = Copied },
        new("log backup: a gap needs no full backup", nameof(LogEnds),
            "&& _backups[shard].Index >= run.After", "") { Spec = Copied },
        new("log backup: a new history needs no full backup", nameof(LogEnds),
            "_backups[shard].History == run.End.History &&", "") { Spec = Copied },
        new("log backup: rotation goes by names alone", nameof(BackupRotation),
            "&& section.Last <= first.Index", "") { Spec = Rolled },
        new("log backup: rotation keeps only what the newest backup needs", nameof(BackupRotation),
            "remaining.Where(backup => HaveOneHistory(newest, backup))", "remaining.Take(0)") { Spec = Rolled },
        new("log backup: the restore of one shard ends the log of the others", nameof(BackupRotation),
            "kept.Count < keep", "keep < 0") { Spec = nameof(BackupRotationSpecs) },
        new("log backup: a jump of the clock counts as time that has passed", nameof(Timeline),
            "between.To - between.From < 2 * _closeMs", "between.To > 0") { Spec = nameof(WrongClockSpecs) },
        new("log backup: a jump that the clock has taken back counts as a silence", nameof(Timeline),
            "DropFrom(silences, lowest);", "") { Spec = nameof(WrongClockSpecs) },
        new("log backup: the return of a clock that was behind counts as a silence", nameof(Timeline),
            "highest = Math.Max(highest, instants[^1]);", "") { Spec = nameof(WrongClockSpecs) },
        new("log backup: a small jump that the clock has taken back proves its times", nameof(Timeline),
            "jump.To >= lowest", "jump.To < 0") { Spec = nameof(WrongClockSpecs) },
        new("log backup: a missing file is passed over", nameof(ShardHistory),
            "if (end >= last)", "if (end >= 0)") { Spec = Rolled },
        new("log backup: a time that has come twice is the first", nameof(Timeline),
            "(count += change) == 1", "(count += change) >= 1") { Spec = nameof(WrongClockSpecs) },
        new("log backup: a new writer believes the names of a wrong clock", nameof(LogEnds),
            ".OrderBy(one => string.CompareOrdinal(one.Name, present) < 0)", ".OrderBy(one => true)")
        { Spec = nameof(NewWriterSpecs) },
        new("log backup: undo forgets the unique values of its later lines", nameof(UndoneUniques),
            "notes.View.Find(first) is { } changed", "notes.View.Find(first) is { Number: 1 } changed")
        { Spec = Undone },
        new("log backup: a damaged last file is passed over", nameof(GroupHistory),
            "string.CompareOrdinal(file, last) > 0", "file == last") { Spec = Rolled },
        new("log backup: undo overwrites a later write", nameof(UndoPlan),
            "later.Position > position", "later.Position < 0") { Spec = Undone },
        new("log backup: undo brings back a row that was removed again", nameof(TableAccess),
            "tables.MissesRemoval(name);", "") { Spec = Undone },
        new("log backup: an undone request keeps its receipt", nameof(Corrector),
            "Receipts.Undo(tables.Rows, _request.Lines[0].Receipt);", "") { Spec = Undone },
        new("log backup: a group that has gone back continues the files", nameof(ShardCopy),
            "LogFile.CheckOf(first) != stored.Check", "stored.Check == 0") { Spec = nameof(PutBackSpecs) },
        new("log backup: extra backups rotate the old ones away", nameof(BackupRotation),
            "ageMs < (keep - 0.5) * every.TotalMilliseconds", "ageMs < 0") { Spec = nameof(BackupRotationSpecs) },
        new("log backup: undo goes past a command that stays", nameof(UndoPlan),
            "if (obstacle is not null)", "if (obstacle is \"\")") { Spec = Undone },
        new("log backup: undo crosses a switch", nameof(UndoPlan),
            "step.Version > before.Version || hasEnded", "step.Version > before.Version") { Spec = Undone },
        new("log backup: the rows of a switch count as changes", nameof(LoggedCommand),
            "&& !(IsBackground && Before.Of(name) is null)", "") { Spec = Undone },
    ];
}
