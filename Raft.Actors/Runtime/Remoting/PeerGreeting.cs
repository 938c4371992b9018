using Google.Protobuf;

namespace Raft.Actors.Remoting;

/// <summary>The first message of Akka.Remote in each direction of a connection.</summary>
/// <param name="System">The name of the sender's actor system.</param>
/// <param name="Host">The host that the sender says it has.</param>
/// <param name="Port">Its port.</param>
/// <param name="Process">A random number, which is another one after each start of the sender.</param>
internal sealed record PeerGreeting(string System, string Host, int Port, ulong Process)
{
    /// <summary>The host and the port.</summary>
    public string Address => $"{Host}:{Port}";

    /// <summary>Reads a frame. Returns null for any other message, which is left to Akka.Remote.</summary>
    public static PeerGreeting? Read(byte[] frame)
    {
        try
        {
            // In Akka's WireFormats.proto: instruction, its handshakeInfo, and there origin and uid.
            var handshake = Part(Part(frame, 2), 2);
            var origin = Part(handshake, 1);
            return Find(origin, 2, WireFormat.WireType.LengthDelimited) is { } host
                && Find(origin, 3, WireFormat.WireType.Varint) is { } port
                && Find(handshake, 2, WireFormat.WireType.Fixed64) is { } process
                ? new PeerGreeting(
                    Find(origin, 1, WireFormat.WireType.LengthDelimited)?.ReadString() ?? "", host.ReadString(),
                    port.ReadInt32(), process.ReadFixed64())
                : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static byte[] Part(byte[] message, int field) =>
        Find(message, field, WireFormat.WireType.LengthDelimited)?.ReadBytes().ToByteArray() ?? [];

    private static CodedInputStream? Find(byte[] message, int field, WireFormat.WireType type)
    {
        for (var input = new CodedInputStream(message); input.ReadTag() is not 0 and var tag; input.SkipLastField())
        {
            if (tag == WireFormat.MakeTag(field, type))
                return input;
        }

        return null;
    }
}
