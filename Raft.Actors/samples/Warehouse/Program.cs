using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Hosting;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Warehouse;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddAkka("warehouse", akka => akka
    .ConfigureLoggers(logs => logs.ClearLoggers().AddLoggerFactory())
    .WithRaftGroup<Inventory>("inventory", builder.Configuration.GetSection("raft"))
    .WithActors((system, registry) => system.ActorOf(Props.Create<StockWatcher>(registry.Get<Inventory>()))));
builder.Services.AddHostedService<Sweeper>();
builder.Services.AddHealthChecks().AddRaftLeader("inventory");
// During an upgrade an old node must refuse a request with a new member, and not ignore the member.
builder.Services.ConfigureHttpJsonOptions(
    json => json.SerializerOptions.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow);

var app = builder.Build();
foreach (var tag in (string[])["live", "ready", "leader"])
    app.MapHealthChecks($"/health/{tag}", new() { Predicate = check => check.Tags.Contains(tag) });
app.MapPost("/stock", Execute<AddStock>);
app.MapPost("/reservations", Execute<Reserve>);
app.MapPost("/shipments", Execute<Ship>);
app.MapGet("/stock/{sku}", async (string sku, IRequiredActor<Inventory> inventory) =>
    await (await inventory.GetAsync()).Ask<TypedReadAnswer<Count>>(new StockOf(sku), TimeSpan.FromSeconds(15)) switch
    {
        { IsAnswered: true, Value: var count } => Results.Ok(count),
        var none => Results.Problem($"{none.Outcome}", statusCode: 503),
    });
app.Run();

static async Task<IResult> Execute<T>(T command, IRequiredActor<Inventory> inventory)
    where T : Command
{
    var answer = await (await inventory.GetAsync()).Ask<TypedAnswer<Count>>(command, TimeSpan.FromSeconds(15));
    return answer.Outcome switch
    {
        CommandAnswer.Committed => Results.Ok(answer.Value),
        CommandAnswer.Failed failed => Results.Problem(failed.Reason, statusCode: 409),
        CommandAnswer.Refused refused => Results.Problem(refused.Reason, statusCode: 400),
        CommandAnswer.Unknown unknown => Results.Problem(unknown.Reason, statusCode: 504),  // it may be applied
        var other => Results.Problem($"{other}", statusCode: 503),                          // it is not applied
    };
}
