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
builder.Services.AddSingleton<StockWatcher>().AddHostedService(all => all.GetRequiredService<StockWatcher>());
builder.Services.AddHealthChecks().AddRaftLeader(Group);
builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, OperatorToken>("token", null);
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("operators", policy => policy.AddAuthenticationSchemes("token").RequireRole("operator"));
builder.AddTelemetry();
// A larger body could not become a command: see raft.max-command-size. Kestrel would read up to 30 MB.
builder.WebHost.ConfigureKestrel(server => server.Limits.MaxRequestBodySize = 1 << 20);
builder.Services.ConfigureHttpJsonOptions(json =>
{
    // During an upgrade an old node must refuse a request with a new property, instead of ignoring the property.
    json.SerializerOptions.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.AddRaftTypes();
    json.SerializerOptions.Converters.Add(new JsonStringEnumConverter());     // by name, as enums are stored
});
builder.Services.AddOpenApi(api => api.AddSchemaTransformer<ValueSchemas>());
// A state machine outlives every scope, so it must not take a scoped service. By default only Development checks that.
builder.Host.UseDefaultServiceProvider(services => services.ValidateScopes = services.ValidateOnBuild = true);

var app = builder.Build();
app.MapHealth("live", "ready", "leader");
var inventory = app.Services.GetRequiredService<IRaftClient<Inventory>>();
app.MapPost("/stock", (AddStock add) => inventory.TrySend(add).ToTypedResult(FreeItems.Of));
app.MapPost("/reservations", (Reserve reserve) => inventory.TrySend(reserve).ToTypedResult(FreeItems.Of));
app.MapPost("/shipments", (Ship ship) => inventory.TrySend(ship).ToTypedResult(FreeItems.Of));
// A key that can be any text belongs into the query string. In a path, a slash would arrive as %2F.
var stockOf = app.MapGet("/product", (string sku) => inventory.TryRead(new StockOf(sku)).ToTypedResult(
    product => new StockLevel(product.Free, product.Reserved)));
#if (!FirstVersion)
stockOf.AddEndpointFilter(async (call, next) =>
{
    try
    {
        // Until version 3 is activated, the group answers only the old query.
        var old = new Warehouse.Version2.StockOf(call.GetArgument<string>(0));
        return await inventory.IsActive(3)
            ? await next(call)
            : await inventory.TryRead(old).ToTypedResult(FreeItems.Of);
    }
    catch (RaftRequestException none)
    {
        return Results.Problem($"{none.Outcome}", statusCode: 503);
    }
});
#endif
app.MapGet("/stock", (string? next) => inventory.TryRead(new ListProducts(next)).ToTypedResult(
    page => page.Select(item => new ListedProduct(item.Key, item.Value.Free, item.Value.Reserved))));
app.MapGet("/sold-out", (StockWatcher watcher) => watcher.SoldOut);
app.MapGet("/leader", (RaftGroup group) => new { Leader = group.Leadership.Leader?.Value });
app.MapRaft("/raft").RequireAuthorization("operators");
if (app.Environment.IsDevelopment() || app.Environment.IsEnvironment("Laptop"))
    app.MapOpenApi();       // at /openapi/v1.json
app.RunOrExplain();

// The bodies of the responses.
internal sealed record StockLevel(long Value, long Reserved);
internal sealed record ListedProduct(string Sku, long Free, long Reserved);
internal sealed record FreeItems(long Value)
{
    public static FreeItems Of(long value) => new(value);
}
