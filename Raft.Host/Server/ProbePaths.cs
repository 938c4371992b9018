using Microsoft.AspNetCore.Http;

namespace Raft.Host.Server;

/// <summary>The paths of health checks. They need no token, and are served above the limit of connections.</summary>
internal static class ProbePaths
{
    public static bool Has(PathString path) =>
        path.StartsWithSegments("/health") || path == "/livez" || path == "/readyz";
}
