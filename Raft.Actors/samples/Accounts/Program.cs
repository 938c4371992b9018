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
using Raft.Persistence;

var builder = WebApplication.CreateBuilder(args);
var configuration = builder.Configuration;
builder.Services.AddAkka("accounts", akka => akka
    .ConfigureLoggers(logs => logs.ClearLoggers().AddLoggerFactory())
    .WithRemoting(
        configuration["listen"] ?? configuration["host"], configuration.GetValue<int>("port"), configuration["host"])
    .WithRaftRemoting()
    .WithClustering(new ClusterOptions
    {
        SeedNodes = [.. configuration["seeds"]!.Split(',').Select(seed => $"akka.tcp://accounts@{seed}")],
        // The members with a disk keep the journal. After a split, the side with most of them goes on.
        Roles = configuration["raft:dataFolder"] is null ? [] : ["raft"],
        SplitBrainResolver = new KeepMajorityOption { Role = "raft" },
    })
    .WithRaftPersistence(
        configuration.GetSection("raft"),
        journal => journal.AddWriteEventAdapter<DepositTagger>("deposits", [typeof(Deposited)]))
    .WithShardRegion<Account>(
        "accounts", id => Props.Create(() => new Account(id)), HashCodeMessageExtractor.Create(50, _ => null),
        new ShardOptions
        {
            StateStoreMode = StateStoreMode.DData,
            RememberEntities = true,
            RememberEntitiesStore = RememberEntitiesStore.Eventsourced,
            HandOffStopMessage = new Close(),
        }));
builder.Services.AddSingleton<Statement>().AddHostedService(all => all.GetRequiredService<Statement>());
builder.Services.AddHealthChecks();
builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, OperatorToken>("token", null);
builder.Services.AddAuthorizationBuilder().AddPolicy("operators", policy => policy.RequireRole("operator"));

var app = builder.Build();
foreach (var tag in (string[])["live", "ready"])
    app.MapHealthChecks($"/health/{tag}", new() { Predicate = check => check.Tags.Contains(tag) });
app.MapPost("/accounts/{id}", async (string id, Deposit deposit) => string.IsNullOrEmpty(deposit.Reference)
    ? Results.BadRequest("A deposit needs a reference.")
    : await Ask(id, deposit));
app.MapGet("/accounts/{id}", (string id) => Ask(id, new GetBalance()));
app.MapGet("/statement", (Statement statement) => statement.Lines);
app.MapGet("/events", (ActorSystem system) => system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
    .CurrentAllEvents().Where(stored => stored.Event is Deposited).Select(Line.Of).RunWith(Sink.Seq<Line>(), system));
app.MapRaft("/raft").RequireAuthorization("operators");
app.Run();

async Task<IResult> Ask(string id, object message)
{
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
