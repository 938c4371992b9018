using System.Runtime;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using static Raft.Specs.Tools.Measure.Reservations;

namespace Raft.Specs.Tools.Measure;

/// <summary>A service with <see cref="Reservations"/>. HTTP only starts the callers in its process.</summary>
internal static class TableProcess
{
    public const string Verb = "table-process", Group = "shop";

    public static async Task<int> Run(string settings)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.AddJsonFile(settings);
        builder.Logging.AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss "))
            .AddFilter("Microsoft", LogLevel.Warning);
        builder.Services.AddRaftGroup<Reservations>(Group, builder.Configuration.GetSection("raft"));
        await using var app = builder.Build();
        var shop = app.Services.GetRequiredService<IRaftClient<Reservations>>();

        app.MapGet("/stock", () => InBatches(0, Products, first => shop.Send(new Stock((int)first))));
        app.MapGet("/load", (long from, long to) => InBatches(from, to, first => shop.Send(new LoadItems(first))));
        app.MapGet("/reserve", (int callers, int seconds, long least, int among) =>
            TimedCalls.Run(callers, seconds, least, () => shop.Send(Reserve.Among(among))));
        app.MapGet("/read", (int callers, int seconds, int among) => TimedCalls.Run(
            callers, seconds, 0, async () => (await shop.Read(new Find(Random.Shared.Next(among)))).Stock > 0));
        app.MapGet("/put", (int callers, int seconds, long least, long among) => TimedCalls.Run(
            callers, seconds, least,
            async () => (await shop.TrySend(new Put(Any(among), Any(among), Any(among)))).IsCommitted));
        app.MapGet("/replace", (int callers, int seconds, long least, long among) => TimedCalls.Run(
            callers, seconds, least,
            async () => (await shop.TrySend(new Put(Any(among) / Gap * Gap, Any(among), Any(among)))).IsCommitted));
        app.MapGet("/flood", (int seconds) =>
            QueryBurst.Flood(seconds, async () => (await shop.TryRead(new Scan())).Outcome));
        app.MapGet("/has", () => shop.Read(new Has(0)));
        app.MapGet("/version", async () => (await shop.Versions()).Oldest);
        app.MapGet("/totals", async () => await shop.Read(new Totals()) is var all
            ? new[] { all.Orders, all.Reserved }
            : null);
        app.MapGet("/facts", async () =>
        {
            var status = await app.Services.GetRequiredKeyedService<RaftGroup>(Group).Client.Status(Wait.Limit);
            return new Facts(
                status.Role == NodeRole.Leader, status.Term, status.StateBytes ?? 0,
                JitInfo.GetCompilationTime().TotalSeconds, GC.GetTotalAllocatedBytes());
        });
        app.MapRaft("/raft").AllowAnonymous();
        await app.StartAsync();
        await Task.Run(Console.In.ReadToEnd);
        await app.StopAsync();
        return 0;
    }

    private static long Any(long items) => Random.Shared.NextInt64(items * Gap);

    private static async Task<bool> InBatches(long from, long to, Func<long, Task> send)
    {
        await Parallel.ForAsync(
            from / Batch, to / Batch, new ParallelOptions { MaxDegreeOfParallelism = 2 },
            async (batch, _) => await send(batch * Batch));
        return true;
    }

    public sealed record Facts(bool Leads, long Term, long StateBytes, double CompiledSeconds, long AllocatedBytes);
}
