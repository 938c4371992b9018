using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>
/// A simulated node has registers before its tables, in each command and in each image. This takes them out, so that
/// the files are those of plain tables.
/// </summary>
internal sealed class WithoutRegisters(AppliedResults applied)
{
    private const int RegisterBytes = RegisterMachine.Keys * 16;

    // The registers give these commands an answer, which their session keeps. Plain tables would not.
    private readonly HashSet<(long Session, long Sequence)> _deferred = [];

    public static Backup Of(BackupTaken taken)
    {
        using var backup = new Backup(taken.Snapshot, taken.Image);
        return Copy(backup, (state, _) => state.ReadExactly(new byte[RegisterBytes]));
    }

    /// <summary>The other way, with empty registers.</summary>
    public static Backup ForNodes(Backup plain) => Copy(plain, (_, target) => target.Write(new byte[RegisterBytes]));

    public ClientAnswer? Of(ClientAnswer? answer) => answer is not LogPage { Applied: { } facts } page ? answer
        : page with
        {
            Entries = [.. page.Entries.Select(Of)],
            Applied = facts with { StateHash = applied.UpTo(facts.History, facts.Position).Hash },
        };

    /// <summary>It only keeps its session alive, which takes so low a number for an old command.</summary>
    private static LogEntry Skipped(LogEntry entry) => entry.Session == 0
        ? entry with { Kind = EntryKind.NoOp, Payload = default }
        : entry with { Sequence = 0, Acknowledged = Math.Max(1, entry.Acknowledged), Payload = default };

    private static Backup Copy(Backup backup, Action<Stream, Stream> registers)
    {
        using var image = new MemoryStream();
        backup.CopyImageTo(image, (state, target) =>
        {
            registers(state, target);
            state.CopyTo(target);
        });
        return MemoryFolder.BackupOf(backup.Snapshot, image.ToArray());
    }

    private LogEntry Of(LogEntry entry)
    {
        if (entry.Kind != EntryKind.Command)
            return entry;
        var isForTables = RegisterCommand.Read(entry.Payload.Span)?.Key >= 0;
        var own = isForTables ? entry.Payload[RegisterCommand.Length..] : default;
        if (ResultFrame.IsResult(own))
        {
            var rest = new CompactReader(own[ResultFrame.Mark.Length..]);
            rest.Blob();
            if (TableResult.Read(own, rest.Number()).Failure is { IsTemporary: true })
                _deferred.Add((entry.Session, entry.Sequence));
        }
        else if (own.IsEmpty || _deferred.Contains((entry.Session, entry.Sequence)))
            return Skipped(entry);
        return entry with { Payload = own };
    }
}
