using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables;

/// <summary>What becomes of a fill that version 0.8.0 has begun.</summary>
public sealed class UnfinishedFillSpecs : TableBench
{
    public UnfinishedFillSpecs() => Load(
        Deploy<Line>((release, _) => release.Has<int, Line>("others")), 5, key => new(key, key < 3 ? "filled" : null));

    [Fact]
    public void The_first_command_ends_it_and_it_stays_a_problem_until_it_is_accepted()
    {
        ActivateFills(2, "items.Note", "others.Note");
        var items = DeployAfter(2);

        Do(() => items.Set(6, new(6)));
        FinishChores();

        Assert.Equal("filled filled - - - -", NotesOf(items));
        Assert.Equal((2, 0), (Engine.Binding.Catalog.CompleteVersion, Engine.Versions.Fills));
        Assert.All(Engine.Symptoms, one => Assert.Equal(ProblemCode.FillFailing, one.Code));
        Assert.Contains("--accept-fill items.Note", Engine.Symptoms.First().Advice);
        Assert.All(["items", "items.Nope"], path => Fails(() => Request(TableRequestKind.AcceptFill, path)));
        Request(TableRequestKind.AcceptFill, "items.Note");
        Request(TableRequestKind.AcceptFill, "items.Note");
        DeployAfter(2);
        Assert.Contains("fill of others.Note", Assert.Single(Engine.Symptoms).Sentence);
    }

    [Fact]
    public void An_idle_leader_ends_it_also_without_room()
    {
        ActivateFills(2, "items.Note");
        DeployAfter(2);

        Assert.True(Engine.HasChore(ClockMs, mayGrow: false));
        Request(TableRequestKind.CleanUp);

        Assert.Single(Engine.Symptoms);
        Assert.False(Engine.HasChore(long.MaxValue - 1));
    }

    [Fact]
    public void A_migration_of_its_table_computes_it_once_an_operator_has_accepted_it()
    {
        ActivateFills(2, "items.Note");
        var items = DeployAfter(2, (release, table) => Compute(release, table, version: 3));
        Assert.Contains("--accept-fill items.Note", Fails(() => Activate(3)));

        Request(TableRequestKind.AcceptFill, "items.Note");
        Assert.Empty(Try(version: 3));
        Activate(3);
        FinishChores();

        Assert.Empty(Engine.Symptoms);
        Assert.Equal("filled filled 3 4 5", NotesOf(items));
        Assert.Equal("filled filled 3 4 5", NotesOf(DeployAfter(3)));
    }

    [Fact]
    public void A_migration_behind_it_waits_for_the_operator_whichever_build_leads()
    {
        Deploy<Line>((release, table) => Compute(release, table, version: 2));
        ActivateFirst();
        PutFillFirst("others.Note");

        Deploy<Line>((release, table) => Compute(release, table, version: 2));
        FinishChores();
        Assert.Equal(1, Engine.Binding.Catalog.CompleteVersion);
        Assert.Contains(Engine.Symptoms, one => one.Sentence.Contains("migration of items to version 2 waits"));
        Request(TableRequestKind.AcceptFill, "others.Note");
        FinishChores();

        Assert.Equal((2, 0), (Engine.Binding.Catalog.CompleteVersion, Engine.Symptoms.Count()));
    }

    [Fact]
    public void So_does_one_that_a_leader_of_0_8_0_has_activated_after_its_end()
    {
        ActivateFills(2, "others.Note");
        var items = DeployAfter(2, (release, table) => Compute(release, table, version: 3));
        FinishChores();

        StoredFills.QueueCopy(Engine, NextContext(), 3, "items");
        FinishChores();

        Assert.Equal(2, Engine.Binding.Catalog.CompleteVersion);
        Request(TableRequestKind.AcceptFill, "others.Note");
        FinishChores();
        Assert.Equal(("filled filled 3 4 5", 3), (NotesOf(items), Engine.Binding.Catalog.CompleteVersion));
    }

    [Fact]
    public void No_other_step_is_activated_before_it_is_accepted()
    {
        ActivateFills(2, "others.Note");

        DeployAfter(2, (release, table) => Compute(release, table, version: 3));
        Assert.Contains("--accept-fill others.Note", Fails(() => Activate(3)));
        Deploy<Bare>((release, _) =>
        {
            release.Follows(2);
            release.Drops("items.Note", version: 3);
        });
        Assert.Contains("the step for items.Note must wait", Fails(() => Activate(3)));
        Request(TableRequestKind.AcceptFill, "others.Note");
        Activate(3);

        Assert.Equal(3, Engine.Binding.Catalog.Version);
    }

    [Fact]
    public void A_drop_of_its_property_ends_the_problem()
    {
        ActivateFills(2, "items.Note");
        Deploy<Bare>((release, _) =>
        {
            release.Follows(2);
            release.Drops("items.Note", version: 3);
        });

        Activate(3);

        Assert.Empty(Engine.Symptoms);
    }

    [Theory]
    [InlineData("others.Note")]
    [InlineData("items.Note")]
    public void A_migration_that_it_has_waited_for_keeps_its_line_beside_Succeeds(string filled)
    {
        Deploy<Line>((release, table) => Compute(release, table, version: 2));
        ActivateFirst();
        ActivateFills(3, filled);

        DeployAfter(3);
        Assert.Contains("which this data has not completed", Engine.Mismatch);
        var items = DeployAfter(3, (release, table) => Compute(release, table, version: 2));
        FinishChores();

        Assert.Equal(("filled filled 3 4 5", 3), (NotesOf(items), Engine.Binding.Catalog.CompleteVersion));
        Assert.Contains(filled, Assert.Single(Engine.Symptoms).Sentence);
    }

    [Fact]
    public void A_release_must_name_its_version_and_cannot_give_that_to_a_migration()
    {
        ActivateFills(2, "items.Note");

        Deploy<Line>();
        Assert.Contains("write Succeeds(2)", Engine.Mismatch);
        Deploy<Line>((release, table) => Compute(release, table, version: 2));
        Assert.Contains("give new steps the version 3", Engine.Mismatch);
        Assert.Throws<InvalidOperationException>(() => DeployAfter(2, (release, table) => Compute(release, table, 2)));
    }

    [Fact]
    public void A_release_of_0_8_0_that_still_has_it_can_declare_itself()
    {
        ActivateFills(2, "items.Note");
        DeployAfter(2);
        FinishChores();

        var old = Engine.Schema with { Oldest = 1, Steps = [new(2, StepKind.Fill, "items.Note")] };

        Assert.Empty(CatalogMerge.Of(Engine.Binding.Catalog, old).Differences);
    }

    private static void Compute(OpenTables release, RaftTable<int, Line> table, int version) =>
        release.Migrates(table, (Line old) => old with { Note = old.Note ?? $"{old.Net}" }, line => line, version);

    private RaftTable<int, Line> DeployAfter(int version, Action<OpenTables, RaftTable<int, Line>>? more = null) =>
        Deploy<Line>((release, table) =>
        {
            release.Follows(version);
            more?.Invoke(release, table);
        });

    private string NotesOf(RaftTable<int, Line> items) =>
        Read(() => string.Join(' ', items.Seek().Select(item => item.Value.Note ?? "-")));

    private sealed record Line(int Net, string? Note = null);

    private sealed record Bare(int Net);
}
