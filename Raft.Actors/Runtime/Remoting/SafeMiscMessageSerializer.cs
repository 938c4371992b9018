using Akka.Actor;
using Akka.Remote.Serialization;
using Akka.Serialization;

namespace Raft.Actors.Remoting;

/// <summary>
/// Reads Akka's own messages between systems, except those that stop an actor. Akka's untrusted mode blocks a
/// PoisonPill but not a Kill, and each of them would stop the node.
/// </summary>
/// <param name="system">The system.</param>
internal sealed class SafeMiscMessageSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private readonly MiscMessageSerializer _all = new(system);

    /// <inheritdoc/>
    public override int Identifier => 16;

    /// <inheritdoc/>
    public override string Manifest(object o) => _all.Manifest(o);

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => _all.ToBinary(obj);

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest) =>
        _all.FromBinary(bytes, manifest) is var message and not (Kill or PoisonPill)
            ? message
            : RefusedMessage.Instance;
}
