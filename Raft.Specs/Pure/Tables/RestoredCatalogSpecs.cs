using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Backups from before and after a drop, restored beside a shard that has gained a property since.</summary>
public sealed class RestoredCatalogSpecs : TableBench
{
    private readonly byte[] _early, _late;

    public RestoredCatalogSpecs()
    {
        Load(Deploy<Plain>(), 1, _ => new(5));
        _early = Image();
        Deploy<Noted>();
        DeployWithDrop<Plain>();
        Activate();
        _late = Image();
        DeployWithDrop<Taxed>();
    }

    [Fact]
    public void A_first_default_outlasts_restores_in_both_directions()
    {
        var items = Deploy<Retaxed>((release, _) =>
        {
            release.Drops("items.Note");
            release.Began("items.Vat", 19);
        });

        foreach (var backup in (byte[][])[_early, _late])
        {
            Restore(backup);
            Assert.Equal(new(5, 19), Read(() => items[1]));
        }
    }

    [Fact]
    public void After_a_rollback_a_drop_of_what_the_backup_never_had_is_no_slip()
    {
        var items = DeployWithDrop<Plain>();

        Restore(_early);

        Assert.Equal(new(5), Read(() => items[1]));
    }

    [Fact]
    public void The_note_names_the_defaults_that_the_rows_get()
    {
        DeployWithDrop<Retaxed>();

        Assert.Equal("The data of the backup gets the defaults items.Vat = 19.", NoteOn(_late));
        Assert.Null(NoteOn(Image()));
    }

    [Fact]
    public void The_note_names_a_unique_index_that_the_release_no_longer_declares()
    {
        DeployWithDrop<Distinct>();
        var backup = Image();
        Assert.Null(NoteOn(backup));

        DeployWithDrop<Taxed>();

        Assert.Contains("does not declare: items:Net:unique.", NoteOn(backup));
    }

    [Fact]
    public void Shards_that_disagree_on_a_default_refuse_a_backup_that_lacks_it()
    {
        var (right, recent) = (CatalogOf("s-3"), Image());
        DeployWithDrop<Retaxed>();
        Start(_late);

        var refusal = Assert.Throws<InvalidDataException>(
            () => Inspect(_late, CatalogOf("s-1"), CatalogOf("s-2"), right));

        Assert.Contains("(s-1, s-2: items.Vat = 21 as Int32; s-3: items.Vat = 19 as Int32,", refusal.Message);
        Assert.Null(Inspect(recent, CatalogOf("s-1"), right).Note);
    }

    [Fact]
    public void A_shard_that_has_missed_a_release_disagrees_only_if_the_default_was_edited_since()
    {
        var right = CatalogOf("s-2");
        DeployWithDrop<Plain>();
        Start(_late);
        var behind = CatalogOf("s-1");

        DeployWithDrop<Taxed>();
        Assert.Contains("items.Vat = 19", Inspect(_late, behind, right).Note);
        DeployWithDrop<Retaxed>();
        Assert.Throws<InvalidDataException>(() => Inspect(_late, behind, right));
    }

    [Fact]
    public void A_table_that_only_one_shard_has_does_not_spread()
    {
        var right = CatalogOf("s-2");
        Deploy<Taxed>((release, _) =>
        {
            release.Follows(2);
            release.Has<int, Plain>("coupons");
        });
        DeployWithDrop<Taxed>();

        var refusal = Assert.Throws<InvalidDataException>(() => Inspect(_late, CatalogOf("s-1"), right));

        Assert.Contains("coupons.Net as Int32; s-2: none of these", refusal.Message);
    }

    private ShardCatalog CatalogOf(string shard) => new(shard, Engine.Catalog);

    private InspectedTables Inspect(byte[] backup, params ShardCatalog[] shards) =>
        Engine.Inspect(new MemoryStream(backup), shards);

    private string? NoteOn(byte[] backup) => Inspect(backup, CatalogOf("s-1")).Note;

    private RaftTable<int, TRow> DeployWithDrop<TRow>()
        where TRow : notnull => Deploy<TRow>((release, _) => release.Drops("items.Note"));

    private void Restore(byte[] backup)
    {
        using var image = new MemoryStream();
        var inspected = Inspect(backup, CatalogOf("s-1"));
        Assert.Null(inspected.Mismatch);
        inspected.Copy(new MemoryStream(backup), image);
        Start(image.ToArray());
    }

    private void Start(byte[] image)
    {
        ((IStateMachine)Machine).Restore(new MemoryStream(image));
        Commit(Engine.Declaration);
    }

    private sealed record Plain(int Net);

    private sealed record Noted(int Net, string? Note = null);

    private sealed record Taxed(int Net, int Vat = 19);

    private sealed record Retaxed(int Net, int Vat = 21);

    private sealed record Distinct([RaftIndex(Unique = true)] int Net, int Vat = 19);
}
