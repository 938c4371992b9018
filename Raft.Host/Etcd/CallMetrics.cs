using System.Diagnostics;
using System.Diagnostics.Metrics;
using Grpc.Core;

namespace Raft.Host.Etcd;

/// <summary>Counts the calls of a method under the names that etcd's alerts use, also those in JSON.</summary>
internal sealed class CallMetrics(IMethod method)
{
    private static readonly Meter Meter = new("Raft.Etcd");

    private static readonly Counter<long> Handled =
        Meter.CreateCounter<long>("grpc.server.handled", "{call}", "Calls of etcd's API that have ended, by code");

    private static readonly Histogram<double> Times =
        Meter.CreateHistogram<double>("grpc.server.handling", "s", "The time of calls for keys and leases");

    private readonly KeyValuePair<string, object?> _method = new("grpc.method", method.Name),
        _service = new("grpc.service", method.ServiceName),
        _type = new("grpc.type", method.Type switch
        {
            MethodType.Unary => "unary",
            MethodType.ServerStreaming => "server_stream",
            _ => "bidi_stream",
        });

    // Locks, elections and logins wait by design, so their times would only cause false alerts.
    private readonly bool _isTimed =
        method is { Type: MethodType.Unary, ServiceName: "etcdserverpb.KV" or "etcdserverpb.Lease" };

    /// <summary>Records the end of a call.</summary>
    /// <param name="call">The call.</param>
    /// <param name="code">Its status.</param>
    /// <param name="begun">When it began, as a timestamp of <see cref="Stopwatch"/>.</param>
    public void Ended(ServerCallContext call, StatusCode code, long begun)
    {
        // A watch usually ends because its client leaves. That is no failure.
        var name = code == StatusCode.OK ? "OK"
            : call.Deadline <= DateTime.UtcNow ? nameof(StatusCode.DeadlineExceeded)
            : code == StatusCode.Cancelled || call.CancellationToken.IsCancellationRequested ? "Canceled"
            : code.ToString();
        Handled.Add(1, [_method, new("grpc.code", name), _service, _type]);
        if (_isTimed)
            Times.Record(Stopwatch.GetElapsedTime(begun).TotalSeconds, _method, _service, _type);
    }
}
