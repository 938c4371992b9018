using System.Net;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using static Raft.Specs.Released.FrozenPlacement;

namespace Raft.Specs.Released;

/// <summary>A user's web applications with a placed set.</summary>
/// <param name="data">The folder with a subfolder for each host.</param>
/// <param name="ports">The port of each host.</param>
internal sealed class PlacedHosts<TMachine>(string data, int[] ports) : IAsyncDisposable
    where TMachine : RaftMachine
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(4);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = MaxWait };
    private readonly List<WebApplication> _apps = [];

    /// <summary>The address of <c>MapRaft</c> on the first host.</summary>
    public string Root => $"{_apps[0].Urls.Single()}/raft";

    /// <summary>Starts three hosts, and founds the set on them.</summary>
    public async Task Found()
    {
        await GrowTo(3);
        await Until(async () => (await _http.PostAsync(Url("v1/bootstrap?timeout=3m"), null)).IsSuccessStatusCode);
        await Settled();
    }

    /// <summary>
    /// Starts the next hosts, which are named n0, n1 and so on. They start together, because one with data would wait
    /// for those that are silent.
    /// </summary>
    public Task GrowTo(int hosts)
    {
        var next = Enumerable.Range(_apps.Count, hosts - _apps.Count).Select(Build).ToList();
        _apps.AddRange(next);
        return Task.WhenAll(next.Select(app => app.StartAsync()));
    }

    /// <summary>Waits until placement has nothing to do, and each host has its share of the replicas.</summary>
    public Task Settled() => Until(async () =>
        JsonNode.Parse(await _http.GetStringAsync(Url($"sets/{Name}/v1/status")))!["placement"] is { } placement
        && (string?)placement["state"] == "settled"
        && placement["hosts"]!.AsArray().Count(host => (int)host!["replicas"]! == 3 * Shards / _apps.Count)
            == _apps.Count);

    /// <summary>Waits for the host's node, which starts again empty after its replica has moved away.</summary>
    public async Task<IRaftClient<TMachine>> Client(int host, int shard)
    {
        var groups = RaftGroups.Get(_apps[host].Services.GetRequiredService<ActorSystem>());
        RaftGroup? group = null;
        await Until(() => Task.FromResult((group = groups.Find($"{Name}-{shard}")) is not null));
        return group!.Client.For<TMachine>(MaxWait);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await Task.WhenAll(_apps.Select(app => app.StopAsync()));
        foreach (var app in _apps)
            await app.DisposeAsync();
    }

    /// <summary>Polls, because the hosts run in real time, and show their progress only when they are asked.</summary>
    private static async Task Until(Func<Task<bool>> isDone)
    {
        using var late = new CancellationTokenSource(MaxWait);
        while (!await isDone())
            await Task.Delay(250, late.Token);
    }

    private Uri Url(string route) => new($"{Root}/{route}");

    private WebApplication Build(int host)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(web => web.Listen(IPAddress.Loopback, 0));
        builder.Configuration.AddCommandLine(
        [
            $"--raft:node=n{host}", $"--raft:dataFolder={Path.Combine(data, $"n{host}")}", "--raft:founders=none",
            "--raft:autopilot:enabled=true", "--raft:autopilot:replicas=3", "--raft:autopilot:interval=250ms",
            "--raft:autopilot:stabilisation=1s", "--raft:electionTimeout:min=1s", "--raft:electionTimeout:max=2s",
        ]);
        var cluster = $$"""
            akka.loglevel = WARNING
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{ports[host]}} }
            akka.cluster {
              roles = [raft]
              seed-nodes = ["akka.tcp://shop@127.0.0.1:{{ports[0]}}"]
              downing-provider-class = ""
            }
            """;
        builder.Services.AddRouting().AddAkka("shop", akka => akka
            .WithActorRefProvider(ProviderSelection.Cluster.Instance)
            .AddHocon(cluster, HoconAddMode.Prepend)
            .WithRaftRemoting(builder.Configuration.GetSection("raft"))
            .WithRaftShards<TMachine>(Name, Shards, builder.Configuration.GetSection("raft"), _ => ""));
        var app = builder.Build();
        app.MapRaft().AllowAnonymous();
        return app;
    }
}
