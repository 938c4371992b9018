using System.Net;
using Raft.Actors.Client;
using Raft.Actors.Store;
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
    : IDisposable
{
    private MemoryBudget.Share? _memory;
    private OpenCall? _open;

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

    private MemoryBudget.Share Memory => _memory ??= service.Responses.For(from);

    /// <summary>Describes the request for the audit log, and checks it.</summary>
    /// <exception cref="RefusalException">The client may not send it.</exception>
    public Access Require(Demand demand)
    {
        Note?.Demand = demand;
        return Check(demand);
    }

    /// <summary>Checks the rights that the client has now.</summary>
    /// <exception cref="RefusalException">It lacks one, or the node does not serve its store.</exception>
    public Access Check(Demand demand)
    {
        var identities = service.Identities;
        if ((Granted ?? identities.Find(shown)) is not { } access)
            return identities.IsPublic(demand, shown) ? Access.None : throw identities.RefusalOf(shown);
        Access = access;
        if (demand.Denial(access) is { } denial)
            throw new RefusalException(Refusal.Forbidden, denial);
        return demand.IsForStore && service.NotServing() is { } refusal ? throw refusal : access;
    }

    /// <summary>Whether the rights at the last check are enough for a part of the response.</summary>
    public bool Allows(Demand demand) => Access is { } access && demand.Denial(access) is null;

    /// <summary>
    /// Makes this a call that may stay open for days. It ends when the node stops, and when the client loses what it
    /// holds: see <see cref="Cancel"/> and <see cref="Ending"/>.
    /// </summary>
    public OpenCall KeepOpen() => _open ??= service.OpenCalls.Add(shown, disconnected);

    /// <summary>Checks a request that stays open, records it now, and checks it again until it ends.</summary>
    /// <exception cref="RefusalException">The client may not send it.</exception>
    public async Task Open(Demand demand)
    {
        Require(demand);
        KeepOpen().Hold(demand);
        await Record(AuditOutcome.Done);
    }

    /// <summary>Writes a line of the audit log now, for a step of a stream.</summary>
    public Task Record(string outcome) => Note is null ? Task.CompletedTask : service.Audit!.Step(this, outcome);

    /// <summary>Sets the memory of the response. Returns false if the node cannot spare it now.</summary>
    public bool TryReserve(long bytes) => (_memory is null && bytes <= MemoryBudget.FreeBytes) || Memory.Resize(bytes);

    /// <summary>Sets the memory of the response to a read.</summary>
    /// <exception cref="RefusalException">The node cannot spare it now, or never.</exception>
    public void Reserve(long bytes)
    {
        if (!TryReserve(bytes))
            throw bytes > Memory.MostOfOne
                ? RefusalException.Of(new KeyValueReply.Rejected(StoreProblem.ResultTooLarge, service.Revision))
                : RefusalException.NoMemory;
    }

    /// <summary>The same for an estimate, which may be above what one address can have.</summary>
    public void ReserveUpTo(long bytes) => Reserve(Math.Min(bytes, service.Responses.MostOfOne));

    /// <summary>Waits until the memory for a response is free. Returns false after the time limit.</summary>
    public async ValueTask<bool> WaitForMemory(long bytes, TimeSpan timeout) =>
        TryReserve(bytes) || await Memory.WaitFor(bytes, timeout, Cancel);

    /// <summary>Sets the memory of a response that must be sent, also above the limit.</summary>
    public void Charge(long bytes)
    {
        if (_memory is not null || bytes > MemoryBudget.FreeBytes)
            Memory.Force(bytes);
    }

    /// <summary>The same for a part of a response that may have turned out larger than what is reserved.</summary>
    public void ChargeAtLeast(long bytes) => Charge(Math.Max(bytes, _memory?.Size ?? 0));

    public void Dispose()
    {
        _memory?.Dispose();
        _open?.Dispose();
    }
}
