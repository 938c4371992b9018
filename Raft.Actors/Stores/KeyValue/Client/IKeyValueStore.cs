using Raft.Actors.Machines;

namespace Raft.Actors.Client;

/// <summary>
/// The replicated key-value store. Every request gets exactly one typed reply. A problem in the cluster is a reply and
/// not an exception.
/// </summary>
public interface IKeyValueStore
{
    /// <summary>
    /// Stores a value. The reply is <see cref="KeyValueReply.Written"/>, or another one with the reason.
    /// </summary>
    /// <param name="key">The key. <see cref="KeyValueLimits"/> has its limits.</param>
    /// <param name="value">The value.</param>
    /// <param name="ifIndex">
    /// Null to store the value in any case. Otherwise the value is stored only if the last write of the key is at this
    /// position; 0 means that the key must not exist. If the condition is false, the reply is
    /// <see cref="KeyValueReply.Mismatch"/>.
    /// </param>
    /// <param name="place">The write's number in a session that the caller opened, or null.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the request. Its outcome is unknown then.</param>
    Task<KeyValueReply> Put(
        string key,
        ReadOnlyMemory<byte> value,
        long? ifIndex,
        SessionPlace? place,
        TimeSpan timeout,
        CancellationToken cancel = default);

    /// <summary>
    /// Deletes a key. The reply is <see cref="KeyValueReply.Deleted"/>, also if there was no such key, or another one
    /// with the reason.
    /// </summary>
    Task<KeyValueReply> Delete(string key, SessionPlace? place, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>
    /// Opens a session for a caller that numbers its writes itself. The reply is <see cref="KeyValueReply.Opened"/>, or
    /// another one with the reason.
    /// </summary>
    Task<KeyValueReply> OpenSession(TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>
    /// Reads a key. The reply is <see cref="KeyValueReply.Found"/>, <see cref="KeyValueReply.Missing"/>, or another one
    /// with the reason.
    /// </summary>
    Task<KeyValueReply> Get(
        string key, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>
    /// Reads a page of items. The reply is <see cref="KeyValueReply.Listed"/>, or another one with the reason.
    /// </summary>
    /// <param name="page">The items to read.</param>
    /// <param name="freshness">The consistency of the answer.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the request.</param>
    Task<KeyValueReply> List(
        KeyValueQuery.List page, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default);
}

/// <summary>
/// The number of a write in a session. The cluster applies a write with the same number only once, and answers it as
/// the first time.
/// </summary>
/// <param name="Session">The session, which <see cref="IKeyValueStore.OpenSession"/> opened.</param>
/// <param name="Sequence">The write's number in the session, from 1.</param>
public readonly record struct SessionPlace(long Session, long Sequence);

/// <summary>The reply to a request to an <see cref="IKeyValueStore"/>.</summary>
public abstract partial record KeyValueReply
{
    private KeyValueReply()
    {
    }

    /// <summary>The value is stored on a majority.</summary>
    /// <param name="Index">The position of this write in the log.</param>
    /// <param name="Term">The term of its entry.</param>
    public sealed record Written(long Index, long Term) : KeyValueReply;

    /// <summary>The key is deleted on a majority.</summary>
    /// <param name="Index">The position of this write in the log.</param>
    /// <param name="Term">The term of its entry.</param>
    /// <param name="Existed">Whether the key existed.</param>
    public sealed record Deleted(long Index, long Term, bool Existed) : KeyValueReply;

    /// <summary>The condition of the write was false, so nothing was stored.</summary>
    /// <param name="CurrentIndex">The position of the key's last write, or 0 if there is no such key.</param>
    public sealed record Mismatch(long CurrentIndex) : KeyValueReply;

    /// <summary>Nothing was stored: the keys below a prefix would take more bytes than their quota.</summary>
    /// <param name="Prefix">The prefix of the keys; empty for all keys.</param>
    /// <param name="Bytes">The quota, in bytes of keys and values.</param>
    public sealed record OverQuota(string Prefix, long Bytes) : KeyValueReply;

    /// <summary>The key's item.</summary>
    /// <param name="Item">Key, value and last write.</param>
    public sealed record Found(KeyValueItem Item) : KeyValueReply;

    /// <summary>There is no such key.</summary>
    public sealed record Missing : KeyValueReply;

    /// <summary>A page of items.</summary>
    /// <param name="Items">The items in the order of their keys.</param>
    /// <param name="More">Whether more items follow.</param>
    public sealed record Listed(IReadOnlyList<KeyValueItem> Items, bool More) : KeyValueReply;

    /// <summary>A session is open.</summary>
    /// <param name="Session">The session's id.</param>
    public sealed record Opened(long Session) : KeyValueReply;

    /// <summary>
    /// The write's session does not exist or has ended. This try stored nothing. An earlier try may have stored the
    /// value.
    /// </summary>
    /// <param name="Reason">The reason, with the session's id.</param>
    public sealed record NoSession(string Reason) : KeyValueReply;

    /// <summary>The write is not committed and never will be. It is safe to send it again.</summary>
    /// <param name="Reason">The reason, as a sentence.</param>
    public sealed record NotCommitted(string Reason) : KeyValueReply;

    /// <summary>The outcome is unknown: the write may be committed now or later.</summary>
    /// <param name="Reason">The reason, as a sentence.</param>
    public sealed record Unknown(string Reason) : KeyValueReply;

    /// <summary>The cluster refused the request, because too many requests are waiting. Try again later.</summary>
    /// <param name="Reason">The reason, with the limit.</param>
    public sealed record Busy(string Reason) : KeyValueReply;

    /// <summary>The store has reached its size limit, so it refused the write. Reads and deletes still work.</summary>
    /// <param name="Reason">The reason, with the size and the limit.</param>
    public sealed record Full(string Reason) : KeyValueReply;

    /// <summary>The node could not answer with the requested consistency.</summary>
    /// <param name="Reason">The reason, as a sentence.</param>
    public sealed record Unavailable(string Reason) : KeyValueReply;

    /// <summary>Nothing was stored: some nodes have a version that cannot apply the request. Upgrade them.</summary>
    /// <param name="Reason">The reason, with the names of the nodes.</param>
    public sealed record NeedsUpgrade(string Reason) : KeyValueReply;

    /// <summary>The request is not valid. Do not send it again.</summary>
    /// <param name="Reason">The problem, as a sentence.</param>
    public sealed record Refused(string Reason) : KeyValueReply
    {
        /// <inheritdoc cref="Protocol.ClientAnswer.Code"/>
        [field: Protocol.NotData]
        internal Protocol.RefusalCode Code { get; init; }

        /// <inheritdoc/>
        public bool Equals(Refused? other) => other is not null && Reason == other.Reason;

        /// <inheritdoc/>
        public override int GetHashCode() => HashCode.Combine(Reason);
    }
}
