using System.Collections.Immutable;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>The row of an application's job. It holds the command until the end, and the outcome afterwards.</summary>
/// <param name="Job">The job as it was started, as it went back into its queue, or as it has ended.</param>
/// <param name="State">Running until it ends.</param>
/// <param name="Command">Until the end, the stored command, or the <see cref="Cascades"/> of a removal.</param>
internal sealed record JobRecord(TableJob Job, RaftJobState State, ReadOnlyMemory<byte> Command = default)
{
    public JobOrder Order => Job.Order!;

    public bool HasEnded => State != RaftJobState.Running;

    /// <summary>Those that lead to a removal's root. They are stored, because a leader may not know them.</summary>
    public ImmutableArray<string> Cascades
    {
        get
        {
            var from = new CompactReader(Command);
            return from.Texts();
        }
    }

    public static ReadOnlyMemory<byte> Write(ImmutableArray<string> cascades) =>
        new CompactWriter().Texts(cascades).Written;

    public static Row KeyOf(long id) => MetaRows.Key(MetaKind.Job, id);

    /// <summary>Returns null for any other row, and for a deletion.</summary>
    public static JobRecord? Of(Row? row)
    {
        if (row is not { IsDeleted: false } || MetaRows.KindOf(row) != MetaKind.Job)
            return null;
        var from = new CompactReader(row.Value);
        return new(TableJob.ReadAll(from.Blob())[0], (RaftJobState)from.Byte(), from.Blob());
    }

    public Row ToRow() => KeyOf(Order.Id)
        .With(new CompactWriter().Blob(TableJob.WriteAll([Job]).Span).Byte((byte)State).Blob(Command.Span).Written);
}
