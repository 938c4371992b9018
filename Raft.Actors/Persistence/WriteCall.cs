using System.Collections.Immutable;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// The atomic writes that an actor has given the journal at once. They can be any number, so they are serialized and
/// stored in portions, each after the one before it.
/// </summary>
internal sealed class WriteCall(List<AtomicWrite> writes, JournalClient client, Payloads payloads, Writer? writer)
{
    private Exception?[]? _rejections;
    private int _next;

    /// <summary>Returns the rejection of each write, or null if there is none.</summary>
    public async Task<IImmutableList<Exception?>?> Run(long since)
    {
        for (; _next < writes.Count; since = client.Group.Time.GetTimestamp())
        {
            var first = writes[_next];
            var result = await client.Write(NextPortion, since, writer).ConfigureAwait(false);
            // A failure, and no rejection: after that the actor would go on with its old state.
            if (result.Outcome == JournalOutcome.Fenced)
                throw Stale(first.PersistenceId, first.LowestSequenceNr - 1, result.Number);
            JournalClient.Checked(result);
            writer?.Wrote(result.Position);
            writer?.Highest = writes[_next - 1].HighestSequenceNr;
        }

        return _rejections?.ToImmutableList();
    }

    private static RaftJournalException Stale(string id, long known, long highest) => new(
        JournalProblem.StaleWriter,
        $"The actor {id} writes after number {known}, but its journal ends at {highest}. " + (highest > known
            ? "Another actor with this persistence id has written. This one must recover again"
            : "The id was forgotten, the journal was restored, or the actor's snapshot belongs to another journal"));

    private JournalOperation.Append NextPortion()
    {
        var (first, bytes) = (writes[_next], 0L);
        var (id, last) = (StoredName.Of(first.PersistenceId), first.LowestSequenceNr - 1);
        List<JournalEvent> events = [];
        do
        {
            var more = Serialize(id);
            bytes += more.Sum(one => one.Bytes.Length + ((1 + one.Tags.Length) * JournalCommand.Overhead));
            // The next portion serializes it again, so that no bytes wait outside the limit.
            if (events.Count > 0 && bytes + id.Length > client.PartBytes / 2)
                break;
            events.AddRange(more);
            last = writes[_next++].HighestSequenceNr;
        }
        while (_next < writes.Count && bytes < client.PartBytes / 4
            && writes[_next].PersistenceId == first.PersistenceId && writes[_next].LowestSequenceNr == last + 1);
        return new(id, first.LowestSequenceNr - 1, last, events);
    }

    /// <summary>The events of the next write, or none if it is rejected.</summary>
    private List<JournalEvent> Serialize(ReadOnlyMemory<byte> id)
    {
        var (events, bytes, items) = (new List<JournalEvent>(1), 0L, 0L);
        try
        {
            foreach (var one in (IEnumerable<IPersistentRepresentation>)writes[_next].Payload)
            {
                var (value, tags) = one.Payload is Tagged tagged ? (tagged.Payload, tagged.Tags) : (one.Payload, null);
                var ticks = one.Timestamp != 0 ? one.Timestamp : client.Group.Time.GetUtcNow().UtcTicks;
                var body = new EventBody(payloads.Write(value), ticks, one.WriterGuid ?? "", one.Manifest ?? "");
                events.Add(body.ToEvent(id, one.SequenceNr, tags));
                (bytes, items) = (bytes + events[^1].Bytes.Length, items + 1 + events[^1].Tags.Length);
                RaftJournalException.ThrowIfAbove(bytes, JournalLimits.WriteBytes, "An atomic write", "or more bytes");
                RaftJournalException.ThrowIfAbove(
                    items, JournalLimits.WriteItems, "An atomic write", "or more events and tags");
            }

            _rejections?[_next] = null;
            return events;
        }
        catch (Exception problem) when (problem is not OutOfMemoryException)
        {
            (_rejections ??= new Exception?[writes.Count])[_next] = problem;
            return [];
        }
    }
}
