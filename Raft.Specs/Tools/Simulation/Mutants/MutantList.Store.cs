using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Specs.Pure.Stores.KeyValue;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the history, the transactions and the leases of the key-value store.</summary>
internal static partial class MutantList
{
    private static readonly IReadOnlyList<Mutant> OfTheStore =
    [
        new("a read in the past sees a later write", nameof(ChangeLog), "id = earlier;", "break;")
        { Spec = nameof(StoreModelSpecs) },
        new("an item loses the high bits of its version", nameof(StoredItem), " && version == (int)version", "")
        { Spec = nameof(StoredItemSpecs) },
        new("a restore raises the revision of a store without a history", nameof(VersionedStore),
            "lastChange > 0 && lastChange", "lastChange < 0 && lastChange"),
        new("a count in the past has the present keys", nameof(VersionedStore),
            "_changes.MoreKeysAt(revision, keys)", "0") { Spec = nameof(StoreModelSpecs) },
        new("a count in the past is that of another revision", nameof(ChangeLog),
            "counted.Revision == revision", "counted.Revision >= 0") { Spec = nameof(StoreModelSpecs) },
        new("a compaction drops the revision that it names", nameof(VersionedStore),
            "first.At.Index < Compacted", "first.At.Index <= Compacted") { Spec = nameof(StoreModelSpecs) },
        new("the history is kept for ever", nameof(VersionedStore),
            "first.At.ClockMs < clockMs - MaxHistoryMs", "clockMs < 0") { Spec = nameof(StoreModelSpecs) },
        new("a watch passes a delete that the history has dropped", nameof(VersionedStore),
            "after is null && _marks?.LastDelete", "before is null && _marks?.LastDelete")
        {
            Spec = nameof(HistoryGapSpecs),
        },
        new("a page of changes ends in the middle of a revision", nameof(VersionedStore),
            "_changes[end].At.Index == _changes[end - 1].At.Index", "end < 0") { Spec = nameof(TransactionSpecs) },
        new("watchers from before a recovery go on", nameof(VersionedStore),
            "if (isOtherEpoch)", "if (isOtherEpoch && isFirst)") { Spec = nameof(StoreModelSpecs) },
        new("a new leader ends leases before their full time", nameof(LeaseTable),
            "Math.Max(lease.RenewedMs, Term.SinceMs)", "lease.RenewedMs"),
        new("a new leader gives leases no grace period", nameof(LeaseTable),
            "EndedAt(at.ClockMs + GraceMs)", "EndedAt(-1)"),
        new("the end of a lease deletes a key that has left it", nameof(LeasedItems), "many.Remove(before);", "{ }")
        { Spec = nameof(StoreModelSpecs) },
        new("the lease of one key stays when the key is gone", nameof(VersionedStore),
            "_leases.Remove(left.Id);", "_leases.Remove(0);") { Spec = nameof(TransactionSpecs) },
        new("a renewed lease ends at its old time", nameof(LeaseTable),
            "_ends.Remove((EndMs(lease), lease.Id));", ""),
        new("the time left of a lease follows an outdated estimate", nameof(LeaseClock),
            "_term == term ? Math.Max(_aheadMs, aheadMs) : aheadMs", "Math.Max(_aheadMs, aheadMs)"),
        new("an idle leader writes no entry for a new term", nameof(LeaseTable),
            "Term.Term != term ? 0", "term < 0 ? 0"),
        new("a condition about the value of a missing key holds", nameof(Condition),
            "item is not null && Holds(", "item is null || Holds(") { Spec = nameof(StoreModelSpecs) },
        new("a condition for a range holds if one key fits", nameof(TransactionPlan),
            "|| !condition.Holds(item))", "|| (isEmpty && !condition.Holds(item)))") { Spec = nameof(StoreModelSpecs) },
        new("writes although an operation is impossible", nameof(TransactionPlan),
            "budget.Check(put.Lease == 0 || store", "budget.Check(put.Lease != 0 || put.Lease == 0 || store")
        { Spec = nameof(StoreModelSpecs) },
        new("a read in a transaction misses the deletes before it", nameof(ChangeSet),
            "new KeyState(old, null)", "new KeyState(old, old)") { Spec = nameof(StoreModelSpecs) },
        new("each read has the whole limit of the result", nameof(Budget),
            "bytes <= resultBytes", "bytes <= resultBytes * 2") { Spec = nameof(StoreDiskSpecs) },
        new("conditions cost nothing", nameof(TransactionPlan),
            "!budget.Visit(1, item.DataBytes) ||", "!budget.Visit(0, 0) ||") { Spec = nameof(BudgetSpecs) },
        new("a key gets the lease of another key", nameof(PlannedLeases),
            "before?.Lease == lease.Id ? null", "lease.Id != 0 ? null") { Spec = nameof(BudgetSpecs) },
        new("the pages of a read have different revisions", nameof(PageSource),
            "isOfPresent && Revision != 0", "isOfPresent && Revision < 0") { Spec = nameof(PagedReadsSpecs) },
        new("a pin takes a later item for that of its revision", nameof(ReadPin),
            "before.Index <= revision", "before.Index > 0") { Spec = nameof(ReadPinSpecs) },
        new("a pin misses the changes that a compaction drops", nameof(VersionedStore),
            "Pins.TakeOver(_changes[0]);", "") { Spec = nameof(ReadPinSpecs) },
        new("a count loads the values", nameof(KeyCounts),
            "sum.Bytes + item.DataBytes", "sum.Bytes + item.Load().DataBytes") { Spec = nameof(DiskWorkSpecs) },
        new("a new key stays hidden in a gap", nameof(PresentItems), "_gaps.Fill(key);", "_gaps.Fill([]);")
        { Spec = nameof(ManyKeysSpecs) },
        new("a transaction writes a key twice", nameof(TransactionRules),
            "all.Distinct().Length < all.Puts.Length", "all.Puts.Length < 0") { Spec = nameof(StoreModelSpecs) },
        new("a transaction deletes a key that it writes", nameof(TransactionRules),
            "all.PutsIn(keys) > one.PutsIn(keys)", "all.PutsIn(keys) < 0") { Spec = nameof(StoreModelSpecs) },
        new("a restored history has the present value after each change", nameof(KeyValueImageReader),
            "next.TryGetValue(key, out var later) ? later : items.Find(key.Key)", "items.Find(key.Key)")
        { Spec = nameof(StoreModelSpecs) },
        new("drops history otherwise than the last version in the same log", nameof(StoreLimits),
            "_ => AtLevel2", "_ => AtLevel3") { Spec = nameof(TransactionSpecs) },
        new("a list has keys that were deleted since the last commit", nameof(KeyGaps),
            "if (!item.IsDeleted)", "if (item.Version >= 0)") { Spec = nameof(StoreModelSpecs) },
        new("a commit that failed writes over later changes", nameof(PresentItems),
            "changed.Set(later?.Over(item) ?? item);", "changed.Set(item);"),
        new("a store on the disk has a part of its history twice", nameof(VersionedStore),
            "Math.Max(_changes.Count - _replicated, _changes.FirstAfter(_committed))", "_changes.Count - _replicated")
        { Spec = nameof(StoreModelSpecs) },
    ];
}
