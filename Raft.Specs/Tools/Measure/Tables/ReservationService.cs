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

/// <summary>
/// A service with <see cref="Reservations"/>. HTTP only starts the callers in its process. It is also compiled with the
/// last release, so it uses only the public API.
/// </summary>
internal static class ReservationService
{
    public const string Group = "shop";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public static Task<int> Run(string settings) => Run<Reservations>(settings, (_, _) => { });

    /// <param name="settings">The file with its settings.</param>
    /// <param name="map">Adds further routes.</param>
    public static async Task<int> Run<TMachine>(string settings, Action<WebApplication, IRaftClient<TMachine>> map)
        where TMachine : Reservations
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.AddJsonFile(settings);
        builder.Logging.AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss "))
            .AddFilter("Microsoft", LogLevel.Warning);
        builder.Services.AddRaftGroup<TMachine>(Group, builder.Configuration.GetSection("raft"));
        builder.Services.AddAuthorizationBuilder().AddPolicy("anyone", policy => policy.RequireAssertion(_ => true));
        await using var app = builder.Build();
        var shop = app.Services.GetRequiredService<IRaftClient<TMachine>>();

        app.MapGet("/stock", () => InBatches(0, Products, first => shop.Send(new Stock((int)first))));
        app.MapGet("/reserve", (int callers, int seconds, long least, int among) =>
            TimedCalls.Run(callers, seconds, least, () => shop.Send(Reserve.Among(among))));
        app.MapGet("/read", (int callers, int seconds, int among) => TimedCalls.Run(
            callers, seconds, 0, async () => (await shop.Read(new Find(Random.Shared.Next(among)))).Stock > 0));
        app.MapGet("/ready", async () => await shop.Read(new Scan()) >= 0);
        app.MapGet("/totals", async () => await shop.Read(new Totals()) is var all
            ? new[] { all.Orders, all.Reserved }
            : null);
        app.MapGet("/facts", async () =>
        {
            var status = await app.Services.GetRequiredKeyedService<RaftGroup>(Group).Client.Status(Patience);
            return new Facts(
                status.Role == NodeRole.Leader, status.Term, status.StateBytes ?? 0,
                JitInfo.GetCompilationTime().TotalSeconds, GC.GetTotalAllocatedBytes());
        });
        map(app, shop);
        app.MapRaft("/raft").RequireAuthorization("anyone").AllowCorrections("anyone");
        await app.StartAsync();
        await Task.Run(Console.In.ReadToEnd);
        await app.StopAsync();
        return 0;
    }

    public static async Task<bool> InBatches(long from, long to, Func<long, Task> send)
    {
        await Parallel.ForAsync(
            from / Batch, to / Batch, new ParallelOptions { MaxDegreeOfParallelism = 2 },
            async (batch, _) => await send(batch * Batch));
        return true;
    }

    public sealed record Facts(bool Leads, long Term, long StateBytes, double CompiledSeconds, long AllocatedBytes);
}
