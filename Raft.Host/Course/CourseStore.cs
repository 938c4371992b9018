using System.Net;
using System.Text;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Security;
using Raft.Host.Store;

namespace Raft.Host.Course;

/// <summary>
/// Sends the requests of a course's protocol to the service. These protocols have no tokens, so their clients have all
/// rights. The limits and the audit log apply to them as to all others.
/// </summary>
/// <param name="service">The service.</param>
/// <param name="protocol">The name of the protocol in the audit log.</param>
/// <param name="timeout">The time limit of a request.</param>
internal sealed class CourseStore(StoreService service, string protocol, TimeSpan timeout)
{
    private static readonly Freshness Latest = new(ReadConsistency.Linearizable);

    /// <summary>Reads a key.</summary>
    public Task<KeyValueReply> Get(IPAddress from, string key, CancellationToken cancel) => Serve(
        from, key, async caller => await service.Get(caller, key, null, Latest, timeout) is { } item
            ? new KeyValueReply.Found(item)
            : new KeyValueReply.Missing(),
        cancel);

    /// <summary>Stores a value, or deletes the key if it is null. Writes keep the order of the calls.</summary>
    public Task<KeyValueReply> Write(IPAddress from, string key, string? value, CancellationToken cancel) => Serve(
        from, key,
        caller => service.Write(
            caller, new KeyWrite(key, value is null ? null : Encoding.UTF8.GetBytes(value)), timeout),
        cancel);

    /// <summary>Reads the first keys.</summary>
    public Task<KeyValueReply> List(IPAddress from, int most, CancellationToken cancel) => Serve(
        from, "", async caller =>
        {
            var page = await service.List(caller, new KeyValueQuery.List("", most, ""), null, Latest, timeout);
            return new KeyValueReply.Listed(page.Items, page.More);
        },
        cancel);

    /// <summary>Records a request that the node serves itself: a read of its log, or an order.</summary>
    /// <param name="from">The client's address.</param>
    /// <param name="request">The name of the request.</param>
    /// <param name="isRead">Whether it only reads.</param>
    public Task Record(IPAddress from, string request, bool isRead) => Serve(
        from, request, caller =>
        {
            caller.Require(isRead ? AccessRequest.ReadAll : AccessRequest.Admin);
            caller.Note?.Change = isRead ? null : request;
            return Task.FromResult<KeyValueReply>(new KeyValueReply.Missing());
        },
        CancellationToken.None);

    private async Task<KeyValueReply> Serve(
        IPAddress from, string key, Func<Caller, Task<KeyValueReply>> serve, CancellationToken cancel)
    {
        using var caller = new Caller(service, shown: default, from, cancel)
        {
            Granted = Access.Open,
            Note = service.Audit is null ? null : new AuditNote(protocol, key),
        };
        try
        {
            var reply = await serve(caller);
            caller.Note?.Outcome = AuditOutcome.Done;
            return reply;
        }
        catch (RefusalException refusal)
        {
            caller.Note?.Outcome = AuditOutcome.Of(refusal);
            return refusal.Reply ?? new KeyValueReply.Busy(refusal.Message);
        }
        finally
        {
            if (service.Audit is { } audit)
                await audit.End(caller, status: null);
        }
    }
}
