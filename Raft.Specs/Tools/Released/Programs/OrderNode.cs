using System.Net;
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

/// <summary>A user's web application with the only node of a group of tables.</summary>
internal sealed class OrderNode(WebApplication app, RaftClient client, IRaftClient<RaftMachine> orders)
    : IAsyncDisposable
{
    public const string Group = "orders", Address = "127.0.0.1:21882";

    /// <summary>A setting that turns the <see cref="Orders.Brake"/> on.</summary>
    public const string Braked = "--braked=true";

    public IRaftClient<RaftMachine> Client => orders;

    public RaftClient Untyped => client;

    public Orders.Brake Brake => app.Services.GetRequiredService<Orders.Brake>();

    /// <summary>The address of <c>MapRaft</c>.</summary>
    public string Root => $"{app.Urls.Single()}/raft";

    public static async Task<OrderNode> Start<TMachine>(string data, params string[] settings)
        where TMachine : RaftTableMachine
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(web => web.Listen(IPAddress.Loopback, 0));
        builder.Configuration.AddCommandLine(
            ["--raft:node=node-1", $"--raft:members:node-1={Address}", $"--raft:dataFolder={data}", .. settings]);
        builder.Services.AddAuthorizationBuilder().AddPolicy("anybody", policy => policy.RequireAssertion(_ => true));
        builder.Services.AddAuthentication();
        builder.Services.AddSingleton(new Orders.Brake(settings.Contains(Braked)));
        // The stored address stays the same, while the host listens on any free port.
        builder.Services.AddRouting().AddAkka("shop", akka => akka
            .AddHocon("akka { loglevel = WARNING, remote.dot-netty.tcp.port = 0 }", HoconAddMode.Prepend)
            .WithRaftGroup<TMachine>(Group, builder.Configuration.GetSection("raft")));
        var app = builder.Build();
        app.MapRaft().AllowAnonymous().AllowCorrections("anybody");
        await app.StartAsync();
        var client = RaftGroups.Get(app.Services.GetRequiredService<ActorSystem>()).Find(Group)!.Client;
        return new OrderNode(app, client, client.For<TMachine>(Wait.Limit));
    }

    public async Task TakeSnapshot()
    {
        if (await client.TakeSnapshot(Wait.Limit) is not CommandAnswer.Committed and var answer)
            throw new InvalidOperationException($"no snapshot was taken: {answer}");
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
    }
}
