using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// One host of <see cref="PlacedProcesses"/>: a web application with Akka.Cluster's usual split-brain resolver. It ends
/// when that downs it, or when its input ends.
/// </summary>
internal static class PlacedProcess
{
    public const string Verb = "placed-process", Set = "parcels";
    public const int Shards = 16;

    public static async Task<int> Run(string settings)
    {
        var builder = WebApplication.CreateSlimBuilder();
        var own = builder.Configuration.AddJsonFile(settings).Build();
        var raft = builder.Configuration.GetSection("raft");
        builder.Logging.AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss "))
            .AddFilter("Microsoft", LogLevel.Warning);
        builder.Services.AddAkka(Set, akka => akka
            .ConfigureLoggers(logs => logs.ClearLoggers().AddLoggerFactory())
            .WithRemoting("127.0.0.1", own.GetValue<int>("port"), "127.0.0.1", own.GetValue<int>("publicPort"))
            .WithRaftRemoting(raft)
            .WithClustering(new() { SeedNodes = own["seeds"]!.Split(','), Roles = ["raft", own["zone"]!] })
            .WithRaftShards<Parcels>(Set, Shards, raft, request => $"{((Parcels.IKeyed)request).Key}"));
        builder.Services.AddRaftClient<Parcels>(Set);

        await using var app = builder.Build();
        app.Urls.Add(own["url"]!);
        app.MapPut("/keys/{key}", (int key, IRaftClient<Parcels> parcels) =>
            parcels.Send(new Parcels.Store(key, new(Parcels.ContentOf(key).AsSpan()))));
        app.MapPost("/keys/{key}", (int key, long version, IRaftClient<Parcels> parcels) =>
            parcels.Send(new Parcels.Stamp(key, version)));
        app.MapGet("/keys/{key}", async (int key, IRaftClient<Parcels> parcels) =>
            $"{await parcels.Read(new Parcels.Fetch(key))}");
        app.MapGet("/heap", () => $"{GC.GetTotalMemory(forceFullCollection: true)}");
        app.MapRaft("/raft").AllowAnonymous();
        await app.StartAsync();
        await Task.WhenAny(
            app.Services.GetRequiredService<ActorSystem>().WhenTerminated, Task.Run(Console.In.ReadToEnd));
        await app.StopAsync();
        return 0;
    }
}
