using Microsoft.Data.Sqlite;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>The check of SQLite's write-ahead log, with logs that SQLite has written.</summary>
public sealed class WriteAheadLogSpecs : IDisposable
{
    private const int Header = 32;
    private const int Frame = 24 + 512;

    private readonly TempFolder _folder = TempFolder.Create("wal");

    public void Dispose() => _folder.Dispose();

    /// <summary>Transactions, with an earlier log below them if there was a checkpoint.</summary>
    private byte[] Log(bool hasEarlierLog, bool hasAborted = false, int transactions = 10)
    {
        var file = Path.Combine(_folder, $"{Guid.NewGuid()}.db");
        using var connection = new SqliteConnection($"Data Source={file};Pooling=False");
        connection.Open();
        Run("PRAGMA page_size = 512; PRAGMA journal_mode = WAL; CREATE TABLE t (a)");
        if (hasEarlierLog)
        {
            for (var i = 0; i < 30; i++)
                Run("INSERT INTO t VALUES (randomblob(600))");
            Run("PRAGMA wal_checkpoint(RESTART)");
        }

        if (hasAborted)
        {
            // With a small cache, SQLite writes pages to the log before the end of the transaction.
            Run("PRAGMA cache_size = 5; BEGIN");
            for (var i = 0; i < 200; i++)
                Run("INSERT INTO t VALUES (randomblob(600))");
            Run("ROLLBACK");
        }

        for (var i = 0; i < transactions; i++)
            Run("INSERT INTO t VALUES (randomblob(600))");
        using var log = new FileStream(file + "-wal", FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var bytes = new byte[log.Length];
        log.ReadExactly(bytes);
        return bytes;

        void Run(string sql)
        {
            using var command = connection.CreateCommand();
            command.CommandText = sql;
            command.ExecuteNonQuery();
        }
    }

    private static long? Damage(byte[] log) => WriteAheadLog.FindDamage(new MemoryStream(log));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_log_without_its_last_bytes_is_not_damaged(bool hasEarlierLog)
    {
        var log = Log(hasEarlierLog);

        Assert.Null(Damage(log));
        for (var length = 0; length < log.Length; length += 97)
            Assert.Null(Damage(log[..length]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Any_flipped_bit_before_the_last_transaction_is_found(bool hasEarlierLog)
    {
        var log = Log(hasEarlierLog);
        var salt = log[16..24];
        var frames = Enumerable.Range(0, (log.Length - Header) / Frame)
            .TakeWhile(i => log.AsSpan(Header + (i * Frame) + 8, 8).SequenceEqual(salt)).Count();
        Assert.True(frames > 20);

        // The last transactions have two or three frames each.
        for (var at = 0; at < Header + ((frames - 6) * Frame); at += 13)
        {
            log[at] ^= 1;
            Assert.True(Damage(log) <= at, $"the flipped bit in byte {at} is not found");
            log[at] ^= 1;
        }
    }

    [Fact]
    public void Frames_of_a_transaction_that_was_not_complete_are_not_damage()
    {
        var log = Log(hasEarlierLog: false);
        var last = log.Length - Frame;

        // A crash may leave any of the last frames unwritten.
        log.AsSpan(last - Frame, Frame).Clear();

        Assert.Null(Damage(log));
    }

    [Fact]
    public void The_mark_of_a_commit_in_a_torn_header_is_not_believed()
    {
        var log = Log(hasEarlierLog: false, transactions: 30);
        var torn = 0;
        for (var at = Header; at + (2 * Frame) <= log.Length; at += Frame)
        {
            if (512 - (at % 512) is not (8 or 16))
                continue;
            // The frame is the last but one. Its first sector is that of an earlier log, where it ended a transaction.
            var cut = log[..(at + (2 * Frame))];
            cut.AsSpan(at, 8).Fill(7);
            Assert.Null(Damage(cut));
            torn++;
        }

        Assert.NotEqual(0, torn);
    }

    /// <summary>
    /// A large transaction writes frames before its commit. If the process is killed meanwhile, they stay with the salt
    /// of the log, and the next transactions overwrite only the first of them.
    /// </summary>
    [Fact]
    public void Frames_of_an_aborted_transaction_behind_the_last_one_are_not_damage()
    {
        var frames = (Log(hasEarlierLog: false).Length - Header) / Frame;
        var log = Log(hasEarlierLog: false, hasAborted: true);
        Assert.True(log.Length > Header + ((frames + 100) * Frame));
        Assert.Null(Damage(log));

        // The power fails while the last transaction is written: any of its frames can be missing.
        for (var lost = frames - 3; lost < frames; lost++)
        {
            var torn = log.ToArray();
            torn.AsSpan(Header + (lost * Frame) + 24, Frame - 24).Clear();
            Assert.Null(Damage(torn));
        }

        log[Header + Frame + 30] ^= 1;
        Assert.Equal(Header + Frame, Damage(log));
    }
}
