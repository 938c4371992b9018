using Microsoft.AspNetCore.Builder;
using Raft.Actors.Machines;
using static Raft.Specs.Tools.Measure.Invoices;

namespace Raft.Specs.Tools.Measure;

/// <summary>The calls of an application. Each returns a number that all sides must agree on.</summary>
internal enum InvoiceCall
{
    Load,
    Update,
    Delete,
    Scan,
    Count,
    Sum,
    Page,
}

/// <summary>The <see cref="ReservationService"/> with <see cref="Invoices"/>.</summary>
internal static class InvoiceService
{
    /// <summary>The rows of one command, or of one statement.</summary>
    public const int RowsOfAWrite = 500;

    public static Task<int> Run(string settings) => ReservationService.Run<Invoices>(settings, Map);

    /// <summary>Makes one call after the other, each with its number, and adds their results.</summary>
    public static async Task<long> Repeat(long from, long to, Func<long, Task<long>> call)
    {
        var sum = 0L;
        for (var number = from; number < to; number++)
            sum += await call(number);
        return sum;
    }

    public static Invoice[] BatchOf(long number, long rows) =>
        [.. Enumerable.Range(0, RowsOfAWrite).Select(at => RowOf((number * RowsOfAWrite) + at, rows))];

    private static void Map(WebApplication app, IRaftClient<Invoices> shop) =>
        app.MapGet("/call", (InvoiceCall kind, long from, long to, long rows) =>
            Repeat(from, to, at => Call(shop, kind, at, rows)));

    private static async Task<long> Call(IRaftClient<Invoices> shop, InvoiceCall kind, long at, long rows) =>
        kind switch
        {
            InvoiceCall.Load => await shop.Send(new Add(at * RowsOfAWrite, [.. BatchOf(at, rows)])),
            InvoiceCall.Update => await shop.Send(new Raise(at * RowsOfAWrite, RowsOfAWrite)),
            InvoiceCall.Delete => await shop.Send(new Purge(at * RowsOfAWrite, RowsOfAWrite)),
            InvoiceCall.Scan => await shop.Read(new SumOfRegion()),
            InvoiceCall.Count => await shop.Read(new CountOfDue()),
            InvoiceCall.Sum => await shop.Read(new SumOfDue()),
            _ => (await shop.Read(new PageOf(CustomerOf(at, rows)))).Items.Sum(one => one.Key + one.Value.Cents),
        };
}
