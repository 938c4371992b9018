using Microsoft.Data.Sqlite;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>A file becomes smaller when most of its data is deleted.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FileSizeSpecs : IDisposable
{
    private const long MiB = 1 << 20;

    private readonly TempFolder _folder = TempFolder.Create("size");

    private string Place => Path.Combine(_folder, "data.db");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_file_shrinks_in_steps_and_keeps_space_for_new_data()
    {
        using (var file = Open())
        {
            Fill(file, 60);
            file.Run("DELETE FROM t WHERE rowid > 5");
            for (var step = 0; step < 10; step++)
                file.Shrink();
        }

        Assert.InRange(new FileInfo(Place).Length, 5 * MiB, 13 * MiB);
    }

    [Theory]
    [InlineData(true, 60)]
    [InlineData(false, 27)]
    public void A_file_keeps_the_half_that_a_snapshot_frees_but_not_that_of_a_replica(bool keepsRoom, int sizeMiB)
    {
        using (var file = Open())
        {
            Fill(file, 60);
            file.Run("DELETE FROM t WHERE rowid <= 33");
            for (var step = 0; step < 10; step++)
                file.Shrink(keepsRoom);
        }

        Assert.InRange(new FileInfo(Place).Length, sizeMiB * MiB, (sizeMiB + 3) * MiB);
    }

    [Fact]
    public void The_write_ahead_log_has_its_usual_size_again_after_a_large_transaction()
    {
        using var file = Open();
        Fill(file, 60);

        Fill(file, 1);

        Assert.InRange(new FileInfo(Place + "-wal").Length, 1 * MiB, 5 * MiB);
    }

    [Fact]
    public void A_file_of_an_older_version_is_rebuilt_once_when_it_is_mostly_empty()
    {
        using (var old = new SqliteConnection($"Data Source={Place};Pooling=False"))
        {
            old.Open();
            old.Run("PRAGMA journal_mode = WAL; CREATE TABLE t (x)");
            Fill(old, 60);
            old.Run("DELETE FROM t WHERE rowid > 5");
        }

        Assert.InRange(new FileInfo(Place).Length, 60 * MiB, 80 * MiB);
        using (var file = Open())
            Assert.Equal(5L, new SqliteCommand("SELECT COUNT(*) FROM t", file).ExecuteScalar());

        Assert.InRange(new FileInfo(Place).Length, 5 * MiB, 10 * MiB);
    }

    [Fact]
    public void Only_a_new_file_takes_the_size_of_its_pages_from_the_settings()
    {
        Open("page-size = 16KiB").Dispose();
        using var file = Open("page-size = 4KiB");
        Fill(file, 20);
        Fill(file, 1);

        Assert.Equal(16 << 10, file.PageBytes());
        Assert.InRange(new FileInfo(Place + "-wal").Length, 1 * MiB, 5 * MiB);
        Assert.Contains("raft.journal.page-size", Record.Exception(() => Open("page-size = 12KiB")).Message);
    }

    private SqliteConnection Open(string more = "") => SqliteFile.Open(
        Akka.Configuration.ConfigurationFactory.ParseString(
            $"connection-string = \"{SqliteFile.ConnectionTo(Place.WithSlashes())}\"\n{more}"),
        "raft.journal", file => file.Run("CREATE TABLE IF NOT EXISTS t (x)"));

    private static void Fill(SqliteConnection file, int megabytes)
    {
        file.Run("BEGIN");
        for (var i = 0; i < megabytes; i++)
            file.Run("INSERT INTO t VALUES (zeroblob(1048576))");
        file.Run("COMMIT");
    }
}
