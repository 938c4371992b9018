using Raft.Actors.Client;
using Raft.Actors.Store;

namespace Raft.Host.Store;

/// <summary>Why the service does not serve a request.</summary>
internal enum Refusal
{
    /// <summary>Clients need tokens, and this one has none.</summary>
    NoToken,

    /// <summary>The token is unknown, revoked or expired.</summary>
    InvalidToken,

    /// <summary>The client lacks a right.</summary>
    Forbidden,

    /// <summary>The node has not caught up since its start. Another node may serve the request.</summary>
    Starting,

    /// <summary>The state of the node differs from the majority. Another node may serve the request.</summary>
    Diverged,

    /// <summary>The node was removed from the cluster. Another node may serve the request.</summary>
    Removed,

    /// <summary>
    /// The node gets no changes from its leader, so a watch would be silent. Another node may serve it.
    /// </summary>
    Stalled,

    /// <summary>A limit of this node is reached: see <see cref="RefusalException.Limit"/>.</summary>
    OverLimit,

    /// <summary>The node stops.</summary>
    Stopped,

    /// <summary>The store did not carry out the request: see <see cref="RefusalException.Reply"/>.</summary>
    ByStore,
}

/// <summary>Ends a request. Each protocol translates it into its own error, in one place.</summary>
/// <param name="kind">The kind.</param>
/// <param name="reason">The reason, as a sentence.</param>
internal sealed class RefusalException(Refusal kind, string reason) : Exception(reason)
{
    public Refusal Kind => kind;

    /// <summary>Whether the fault is this node's, so that the client should try another one.</summary>
    public bool IsOfThisNode => kind is Refusal.Starting or Refusal.Diverged or Refusal.Removed or Refusal.Stalled;

    /// <summary>The reply of the store, with <see cref="Refusal.ByStore"/>.</summary>
    public KeyValueReply? Reply { get; private init; }

    /// <summary>The limit that has caused it, or null.</summary>
    public Limit? Limit { get; private init; }

    /// <summary>A limit of this node.</summary>
    public static RefusalException Of(Limit limit) => new(Refusal.OverLimit, limit.Text) { Limit = limit };

    /// <summary>A reply of the store that is no result.</summary>
    public static RefusalException Of(KeyValueReply reply) => ReferenceEquals(reply, PagedReads.Overtaken)
        ? Of(Limit.Overtaken)
        : new(Refusal.ByStore, reply.GetType().Name) { Reply = reply, Limit = Limit.Of(reply) };
}
