using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>
/// The body of a call of etcd's API, which counts in the memory that the bodies of all requests share. A message is in
/// the buffer until it is complete.
/// </summary>
/// <param name="body">The body.</param>
/// <param name="share">Returns the call's part of the memory.</param>
/// <param name="isStream">Whether the call may last for days, with many messages.</param>
internal sealed class CountedBody(PipeReader body, Func<MemoryBudget.Share> share, bool isStream)
    : PipeReader, IRequestBodyPipeFeature
{
    /// <summary>Calls with less than this are not counted: most have some hundred bytes.</summary>
    private const int LeastBytes = 16 * 1024;

    private MemoryBudget.Share? _share;
    private int _counted;

    public PipeReader Reader => this;

    public override void AdvanceTo(SequencePosition consumed) => body.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) =>
        body.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => body.CancelPendingRead();

    public override void Complete(Exception? exception = null) => body.Complete(exception);

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var read = body.ReadAsync(cancellationToken);
        return read.IsCompletedSuccessfully ? new(Count(read.Result)) : Wait(read);
    }

    public override bool TryRead(out ReadResult result)
    {
        if (!body.TryRead(out result))
            return false;
        Count(result);
        return true;
    }

    private async ValueTask<ReadResult> Wait(ValueTask<ReadResult> read) => Count(await read);

    private ReadResult Count(ReadResult read)
    {
        var length = (int)read.Buffer.Length;
        var isMore = length > Math.Max(_counted, LeastBytes);
        if (!isMore && !(isStream && _counted > length))
            return read;
        _share ??= share();
        if (!_share.Resize(length))
        {
            body.AdvanceTo(read.Buffer.End);
            throw EtcdError.Busy;
        }
        _counted = length;
        return read;
    }
}
