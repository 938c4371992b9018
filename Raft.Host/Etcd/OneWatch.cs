using Google.Protobuf.Collections;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Filter = Raft.Host.Etcd.Protocol.WatchCreateRequest.Types.FilterType;

namespace Raft.Host.Etcd;

/// <summary>One watch of a stream: what it wants, and up to where its client has it.</summary>
/// <param name="request">The request that created it.</param>
/// <param name="id">Its number in the stream.</param>
/// <param name="keys">Its keys.</param>
/// <param name="after">The last revision that its client has or does not want.</param>
internal sealed class OneWatch(WatchCreateRequest request, long id, KeyRange keys, long after)
{
    private readonly bool _wantsPuts = !request.Filters.Contains(Filter.Noput);
    private readonly bool _wantsDeletes = !request.Filters.Contains(Filter.Nodelete);

    public long Id => id;

    public KeyRange Keys => keys;

    /// <summary>The client has all changes up to this revision.</summary>
    public long After { get; set; } = after;

    /// <summary>Whether it gets a sign of life when nothing changes.</summary>
    public bool WantsProgress => request.ProgressNotify;

    /// <summary>Whether a response above the limit may be split.</summary>
    public bool MayFragment => request.Fragment;

    /// <summary>Adds its events of a page of changes.</summary>
    public void AddEvents(PageEvents all, RepeatedField<Event> events)
    {
        var changes = all.Page.Changes;
        for (var i = 0; i < changes.Count; i++)
        {
            if (IsWanted(changes[i]))
                events.Add(all.Of(i, request.PrevKv));
        }
    }

    private bool IsWanted(ItemChange change) =>
        change.At.Index > After && (change.After is null ? _wantsDeletes : _wantsPuts)
            && keys.Contains(change.Either.Key);
}
