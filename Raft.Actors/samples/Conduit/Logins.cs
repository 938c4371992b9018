using System.Security.Claims;
using System.Text;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Identity;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Conduit;

/// <summary>
/// Passwords and tokens. The routes call this, and handlers never do: a hash is slow on purpose, and a password must
/// not be part of a command.
/// </summary>
internal sealed class Logins(IConfiguration settings)
{
    private const string Issuer = "conduit";

    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(12);
    private static readonly PasswordHasher<string> Hasher = new();
    private static readonly string HashOfNobody = Hash($"{Guid.NewGuid()}");

    private readonly SymmetricSecurityKey _key = settings["tokenKey"] is { Length: >= 32 } secret
        ? new(Encoding.UTF8.GetBytes(secret))
        : throw new InvalidOperationException("Give all nodes the same secret tokenKey, of at least 32 characters.");

    public static string Hash(string password) => Hasher.HashPassword("", password);

    /// <summary>It takes just as long if there is no user.</summary>
    public static bool HasPassword(User? user, string password) =>
        Hasher.VerifyHashedPassword("", user?.PasswordHash ?? HashOfNobody, password)
            != PasswordVerificationResult.Failed && user is not null;

    /// <summary>RealWorld's header is <c>Authorization: Token …</c>.</summary>
    public static string? TokenIn(HttpRequest request) =>
        $"{request.Headers.Authorization}".Split(' ') is ["Token", var token] ? token : null;

    public string TokenFor(Guid user) => new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
    {
        Subject = new([new Claim("sub", $"{user}")]),
        Issuer = Issuer,
        Audience = Issuer,
        Expires = DateTime.UtcNow + Lifetime,
        SigningCredentials = new(_key, SecurityAlgorithms.HmacSha256),
    });

    public void Configure(JwtBearerOptions jwt)
    {
        jwt.MapInboundClaims = false;
        jwt.TokenValidationParameters = new() { IssuerSigningKey = _key, ValidIssuer = Issuer, ValidAudience = Issuer };
        jwt.Events.OnMessageReceived = message =>
        {
            if ((message.Token = TokenIn(message.Request)) is null)
                message.NoResult();
            return Task.CompletedTask;
        };
    }
}

/// <summary>As the parameter of a route, the user who has signed in, or <see cref="Guid.Empty"/>.</summary>
internal sealed record Caller(Guid Id)
{
    public static ValueTask<Caller?> BindAsync(HttpContext http) =>
        new(new Caller(Guid.TryParse(http.User.FindFirstValue("sub"), out var id) ? id : Guid.Empty));
}
