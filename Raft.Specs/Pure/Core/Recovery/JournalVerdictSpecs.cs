using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Recovery;

/// <summary>The verdict on a journal for every combination of facts.</summary>
public sealed class JournalVerdictSpecs
{
    /// <summary>
    /// Each combination matches exactly one row, so their order means nothing. The folder is empty, knows of no event
    /// yet, or knows of 10. The last fact is whether the node has refused this path before.
    /// </summary>
    private const string Table = """
        place           | file by the note         | folder    | events  | refused | verdict
        missed          | *                        | *         | *       | *       | Missing
        inside          | *                        | *         | *       | *       | Own
        inside-lacking  | *                        | *         | *       | *       | Unconfirmed
        outside         | same,raised              | *         | *       | *       | Own
        outside         | no-note                  | empty     | 0       | *       | Own
        outside         | no-note                  | empty     | 9,10,11 | no      | Unknown
        outside         | no-note                  | empty     | 9,10,11 | yes     | RefusedBefore
        outside         | no-note,copy             | 0         | *       | *       | Own
        outside         | no-note,copy,unclaimed   | 10        | 10,11   | *       | Own
        outside         | no-note,copy,unclaimed   | 10        | 0,9     | *       | Another
        outside         | copy,unclaimed,old,other | empty     | 0       | *       | Own
        outside         | copy                     | empty     | 9,10,11 | no      | Own
        outside         | copy                     | empty     | 9,10,11 | yes     | Outdated
        outside         | unclaimed,old,other      | empty     | 9,10,11 | *       | Outdated
        outside         | unclaimed                | 0         | 0       | *       | Outdated
        outside         | unclaimed                | 0         | 9,10,11 | *       | Own
        outside         | old,other                | 0         | *       | *       | Outdated
        outside         | old,other                | 10        | *       | *       | Another
        """;

    private static readonly JournalStamp Noted = new(Identity: 7, Generation: 1, Birth: "own");
    private static readonly string[] Places = ["missed", "inside", "inside-lacking", "outside"];

    private static readonly (string Name, JournalStamp Stamp)[] Files =
    [
        ("same", Noted), ("raised", Noted with { Generation = 2 }),     // by another node that has chosen this file
        ("copy", new(7, 1, "copy")), ("copy", new(7, 2, "copy")), ("old", new(7, 0, "own")), ("old", new(7, 0, "copy")),
        ("other", new(8, 1, "own")), ("other", new(8, 2, "copy")),
        ("unclaimed", new(0, 0, "own")), ("unclaimed", new(0, 0, "copy")),
    ];

    [Fact]
    public void Every_combination_of_facts_has_the_verdict_of_exactly_one_row()
    {
        var rows = Table.Split('\n')[1..].Select(row => row.Split('|', StringSplitOptions.TrimEntries)).ToList();
        HashSet<string[]> used = [];

        foreach (var (words, facts) in Combinations())
        {
            var row = Assert.Single(rows, row => words.Zip(row).All(
                cell => cell.Second == "*" || cell.Second.Split(',').Contains(cell.First)));
            Assert.True(row[^1] == $"{facts.Verdict}", $"{string.Join(" | ", words)} is {facts.Verdict}");
            Assert.Equal(row[^1] is "Another" or "Outdated" or "RefusedBefore", facts.IsForeign);
            used.Add(row);
        }

        Assert.Equal(rows.Count, used.Count);
    }

    [Theory]
    [InlineData("journal.db/events", false)]    // it is damaged, and a leader repairs it
    [InlineData("other.db/events", true)]
    [InlineData(null, true)]                    // the mark of an earlier version
    public void A_journal_inside_the_folder_may_lack_entries_only_if_the_mark_names_it(string? named, bool isRefused)
    {
        var ledger = new SimulatedCluster(1).Elect().Replica.Ledger;
        var whole = new HighWaterMark(
            ledger.Bootstrap!.Incarnation, ledger.Epoch ?? 0, Position: 10, ledger.Term, null, ledger.Log.LastTerm,
            ledger.Log.LastIndex);
        whole = whole with { JournalInside = named };
        var longer = whole with { LastLogIndex = whole.LastLogIndex + 1 };

        Assert.Equal(isRefused, MayBeElsewhere(longer, ledger, position: 9));
        Assert.Equal(isRefused, MayBeElsewhere(whole, new Ledger(), position: 0));
        Assert.False(MayBeElsewhere(whole, ledger, position: 9));       // its last event was no entry
        Assert.False(MayBeElsewhere(longer, ledger, position: 11));     // a leader has replaced its entries since
    }

    private static bool MayBeElsewhere(HighWaterMark mark, Ledger ledger, long position) =>
        JournalFacts.LacksEntriesOfAnother(mark, "journal.db/events", ledger, position);

    private static IEnumerable<(string[] Words, JournalFacts Facts)> Combinations() =>
        from place in Places
        from file in Files
        from note in (JournalStamp?[])[Noted, null]
        from last in (long?[])[null, 0, 10]
        from highest in (long[])[0, 9, 10, 11]
        from flags in Enumerable.Range(0, 8)    // the two higher ones are facts that the place leaves open
        select (
            new[]
            {
                place, note is null ? "no-note" : file.Name, last is null ? "empty" : $"{last}", $"{highest}",
                (flags & 1) != 0 ? "yes" : "no",
            },
            new JournalFacts(
                file.Stamp, highest, note, last, WasRefused: (flags & 1) != 0, IsMissed: place == "missed",
                IsInside: place == "missed" ? (flags & 2) != 0 : place != "outside",
                MayBeElsewhere: place is "missed" or "outside" ? (flags & 4) != 0 : place != "inside"));
}
