using Microsoft.AspNetCore.Builder;
using Raft.Actors.Machines;
using static Raft.Specs.Tools.Measure.Reservations;
using static Raft.Specs.Tools.Measure.ReservationsAndItems;

namespace Raft.Specs.Tools.Measure;

/// <summary>The <see cref="ReservationService"/> with <see cref="ReservationsAndItems"/>, and loads for those.</summary>
internal static class TableProcess
{
    public const string Verb = "table-process";

    public static Task<int> Run(string settings) => ReservationService.Run<ReservationsAndItems>(settings, Map);

    private static void Map(WebApplication app, IRaftClient<ReservationsAndItems> shop)
    {
        app.MapGet("/load", (long from, long to) =>
            ReservationService.InBatches(from, to, first => shop.Send(new LoadItems(first))));
        app.MapGet("/put", (int callers, int seconds, long least, long among) => TimedCalls.Run(
            callers, seconds, least,
            async () => (await shop.TrySend(new Put(Any(among), Any(among), Any(among)))).IsCommitted));
        app.MapGet("/replace", (int callers, int seconds, long least, long among) => TimedCalls.Run(
            callers, seconds, least,
            async () => (await shop.TrySend(new Put(Any(among) / Gap * Gap, Any(among), Any(among)))).IsCommitted));
        app.MapGet("/flood", (int seconds) =>
            QueryBurst.Flood(seconds, async () => (await shop.TryRead(new Scan())).Outcome));
    }

    private static long Any(long items) => Random.Shared.NextInt64(items * Gap);
}
