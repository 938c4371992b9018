using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables.Indexes;

public sealed class ReferenceSpecs : TableBench
{
    private const string Name = "items:Parent:references-parents";

    private RaftTable<int, string> _parents = null!;

    [Fact]
    public void A_row_needs_its_parent_by_the_end_of_its_command()
    {
        var children = DeployWith<Child>();

        var failure = Assert.Throws<CommandFailedException>(() => Do(() => children.Set(1, new(7))));
        Assert.Equal((FailureCodes.Reference, Name), (failure.Kind!.Code, failure.Kind.IndexName));
        Assert.EndsWith("1 refers to parents 7, which does not exist", failure.Message);
        Do(() =>
        {
            children.Set(1, new(7));
            children.Set(2, new(null));
            _parents.Set(7, "late");
        });
        Assert.Equal([1], Keys(() => children.Seek<int?>(child => child.Parent).At(7)));
    }

    [Fact]
    public void A_release_cannot_drop_a_property_whose_default_would_violate_its_reference()
    {
        DeployWith<Owned>();
        Do(() => _parents.Set(1, ""));

        var items = DeployWith<Unowned>((release, _) => release.Drops("items.Parent"));

        var refusal = Assert.Throws<CommandFailedException>(() => Load(items, 1, _ => new("")));
        Assert.Contains("would violate the reference", refusal.Message);
    }

    [Fact]
    public void A_parent_can_go_only_with_its_children()
    {
        var children = DeployWith<Child>();
        Load(_parents, 1, _ => "");
        Load(children, 1, _ => new(1));

        Assert.Equal(
            "parents 1 cannot be removed, because items 1 refers to it", Fails(() => Do(() => _parents.Remove(1))));
        Do(() => _ = _parents.Remove(1) && children.Remove(1));
    }

    [Fact]
    public void A_cascade_follows_chains_and_cycles_at_once()
    {
        var nodes = Deploy<Node>();
        Load(nodes, 3000, key => new(key == 1 ? 2999 : key == 3000 ? 3000 : key - 1));

        Do(() => Assert.True(nodes.Remove(5) && nodes.Count == 1));
    }

    [Fact]
    public void A_cascade_beyond_the_limits_changes_nothing()
    {
        var children = DeployWith<Dependent>();
        Load(_parents, 1, _ => "");
        Load(children, 200, _ => new(1));
        MaxCommandBytes = 4000;

        var failure = Assert.Throws<CommandFailedException>(
            () => Do(() => Record.Exception(() => _parents.Remove(1))));

        Assert.Equal(FailureCodes.TooLarge, failure.Kind!.Code);
        Assert.Equal((1, 200), Read(() => (_parents.Count, children.Count)));
    }

    [Fact]
    public void A_release_without_the_reference_leaves_no_orphan_and_removes_no_child()
    {
        var children = DeployWith<Dependent>();
        Load(_parents, 2, _ => "");
        Load(children, 1, _ => new(1));
        var old = DeployWith<Loose>();

        Fails(() => Do(() => old.Set(2, new(9))));
        Assert.EndsWith($"--drop-index {Name}", NeedsUpgrade(() => Do(() => _parents.Remove(1))));
        Do(() => _parents.Remove(2));
    }

    [Fact]
    public void A_new_reference_names_the_orphans_and_holds_for_new_rows_at_once()
    {
        Load(DeployWith<Loose>(), 9, key => new(key % 4));
        Load(_parents, 3, _ => "");
        var children = DeployWith<Child>();

        Fails(() => Do(() => children.Set(10, new(0))));
        Assert.EndsWith("is being built", Waits(() => Do(() => _parents.Remove(3))));
        FinishChores();

        Assert.Equal(
            "4 refers to parents 0, which does not exist; 8 refers to parents 0, which does not exist",
            Assert.Single(Engine.Symptoms).Detail);
        Fails(() => Do(() => _parents.Remove(3)));
        Do(() => _parents.Set(0, ""));
        Request(TableRequestKind.RebuildIndex, Name);
        FinishChores();
        Assert.Empty(Engine.Symptoms);
    }

