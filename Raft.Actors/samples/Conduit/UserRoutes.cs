using Raft.Actors.Machines;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Conduit;

internal static class UserRoutes
{
    public static void MapUsers(this RouteGroupBuilder anyone, IRaftClient<Blog> blog, Logins logins)
    {
        var signedIn = anyone.MapGroup("").RequireAuthorization();

        anyone.MapPost("/users", async (NewUserBody body) => Refusal(body.User.Password)
            ?? await blog.TrySend(new Register(body.User.Username, body.User.Email, Logins.Hash(body.User.Password)))
                .ToHttpResult(user => Account(user.Value, logins.TokenFor(user.Key), Status201Created)));
        anyone.MapPost("/users/login", (LoginBody body) => blog.TryRead(new FindUser(body.User.Email))
            .ToHttpResult(found => found.SingleOrDefault() is var user
                && Logins.HasPassword(user.Value, body.User.Password)
                    ? Account(user.Value, logins.TokenFor(user.Key))
                    : Results.Problem("email or password is wrong", statusCode: Status401Unauthorized)));

        // These return the caller's own token. With a new one each time, a stolen token would never expire.
        signedIn.MapGet("/user", (Caller me, HttpRequest request) =>
            blog.TryRead(new GetUser(me.Id)).ToHttpResult(user => Account(user, Logins.TokenIn(request))));
        signedIn.MapPut("/user", async (Caller me, HttpRequest request, UserEditBody body) =>
            Refusal(body.User.Password) ?? await blog.TrySend(body.User.ToCommand(me))
                .ToHttpResult(user => Account(user, Logins.TokenIn(request))));

        anyone.MapGet("/profiles/{name}", (Caller me, string name) =>
            blog.TryRead(new GetProfile(me.Id, name)).ToHttpResult(Wrap));
        signedIn.MapPost("/profiles/{name}/follow", (Caller me, string name) =>
            blog.TrySend(new SetFollowing(me.Id, name, IsOn: true)).ToHttpResult(Wrap));
        signedIn.MapDelete("/profiles/{name}/follow", (Caller me, string name) =>
            blog.TrySend(new SetFollowing(me.Id, name, IsOn: false)).ToHttpResult(Wrap));
    }

    private static IResult? Refusal(string? password) => password?.Length is < 8 or > 200
        ? Results.Problem("password must have 8 to 200 characters", statusCode: Status422UnprocessableEntity)
        : null;

    private static IResult Account(User user, string? token, int status = Status200OK) => Results.Json(
        new { user = new { username = user.Name, user.Email, user.Bio, user.Image, token } }, statusCode: status);

    private static IResult Wrap(Profile profile) => Results.Ok(new { profile });

    internal sealed record NewUserBody(NewUser User);
    internal sealed record NewUser(string Username, string Email, string Password);

    internal sealed record LoginBody(Login User);
    internal sealed record Login(string Email, string Password);

    internal sealed record UserEditBody(UserEdit User);
    internal sealed record UserEdit(
        string? Username = null, string? Email = null, string? Password = null, string? Bio = null,
        string? Image = null)
    {
        public EditUser ToCommand(Caller me) =>
            new(me.Id, Username, Email, Password is null ? null : Logins.Hash(Password), Bio, Image);
    }
}
