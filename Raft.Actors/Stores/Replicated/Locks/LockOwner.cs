using Raft.Actors.Client;

namespace Raft.Actors.Replicated;

/// <summary>
/// What a client knows about one owner of one lock. The cluster cannot tell an owner's attempts apart, and may apply
/// commands in any order. So a release that is still on its way could free a hold that the owner has acquired since.
/// <para>
/// To prevent that, a release is repeated until the cluster has answered it, after which its session rejects all late
/// copies. A grant counts only if no release was on its way between its request and its answer.
/// </para>
/// </summary>
internal sealed class LockOwner
{
    /// <summary>In place of a token: the release frees whatever hold the owner has.</summary>
    public const long AnyToken = -1;

    private readonly Lock _gate = new();
    private readonly List<(long Token, Task<TypedAnswer<bool>> Answer)> _releases = [];
    private long _releasesBegun;
    private int _waiters;
    private Hold? _hold;

    /// <summary>A task to await before a request for a grant, and the count to pass to <see cref="Accept"/>.</summary>
    public (Task Answered, long Count) Releases()
    {
        lock (_gate)
            return (Task.WhenAll(_releases.Select(one => one.Answer)), _releasesBegun);
    }

    /// <summary>Returns the grant for an answer, or null if a release may come after it in the log.</summary>
    public LockGrant? Accept(LockGrant granted, long releasesBefore)
    {
        lock (_gate)
        {
            if (releasesBefore != _releasesBegun)
                return null;
            if (_hold is null || _hold.IsReleased || _hold.Token != granted.Token)
                _hold = new Hold(this, granted.Token);
            return granted.Of(_hold);
        }
    }

    /// <summary>Ends the grants with a token, and sends their release unless it is on its way already.</summary>
    public Task<TypedAnswer<bool>> Release(long token, Func<Task<TypedAnswer<bool>>> send)
    {
        lock (_gate)
        {
            if (token == AnyToken || token == _hold?.Token)
                _hold?.IsReleased = true;
            _releases.RemoveAll(one => one.Answer.IsCompleted);
            if (_releases.Find(one => one.Token == token).Answer is { } earlier)
                return earlier;
            _releasesBegun++;
            var answer = send();
            _releases.Add((token, answer));
            return answer;
        }
    }

    /// <summary>A caller begins to wait in the lock's queue.</summary>
    public void BeginWait()
    {
        lock (_gate)
            _waiters++;
    }

    /// <summary>A caller waits no more.</summary>
    public void EndWait()
    {
        lock (_gate)
            _waiters--;
    }

    /// <summary>Gives up the lock and the place in its queue, unless another caller holds or awaits it.</summary>
    public void Leave(TimeSpan now, Func<Task<TypedAnswer<bool>>> send)
    {
        lock (_gate)
        {
            var isHeld = _hold is { IsReleased: false } && _hold.Until > now;
            if (!isHeld && _waiters == 0)
                _ = Release(AnyToken, send);
        }
    }

    /// <summary>What all grants with the same token share.</summary>
    internal sealed class Hold(LockOwner owner, long token)
    {
        private volatile bool _isReleased;

        public long Token => token;

        /// <summary>The end of its longest grant.</summary>
        public TimeSpan Until { get; private set; }

        public bool IsReleased
        {
            get => _isReleased;
            set => _isReleased = value;
        }

        public void ExtendTo(TimeSpan until)
        {
            lock (owner._gate)
                Until = until > Until ? until : Until;
        }
    }
}
