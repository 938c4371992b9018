using Google.Protobuf;
using Raft.Host.Etcd.Protocol;
using EventType = Raft.Host.Etcd.Protocol.Event.Types.EventType;
using Filter = Raft.Host.Etcd.Protocol.WatchCreateRequest.Types.FilterType;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>All events of a run with their previous values, and the guarantees of watches.</summary>
internal sealed class WatchHistory
{
    public List<Event> Events { get; } = [];

    /// <summary>The highest revision that a client has sent a compaction for.</summary>
    public long Compacted { get; set; }

    /// <summary>Why the events are not the history of these writes and this last state; null if they are.</summary>
    /// <param name="acknowledged">The revisions of the writes that were acknowledged, by their unique values.</param>
    /// <param name="last">The keys at the end.</param>
    public string? ProblemOf(IReadOnlyDictionary<ByteString, long> acknowledged, IEnumerable<KeyValue> last)
    {
        var (state, written) = (new Dictionary<ByteString, KeyValue>(), new Dictionary<ByteString, long>());
        var revision = 0L;
        foreach (var one in Events)
        {
            if (one.Kv.ModRevision < revision || !Equals(one.PrevKv, state.GetValueOrDefault(one.Kv.Key)))
                return $"{one} does not follow {state.GetValueOrDefault(one.Kv.Key)} and revision {revision}";
            revision = one.Kv.ModRevision;
            state.Remove(one.Kv.Key);
            if (one.Type == EventType.Delete)
                continue;
            if (!written.TryAdd(one.Kv.Value, revision) && written[one.Kv.Value] != revision)
                return $"{one} was also written at {written[one.Kv.Value]}";
            state[one.Kv.Key] = one.Kv;
        }

        foreach (var (value, at) in acknowledged.Where(write => written.GetValueOrDefault(write.Key) != write.Value))
            return $"the write of {value.ToStringUtf8()} at {at} is missing";
        return state.Values.ToHashSet().SetEquals(last) ? null : "the last state is another one";
    }

    /// <summary>Which guarantee the responses of a watch break; null if they keep all.</summary>
    public string? ProblemOf(WatchCreateRequest watch, IReadOnlyList<WatchResponse> responses)
    {
        if (responses.Count == 0)
            return null;
        var reached = watch.StartRevision > 0 ? watch.StartRevision - 1 : responses[0].Header.Revision;
        var wanted = new Queue<Event>(Events.Where(one => one.Kv.ModRevision > reached && Wants(watch, one)));
        foreach (var response in responses.Where(response => !response.Created))
        {
            if (response.Canceled)
                return reached + 1 < Compacted ? null : $"ended at {reached}, and nothing after it was compacted";
            var upTo = response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision : response.Header.Revision;
            if (upTo < reached)
                return $"went back from {reached} to {upTo}";
            foreach (var one in response.Events)
            {
                if (!wanted.TryDequeue(out var next) || (one.Type, one.Kv.Equals(next.Kv)) != (next.Type, true)
                    || !Equals(one.PrevKv, watch.PrevKv ? next.PrevKv : null))
                    return $"got {one} and not {next}";
            }

            if (wanted.TryPeek(out var missing) && missing.Kv.ModRevision <= upTo)
                return $"reached {upTo} without {missing}";
            reached = upTo;
        }

        return null;
    }

    private static bool Wants(WatchCreateRequest watch, Event one) =>
        !watch.Filters.Contains(one.Type == EventType.Put ? Filter.Noput : Filter.Nodelete)
        && one.Kv.Key.Span.SequenceCompareTo(watch.Key.Span) is var order
        && (order == 0 || (order > 0 && one.Kv.Key.Span.SequenceCompareTo(watch.RangeEnd.Span) < 0));
}
