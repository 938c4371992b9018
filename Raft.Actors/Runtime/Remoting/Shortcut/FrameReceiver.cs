using System.Buffers;
using System.Collections.Frozen;
using System.Runtime.InteropServices;
using System.Text;
using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Security;

namespace Raft.Actors.Remoting;

/// <summary>
/// Reads the library's frequent messages from the buffer of their connection, and passes them straight to their actor.
/// Anything unusual is left to Akka.Remote and the serializer, which report it. Any thread may use this class.
/// </summary>
internal sealed class FrameReceiver(ExtendedActorSystem system)
{
    private const int LongestPath = 512;

    // These may overtake other messages. An application's own messages must keep their order, and so are not here.
    private static readonly Type[] Types =
    [
        typeof(PeerEnvelope), typeof(Bundle), typeof(ClientCall), typeof(CallBatch), typeof(ClientReturn),
        typeof(ReturnBatch), typeof(AnswerPart),
    ];

    private static readonly FrozenSet<string> Manifests =
        RaftCodec.Types.Where(one => Types.Contains(one.Type)).Select(one => one.Manifest).ToFrozenSet();

    private readonly ActorCache _actors = new();

    private Keyring Keys => field ??= Keyring.Of(system);

    /// <summary>Returns whether the frame is delivered. The caller can use its buffer again.</summary>
    public bool TryDeliver(ReadOnlySequence<byte> frame)
    {
        if (frame.IsSingleSegment && MemoryMarshal.TryGetArray(frame.First, out var whole))
            return TryDeliver(whole);
        using var joined = new RentedBytes((int)frame.Length);
        frame.CopyTo(joined.Span);
        return TryDeliver(new ArraySegment<byte>(joined.Array, 0, joined.Span.Length));
    }

    private bool TryDeliver(ArraySegment<byte> bytes)
    {
        if (MessageFrame.Read(bytes) is not { } frame || !Manifests.Contains(frame.Manifest)
            || ActorAt(frame.Recipient) is not ActorRefWithCell recipient || ActorAt(frame.Sender) is not { } sender
            || (Keys.Secret is { } secret && MessageTag.Check(secret, frame.Manifest, frame.Message) is not null))
            return false;
        try
        {
            recipient.Tell(RaftCodec.DecodeRented(frame.Manifest, frame.Message), sender);
            return true;
        }
        catch (UnreadableMessageException)
        {
            return false;
        }
    }

    private IActorRef? ActorAt(ReadOnlySpan<byte> written)
    {
        Span<char> text = stackalloc char[Math.Min(written.Length, LongestPath)];
        if (text.IsEmpty || Ascii.ToUtf16(written, text, out _) != OperationStatus.Done)
            return null;
        return _actors.Find(text) ?? Add(new string(text));
    }

    private IActorRef? Add(string text)
    {
        try
        {
            // The system has no address until Akka.Remote has started.
            if (!ActorPath.TryParse(text, out var path) || path.Elements.Any(name => name.Contains('#'))
                || path.Address.Protocol != system.Provider.DefaultAddress?.Protocol)
                return null;
            return _actors.Add(text, system.Provider.ResolveActorRef(path));
        }
        catch (Exception wrong) when (wrong is FormatException or ArgumentException or IndexOutOfRangeException)
        {
            return null;                        // TryParse throws at a uid that is not a number
        }
    }
}
