using Akka.Actor;
using Akka.Persistence;
using Akka.Serialization;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>Events and snapshots in the serializers of an actor system.</summary>
/// <param name="system">The actor system.</param>
/// <param name="plugin">The plug-in. Its setting <c>serializer</c> is for types without a binding.</param>
internal sealed class Payloads(ExtendedActorSystem system, string plugin)
{
    private readonly string? _byDefault = system.Settings.Config.GetString($"{plugin}.serializer", null);

    // With the transport, an actor reference keeps the address of its process.
    public Payload Write(object value) => Serialization.WithTransport(
        system, (value, serializer: system.Serialization.FindSerializerFor(value, _byDefault)),
        static one => new Payload(
            one.serializer.Identifier, Serialization.ManifestFor(one.serializer, one.value) ?? "",
            one.serializer.ToBinary(one.value)));

    public object Read(Payload payload)
    {
        if (payload.Serializer is { } id)
            return system.Serialization.Deserialize(payload.Bytes.ToArray(), id, payload.Manifest);
        var type = Type.GetType(payload.Manifest, throwOnError: true)!;
        return Serialization.WithTransport(
            system, (payload, type, serializer: system.Serialization.FindSerializerForType(type, _byDefault)),
            static one => one.serializer.FromBinary(one.payload.Bytes.ToArray(), one.type));
    }

    public Persistent Read(JournalEvent stored, string id)
    {
        var body = EventBody.Read(stored.Body);
        return new Persistent(
            Read(body.Payload), stored.Number, id, body.AdapterManifest ?? body.Payload.Manifest, false,
            ActorRefs.NoSender, body.Writer, body.Ticks);
    }
}
