using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Machines;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Security;
using Raft.Host.Server;
using Raft.Host.Store;
using Raft.Host.Users;

namespace Raft.Host.Http;

/// <summary>The users of the store. Any node accepts a change, and answers when it has applied it.</summary>
/// <param name="users">The users.</param>
/// <param name="identities">Knows whether clients need tokens.</param>
/// <param name="node">Waits until this node has applied a change.</param>
/// <param name="requests">Reads the requests.</param>
internal sealed class UsersApi(
    UserAdministration users, Identities identities, INodeOperations node, RequestReader requests)
{
    private const long MostSeconds = 100L * 366 * 24 * 3600;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/users", List);
        routes.MapPost("/v1/users", Add);
        routes.MapDelete("/v1/users/{name}", context => Change(context, new UserCommand.Remove(Name(context))));
        routes.MapPost("/v1/users/{name}/token", Renew);
        routes.MapDelete(
            "/v1/users/{name}/token", context => Change(context, new UserCommand.SetToken(Name(context), null)));
        routes.MapPost("/v1/users/{name}/rights", Grant);
        routes.MapDelete("/v1/users/{name}/rights", Revoke);
    }

    private async Task List(HttpContext context)
    {
        if (await requests.Timeout(context) is not { } timeout)
            return;
        if (await node.CatchUp(timeout, context.RequestAborted) is { } behind)
            await Problems.NoAnswer(context, behind);
        else
            await Write(context, new UsersBody([.. users.View.List.Users.Select(Of)]), ApiJson.Bodies.UsersBody);
    }

    private async Task Add(HttpContext context)
    {
        if (await requests.Timeout(context) is not { } timeout || await NewUser(context) is not { } wanted)
            return;
        if (identities.IsOpen)
            await Problems.Conflict(
                context, "This node does not use tokens. Set raft.host.http.tokens on all nodes first.");
        else if (!User.IsName(wanted.Name))
            await Problems.BadRequest(
                context,
                $"name must have 1 to {User.MaxNameLength} ASCII letters, digits, '-', '_', '.' or '@'.");
        else if (users.View.List.Count >= UserList.MaxUsers)
            await Problems.Conflict(
                context, $"There are {UserList.MaxUsers} users, which is the limit: remove one first.");
        else
            await SetToken(context, wanted, timeout, token => new UserCommand.Add(wanted.Name!, token));
    }

    private async Task Renew(HttpContext context)
    {
        var name = Name(context);
        if (await requests.Timeout(context) is not { } timeout || await NewUser(context) is not { } wanted)
            return;
        if (wanted.Name is not null && wanted.Name != name)
            await Problems.BadRequest(context, "The path and the body name different users.");
        else
            await SetToken(context, wanted, timeout, token => new UserCommand.SetToken(name, token));
    }

    /// <summary>
    /// The first user sets the salt. If two are first at the same time, one token must be hashed again.
    /// </summary>
    private async Task SetToken(
        HttpContext context, NewUserBody wanted, TimeSpan timeout, Func<NewToken, UserCommand> command)
    {
        var token = wanted.Token ?? UserAdministration.MakeToken();
        var lifetime = wanted.LifetimeSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null;
        using var timer = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        timer.CancelAfter(timeout);
        while (await Execute(context, command(users.HashToken(token, lifetime)), timeout) is { } outcome)
        {
            if (outcome != UserOutcome.OtherSalt || timer.IsCancellationRequested)
            {
                await Answer(context, outcome, wanted.Token is null ? token : null);
                return;
            }
            await Task.Delay(Pause, context.RequestAborted);
        }
    }

    private async Task Grant(HttpContext context)
    {
        if (await requests.Json(context, ApiJson.Bodies.RightBody) is not { } wanted
            || await Right(context, wanted.Right, wanted.Prefix) is not { } grant)
            return;
        if (users.View.List[Name(context)]?.Grants.Count >= User.MaxGrants)
            await Problems.Conflict(context, $"A user has at most {User.MaxGrants} rights.");
        else
            await Change(context, new UserCommand.Allow(Name(context), grant));
    }

    private async Task Revoke(HttpContext context)
    {
        var target = RequestReader.Target(context);
        if (await Right(context, target["right"], target["prefix"] ?? "") is { } grant)
            await Change(context, new UserCommand.Deny(Name(context), grant), "right", "prefix");
    }

    private async Task Change(HttpContext context, UserCommand command, params string[] parameters)
    {
        if (await requests.Timeout(context, parameters) is { } timeout
            && await Execute(context, command, timeout) is { } outcome)
            await Answer(context, outcome, null);
    }

    /// <summary>Executes a command. If that is not possible, it answers with the reason and returns null.</summary>
    private async Task<UserOutcome?> Execute(HttpContext context, UserCommand command, TimeSpan timeout)
    {
        Callers.NoteOf(context)?.Change = command.Text();
        var (outcome, answer) = await users.Execute(command, timeout, context.RequestAborted);
        if (outcome is null)
        {
            await Problems.Of(context, answer);
            return null;
        }
        // The next request of the client to this node must include the change. The change is committed also if this
        // wait times out.
        await node.CatchUp(timeout, context.RequestAborted);
        return outcome;
    }

    private Task Answer(HttpContext context, UserOutcome outcome, string? token)
    {
        var name = Name(context);
        return outcome switch
        {
            UserOutcome.Done => Write(
                context,
                (users.View.List[name] is { } user ? Of(user) : new UserBody(name, [], false)) with { Token = token },
                ApiJson.Bodies.UserBody),
            UserOutcome.NoSuchUser => Problems.NotFound(context, $"There is no user {name}."),
            UserOutcome.NoSuchRight => Problems.NotFound(
                context, $"{name} does not have this right. The list of users has the rights as they were granted."),
            UserOutcome.Exists => Problems.Conflict(context, $"The user {name} exists already."),
            UserOutcome.TokenInUse => Problems.Conflict(context, "Another user has this token."),
            UserOutcome.OtherSalt => Problems.NoAnswer(context, "the first user is being added"),
            _ => Problems.Conflict(context, "A node of an earlier version leads: upgrade all nodes first."),
        };
    }

    private static async Task<Grant?> Right(HttpContext context, string? word, string? prefix)
    {
        Right? right = word switch { "read" => Security.Right.Read, "write" => Security.Right.Write, _ => null };
        if (word == "admin")
            right = Security.Right.Admin;
        var problem = right is null ? "right must be read, write or admin."
            : prefix is null ? "prefix must be a string."
            : prefix.Length == 0 ? null
            : right == Security.Right.Admin ? "admin is a right for the whole cluster, without a prefix."
            : KeyValueLimits.KeyProblem(prefix)?.Replace("key", "prefix", StringComparison.Ordinal);
        if (problem is null)
            return new Grant(right!.Value, prefix!);
        await Problems.BadRequest(context, problem);
        return null;
    }

    private async Task<NewUserBody?> NewUser(HttpContext context)
    {
        if (await requests.Json(context, ApiJson.Bodies.NewUserBody) is not { } wanted)
            return null;
        context.Items[nameof(UsersApi)] = wanted.Name;
        var problem = wanted.LifetimeSeconds is < 1 or > MostSeconds
            ? $"lifetimeSeconds must be from 1 to {MostSeconds}."
            : wanted.Token is { } token ? AccessTokens.Problem(token)
            : null;
        if (problem is null)
            return wanted;
        await Problems.BadRequest(context, problem);
        return null;
    }

    private UserBody Of(User user) => new(
        user.Name,
        [.. user.Grants.Select(grant => new RightBody(AccessTokens.NameOf(grant.Right), grant.Prefix))],
        user.TokenHash is not null && !(user.TokenEndsMs <= users.View.NowMs),
        user.TokenEndsMs is { } end ? Math.Max(0, (end - users.View.NowMs) / 1000) : null,
        HasPassword: user.Password is null ? null : true, Roles: user.Roles);

    // Routing leaves %2F as it is and decodes %25, so its value is ambiguous for a name with a slash.
    private static string Name(HttpContext context) =>
        context.Request.RouteValues["name"] is not string routed ? (string)context.Items[nameof(UsersApi)]!
        : RequestReader.Target(context).RawPath.Split('/') is ["", "v1", "users", var sent, ..]
            && RequestTarget.Decode(sent) is { } name && name.Replace("/", "%2F", StringComparison.Ordinal)
                .Equals(routed, StringComparison.OrdinalIgnoreCase) ? name
        : routed;

    private static Task Write<T>(HttpContext context, T body, JsonTypeInfo<T> type)
    {
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsJsonAsync(body, type, contentType: null, context.RequestAborted);
    }
}
