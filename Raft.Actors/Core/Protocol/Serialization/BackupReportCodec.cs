namespace Raft.Actors.Protocol.Serialization;

/// <summary>The format of the report on backups in a node's status.</summary>
internal static class BackupReportCodec
{
    public const int Field = 50;

    private const int LogField = 5, EndField = 6;

    public static void Write(WireWriter to, BackupReport? report, int field = Field)
    {
        if (report is null)
            return;
        var start = to.Open(field);
        to.Number(1, report.CanWrite ? 1 : 0);
        to.Number(2, report.IsWriting ? 1 : 0);
        to.Number(3, report.LastUnixMs);
        to.Number(4, report.AgeMs);
        Write(to, report.Log, LogField);
        foreach (var end in report.Ends ?? [])
        {
            var inner = to.Open(EndField);
            to.Numbers(end.History, end.Index);
            to.Close(inner);
        }

        to.Close(start);
    }

    public static BackupReport Read(WireReader from, bool isOfLog = false)
    {
        var (log, ends) = (default(BackupReport), default(List<LogCursor>));
        bool canWrite = false, isWriting = false;
        long lastUnixMs = 0, ageMs = 0;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: canWrite = from.Flag(); break;
                case 2: isWriting = from.Flag(); break;
                case 3: lastUnixMs = from.Number(); break;
                case 4: ageMs = from.Number(); break;
                case LogField when !isOfLog: log = Read(from.Message(), isOfLog: true); break;
                case EndField: (ends ??= []).Add(ReadCursor(from.Message())); break;
                default: from.Skip(); break;
            }
        }

        return new BackupReport(canWrite, isWriting, lastUnixMs, ageMs) { Log = log, Ends = ends };
    }

    private static LogCursor ReadCursor(WireReader from)
    {
        Span<long> numbers = stackalloc long[3];
        from.Numbers(numbers);
        return new(numbers[1], numbers[2]);
    }
}
