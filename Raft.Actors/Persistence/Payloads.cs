using System.Collections.Concurrent;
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
    /// <summary>The id of Akka.NET's default serializer.</summary>
    public const int JsonId = 1;

    private readonly string? _byDefault = system.Settings.Config.GetString($"{plugin}.serializer", null);

    /// <summary>The types that were read from a serializer other than JSON, with its id; null once warned.</summary>
    private readonly ConcurrentDictionary<Type, int?> _storedWith = [];

    private Serialization? _own;

    // With the transport, an actor reference keeps the address of its process.
    public Payload Write(object value) => Serialization.WithTransport(
        system, (value, serializer: Choose(system.Serialization, value)),
        static one => new Payload(
            one.serializer.Identifier, Serialization.ManifestFor(one.serializer, one.value) ?? "",
            one.serializer.ToBinary(one.value)));

    /// <summary>
    /// The serializer that writes a value. A type falls back to JSON when the setting that chose its serializer is
    /// lost, as in a move from another plug-in. Nothing fails then, so this warns.
    /// </summary>
    public Serializer Choose(Serialization serializers, object value)
    {
        var chosen = serializers.FindSerializerFor(value, _byDefault);
        // Akka.NET keeps its first answer for a type, and Akka.Remote may have asked for it without this default.
        if (chosen.Identifier == JsonId && _byDefault is not null)
            chosen = LazyInitializer.EnsureInitialized(ref _own, OwnSerializers).FindSerializerFor(value, _byDefault);
        if (chosen.Identifier == JsonId && _storedWith.GetValueOrDefault(value.GetType()) is { } id
            && _storedWith.TryUpdate(value.GetType(), null, id))
            system.Log.Warning(
                "{0} has {1} stored with the serializer id {2}, but now writes it as JSON, which loses private fields. "
                + "Unless you want that, restore its serialization binding, or set the plug-in's 'serializer' to a "
                + "name in akka.actor.serializers. With WithRaftPersistence, use RaftJournalOptions.Serializer",
                plugin, value.GetType(), id);
        return chosen;
    }

    public object Read(Payload payload)
    {
        if (payload.Serializer is { } id)
        {
            var value = system.Serialization.Deserialize(payload.Bytes.ToArray(), id, payload.Manifest);
            if (value is not null && id != JsonId)
                _storedWith.TryAdd(value.GetType(), id);
            return value!;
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

    private Serialization OwnSerializers()
    {
        var names = system.Settings.Config.GetConfig("akka.actor.serializers").AsEnumerable().Select(one => one.Key);
        if (system.Settings.Setup.Get<SerializationSetup>() is { HasValue: true } inCode)
            names = names.Concat(inCode.Value.CreateSerializers(system).Select(one => one.Alias));
        var known = names.Order(StringComparer.Ordinal).ToList();
        if (_byDefault is { Length: > 0 } && !known.Contains(_byDefault))
            system.Log.Warning(
                "{0}.serializer is '{1}', but no serializer has that name. So types without a binding are written as "
                + "JSON, which loses private fields. Use one of these names: {2}",
                plugin, _byDefault, string.Join(", ", known));
        return new Serialization(system);
    }
}
