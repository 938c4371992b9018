using System.Net;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Server;

namespace Raft.Host.Http;

/// <summary>
/// Refuses requests from web pages of other sites. A browser allows any page to send requests to any address that it
/// can reach. A page can also make its own host name resolve to a node (DNS rebinding): then the browser treats the
/// node as the page's server.
/// </summary>
/// <param name="settings">The names of this node, and whether clients need tokens.</param>
/// <param name="pages">Returns the addresses of this cluster's own pages.</param>
internal sealed class HostCheck(HttpSettings settings, Func<IEnumerable<string>> pages)
{
    // A page of another site has no token. So with tokens the name needs no check.
    private readonly bool _checksNames = !settings.Tokens.Any;

    // Most requests have the same name.
    private volatile string? _lastValidHost;

    public Task Check(HttpContext context, RequestDelegate next)
    {
        if (Callers.IsGrpc(context))
            return next(context);
        var request = context.Request;
        if (_checksNames && !IsNameOfNode(request.Host))
            return Problems.Misdirected(context, $"This node does not have the name {request.Host.Host}: "
                + "use its IP address, or add the name to raft.host.http.names.");
        var origin = request.Headers.Origin is [{ } value] ? value : null;
        if (origin is not null && DashboardApi.Origins(pages()).Contains(origin))
            return next(context);
        var hasData = request.Path.StartsWithSegments("/v1") || request.Path.StartsWithSegments("/metrics");
        return OtherSites.Refusal(request, hasData) is { } why ? Problems.Forbidden(context, why) : next(context);
    }

    private HashSet<string> Names() => pages()
        .Select(page => Uri.TryCreate(page, UriKind.Absolute, out var address) ? address.Host : "localhost")
        .Concat(settings.Names)
        .Select(HostNames.InCertificate)
        .ToHashSet();

    // An attacker cannot make an IP address, or a name without a dot, resolve to this node.
    private bool IsNameOfNode(HostString asked)
    {
        if (asked.Value == _lastValidHost)
            return true;
        var host = asked.Host;
        if (host.Contains('.', StringComparison.Ordinal) && !IPAddress.TryParse(host, out _)
            && !Names().Contains(HostNames.InCertificate(host)))
            return false;
        _lastValidHost = asked.Value;
        return true;
    }
}
