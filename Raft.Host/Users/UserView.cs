using Raft.Actors.Storage;
using Raft.Host.Security;

namespace Raft.Host.Users;

/// <summary>The users as this node has applied them: written by its state machine, read by every request.</summary>
/// <param name="time">The time since the last value of the cluster's clock.</param>
/// <param name="closed">
/// A file that exists while clients need tokens. A node that starts has old users, perhaps from a time when nobody
/// needed a token. Null if the settings have tokens anyway.
/// </param>
internal sealed class UserView(TimeProvider time, string? closed = null)
{
    private static readonly TimeSpan ClockInterval = TimeSpan.FromMinutes(1);

    private volatile UserList _list = UserList.Empty;
    private volatile Moment _clock = new(0, time.GetTimestamp());
    private volatile IReadOnlyList<QuotaUse> _quotas = [];
    private readonly Lock _gate = new();
    private volatile bool _isComplete;
    private volatile bool _wasClosed = File.Exists(closed);

    /// <summary>Is called when clients begin to need tokens because of the users. It must be fast.</summary>
    public Action? Closed { get; init; }

    /// <summary>The users.</summary>
    public UserList List => _list;

    /// <summary>The quotas, and how much of each is used.</summary>
    public IReadOnlyList<QuotaUse> Quotas
    {
        get => _quotas;
        set => _quotas = value;
    }

    /// <summary>
    /// Whether the node has applied everything that was committed before it started. Until then an unknown token may be
    /// valid, and a known one may be revoked.
    /// </summary>
    public bool IsComplete
    {
        get => _isComplete;
        set
        {
            _isComplete = value;
            Remember();
        }
    }

    /// <summary>For a node without data: whether its leader has just said that clients need no tokens.</summary>
    public bool IsOpenAtLeader { get; set; }

    /// <summary>Whether clients need tokens, also when the settings have none.</summary>
    public bool NeedsTokens => _list.NeedsTokens || (_wasClosed && !_isComplete);

    /// <summary>The estimated time of the cluster's clock.</summary>
    public long NowMs => _clock is var (clockMs, at) ? clockMs + (long)time.GetElapsedTime(at).TotalMilliseconds : 0;

    /// <summary>
    /// Whether the log needs an entry because of tokens that expire: one has expired, or there was no entry for a
    /// minute. A new leader continues the clock from the last entry, so without entries it would make each token valid
    /// for longer.
    /// </summary>
    public bool IsEntryDue => List.FirstEndMs is { } end
        && (end <= NowMs || time.GetElapsedTime(_clock.At) >= ClockInterval);

    /// <summary>The rights of a token's owner; null if no user has the token.</summary>
    public Access? Find(string token) => _list.AccessOf(token, NowMs);

    /// <summary>Sets the users at a time of the cluster's clock.</summary>
    public void Publish(UserList list, long clockMs)
    {
        SetClock(clockMs);
        var closes = list.NeedsTokens && !_list.NeedsTokens;
        _list = list;
        if (closes)
            Closed?.Invoke();
        Remember();
    }

    /// <summary>Records the cluster's clock.</summary>
    public void SetClock(long clockMs) => _clock = new Moment(clockMs, time.GetTimestamp());

    private void Remember()
    {
        lock (_gate)
        {
            if (closed is null || _wasClosed == NeedsTokens)
                return;
            _wasClosed = !_wasClosed;
            if (_wasClosed)
                DurableFile.Create(closed);
            else
                DurableFile.Delete(closed);
        }
    }

    private sealed record Moment(long ClockMs, long At);
}
