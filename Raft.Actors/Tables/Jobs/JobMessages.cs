using System.Globalization;
using System.Text;

namespace Raft.Actors.Machines;

/// <summary>The library's requests about one job, and their replies.</summary>
internal static class JobMessages
{
    public static ReadOnlyMemory<byte> Request(TableRequestKind kind, long id) =>
        TableMessages.Request(kind, Encoding.UTF8.GetBytes(id.ToString(CultureInfo.InvariantCulture)));

    /// <summary>The id in a request, which an operator may have typed. No job has 0.</summary>
    public static long IdIn(ReadOnlyMemory<byte> body) =>
        long.TryParse(body.Span, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : 0;

    public static ReadOnlyMemory<byte> Write(RaftJob? job) => job is null
        ? default
        : new CompactWriter().Byte((byte)job.State).Number(job.Id).Number(job.RowsDone).Written;

    public static RaftJob? Read(ReadOnlyMemory<byte> reply)
    {
        var from = new CompactReader(reply);
        var state = (RaftJobState)from.UpTo((byte)RaftJobState.Cancelled);
        var job = new RaftJob(from.Number(), state, from.Number());
        return from.Complete ? job : null;
    }
}
