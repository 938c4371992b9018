using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Options;

/// <summary>
/// Signs in whoever sends the setting <c>operatorToken</c> as a bearer token, and nobody without that setting. With an
/// identity provider, use <c>AddJwtBearer</c> instead.
/// </summary>
internal sealed class OperatorToken(
    IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logs, UrlEncoder encoder,
    IConfiguration settings) : AuthenticationHandler<AuthenticationSchemeOptions>(options, logs, encoder)
{
    protected override Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (settings["operatorToken"] is not { Length: > 0 } token || !CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes($"{Request.Headers.Authorization}"), Encoding.UTF8.GetBytes($"Bearer {token}")))
            return Task.FromResult(AuthenticateResult.NoResult());
        Claim[] claims = [new(ClaimTypes.Name, "operator"), new(ClaimTypes.Role, "operator")];
        var user = new ClaimsIdentity(claims, Scheme.Name);
        return Task.FromResult(AuthenticateResult.Success(new(new ClaimsPrincipal(user), Scheme.Name)));
    }
}
