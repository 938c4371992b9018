using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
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
    private bool _hasWarned;

    // With the transport, an actor reference keeps the address of its process.
    public Payload Write(object value) => Serialization.WithTransport(
        system, (value, serializer: system.Serialization.FindSerializerFor(value, _byDefault)),
        static one => new Payload(
            one.serializer.Identifier, Serialization.ManifestFor(one.serializer, one.value) ?? "",
            one.serializer.ToBinary(one.value)));

    public object Read(Payload payload)
    {
        if (payload.Serializer is { } id)
        {
            var value = system.Serialization.Deserialize(payload.Bytes.ToArray(), id, payload.Manifest);
            WarnIfLeftToJson(value, id);
            return value;
        }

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

    /// <summary>
    /// A type falls back to JSON when the setting that chose its serializer is lost, as in a move from another plug-in.
    /// Nothing fails then, but JSON drops private fields.
    /// </summary>
    private void WarnIfLeftToJson(object? value, int storedWith)
    {
        if (_hasWarned || value is null || _byDefault is not (null or "" or "json")
            || SerializerOf(value) is not NewtonSoftJsonSerializer json || json.Identifier == storedWith)
            return;
        _hasWarned = true;
        system.Log.Warning(
            "{0} has stored {1} with the serializer {2}, but would now write it as JSON, which loses private fields. "
            + "Unless you want that, restore the serialization binding or the plug-in's setting 'serializer' before "
            + "actors write. With WithRaftPersistence, that setting is RaftJournalOptions.Serializer",
            plugin, value.GetType(), storedWith);
    }

    private Serializer? SerializerOf(object value)
    {
        try
        {
            return system.Serialization.FindSerializerFor(value, _byDefault);
        }
        catch (SerializationException)
        {
            return null;                        // the system refuses types without a binding, so a write would fail
        }
    }
}
