using Akka.Actor;
using Raft.Actors.Security;

namespace Raft.Actors.Protocol.Serialization;

/// <summary>A large message that waits in <see cref="Parcels"/>.</summary>
/// <param name="Message">The message.</param>
/// <param name="Pieces">Its bytes, if it is being sent.</param>
/// <param name="Bytes">The number of its bytes.</param>
internal sealed record Parcel(object Message, IReadOnlyList<ReadOnlyMemory<byte>>? Pieces, int Bytes);

/// <summary>
/// Passes large messages between the serializer and the library's transport. Akka.Remote would copy each of them three
/// times at both ends, so it gets a ticket in place of the bytes. A ticket never leaves its process: the network
/// carries the usual bytes. A message that gets no ticket takes the usual way.
/// </summary>
/// <param name="secret">The secret of the actor system.</param>
/// <param name="clock">The monotonic clock.</param>
internal sealed class Parcels(Func<ClusterSecret?> secret, Func<TimeSpan> clock) : IExtension
{
    /// <summary>The size from which a ticket is cheaper than the copies.</summary>
    public const int LeastBytes = 4 << 10;

    /// <summary>The most bytes of all parcels.</summary>
    public const int MostBytes = 16 << 20;

    /// <summary>When a parcel is discarded. Akka.Remote drops the tickets of a connection that has ended.</summary>
    public static readonly TimeSpan Life = TimeSpan.FromMinutes(1);

    // A zero, with which no message begins, and a random GUID.
    private const int TicketBytes = 17;

    private readonly Dictionary<Guid, (Parcel Parcel, TimeSpan Until)> _waiting = [];
    private volatile int _bytes, _frameBytes;

    /// <summary>Whether there is no ticket to look for.</summary>
    public bool IsEmpty => _bytes == 0;

    public static Parcels Of(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>Starts to give tickets to the serializer. The caller must get every frame that is sent.</summary>
    public void Open(int frameBytes) => _frameBytes = frameBytes;

    /// <summary>The ticket for a message that is about to be sent, or null.</summary>
    public byte[]? Pack(PeerEnvelope envelope)
    {
        if (_frameBytes == 0 || !IsLarge(envelope.Message))
            return null;
        var pieces = RaftCodec.EncodePieces(envelope);
        if (secret() is { } key)
            MessageTag.AddTo(key, RaftCodec.ManifestOf(envelope), pieces);
        var bytes = pieces.Sum(static piece => piece.Length);
        // A message that may not fit into a frame is left to Akka.Remote's check.
        return bytes <= _frameBytes - RaftCodec.FrameOverheadBytes ? Leave(new Parcel(envelope, pieces, bytes)) : null;
    }

    /// <summary>
    /// Reads a message that has arrived, and returns its ticket. The caller can use the array again. A wrong message
    /// gets no ticket, so the serializer reports it.
    /// </summary>
    public byte[]? Unpack(string manifest, ArraySegment<byte> bytes)
    {
        if (!RaftCodec.Travels(manifest) || (secret() is { } key && MessageTag.Check(key, manifest, bytes) is not null))
            return null;
        try
        {
            return Leave(new Parcel(RaftCodec.DecodeRented(manifest, bytes), null, bytes.Count));
        }
        catch (UnreadableMessageException)
        {
            return null;
        }
    }

    /// <summary>Removes the parcel of a ticket. Returns null for any other bytes.</summary>
    public Parcel? Take(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [0, ..] || bytes.Length != TicketBytes)
            return null;
        lock (_waiting)
            return Remove(new Guid(bytes[1..]));
    }

    private static bool IsLarge(PeerMessage message)
    {
        if (message is not AppendEntries { Entries: var entries })
            return message is InstallSnapshot { Data.Length: >= LeastBytes };
        var bytes = 0L;
        for (var i = 0; i < entries.Count; i++)
            bytes += entries[i].Payload.Length;
        return bytes >= LeastBytes;
    }

    private byte[]? Leave(Parcel parcel)
    {
        var (id, now) = (Guid.NewGuid(), clock());
        lock (_waiting)
        {
            foreach (var (other, (_, until)) in _waiting)
            {
                if (until <= now)
                    Remove(other);
            }

            if (parcel.Bytes < LeastBytes || parcel.Bytes > MostBytes - _bytes)
                return null;
            _waiting.Add(id, (parcel, now + Life));
            _bytes += parcel.Bytes;
        }

        return [0, .. id.ToByteArray()];
    }

    private Parcel? Remove(Guid id)
    {
        if (_waiting.Remove(id, out var waiting))
            _bytes -= waiting.Parcel.Bytes;
        return waiting.Parcel;
    }

    private sealed class Provider : ExtensionIdProvider<Parcels>
    {
        public static readonly Provider Instance = new();

        public override Parcels CreateExtension(ExtendedActorSystem system) =>
            new(() => Keyring.Of(system).Secret, () => system.Scheduler.MonotonicClock);
    }
}
