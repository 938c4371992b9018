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

    /// <summary>The highest number that it knows. Use it only within the id's <see cref="CallOrder"/>.</summary>
    public long Highest { get; set; }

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
    private static readonly AsyncLocal<IActorRef?> Sender = new();

    private readonly ConditionalWeakTable<IActorRef, Writer> _recovered = [];
    private readonly ConditionalWeakTable<IActorRef, Begun> _loaded = [];

    /// <summary>In a plug-in: the actor whose request it handles.</summary>
    /// <exception cref="RaftJournalException">It is unknown, so nothing could stop an outdated actor.</exception>
    public static IActorRef Caller => Sender.Value ?? throw new RaftJournalException(
        JournalProblem.Refused,
        "Akka.Persistence has called the journal without the actor that sent the request, so the journal cannot stop "
        + "an outdated writer. Use a version of Akka.NET that this version of RaftAkka is tested with");

    /// <summary>
    /// Sets <see cref="Caller"/> while a plug-in handles a message. It goes with the execution context, so it also
    /// reaches a call that Akka makes after an <c>await</c>, outside the actor.
    /// </summary>
    public static CallerScope CalledBy(IActorRef sender)
    {
        var scope = new CallerScope(Sender.Value);
        Sender.Value = sender;
        return scope;
    }

    /// <summary>Returns null if the actor has not recovered with this id.</summary>
    public Writer? Of(IActorRef? actor, string id) =>
        actor is not null && _recovered.TryGetValue(actor, out var writer) && writer.Id == id ? writer : null;

    /// <summary>An actor has asked the snapshot store.</summary>
    public void Loaded(IActorRef? actor, string id, RecoveryReads recovery)
    {
        if (actor is not null)
            _loaded.AddOrUpdate(actor, new Begun(id, recovery));
    }

    /// <summary>An actor asks for its events. Returns the recovery that its snapshot has begun, or a new one.</summary>
    public RecoveryReads Replays(IActorRef? actor, string id) =>
        actor is not null && _loaded.Remove(actor, out var begun) && begun.Id == id ? begun.Reads : new();

    /// <summary>An actor has read its highest number.</summary>
    public void Recovered(IActorRef? actor, string id, RecoveryReads recovery, JournalPage highest)
    {
        var hasEvents = highest.End > 0 || recovery.Loaded > 0;
        if (actor is not null)
            _recovered.AddOrUpdate(actor, new Writer(id, hasEvents ? recovery.KnownAt : 0) { Highest = highest.End });
    }

    /// <summary>Ends <see cref="CalledBy"/>.</summary>
    public readonly struct CallerScope(IActorRef? outer) : IDisposable
    {
        public void Dispose() => Sender.Value = outer;
    }

    private sealed record Begun(string Id, RecoveryReads Reads);
}
