using System.Net;
using System.Security.Claims;
using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Persistence;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>
/// Web applications in this process, each with a node of the group <c>orders</c> or of a journal. They call
/// <c>MapRaft</c> below <c>/ops/raft</c>, and a bearer token is the name of a role: <c>viewer</c> or <c>admin</c>.
/// </summary>
internal sealed class ShopCluster : IAsyncDisposable
{
    private readonly WebApplication?[] _apps;
    private readonly int[] _ports;
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false });

    public ShopCluster(int size = 1)
    {
        _apps = new WebApplication?[size];
        _ports = [.. _apps.Select(_ => FreePort.Next())];
        var members = string.Join(", ", _apps.Select((_, n) => $"\"n{n}\": \"127.0.0.1:{FreePort.Next()}\""));
        File.WriteAllText(Settings, $$"""
            {
              // Patient, for a busy machine.
              "raft": { "members": { {{members}} }, "electionTimeout": { "min": "1500ms", "max": "3s" } }
            }
            """);
    }

    public TempFolder Folder { get; } = TempFolder.Create("shop");

    public Carrier Carrier { get; } = new();

    public bool IsJournal { get; init; }

    public bool HasNodes { get; init; } = true;

    /// <summary>The value of <c>raft.founders</c>, or null for that of the file.</summary>
    public string? Founders { get; init; }

    public LogLines Log { get; } = new();

    public Action<IServiceCollection> Services { get; init; } = _ => { };

    /// <summary>Adds more groups, with the section of the node.</summary>
    public Action<IServiceCollection, IConfigurationSection> Groups { get; init; } = (_, _) => { };

    public Action<WebApplication> Map { get; set; } =
        app => app.MapGroup("/ops").MapRaft("/raft", adminPolicy: "admins").RequireAuthorization("viewers");

    public string Settings => Path.Combine(Folder, "appsettings.json");

    public string Name => IsJournal ? "journal" : "orders";

    public IServiceProvider this[int node] => _apps[node]!.Services;

    public string Root(int node = 0) => $"http://127.0.0.1:{_ports[node]}/ops/raft";

    public string Data(int node) => Path.Combine(Folder, $"n{node}");

    public RaftGroup Group(int node) =>
        IsJournal ? RaftPersistence.Get(this[node].GetRequiredService<ActorSystem>()).Group!
        : this[node].GetRequiredService<RaftGroup>();

    public IRaftClient<Shipping> Orders(int node = 0) => this[node].GetRequiredService<IRaftClient<Shipping>>();

    /// <summary>Starts the applications that do not run, and waits until all are ready.</summary>
    public async Task<ShopCluster> Start()
    {
        await Task.WhenAll(Enumerable.Range(0, _apps.Length).Where(node => _apps[node] is null).Select(Start));
        await Wait.Until(
            "all nodes are ready", () => _apps.Select((_, n) => Group(n)).All(one => one.Link.Serving.IsReady));
        return this;
    }

    public Task Start(int node)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(web => web.Listen(IPAddress.Loopback, _ports[node]));
        builder.Configuration.AddJsonFile(Settings)
            .AddCommandLine([$"--raft:node=n{node}", $"--raft:dataFolder={Data(node)}"]);
        if (Founders is not null)
            builder.Configuration["raft:founders"] = Founders;
        var (services, section) = (builder.Services.AddRouting(), builder.Configuration.GetSection("raft"));
        services.AddAuthenticationCore(schemes => schemes.AddScheme<RoleToken>("token", null)).AddWebEncoders()
            .AddSingleton(TimeProvider.System).AddSingleton(Carrier);
        services.AddAuthorizationBuilder().AddPolicy("viewers", policy => policy.RequireRole("viewer", "admin"))
            .AddPolicy("admins", policy => policy.RequireRole("admin"));
        if (IsJournal)
            services.AddAkka("shop", akka => akka.WithRaftPersistence(section));
        else if (HasNodes)
            services.AddRaftGroup<Shipping>(Name, section);
        Groups(services, section);
        Services(services.AddSingleton<ILoggerProvider>(Log));
        Map(_apps[node] = builder.Build());
        return _apps[node]!.StartAsync();
    }

    public async Task Stop(int node)
    {
        if (Interlocked.Exchange(ref _apps[node], null) is not { } app)
            return;
        await app.StopAsync();
        await app.DisposeAsync();
    }

    public Task Stop() => Task.WhenAll(Enumerable.Range(0, _apps.Length).Select(Stop));

    public int Follower() => Enumerable.Range(0, _apps.Length).First(node => !Group(node).Link.Role.IsLeader);

    /// <summary>Sends a request below the path of <c>MapRaft</c>, and reads only the head of the answer.</summary>
    public async Task<HttpResponseMessage> Send(
        string method, string path, string? role = "admin", int node = 0, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new(method), Root(node) + path);
        request.Headers.Authorization = role is null ? null : new("Bearer", role);
        foreach (var (name, value) in headers)
            request.Headers.Add(name, value);
        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    /// <summary>Sends JSON as an administrator.</summary>
    public async Task<HttpResponseMessage> Post(string path, string json, int node = 0)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Root(node) + path);
        (request.Content, request.Headers.Authorization) = (new StringContent(json), new("Bearer", "admin"));
        return await _http.SendAsync(request);
    }

    /// <summary>The JSON of a route of the group.</summary>
    public async Task<JsonNode> Json(string path, int node = 0, string method = "GET")
    {
        var timeout = $"{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}timeout=60s";
        using var answer = await Send(method, $"/groups/{Name}{path}{timeout}", node: node);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
    }

    /// <summary>The list of an application's groups.</summary>
    public async Task<JsonNode> Overview(int node)
    {
        using var answer = await Send("GET", "/v1/groups", node: node);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
    }

    /// <summary>Runs the raft command against one application, until it succeeds.</summary>
    public Task<CliRun> Raft(int node, params string[] arguments) => Wait.For(
        $"raft {arguments[0]} succeeds",
        () => CliRun.Run(
            [.. arguments, "--nodes", Root(node), "--group", Name, "--token", "admin", "--timeout", "30s"]),
        result => result.Code is 0 or 2 && !result.Output.Contains("no answer", StringComparison.Ordinal));

    /// <summary>Runs the raft command on the folder of a stopped node.</summary>
    public Task<CliRun> Offline(int node, params string[] arguments) => CliRun.Run(
        [.. arguments, "--config", Settings, "--group", Name, "--set", $"raft:node=n{node}", "--data", Data(node)]);

    /// <summary>Lets a new persistent actor handle some messages.</summary>
    public async Task Persist(string id, params object[] messages)
    {
        var actor = this[0].GetRequiredService<ActorSystem>().ActorOf(Props.Create(() => new Diary(id)));
        foreach (var message in messages)
            await actor.Ask<long>(message, Wait.Limit);
        await actor.GracefulStop(Wait.Limit);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await Stop();
        Microsoft.Data.Sqlite.SqliteConnection.ClearAllPools();
        Folder.Dispose();
    }

    private sealed class RoleToken(
        IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logs, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logs, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(
            $"{Request.Headers.Authorization}".Split(' ') is ["Bearer", var role]
                ? AuthenticateResult.Success(new(
                    new(new ClaimsIdentity([new(ClaimTypes.Name, $"the {role}"), new(ClaimTypes.Role, role)], "token")),
                    Scheme.Name))
                : AuthenticateResult.NoResult());
    }
}
