using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Stores.Tables;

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
        var items = DeployWithDrop<Retaxed>();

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

        Assert.Equal("The rows of the backup get the defaults items.Vat = 19.", NoteOn(_late));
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

    private string? NoteOn(byte[] backup) => Engine.Inspect(new MemoryStream(backup), [Engine]).Note;

    private RaftTable<int, TRow> DeployWithDrop<TRow>()
        where TRow : notnull => Deploy<TRow>((release, _) => release.Drops("items.Note"));

    private void Restore(byte[] backup)
    {
        using var image = new MemoryStream();
        var inspected = Engine.Inspect(new MemoryStream(backup), [Engine]);
        Assert.Null(inspected.Mismatch);
        inspected.Copy(new MemoryStream(backup), image);
        ((IStateMachine)Machine).Restore(new MemoryStream(image.ToArray()));
        Commit(Engine.Declaration);
    }

    private sealed record Plain(int Net);

    private sealed record Noted(int Net, string? Note = null);

    private sealed record Taxed(int Net, int Vat = 19);

    private sealed record Retaxed(int Net, int Vat = 21);

    private sealed record Distinct([RaftIndex(Unique = true)] int Net, int Vat = 19);
}
