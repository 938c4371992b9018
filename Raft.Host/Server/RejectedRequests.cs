using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace Raft.Host.Server;

/// <summary>
/// Requests that the web server rejects itself. It answers an unknown version of HTTP with 505, and clients and alarms
/// treat that as a fault of the node. But the request is wrong, so this class answers 400.
/// </summary>
internal sealed class RejectedRequests : IObserver<KeyValuePair<string, object?>>
{
    private const string BadRequest = "Microsoft.AspNetCore.Server.Kestrel.BadRequest";

    /// <summary>Handles every rejection of a server while it runs.</summary>
    public static void Watch(WebApplication app)
    {
        var watch = app.Services.GetRequiredService<DiagnosticListener>().Subscribe(
            new RejectedRequests(), name => name == BadRequest);
        app.Lifetime.ApplicationStopped.Register(watch.Dispose);
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value.Value is not IFeatureCollection request
            || request.Get<IHttpResponseFeature>() is not
            {
                HasStarted: false,
                StatusCode: >= StatusCodes.Status500InternalServerError,
            } answer)
            return;
        answer.StatusCode = StatusCodes.Status400BadRequest;
        answer.Headers.Connection = "close";
        // Start the answer now. Otherwise the server sets its own status again at the end of the request.
        _ = request.Get<IHttpResponseBodyFeature>()?.StartAsync();
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }
}
