using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>One of three hosts with a placed set of <see cref="TableErrands"/>.</summary>
internal sealed class PlacedErrands(IHost host) : IDisposable
{
    public const int Shards = 3;

    public ActorSystem System => host.Services.GetRequiredService<ActorSystem>();

    /// <summary>Sends each command to the shard of its text.</summary>
    public IRaftClient<RaftMachine> Client => host.Services.GetRequiredService<IRaftClient<TableErrands>>();

    /// <summary>A client of each replica that this host has by now.</summary>
    public IEnumerable<RaftClient> Replicas => Enumerable.Range(1, Shards)
        .Select(shard => RaftGroups.Get(System).Find($"{Errands.Group}-{shard}")?.Client).OfType<RaftClient>();

    /// <param name="config">Has the address, the seeds, <c>raft.node</c>, and the folder as <c>data</c>.</param>
    public static async Task<PlacedErrands> Start(Config config)
    {
        var (node, data) = (config.GetString("raft.node"), config.GetString("data"));
        var founds = node == "node-1" && !Directory.Exists(data);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(web => web.Listen(IPAddress.Loopback, 0));
        builder.Configuration.AddCommandLine(
        [
            $"--raft:node={node}", $"--raft:dataFolder={data}", "--raft:founders=none",
            "--raft:autopilot:enabled=true", "--raft:autopilot:replicas=3",
            "--raft:electionTimeout:min=1500ms", "--raft:electionTimeout:max=3s",
        ]);
        var section = builder.Configuration.GetSection("raft");
        builder.Services.AddRouting().AddAkka("shop", akka => akka
            .WithActorRefProvider(ProviderSelection.Cluster.Instance)
            .AddHocon(config, HoconAddMode.Prepend)
            .AddHocon("akka { actor.provider = cluster, cluster.roles = [raft] }", HoconAddMode.Prepend)
            .WithRaftRemoting(section)
            .WithRaftShards<TableErrands>(Errands.Group, Shards, section, KeyOf));
        builder.Services.AddRaftClient<TableErrands>(Errands.Group);
        var host = builder.Build();
        host.MapRaft().AllowAnonymous();
        await host.StartAsync();
        if (founds)
            await Bootstrap(new Uri($"{host.Urls.Single()}/raft/v1/bootstrap?timeout=3m"));
        return new PlacedErrands(host);
    }

    public void Dispose() => host.Dispose();

    /// <summary>The order is refused until the other hosts have joined.</summary>
    private static async Task Bootstrap(Uri route)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Wait.Limit };
        await Wait.Until("the set is founded", async () => (await http.PostAsync(route, null)).IsSuccessStatusCode);
    }

    private static string KeyOf(object request) => request switch
    {
        TableErrands.NoteOnce note => note.Text,
        Errands.Remind remind => remind.Name,
        Errands.Post post => post.Name,
        _ => throw new ArgumentException("it has no key", nameof(request)),
    };
}
