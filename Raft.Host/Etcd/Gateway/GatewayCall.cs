using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace Raft.Host.Etcd;

/// <summary>A call that came as JSON over HTTP, for methods that serve gRPC. They read its headers from HTTP.</summary>
internal sealed class GatewayCall : ServerCallContext
{
    private readonly HttpContext _context;
    private readonly string _method;
    private readonly Dictionary<object, object> _state;

    public GatewayCall(HttpContext context, string method)
    {
        (_context, _method) = (context, method);
        // GetHttpContext of Grpc.AspNetCore looks here.
        _state = new Dictionary<object, object> { ["__HttpContext"] = context };
    }

    protected override string MethodCore => _method;

    protected override string HostCore => _context.Request.Host.Value ?? "";

    protected override string PeerCore => _context.Connection.RemoteIpAddress?.ToString() ?? "";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore { get; } = [];

    protected override CancellationToken CancellationTokenCore => _context.RequestAborted;

    protected override Metadata ResponseTrailersCore { get; } = [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore { get; } = new(null, []);

    protected override IDictionary<object, object> UserStateCore => _state;

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException();

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
}
