using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Remoting;

/// <summary>
/// A frame of Akka.Remote that has a message of <see cref="RaftSerializer"/>, and nothing that Akka.Remote itself must
/// see. The fields are those of Akka's WireFormats.proto and ContainerFormats.proto.
/// </summary>
/// <param name="Recipient">The path of the receiving actor, in UTF-8.</param>
/// <param name="Sender">The path of the sending actor, in UTF-8.</param>
/// <param name="Manifest">The type of the message.</param>
/// <param name="Message">The bytes of the serializer.</param>
internal readonly record struct MessageFrame(
    ArraySegment<byte> Recipient, ArraySegment<byte> Sender, string Manifest, ArraySegment<byte> Message)
{
    private const int PayloadField = 1, EnvelopeField = 2, PathField = 1;
    private const int RecipientField = 1, MessageField = 2, SenderField = 4, SequenceField = 5;
    private const int BytesField = 1, SerializerField = 2, ManifestField = 3;

    /// <summary>Only system messages have a sequence number.</summary>
    private const long NoSequence = -1;

    /// <summary>Returns null for any other frame, such as one with an acknowledgement or an unknown field.</summary>
    public static MessageFrame? Read(ArraySegment<byte> frame)
    {
        try
        {
            var whole = new WireReader(frame.Array!, frame.Offset, frame.Offset + frame.Count);
            return ReadEnvelope(Only(Only(whole, PayloadField), EnvelopeField));
        }
        catch (Exception wrong) when (wrong is WireException or ArgumentException)
        {
            return null;                        // Akka.Remote reports it
        }
    }

    /// <summary>Turns the pieces of a message into those of its frame, and returns the frame's length.</summary>
    public static int Wrap(List<ReadOnlyMemory<byte>> pieces, string manifest, string recipient, string sender)
    {
        var length = 0;
        foreach (var piece in pieces)
            length += piece.Length;

        // The tail is written first, because the lengths in the head include it.
        using var to = new WireWriter();
        to.Number(SerializerField, RaftSerializer.SerializerId);
        to.Text(ManifestField, manifest);
        var (afterBytes, message) = (to.Length, SizeOfField(length) + to.Length);
        WritePath(to, RecipientField, recipient);
        WritePath(to, SenderField, sender);
        to.Fixed64(SequenceField, NoSequence);
        var (tail, envelope) = (to.Length, SizeOfField(message) + to.Length - afterBytes);
        to.HeadOfBytes(PayloadField, SizeOfField(envelope));
        to.HeadOfBytes(EnvelopeField, envelope);
        to.HeadOfBytes(MessageField, message);
        to.HeadOfBytes(BytesField, length);

        var around = to.ToArray();
        pieces.Insert(0, around.AsMemory(tail));
        pieces.Add(around.AsMemory(0, tail));
        return length + around.Length;
    }

    private static int SizeOfField(int length) => length == 0 ? 0 : 1 + Varint.SizeOf(length) + length;

    private static void WritePath(WireWriter to, int field, string path)
    {
        var start = to.Open(field);
        to.Text(PathField, path);
        to.Close(start);
    }

    /// <summary>The content of a message's only field. It is empty if the message has any other.</summary>
    private static WireReader Only(WireReader from, int field) =>
        from.Next() && from.Field == field && from.Message() is var inner && !from.Next() ? inner : default;

    private static MessageFrame? ReadEnvelope(WireReader from)
    {
        WireReader recipient = default, sender = default, message = default;
        var sequence = 0L;
        while (from.Next())
        {
            switch (from.Field)
            {
                case RecipientField: recipient = Only(from.Message(), PathField); break;
                case SenderField: sender = Only(from.Message(), PathField); break;
                case MessageField: message = from.Message(); break;
                case SequenceField: sequence = from.Fixed64(); break;
                default: return null;
            }
        }

        return sequence == NoSequence && ReadMessage(message) is var (manifest, bytes)
            ? new(recipient.Rest, sender.Rest, manifest, bytes.Rest)
            : null;
    }

    private static (string Manifest, WireReader Bytes)? ReadMessage(WireReader from)
    {
        var bytes = default(WireReader);
        var isOurs = false;
        string? manifest = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case BytesField: bytes = from.Message(); break;
                case SerializerField: isOurs = from.Number() == RaftSerializer.SerializerId; break;
                case ManifestField when isOurs: manifest = from.Text(); break;
                default: return null;
            }
        }

        return isOurs && manifest is not null ? (manifest, bytes) : null;
    }
}
