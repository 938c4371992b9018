using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Authentication;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Wallets;

// Both are stored with the data. Choose enough shards for the most hosts that you expect.
const string Set = "wallets";
const int Shards = 12;

var builder = WebApplication.CreateBuilder(args);
var (configuration, raft) = (builder.Configuration, builder.Configuration.GetSection("raft"));
var (host, port) = (configuration["host"], configuration.GetValue<int>("port"));
var scheme = string.IsNullOrEmpty(raft["peers:tls:certificate"]) ? "akka.tcp" : "akka.ssl.tcp";
CoordinatedShutdown? shutdown = null;
builder.Services.AddAkka("wallets", akka => akka
    .ConfigureLoggers(logs => logs.ClearLoggers().AddLoggerFactory())
    .WithRemoting(host, port, host)
    .WithRaftRemoting(raft)
    .WithClustering(new ClusterOptions
    {
        SeedNodes = [.. configuration["seeds"]!.Split(',').Select(seed => $"{scheme}://wallets@{seed}")],
        Roles = ["raft", $"zone-{configuration["zone"]}"],
    })
    .WithRaftShards<Balances>(Set, Shards, raft, request => ((IOfWallet)request).Wallet)
    .AddStartup((system, _) => { shutdown = CoordinatedShutdown.Get(system); }));
builder.Services.AddRaftClient<Balances>(Set);
builder.Services.AddHealthChecks();
builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, OperatorToken>("token", null);
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("operators", policy => policy.AddAuthenticationSchemes("token").RequireRole("operator"));

var app = builder.Build();
app.MapHealth("live", "ready");
// A key that can be any text belongs into the query string. In a path, a slash would arrive as %2F.
app.MapPost("/wallet", (string name, int amount, string? id, IRaftClient<Balances> wallets) =>
    wallets.TrySend(new TopUp(id, name, amount)).ToHttpResult(Balance));
app.MapGet("/wallet", (string name, IRaftClient<Balances> wallets) =>
    wallets.TryRead(new BalanceOf(name)).ToHttpResult(Balance));
app.MapRaft("/raft").RequireAuthorization("operators");
app.RunOrExplain();
// The error tells a supervisor to restart a host that the split-brain resolver has downed.
if (shutdown?.ShutdownReason is CoordinatedShutdown.ClusterDowningReason)
{
    Console.Error.WriteLine("Akka.Cluster has downed this member. Start it again.");
    Environment.ExitCode = 1;
}

static IResult Balance(long balance) => Results.Ok(new { balance });
