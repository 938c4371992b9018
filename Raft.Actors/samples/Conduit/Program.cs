using Conduit;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

const string Group = "blog";

var builder = WebApplication.CreateBuilder(args);
var logins = new Logins(builder.Configuration);
builder.Services.AddRaftGroup<Blog>(Group, builder.Configuration.GetSection("raft"));
builder.Services.AddHealthChecks().AddRaftLeader(Group);
builder.Services.AddAuthentication(JwtBearerDefaults.AuthenticationScheme).AddJwtBearer(logins.Configure)
    .AddScheme<AuthenticationSchemeOptions, OperatorToken>("token", null);
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("operators", policy => policy.AddAuthenticationSchemes("token").RequireRole("operator"));
builder.AddTelemetry();
builder.WebHost.ConfigureKestrel(server => server.Limits.MaxRequestBodySize = 1 << 20);
builder.Services.ConfigureHttpJsonOptions(json =>
{
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.AddRaftTypes();
});
// ToHttpResult has chosen the status by the failure's code. This adds the list of errors that RealWorld's clients show.
builder.Services.AddProblemDetails(problems => problems.CustomizeProblemDetails = failure =>
{
    var problem = failure.ProblemDetails;
    var reason = (problem.Extensions.TryGetValue("index", out var index) ? $"{index}".Split(':') : []) switch
    {
        ["users", "Name", ..] => "username has already been taken",
        ["users", "Email", ..] => "email has already been taken",
        _ => problem.Detail ?? problem.Title,
    };
    problem.Extensions["errors"] = new { body = new[] { reason } };
});

var app = builder.Build();
var blog = app.Services.GetRequiredService<IRaftClient<Blog>>();
app.MapHealth("live", "ready", "leader");
app.MapGroup("/api").MapUsers(blog, logins);
app.MapGroup("/api").MapArticles(blog);

var operators = app.MapGroup("/admin").RequireAuthorization("operators");
operators.MapDelete("/users/{name}", (string name, CancellationToken cancel) =>
    blog.RunJob(new DeleteUser(name), cancel));
operators.MapPost("/rename-tag", (RenameTag rename, CancellationToken cancel) => blog.RunJob(rename, cancel));
app.MapRaft("/raft").RequireAuthorization("operators").AllowCorrections("operators");
app.RunOrExplain();
