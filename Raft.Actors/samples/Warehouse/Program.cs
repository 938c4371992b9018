using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Authentication;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Warehouse;

// The data and the backups are stored under this name, so choose it before the first deployment.
const string Group = "inventory";

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRaftGroup<Inventory>(Group, builder.Configuration.GetSection("raft"));
builder.Services.AddSingleton<ICarrier, PrintingCarrier>();
builder.Services.AddSingleton<StockWatcher>().AddHostedService(all => all.GetRequiredService<StockWatcher>());
builder.Services.AddHealthChecks().AddRaftLeader(Group);
builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, OperatorToken>("token", null);
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("operators", policy => policy.AddAuthenticationSchemes("token").RequireRole("operator"));
builder.AddTelemetry();
builder.Services.ConfigureHttpJsonOptions(json =>
{
    // During an upgrade an old node must refuse a request with a new member, and not ignore the member.
    json.SerializerOptions.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.Converters.Add(new RaftCollectionConverter());
});
// A machine outlives every scope, so it must not take a scoped service. By default only Development checks that.
builder.Host.UseDefaultServiceProvider(services => services.ValidateScopes = services.ValidateOnBuild = true);

var app = builder.Build();
app.MapHealth("live", "ready", "leader");
app.MapPost("/stock", Execute<AddStock, long>);
app.MapPost("/reservations", Execute<Reserve, long>);
app.MapPost("/shipments", Execute<Ship, long>);
app.MapGet("/stock/{sku}", async (string sku, IRaftClient<Inventory> inventory) =>
{
    try
    {
#if (!FirstVersion)
        // Until version 3 is activated, the group answers only the old query.
        if (!await inventory.IsActive(3))
            return Results.Ok(new { Value = await inventory.Read(new Warehouse.Version2.StockOf(sku)) });
#endif
        var (free, reserved) = await inventory.Read(new StockOf(sku));
        return Results.Ok(new { Value = free, reserved });
    }
    catch (RaftRequestException none)
    {
        return Results.Problem($"{none.Outcome}", statusCode: 503);
    }
});
app.MapGet("/stock", async (string? next, IRaftClient<Inventory> inventory) =>
{
    try
    {
        var page = await inventory.Read(new ListProducts(next));
        return Results.Ok(page.Select(item => new { Sku = item.Key, item.Value.Free, item.Value.Reserved }));
    }
    catch (InvalidPageTokenException wrong)
    {
        return Results.Problem(wrong.Message, statusCode: 400);
    }
    catch (RaftRequestException none)
    {
        return Results.Problem($"{none.Outcome}", statusCode: 503);
    }
});
app.MapGet("/sold-out", (StockWatcher watcher) => watcher.SoldOut);
app.MapGet("/leader", (RaftGroup group) => new { Leader = group.Leadership.Leader?.Value });
app.MapRaft("/raft").RequireAuthorization("operators");
app.RunOrExplain();

static async Task<IResult> Execute<TCommand, TReply>(TCommand command, IRaftClient<Inventory> inventory)
    where TCommand : IRaftCommand<TReply>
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
