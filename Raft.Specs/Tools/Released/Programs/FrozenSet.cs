using System.Net;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Released;

/// <summary>
/// A user's web application with two shards of <see cref="Tally"/>. It writes their frozen data and the backup of the
/// set. Each shard has an unhandled failure and an activated successor: the first in a snapshot, the second in its log.
/// </summary>
internal sealed class FrozenSet(WebApplication app) : IAsyncDisposable
{
    /// <summary>The name of the set, of the folder with its data, and of its backup.</summary>
    public const string Name = "tally", Folder = "shards", BackupFile = "shards.raft";

    /// <summary>The folder with the same commands, but without the activation.</summary>
    public const string EarlierFolder = "shards-before-activation";

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = new Uri($"{app.Urls.Single()}/raft/"),
    };

    public static async Task<int> Run(string folder)
    {
        var data = Path.Combine(folder, Folder);
        foreach (var each in new[] { Path.Combine(folder, EarlierFolder), data })
        {
            await using var set = await Start<Tally>(each);
            using var late = new CancellationTokenSource(MaxWait);
            for (var shard = 1; shard <= 2; shard++)
            {
                await set.Client<Tally>(shard).Send(new Tally.Add(shard));
                await set.Client<Tally>(shard).Send(new Tally.AddLater($"timer {shard}"));
                while (await set.Failures(shard) is [])
                    await Task.Delay(20, late.Token);
            }
        }

        await using var later = await Start<Tally.InCents>(data);
        for (var shard = 1; shard <= 2; shard++)
        {
            await later.Client<Tally.InCents>(shard).Activate(2);
            await later.Client<Tally.InCents>(shard).Send(new Tally.InCents.AddCents(shard));
        }

        if (await later.Shard(1).TakeSnapshot(MaxWait) is not CommandAnswer.Committed and var answer)
            throw new InvalidOperationException($"no snapshot was taken: {answer}");
        await File.WriteAllBytesAsync(
            Path.Combine(folder, BackupFile), await later._http.GetByteArrayAsync($"sets/{Name}/v1/backup"));
        return 0;
    }

    /// <summary>Starts the only host of the set.</summary>
    public static async Task<FrozenSet> Start<TMachine>(string data) where TMachine : RaftMachine
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(web => web.Listen(IPAddress.Loopback, 0));
        builder.Configuration.AddCommandLine(
            ["--raft:node=node-1", "--raft:members:node-1=127.0.0.1:21882", $"--raft:dataFolder={data}"]);
        // The stored address stays the same, while the host listens on any free port.
        builder.Services.AddRouting().AddAkka("shop", akka => akka
            .AddHocon("akka.remote.dot-netty.tcp.port = 0", HoconAddMode.Prepend)
            .WithRaftShards<TMachine>(Name, 2, builder.Configuration.GetSection("raft"), _ => ""));
        var app = builder.Build();
        app.MapRaft().AllowAnonymous();
        await app.StartAsync();
        return new FrozenSet(app);
    }

    public IRaftClient<TMachine> Client<TMachine>(int shard) where TMachine : RaftMachine =>
        Shard(shard).For<TMachine>(MaxWait);

    /// <summary>The names of the timers that have failed in a shard.</summary>
    public async Task<List<string>> Failures(int shard) =>
    [
        .. JsonNode.Parse(await _http.GetStringAsync($"groups/{Name}-{shard}/v1/failures?timeout=60s"))!["items"]!
            .AsArray().Select(item => (string)item!["name"]!),
    ];

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private RaftClient Shard(int number) =>
        RaftGroups.Get(app.Services.GetRequiredService<ActorSystem>()).Find($"{Name}-{number}")!.Client;
}
