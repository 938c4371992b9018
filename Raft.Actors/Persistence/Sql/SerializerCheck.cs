using Akka.Actor;
using Akka.Serialization;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// Reads a sample of an import as an actor would, and asks which serializer would write it. So a lost serializer
/// setting fails the import, while nothing has been written with the wrong one.
/// </summary>
/// <param name="system">The actor system.</param>
/// <param name="plugin">The plug-in that will write such values.</param>
internal sealed class SerializerCheck(ExtendedActorSystem system, string plugin)
{
    private const int SampleStep = 1000;

    private readonly Payloads _payloads = new(system, plugin);

    // Not the system's own: it keeps its first answer for a type, also for plug-ins with another default serializer.
    private readonly Lazy<Serialization> _serializers = new(() => new(system));
    private long _count;

    /// <summary>Passes the events on.</summary>
    public static IAsyncEnumerable<(long Offset, JournalEvent Event)> Of(
        ActorSystem system, string journal, IAsyncEnumerable<(long Offset, JournalEvent Event)> events) =>
        new SerializerCheck((ExtendedActorSystem)system, journal)
            .Sample(events, one => EventBody.Read(one.Event.Body).Payload);

    /// <summary>Passes the snapshots on. They are checked if their plug-in has the same name as the journal.</summary>
    public static IAsyncEnumerable<StoredSnapshot> Of(
        ActorSystem system, string journal, IAsyncEnumerable<StoredSnapshot> snapshots)
    {
        var store = journal.Replace(".journal.", ".snapshot-store.", StringComparison.Ordinal);
        return system.Settings.Config.GetString($"{store}.write-plugin", null) == journal
            ? new SerializerCheck((ExtendedActorSystem)system, store).Sample(snapshots, one => Payload.Read(one.Bytes))
            : snapshots;
    }

    private IAsyncEnumerable<T> Sample<T>(IAsyncEnumerable<T> all, Func<T, Payload> payloadOf) => all.Select(one =>
    {
        try
        {
            if ((++_count <= SampleStep || _count % SampleStep == 0)
                && payloadOf(one) is { Serializer: not (null or Payloads.JsonId) } payload)
                _payloads.Choose(_serializers.Value, _payloads.Read(payload));
        }
        catch (Exception unknown) when (unknown is not (OutOfMemoryException or LostSerializerException))
        {
            // A program that only copies has none of the application's types. Their next write is refused instead.
        }

        return one;
    });
}
