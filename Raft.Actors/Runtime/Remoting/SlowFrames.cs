using Akka.Remote.Transport;
using Google.Protobuf;

namespace Raft.Actors.Remoting;

/// <summary>
/// Makes arriving bytes a sign of life. On a slow link all heartbeats wait behind a large frame. So while it arrives,
/// this gives heartbeats to Akka.Remote, tells the groups of this process, and sends receipts for those of the sender.
/// </summary>
/// <param name="connection">Sends the receipts.</param>
/// <param name="listener">Akka.Remote at this end.</param>
/// <param name="moves">Tells the groups.</param>
internal sealed class SlowFrames(AssociationHandle connection, IHandleEventListener listener, Action moves)
{
    private const int IntervalMs = 100;

    // A heartbeat of Akka's WireFormats.proto with a field 30, which every version of Akka.Remote skips.
    private static readonly ByteString Receipt = ByteString.CopyFrom(0x12, 2, 0x08, 3, 0xF0, 1, 1);

    private long? _receiptDueMs;
    private long _reportDueMs;

    /// <summary>A whole frame has arrived.</summary>
    public void Arrived(ByteString frame)
    {
        if (frame.Length == Receipt.Length && frame == Receipt)
            Report(Environment.TickCount64);
    }

    /// <summary>Bytes have arrived.</summary>
    /// <param name="isInFrame">Whether they end inside a frame.</param>
    public void Read(bool isInFrame)
    {
        if (!isInFrame)
        {
            _receiptDueMs = null;
            return;
        }

        var nowMs = Environment.TickCount64;
        if (nowMs < (_receiptDueMs ??= nowMs + IntervalMs))
            return;
        _receiptDueMs = nowMs + IntervalMs;
        listener.Notify(new InboundPayload(Receipt));
        connection.Write(Receipt);
        Report(nowMs);
    }

    // Each report is a message to every group, so the other end must not decide their rate.
    private void Report(long nowMs)
    {
        if (nowMs < _reportDueMs)
            return;
        _reportDueMs = nowMs + (IntervalMs / 2);
        moves();
    }
}
