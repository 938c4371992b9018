using Akka.Actor;
using Akka.Serialization;
using Raft.Actors.Security;

namespace Raft.Actors.Protocol.Serialization;

/// <summary>The Akka serializer for all messages and records of Raft.</summary>
internal sealed class RaftSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <summary>The serializer's id in messages and in rows of the journal. It never changes.</summary>
    public const int SerializerId = 731;

    private const string Name = "raft";

    private Keyring? _keys;

    /// <inheritdoc/>
    public override int Identifier => SerializerId;

    /// <summary>
    /// Adds the serializer to a running actor system. A system reads the bindings in its configuration only when it
    /// starts. So a system that started without the defaults of this library needs this method.
    /// </summary>
    /// <param name="system">The actor system.</param>
    internal static void Bind(ExtendedActorSystem system)
    {
        var serialization = system.Serialization;
        if (serialization.FindSerializerForType(typeof(RaftEvent)) is RaftSerializer)
            return;
        var serializer = new RaftSerializer(system);
        serialization.AddSerializer(Name, serializer);
        foreach (var (type, _) in RaftCodec.Types)
            serialization.AddSerializationMap(type, serializer);
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The type of <paramref name="o"/> has no format.</exception>
    public override string Manifest(object o) => RaftCodec.ManifestOf(o);

    // The keyring is read at the first use, because an actor system creates its serializers before its extensions.
    private ClusterSecret? Secret => (_keys ??= Keyring.Of(system)).Secret;

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The type of <paramref name="obj"/> has no format.</exception>
    public override byte[] ToBinary(object obj)
    {
        var bytes = RaftCodec.Encode(obj);
        var manifest = RaftCodec.ManifestOf(obj);
        return RaftCodec.Travels(manifest) && Secret is { } secret ? MessageTag.AddTo(secret, manifest, bytes) : bytes;
    }

    /// <summary>
    /// Reads a message or a record. If a message's tag is missing or wrong, the result is an
    /// <see cref="UnauthenticatedMessage"/>. The result uses the memory of <paramref name="bytes"/>, so these must not
    /// change any more.
    /// </summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="manifest">The manifest of the bytes.</param>
    /// <exception cref="UnreadableMessageException">
    /// This version does not know the manifest or a value in the bytes.
    /// </exception>
    /// <exception cref="CorruptRecordException">The checksum of a record is wrong.</exception>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!RaftCodec.Travels(manifest))
            return RaftCodec.Decode(manifest, bytes);
        return (Secret is { } secret ? MessageTag.Check(secret, manifest, bytes) : null)
            ?? RaftCodec.Decode(manifest, bytes);
    }
}