    [Fact]
    public void A_migration_that_would_leave_an_orphan_fails_before_its_switch()
    {
        var children = DeployWith<Child>();
        Load(_parents, 2, _ => "");
        Load(children, 2, key => new(key));
        children = DeployWith<Child>((release, _) => release.Copies(
            release.Had<int, string>("parents"), [_parents], (key, row) => _parents.Set(key + 1, row)));

        Waits(() => Do(() => children.Set(3, new(1))));
        Assert.EndsWith("1 refers to parents 1, which does not exist", Assert.Single(Try()));
    }

    [Fact]
    public void A_reference_that_only_the_new_record_has_waits_for_the_switch_and_then_holds()
    {
        Load(DeployWith<Loose>(), 2, _ => new(1));
        Load(_parents, 2, _ => "");
        var children = DeployWith<Dependent>((release, table) =>
            release.Migrates(table, (Loose old) => new(old.Parent), row => new Loose(row.Parent)));

        Waits(() => Do(() => children.Set(3, new(2))));
        Waits(() => Do(() => _parents.Remove(1)));
        Activate();

        Do(() => _parents.Remove(1));
        Assert.Equal(0, Read(() => children.Count));
    }

    [Fact]
    public void A_switch_in_the_middle_of_the_check_of_a_new_reference_leaves_no_work_in_the_old_table()
    {
        Load(DeployWith<Loose>(), 9, _ => new(1));
        Load(_parents, 1, _ => "");
        DeployWith<Child>();
        for (var left = 4; left > 0; left--)
            Request(TableRequestKind.Chore);
        DeployWith<Child>((release, table) => release.Migrates(table, (Child old) => old, row => row));

        Activate();

        Assert.Empty(Engine.Summarize().SelectMany(table => table.Work));
    }

    [Fact]
    public void A_cascade_reaches_the_copy_of_a_migration()
    {
        var children = DeployWith<Dependent>();
        Load(_parents, 2, _ => "");
        Load(children, 4, key => new(1 + (key % 2)));
        children = DeployWith<Dependent>(
            (release, table) => release.Migrates(table, (Dependent old) => old, row => row));
        Assert.Empty(Try());

        Do(() => _parents.Remove(1));
        Switch();

        Assert.Equal([1, 3], Keys(children.Seek));
    }

    [Fact]
    public void A_reference_that_could_not_hold_is_refused_at_the_start()
    {
        Assert.Contains("has no such table", Assert.Throws<InvalidOperationException>(() => Deploy<Child>()).Message);
        Assert.Contains("needs the type of the keys", RefusalOf<Named>());
        Assert.Contains("would ignore", RefusalOf<Holder>());

        string RefusalOf<TRow>()
            where TRow : notnull => Assert.Throws<InvalidOperationException>(
                () => new OpenTables(release => _ = (release.Has<int, TRow>(), release.Has<int, string>("parents")))
                    .Engine).Message;
    }

    private RaftTable<int, TRow> DeployWith<TRow>(Action<OpenTables, RaftTable<int, TRow>>? more = null)
        where TRow : notnull => Deploy<TRow>((release, table) =>
        {
            _parents = release.Has<int, string>("parents");
            more?.Invoke(release, table);
        });

    private sealed record Owned(string Name, [RaftReferences("parents")] int Parent = 0);

    private sealed record Unowned(string Name);

    private sealed record Loose(int? Parent);

    private sealed record Child([RaftReferences("parents")] int? Parent);

    private sealed record Dependent([RaftReferences("parents", OnDelete = OnDelete.Cascade)] int? Parent);

    private sealed record Node([RaftReferences("items", OnDelete = OnDelete.Cascade)] int Previous);

    private sealed record Named([RaftReferences("parents")] string Parent);

    private sealed record Holder(Child Inner);
}
