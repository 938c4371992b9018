using System.Text.Json.Serialization;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Warehouse;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRaftGroup<Inventory>("inventory", builder.Configuration.GetSection("raft"));
builder.Services.AddSingleton<ICarrier, PrintingCarrier>();
builder.Services.AddSingleton<StockWatcher>().AddHostedService(all => all.GetRequiredService<StockWatcher>());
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
app.MapGet("/stock/{sku}", async (string sku, IRaftClient<Inventory> inventory) =>
    await inventory.TryRead(new StockOf(sku)) switch
    {
        { IsAnswered: true } free => Results.Ok(new { free.Value }),
        var none => Results.Problem($"{none.Outcome}", statusCode: 503),
    });
app.MapGet("/sold-out", (StockWatcher watcher) => watcher.SoldOut);
app.Run();

static async Task<IResult> Execute<T>(T command, IRaftClient<Inventory> inventory)
    where T : IRaftCommand<long>
{
    var answer = await inventory.TrySend(command);
    return answer.Outcome switch
    {
        CommandAnswer.Committed => Results.Ok(new { answer.Value }),
        CommandAnswer.Failed failed => Results.Problem(failed.Reason, statusCode: 409),
        CommandAnswer.Refused refused => Results.Problem(refused.Reason, statusCode: 400),
        CommandAnswer.Unknown unknown => Results.Problem(unknown.Reason, statusCode: 504),  // it may be applied
        var other => Results.Problem($"{other}", statusCode: 503),                          // it is not applied
    };
}
