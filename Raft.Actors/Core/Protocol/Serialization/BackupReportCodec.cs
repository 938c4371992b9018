namespace Raft.Actors.Protocol.Serialization;

/// <summary>The format of the report on backups in a node's status.</summary>
internal static class BackupReportCodec
{
    public const int Field = 50;

    public static void Write(WireWriter to, BackupReport? report)
    {
        if (report is null)
            return;
        var start = to.Open(Field);
        to.Number(1, report.CanWrite ? 1 : 0);
        to.Number(2, report.IsWriting ? 1 : 0);
        to.Number(3, report.LastUnixMs);
        to.Number(4, report.AgeMs);
        to.Close(start);
    }

    public static BackupReport Read(WireReader from)
    {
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
                default: from.Skip(); break;
            }
        }

        return new BackupReport(canWrite, isWriting, lastUnixMs, ageMs);
    }
}
