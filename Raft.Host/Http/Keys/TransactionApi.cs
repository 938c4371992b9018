using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Store;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>Transactions over HTTP, and the deletion of all keys with a prefix.</summary>
/// <param name="service">The store.</param>
/// <param name="requests">Reads the request.</param>
internal sealed class TransactionApi(StoreService service, RequestReader requests)
{
    private readonly int _maxBytes = RequestSize.MaxBodyBytes(service.MaxCommandBytes, least: 3 << 20);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/v1/txn", Execute);
        routes.MapDelete("/v1/kv", DeletePrefix);
    }

    private async Task Execute(HttpContext context)
    {
        var place = StoreRequests.Place(context);
        if (await requests.Timeout(context) is not { } timeout
            || await requests.Json(context, TransactionJson.Bodies.TransactionBody, _maxBytes) is not { } body)
            return;
        var reader = new TransactionReader();
        var transaction = reader.Read(body);
        await (reader.Problem is { } problem
            ? Problems.BadRequest(context, problem)
            : ItemAnswers.Transaction(
                context, await service.Execute(Callers.Of(context), transaction, timeout, place)));
    }

    private async Task DeletePrefix(HttpContext context)
    {
        if (await requests.Timeout(context, "prefix", "limit") is not { } timeout)
            return;
        if (RequestReader.Target(context)["prefix"] is not { } prefix)
        {
            await Problems.BadRequest(context, "prefix is missing: it says which keys to delete.");
            return;
        }
        var (keys, more) = (KeyRange.Prefix(prefix), (bool?)null);
        if (RequestReader.Target(context)["limit"] is { } text)
        {
            if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit) || limit == 0)
            {
                await Problems.BadRequest(context, "limit must be a number of keys, at least 1.");
                return;
            }

            (keys, more) = await service.FirstKeys(Callers.Of(context), keys, limit, timeout);
        }

        var delete = Transaction.Of(new Operation.Delete(keys));
        var done = await service.Execute(Callers.Of(context), delete, timeout, StoreRequests.Place(context));
        // In a session the response is that of the first request with this number, which may be another one.
        await (done.Result.Results is [OperationResult.Delete { Count: var count }]
            ? JsonAnswer.Send(
                context, new PrefixDeletedBody(prefix, count, done.Index, done.Term) { More = more },
                TransactionJson.Bodies.PrefixDeletedBody)
            : Problems.Of(context, done));
    }
}
