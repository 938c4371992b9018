namespace Raft.Specs.Processes.Life;

/// <summary>
/// The same life in each of the three uses: a founding, a lost disk, a new machine, a refused removal, two restores and
/// a lost majority. Each use begins with another node.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ClusterLifeSpecs
{
    [Fact]
    public Task The_store_keeps_its_writes_and_repeats_no_revision() => ClusterLife.Run(new LivingStore(), [1, 2, 3]);

    [Fact]
    public Task A_machine_keeps_its_commands_and_repeats_no_index() =>
        ClusterLife.Run(new LivingPrograms(isJournal: false), [2, 3, 1]);

    [Fact]
    public Task The_journal_keeps_its_events_and_repeats_no_offset() =>
        ClusterLife.Run(new LivingPrograms(isJournal: true), [3, 1, 2]);
}
