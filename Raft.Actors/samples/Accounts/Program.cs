using Accounts;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Remote.Hosting;
using Akka.Streams.Dsl;
using Microsoft.AspNetCore.Authentication;
using Raft.Actors.Hosting;
using Raft.Actors.Replicated;
using Raft.Persistence;

// The library's names for the group of the journal, and for the role of the members that keep it.
const string Journal = "journal", Role = "raft";

var builder = WebApplication.CreateBuilder(args);
var configuration = builder.Configuration;
var (host, port) = (configuration["host"], configuration.GetValue<int>("port"));
var protocol = string.IsNullOrEmpty(configuration["raft:peers:tls:certificate"]) ? "akka.tcp" : "akka.ssl.tcp";
string[] seeds = [.. configuration["seeds"]!.Split(',').Select(seed => $"{protocol}://accounts@{seed}")];
// The members with a disk keep the journal and the leases. The others are their clients.
var (raft, hasDisk) = (configuration.GetSection("raft"), configuration["raft:dataFolder"] is not null);
var lease = new RaftLeaseOption();
var clusterCheck = new ClusterCheck();
CoordinatedShutdown? shutdown = null;
builder.Services.AddAkka("accounts", akka =>
{
    akka.ConfigureLoggers(logs => logs.ClearLoggers().AddLoggerFactory())
        .WithRemoting(host, port, host)
        .WithRaftRemoting(raft)
        .WithClustering(new ClusterOptions
        {
            SeedNodes = seeds,
            Roles = hasDisk ? [Role] : [],
            // After a split, only the side with most of those members can get the lease, and goes on.
            SplitBrainResolver = new LeaseMajorityOption { Role = Role, LeaseImplementation = lease },
        })
        .WithRaftPersistence(
            raft, journal => journal.AddWriteEventAdapter<DepositTagger>("deposits", [typeof(Deposited)]));
    if (hasDisk)
        akka.WithRaftGroup<ContainerMachine>(lease.Group, raft, options =>
        {
            options.Node ??= $"{host}-{port}";
            options.Hocon += "\nraft.autopilot { enabled = on, wait-for-seeds = on }";
        });
    else
        Array.ForEach(seeds, lease.Nodes.Add);
    akka.WithRaftLease(lease)
        .WithShardRegion<Account>(
            "accounts", id => Props.Create(() => new Account(id)), HashCodeMessageExtractor.Create(50, _ => null),
            new ShardOptions
            {
                StateStoreMode = StateStoreMode.DData,
                RememberEntities = true,
                RememberEntitiesStore = RememberEntitiesStore.Eventsourced,
                HandOffStopMessage = new Close(),
                LeaseImplementation = lease,
            })
        .WithSingleton<Auditor>(
            "auditor", Props.Create<Auditor>(), new ClusterSingletonOptions { LeaseImplementation = lease })
        .AddStartup((system, registry) =>
        {
            shutdown = CoordinatedShutdown.Get(system);
            _ = clusterCheck.Watch(system, Journal, Role);
        });
});
builder.Services.AddSingleton<Statement>().AddHostedService(all => all.GetRequiredService<Statement>());
var checks = builder.Services.AddHealthChecks().AddRaftServing(Journal).AddRaftLeader(Journal)
    .AddCheck("akka-cluster", clusterCheck, tags: ["live"]);
if (hasDisk)
    checks.AddRaftServing(lease.Group);
builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, OperatorToken>("token", null);
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("operators", policy => policy.AddAuthenticationSchemes("token").RequireRole("operator"));
builder.AddTelemetry();
// A larger body could not become a command: see raft.max-command-size. Kestrel would read up to 30 MB.
builder.WebHost.ConfigureKestrel(server => server.Limits.MaxRequestBodySize = 1 << 20);

var app = builder.Build();
app.MapHealth("live", "ready", "serving", "leader");
app.MapPost("/accounts/{id}", async (string id, Deposit deposit) => deposit.Reference?.Length is not (> 0 and <= 64)
    ? Results.BadRequest("A deposit needs a reference of 1 to 64 characters.")
    : await Ask(id, deposit));
app.MapGet("/accounts/{id}", (string id) => Ask(id, new GetBalance()));
app.MapGet("/statement", (Statement statement) => statement.Lines);
app.MapGet("/audit", async (IRequiredActor<Auditor> auditor) =>
    await (await auditor.GetAsync()).Ask<Audit>(new GetAudit(), TimeSpan.FromSeconds(5)));
app.MapGet("/events", (ActorSystem system, long? after) => system
    .ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
    .CurrentAllEvents(after is { } offset ? Offset.Sequence(offset) : Offset.NoOffset())
    .Where(stored => stored.Event is Deposited).Take(Statement.MaxLines).Select(Line.Of)
    .RunWith(Sink.Seq<Line>(), system));
app.MapRaft("/raft").RequireAuthorization("operators");
app.RunOrExplain();
// One broken link can make the split-brain resolver down most members. The error tells a supervisor to restart them.
if (shutdown?.ShutdownReason is CoordinatedShutdown.ClusterDowningReason)
{
    Console.Error.WriteLine("Akka.Cluster has downed this member. Start it again.");
    Environment.ExitCode = 1;
}

async Task<IResult> Ask(string id, object message)
{
    // In a path, a slash arrives as %2F, so two different ids would mean one account.
    if (id.Contains('%'))
        return Results.BadRequest("The id of an account must have no slash and no percent sign.");
    var accounts = await app.Services.GetRequiredService<IRequiredActor<Account>>().GetAsync();
    // Sharding can drop a message while the account moves to another member.
    for (var attempt = 0; attempt < 4; attempt++)
    {
        try
        {
            var envelope = new ShardingEnvelope(id, message);
            return Results.Ok(await accounts.Ask<Balance>(envelope, TimeSpan.FromSeconds(5)));
        }
        catch (AskTimeoutException)
        {
            // The reference makes a repetition harmless.
        }
    }

    return Results.Problem("The account did not respond. A deposit may be stored all the same.", statusCode: 504);
}
