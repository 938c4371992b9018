using Raft.Host.Security;

namespace Raft.Host.Store;

/// <summary>
/// The streams and waiting calls of a node. One timer checks their rights again, so each of them ends soon after its
/// token expires or a right is revoked, also while it waits or its client does not read.
/// </summary>
internal sealed class OpenCalls : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<OpenCall> _calls = [];
    private readonly Identities _identities;
    private readonly Func<bool, RefusalException?> _notServing;
    private readonly CancellationTokenRegistration _stop;
    private readonly CancellationToken _stopping;
    private readonly Timer _timer;

    /// <param name="identities">Finds the rights of a token.</param>
    /// <param name="notServing">Returns why the node does not serve its store or, given true, a watch; or null.</param>
    /// <param name="stopping">Is cancelled when the node stops.</param>
    public OpenCalls(Identities identities, Func<bool, RefusalException?> notServing, CancellationToken stopping)
    {
        (_identities, _notServing, _stopping) = (identities, notServing, stopping);
        _timer = new Timer(_ => CheckAll(), null, Interval, Interval);
        _stop = stopping.Register(() => Array.ForEach(All(), call => call.End(Stopped)));
    }

    private static RefusalException Stopped => new(Refusal.Stopped, "The node stops.");

    public OpenCall Add(Credentials shown, CancellationToken disconnected)
    {
        var call = new OpenCall(shown, Remove, disconnected);
        lock (_calls)
            _calls.Add(call);
        if (_stopping.IsCancellationRequested)
            call.End(Stopped);
        return call;
    }

    public void Dispose()
    {
        _timer.Dispose();
        _stop.Dispose();
    }

    private void CheckAll()
    {
        foreach (var call in _notServing(true) is null ? [] : All())
        {
            if (call.Holds(demand => demand.IsForStore)
                && _notServing(call.Holds(demand => demand.IsWatch)) is { } refusal)
                call.End(refusal);
        }

        if (_identities.IsOpen)
            return;
        foreach (var call in All())
        {
            if (_identities.Find(call.Shown) is { } access)
                call.Check(access);
            else
                call.End(_identities.RefusalOf(call.Shown));
        }
    }

    private OpenCall[] All()
    {
        lock (_calls)
            return [.. _calls];
    }

    private void Remove(OpenCall call)
    {
        lock (_calls)
            _calls.Remove(call);
    }
}

/// <summary>A stream or a waiting call, with what its client must stay allowed to do.</summary>
internal sealed class OpenCall(Credentials shown, Action<OpenCall> leave, CancellationToken disconnected) : IDisposable
{
    private readonly CancellationTokenSource _end = CancellationTokenSource.CreateLinkedTokenSource(disconnected);
    private readonly HashSet<AccessRequest> _held = [];
    private volatile RefusalException? _reason;
    private Access? _checked;
    private bool _isOver;

    public Credentials Shown => shown;

    /// <summary>Is cancelled when the call must end.</summary>
    public CancellationToken Ended => _end.Token;

    /// <summary>Why the service has ended the call, or null.</summary>
    public RefusalException? Reason => _reason;

    /// <summary>Whether the call does something of a kind.</summary>
    public bool Holds(Func<AccessRequest, bool> kind)
    {
        lock (_held)
            return _held.Any(kind);
    }

    /// <summary>Ends the call as soon as its client may no longer do this.</summary>
    public void Hold(AccessRequest demand)
    {
        lock (_held)
        {
            _held.Add(demand);
            _checked = null;
        }
    }

    /// <summary>The call no longer does this.</summary>
    public void Release(AccessRequest demand)
    {
        lock (_held)
            _held.Remove(demand);
    }

    /// <summary>Ends the call if these rights are not enough. Rights that have not changed need no check.</summary>
    public void Check(Access access)
    {
        lock (_held)
        {
            if (access != _checked
                && _held.Select(demand => demand.Denial(access)).FirstOrDefault(text => text is not null) is { } denial)
                End(new RefusalException(Refusal.Forbidden, denial));
            _checked = access;
        }
    }

    public void End(RefusalException reason)
    {
        lock (_held)
        {
            if (_isOver)
                return;
            (_isOver, _reason) = (true, reason);
            _ = _end.CancelAsync();         // the call goes on in another thread, without this lock
        }
    }

    public void Dispose()
    {
        lock (_held)
            _isOver = true;
        leave(this);
        _end.Dispose();
    }
}
