using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage.State;

/// <summary>
/// Reads and checks a <see cref="StateFile"/> with any connection. A record is two columns: bytes, and their checksum.
/// </summary>
internal static class StateRecords
{
    /// <summary>The ids in the table <c>state</c>. Earlier releases read its first row as the head.</summary>
    public const int Head = 1, Stamp = 2, ItemsHash = 3;

    private const long ViewCacheBytes = 4 << 20;

    /// <summary>Opens a connection that keeps seeing the last commit. The file's log grows while it is open.</summary>
    public static Database OpenView(this Database database) => database.Another(ViewCacheBytes).BeginView();

    /// <summary>Makes a connection such a view, until its next COMMIT. If that fails, it is closed.</summary>
    public static Database BeginView(this Database view)
    {
        try
        {
            view.Run("BEGIN; SELECT id FROM state");        // the first read takes the view
            return view;
        }
        catch
        {
            view.Dispose();
            throw;
        }
    }

    /// <summary>The head of the last commit, or null before the first one.</summary>
    public static BinaryReader? ReadHead(this Database database) => database.ReadRecord(Head);

    public static BinaryReader? ReadRecord(this Database database, int id)
    {
        using var row = database.Prepare("SELECT head, checksum FROM state WHERE id = ?").Bind(1, id);
        return row.Step() ? new BinaryReader(new MemoryStream(database.RecordIn(row).ToArray())) : null;
    }

    public static void WriteRecord(this Database database, int id, Action<BinaryWriter> write)
    {
        using var row = database.Prepare(
            "INSERT INTO state VALUES (?3, ?1, ?2) ON CONFLICT DO UPDATE SET (head, checksum) = (?1, ?2)").Bind(3, id);
        using var head = new MemoryStream();
        using var writer = new BinaryWriter(head);
        write(writer);
        row.WriteRecord(1, head);
    }

    /// <summary>The record in the first two columns of a row. It is valid until the next call of the row.</summary>
    public static ReadOnlySpan<byte> RecordIn(this Database database, Statement row)
    {
        var bytes = row.Blob(0);
        // Damage can make both columns null, and the checksum of no bytes is 0.
        return !bytes.IsEmpty && Crc32C.Of(bytes) == row.Number(1)
            ? bytes
            : throw database.DamageOf("a record has a wrong checksum");
    }

    /// <summary>Executes a statement with a record in a parameter and the next one.</summary>
    public static void WriteRecord(this Statement statement, int parameter, MemoryStream bytes)
    {
        var record = bytes.GetBuffer().AsSpan(0, (int)bytes.Length);
        statement.Bind(parameter, record).Bind(parameter + 1, Crc32C.Of(record)).Execute();
    }

    /// <summary>Reads each page, and compares the indexes with the rows.</summary>
    public static void VerifyPages(this Database database)
    {
        using var check = database.Prepare("PRAGMA integrity_check(1)");
        if ((check.Step() ? Encoding.UTF8.GetString(check.Blob(0)) : "no result") is not "ok" and var problem)
            throw database.DamageOf(problem.Split('\n')[^1]);
    }
}
