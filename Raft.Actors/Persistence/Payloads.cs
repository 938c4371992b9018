using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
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

    private readonly string? _byDefault = DefaultOf(system, plugin);

    /// <summary>The types that were read from a serializer other than JSON, with its id.</summary>
    private readonly ConcurrentDictionary<Type, int> _storedWith = [];

    private readonly Lazy<Serialization> _own = new(() => new(system));

    // With the transport, an actor reference keeps the address of its process.
    public Payload Write(object value) => Serialization.WithTransport(
        system, (value, serializer: Choose(system.Serialization, value)),
        static one => new Payload(
            one.serializer.Identifier, Serialization.ManifestFor(one.serializer, one.value) ?? "",
            one.serializer.ToBinary(one.value)));

    /// <summary>
    /// The serializer that writes a value. A type falls back to JSON when the setting that chose its serializer is
    /// lost, as in a move from another plug-in. That would lose its private fields, so it must be asked for.
    /// </summary>
    /// <exception cref="LostSerializerException">The type has been stored with another serializer.</exception>
    public Serializer Choose(Serialization serializers, object value)
    {
        var chosen = serializers.FindSerializerFor(value, _byDefault);
        // Akka.NET keeps its first answer for a type, and Akka.Remote may have asked for it without this default.
        if (chosen.Identifier == JsonId && _byDefault is not null)
            chosen = _own.Value.FindSerializerFor(value, _byDefault);
        if (chosen.Identifier == JsonId && _byDefault is null && _storedWith.TryGetValue(value.GetType(), out var id))
            throw new LostSerializerException(
                $"{plugin} has {value.GetType()} stored with the serializer id {id}, and would now write it as JSON, "
                + "which loses private fields. Restore its serialization binding, or set the plug-in's 'serializer' to "
                + "a name in akka.actor.serializers; 'json' accepts the change. With WithRaftPersistence, use "
                + "RaftJournalOptions.Serializer");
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

    /// <summary>The plug-in's setting, or null. Akka.NET would take an unknown name for JSON.</summary>
    /// <exception cref="ConfigurationException">No serializer has that name.</exception>
    public static string? DefaultOf(ExtendedActorSystem system, string plugin)
    {
        if (system.Settings.Config.GetString($"{plugin}.serializer", null) is not { Length: > 0 } name)
            return null;
        var names = system.Settings.Config.GetConfig("akka.actor.serializers").AsEnumerable().Select(one => one.Key);
        if (system.Settings.Setup.Get<SerializationSetup>() is { HasValue: true } inCode)
            names = names.Concat(inCode.Value.CreateSerializers(system).Select(one => one.Alias));
        var known = names.Order(StringComparer.Ordinal).ToList();
        return known.Contains(name)
            ? name
            : throw new ConfigurationException(
                $"{plugin}.serializer is '{name}', but no serializer has that name. Use one of these: "
                + string.Join(", ", known));
    }
}

/// <summary>A type would be written as JSON, although it has been stored with another serializer.</summary>
internal sealed class LostSerializerException(string message) : ConfigurationException(message);
