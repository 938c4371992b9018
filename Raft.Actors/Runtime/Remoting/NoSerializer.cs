using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Raft.Actors.Remoting;

/// <summary>
/// Replaces an Akka serializer that nodes do not need and attackers could use. The replaced one, for types without a
/// binding, creates an object of any type that the bytes name.
/// </summary>
internal class NoSerializer : SerializerWithStringManifest
{
    private const int Json = 1;

    /// <summary>Replaces the serializer for types without a binding.</summary>
    /// <param name="system">The system.</param>
    public NoSerializer(ExtendedActorSystem system)
        : this(system, Json)
    {
    }

    /// <summary>Akka calls this constructor if the replaced serializer has settings.</summary>
    /// <param name="system">The system.</param>
    /// <param name="config">The settings, which have no effect.</param>
    public NoSerializer(ExtendedActorSystem system, Config config)
        : this(system, Json) => _ = config;

    private protected NoSerializer(ExtendedActorSystem system, int identifier)
        : base(system) => Identifier = identifier;

    /// <summary>The identifier of the replaced serializer.</summary>
    public override int Identifier { get; }

    /// <inheritdoc/>
    public override string Manifest(object o) => "";

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">Always.</exception>
    public override byte[] ToBinary(object obj) =>
        throw new ArgumentException($"{obj.GetType()} is not sent to other nodes", nameof(obj));

    /// <summary>Reads neither the bytes nor the type that the manifest names.</summary>
    public override object FromBinary(byte[] bytes, string manifest) => RefusedMessage.Instance;
}

/// <summary>
/// Replaces the serializer for Akka's system messages. Untrusted mode accepts some of them, and a single Suspend, which
/// has no bytes, stops an actor permanently. Nodes watch no actors on other nodes, so they need none of these messages.
/// </summary>
/// <param name="system">The system.</param>
internal sealed class NoSystemMessages(ExtendedActorSystem system) : NoSerializer(system, 22);

/// <summary>Replaces the serializer for messages that create an actor on this node. Nodes do not send them.</summary>
/// <param name="system">The system.</param>
internal sealed class NoRemoteDeployment(ExtendedActorSystem system) : NoSerializer(system, 3);

/// <summary>
/// Replaces a message that a node refuses. Akka's untrusted mode drops it without a line in the log, because it is
/// marked as possibly harmful; an exception would cost a warning for each.
/// </summary>
internal sealed class RefusedMessage : IPossiblyHarmful
{
    /// <summary>The only instance.</summary>
    public static readonly RefusedMessage Instance = new();

    private RefusedMessage()
    {
    }
}
