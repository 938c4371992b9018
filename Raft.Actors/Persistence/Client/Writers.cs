using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>A persistent actor, from one recovery to the next.</summary>
/// <param name="id">Its persistence id.</param>
/// <param name="knownAt">The position from which its state is, or 0 if the id had no events.</param>
internal sealed class Writer(string id, long knownAt)
{
    private long _knownAt = knownAt;

    public string Id => id;

    /// <summary>Precedes each of its operations. Null while it has no events, which it could not have lost.</summary>
    public JournalOperation.Guard? Guard => Volatile.Read(ref _knownAt) is > 0 and var at ? new(at) : null;

    /// <summary>One of its writes is stored. The first write of an id begins the life that this actor knows.</summary>
    public void Wrote(long position) => Interlocked.CompareExchange(ref _knownAt, position, 0);
}

/// <summary>
/// What the persistent actors of this process know. Akka tells a plug-in only the persistence id, but two actors can
/// have the same. So the key is the actor's reference, and an entry goes when that is collected. An actor that has not
/// recovered here has no entry, and only the sequence numbers of its writes are checked.
/// </summary>
internal sealed class Writers
{
    private readonly ConditionalWeakTable<IActorRef, Writer> _recovered = [];
    private readonly ConditionalWeakTable<IActorRef, LoadedSnapshot> _loaded = [];

    /// <summary>In a plug-in, before its first <c>await</c>: the actor whose request it handles.</summary>
    public static IActorRef? Caller => ActorCell.GetCurrentSenderOrNoSender();

    /// <summary>Returns null if the actor has not recovered with this id.</summary>
    public Writer? Of(IActorRef? actor, string id) =>
        actor is not null && _recovered.TryGetValue(actor, out var writer) && writer.Id == id ? writer : null;

    /// <summary>An actor has loaded a snapshot, or with null has found none.</summary>
    public void Loaded(IActorRef? actor, string id, StoredSnapshot? snapshot)
    {
        if (actor is null)
            return;
        if (snapshot is null)
            _loaded.Remove(actor);
        else
            _loaded.AddOrUpdate(actor, new LoadedSnapshot(id, snapshot.Number, snapshot.Position));
    }

    /// <summary>
    /// An actor has read its highest number. The id can be forgotten between two reads of a recovery, so the first
    /// read that has found something counts.
    /// </summary>
    /// <returns>The number of the snapshot that it has loaded before, or 0.</returns>
    public long Recovered(IActorRef? actor, string id, JournalPage highest)
    {
        if (actor is null)
            return 0;
        var snapshot = _loaded.Remove(actor, out var loaded) && loaded.Id == id ? loaded : null;
        var hasEvents = highest.End > 0 || snapshot?.Number > 0;
        _recovered.AddOrUpdate(actor, new Writer(id, hasEvents ? snapshot?.Position ?? highest.Position : 0));
        return snapshot?.Number ?? 0;
    }

    private sealed record LoadedSnapshot(string Id, long Number, long Position);
}
