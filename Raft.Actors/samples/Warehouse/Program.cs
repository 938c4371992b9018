using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Authentication;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Warehouse;

// The data and the backups are stored under this name, so choose it before the first deployment.
const string Group = "inventory";

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRaftGroup<Inventory>(Group, builder.Configuration.GetSection("raft"));
builder.Services.AddSingleton<ICarrier, PrintingCarrier>();
builder.Services.AddHealthChecks().AddRaftLeader(Group);
builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, OperatorToken>("token", null);
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("operators", policy => policy.AddAuthenticationSchemes("token").RequireRole("operator"));
builder.AddTelemetry();
builder.Services.ConfigureHttpJsonOptions(json =>
{
    // During an upgrade an old node must refuse a request with a new property, instead of ignoring the property.
    json.SerializerOptions.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.Converters.Add(new RaftCollectionConverter());
});
// A state machine outlives every scope, so it must not take a scoped service. By default only Development checks that.
builder.Host.UseDefaultServiceProvider(services => services.ValidateScopes = services.ValidateOnBuild = true);

var app = builder.Build();
app.MapHealth("live", "ready", "leader");
var inventory = app.Services.GetRequiredService<IRaftClient<Inventory>>();
app.MapPost("/stock", (AddStock add) => inventory.TrySend(add).ToHttpResult(FreeItems));
app.MapPost("/reservations", (Reserve reserve) => inventory.TrySend(reserve).ToHttpResult(FreeItems));
app.MapPost("/shipments", (Ship ship) => inventory.TrySend(ship).ToHttpResult(FreeItems));
app.MapGet("/stock/{sku}", (string sku) => inventory.TryRead(new StockOf(sku)).ToHttpResult(
    product => Results.Ok(new { Value = product.Free, product.Reserved })));
app.MapGet("/stock", (string? next) => inventory.TryRead(new ListProducts(next)).ToHttpResult(
    page => Results.Ok(page.Select(item => new { Sku = item.Key, item.Value.Free, item.Value.Reserved }))));
app.MapGet("/sold-out", (string? next) => inventory.TryRead(new ListSoldOut(next)).ToHttpResult());
app.MapGet("/leader", (RaftGroup group) => new { Leader = group.Leadership.Leader?.Value });
app.MapRaft("/raft").RequireAuthorization("operators").AllowCorrections("operators");
app.RunOrExplain();

static IResult FreeItems(long value) => Results.Ok(new { value });
