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
    /// yet, or knows of 10. The mark may name this file, and the node may have refused it before.
    /// </summary>
    private const string Table = """
        file by the note | folder | events  | marked | refused | verdict
        *                | empty  | 0       | *      | *       | Own
        no-note,current  | empty  | 9,10,11 | *      | no      | Own
        no-note,current  | empty  | 9,10,11 | *      | yes     | Outdated
        old,other        | empty  | 9,10,11 | *      | *       | Outdated
        no-note,current  | 0      | *       | *      | *       | Own
        old,other        | 0      | *       | *      | *       | Outdated
        no-note,current  | 10     | 10,11   | *      | *       | Own
        no-note          | 10     | 9       | yes    | *       | Own
        current          | 10     | 9       | yes    | *       | Another
        no-note,current  | 10     | 9       | no     | *       | Another
        no-note,current  | 10     | 0       | *      | *       | Another
        old,other        | 10     | *       | *      | *       | Another
        """;

    private static readonly JournalStamp Noted = new(Identity: 7, Generation: 1);

    private static readonly (string Name, JournalStamp Stamp)[] Files =
    [
        ("current", Noted), ("current", new(7, 2)),     // raised by another node that has chosen this file
        ("old", new(7, 0)), ("other", new(8, 1)), ("other", new(8, 2)), ("other", JournalStamp.None),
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
        from file in Files
        from note in (JournalStamp?[])[Noted, null]
        from last in (long?[])[null, 0, 10]
        from highest in (long[])[0, 9, 10, 11]
        from marked in (string[])["yes", "no"]
        from refused in (string[])["yes", "no"]
        select (
            new[] { note is null ? "no-note" : file.Name, last?.ToString() ?? "empty", $"{highest}", marked, refused },
            new JournalFacts(file.Stamp, highest, note, last, marked == "yes", refused == "yes"));
}
