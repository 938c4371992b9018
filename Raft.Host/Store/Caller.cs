using System.Net;
using Raft.Actors.Client;
using Raft.Host.Security;

namespace Raft.Host.Store;

/// <summary>
/// One request of a client, of any protocol: its rights, its part of the memory for responses, and what the audit log
/// says about it. The service does nothing without one.
/// </summary>
/// <param name="service">The service.</param>
/// <param name="shown">The client's token and certificate.</param>
/// <param name="from">The client's address.</param>
/// <param name="disconnected">Is cancelled when the client disconnects.</param>
internal sealed class Caller(StoreService service, Credentials shown, IPAddress? from, CancellationToken disconnected)
    : ICheckedRights, IDisposable
{
    // Watches leave room for the streams that keep leases alive, and these for other requests.
    private const int WatchEighths = 6, StreamEighths = 7;

    private MemoryBudget.Share? _memory, _stream;
    private OpenCall? _open;
    private AccessRequest _demand = AccessRequest.Token;
    private bool _isOver, _hasSentCommand;

    public IPAddress? From => from;

    /// <summary>Is cancelled when the client disconnects, or when the service ends an open call.</summary>
    public CancellationToken Cancel => _open?.Ended ?? disconnected;

    /// <summary>Why the service has ended the call, or null.</summary>
    public RefusalException? Ending => _open?.Reason;

    /// <summary>The rights at the last check that found the token valid; null before.</summary>
    public Access? Access { get; private set; }

    /// <summary>The rights of a client whose protocol has no tokens; null if its token decides.</summary>
    public Access? Granted { get; init; }

    /// <summary>What the audit log has not recorded yet. Null if the node has no audit log.</summary>
    public AuditNote? Note { get; init; }

    /// <summary>Whether its response counts in the budget now.</summary>
    public bool HasMemory => _memory is { Size: > 0 };

    /// <summary>The most fields of its request.</summary>
    public long MaxRequestFields => service.MaxRequestFields;

    /// <summary>What the web server buffers if this becomes a stream whose client does not read.</summary>
    public int StreamBytes { get; init; }

    /// <summary>Breaks off the response, as a lost connection does. Any thread may call it.</summary>
    public Action? Abort { get; init; }

    /// <summary>Its part of the memory for responses.</summary>
    public MemoryBudget.Share Memory => _memory ??= service.Responses.For(from);

    /// <summary>The file with the result of its last read, or null. The caller owns it.</summary>
    public SpoolFile? Spool
    {
        get;
        set
        {
            field?.Dispose();
            field = value;
        }
    }

    /// <summary>Describes the request for the audit log, and checks it.</summary>
    /// <exception cref="RefusalException">The client may not send it.</exception>
    public Access Require(AccessRequest demand)
    {
        _demand = demand;
        Note?.AccessRequest = demand;
        return Check(demand);
    }

    /// <summary>Checks the rights that the client has now.</summary>
    /// <exception cref="RefusalException">It lacks one, or the node does not serve its store.</exception>
    public Access Check(AccessRequest demand)
    {
        var identities = service.Identities;
        if ((Granted ?? identities.Find(shown)) is not { } access)
            return identities.IsPublic(demand, shown) ? Access.None : throw identities.RefusalOf(shown);
        Access = access;
        if (access == Access.Open && service.MayLackUsers && !IsSafeWithoutUsers(demand))
            throw StoreService.UsersUnknown;
        if (demand.Denial(access) is { } denial)
            throw new RefusalException(Refusal.Forbidden, denial);
        return demand.IsForStore && service.NotServing(demand.IsWatch) is { } refusal ? throw refusal : access;
    }

    long ICheckedRights.Version => Access?.Version ?? 0;

    void ICheckedRights.CaughtUp()
    {
        if (_hasSentCommand || Granted is not null || Access is not { } before
            || service.Identities.Find(shown)?.Version == before.Version)
            return;
        if (_open is null)
            CheckAgain();
        else
            Check(_demand);             // a stream goes on with fewer rights, if they are enough
    }

    void ICheckedRights.Used() => _hasSentCommand = true;

    public void CheckAgain()
    {
        var before = Access!;
        // What the service has derived from the earlier rights, such as the filter of a list, must still hold.
        if (!Check(_demand).Covers(before) && !_demand.IsExact)
            throw new RefusalException(Refusal.Starting,
                "The client's rights have changed during the request. Repeat it.");
    }

    /// <summary>Whether the rights at the last check are enough for a part of the response.</summary>
    public bool Allows(AccessRequest demand) => Access is { } access && demand.Denial(access) is null;

    /// <summary>
    /// Makes this a call that may stay open for days. It ends when the node stops, and when the client loses what it
    /// holds: see <see cref="Cancel"/> and <see cref="Ending"/>.
    /// </summary>
    /// <exception cref="RefusalException">The node has no memory for another such call.</exception>
    public OpenCall KeepOpen()
    {
        if (_open is null)
            GrowStream(StreamBytes, StreamEighths);
        return _open ??= service.OpenCalls.Add(shown, disconnected);
    }

    /// <summary>Counts memory that an open call keeps, or frees it if the number is negative.</summary>
    /// <exception cref="RefusalException">The node cannot spare it.</exception>
    public void GrowStream(long bytes, int eighths = WatchEighths)
    {
        _stream ??= service.Connections.For(from);
        if (bytes < 0)
            _stream.Force(_stream.Size + bytes);
        else if (!_stream.ResizeWithin(eighths, _stream.Size + bytes))
            throw RefusalException.Of(Limit.ConnectionMemory);
    }

    /// <summary>Checks a request that stays open, records it now, and checks it again until it ends.</summary>
    /// <exception cref="RefusalException">The client may not send it.</exception>
    public async Task Open(AccessRequest demand)
    {
        Require(demand);
        KeepOpen().Hold(demand);
        await Record(AuditOutcome.Done);
    }

    /// <summary>Writes a line of the audit log now, for a step of a stream.</summary>
    public Task Record(string outcome) => Note is null ? Task.CompletedTask : service.Audit!.Step(this, outcome);

    /// <summary>Sets the memory of the response. Returns false if the node cannot spare it now.</summary>
    public bool TryReserve(long bytes, MemoryUse use = MemoryUse.Data) =>
        (!HasMemory && bytes <= MemoryBudget.FreeBytes) || Memory.Resize(bytes, use);

    /// <summary>Sets the memory of something that exists already, and so cannot wait.</summary>
    /// <exception cref="RefusalException">The node cannot spare it now, or never.</exception>
    public void Reserve(long bytes)
    {
        if (!TryReserve(bytes) && !Memory.ResizeOverEstimates(bytes))
            throw RefusalOf(bytes);
    }

    /// <summary>Waits for the memory of the response.</summary>
    /// <exception cref="RefusalException">The node cannot spare it within the time limit, or never.</exception>
    public async ValueTask Reserve(long bytes, TimeSpan timeout, MemoryUse use = MemoryUse.Data)
    {
        if (bytes > service.Responses.MostOfOne || !await WaitForMemory(bytes, timeout, use))
            throw RefusalOf(bytes);
    }

    /// <summary>Reads a result of a bounded size. If it has no memory, this drops it, waits, and reads again.</summary>
    /// <exception cref="RefusalException">The node cannot spare the memory within the time limit.</exception>
    public async Task<T> ReadWithMemory<T>(Func<Task<T>> read, Func<T, long> sizeOf, TimeSpan timeout)
        where T : class?
    {
        var result = await read();
        var bytes = Math.Min(sizeOf(result), service.Responses.MostOfOne);
        if (TryReserve(bytes))
            return result;
        result = null;
        await Reserve(bytes, timeout);
        Charge(sizeOf(result = await read()));
        return result;
    }

    /// <summary>Waits until the memory for a response is free. Returns false after the time limit.</summary>
    public async ValueTask<bool> WaitForMemory(long bytes, TimeSpan timeout, MemoryUse use) =>
        TryReserve(bytes, use) || await Memory.WaitFor(bytes, timeout.Ticks < 0 ? default : timeout, Cancel, use);

    /// <summary>Sets the memory of a response that must be sent, also above the limit.</summary>
    public void Charge(long bytes)
    {
        if (_memory is not null || bytes > MemoryBudget.FreeBytes)
            Memory.Force(bytes);
    }

    /// <summary>The same for a part of a response that may have turned out larger than what is reserved.</summary>
    public void ChargeAtLeast(long bytes)
    {
        if (bytes > Math.Max(MemoryBudget.FreeBytes, _memory?.Size ?? 0))
            Memory.Force(bytes, Memory.Use);
    }

    /// <summary>Lets the node break off this stream if its unread events keep other requests waiting.</summary>
    public void YieldIfStalled() => Memory.Evict = () => ThreadPool.QueueUserWorkItem(_ =>
    {
        // After the end of the request, the web server uses its context for another one.
        lock (Memory)
        {
            if (_isOver)
                return;
            Log(Limit.StalledWatch);
            Abort?.Invoke();
        }
    });

    /// <summary>Logs the limit that has ended a watch of this call, if there is one.</summary>
    public void Log(Limit? limit) => service.Limits.Refused(limit);

    public void Dispose()
    {
        if (_memory?.Evict is not null)
        {
            lock (_memory)
                _isOver = true;
        }

        _memory?.Dispose();
        _stream?.Dispose();
        _open?.Dispose();
        Spool = null;
    }

    /// <summary>
    /// The status shows no data, and the state that serves a request for keys checks its rights itself. But
    /// it would take a client with a login for one without, so that client should try another node.
    /// </summary>
    private bool IsSafeWithoutUsers(AccessRequest demand) =>
        demand == AccessRequest.Token || demand == AccessRequest.Members
        || (demand.IsForStore && !demand.IsWatch && shown is (null, null));

    private RefusalException RefusalOf(long bytes) =>
        RefusalException.Of(bytes > service.Responses.MostOfOne ? Limit.ResponseSize : Limit.ResponseMemory);
}
