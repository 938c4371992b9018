using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>
/// The body of a call of etcd's API, which counts in the memory that the bodies of all requests share. A message is in
/// the buffer until it is complete, and then counts with its size after parsing.
/// </summary>
/// <param name="body">The body.</param>
/// <param name="share">Returns the call's part of the memory.</param>
/// <param name="edge">Refuses the call.</param>
internal sealed class CountedBody(PipeReader body, Func<MemoryBudget.Share> share, CallPipeline edge)
    : PipeReader, IRequestBodyPipeFeature
{
    private MemoryBudget.Share? _share;
    private int _counted;

    public PipeReader Reader => this;

    /// <summary>The body of a call.</summary>
    public static CountedBody Of(ServerCallContext call) =>
        (CountedBody)call.GetHttpContext().Features.Get<IRequestBodyPipeFeature>()!;

    /// <summary>Counts a message. Returns false if the node cannot spare its memory now.</summary>
    /// <param name="bytes">Its size, which can be a thousand times that on the wire; 0 if it is handled.</param>
    public bool TryHold(int bytes)
    {
        // Most messages have some hundred bytes, and the limit of open requests covers them.
        var counted = bytes <= MemoryBudget.FreeBytes ? 0 : bytes;
        if (counted != _counted && !(_share ??= share()).Resize(counted))
            return false;
        _counted = counted;
        return true;
    }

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
        if (read.Buffer.Length <= _counted || TryHold((int)read.Buffer.Length))
            return read;
        body.AdvanceTo(read.Buffer.End);
        throw edge.Busy(Limit.BodyMemory);
    }
}
