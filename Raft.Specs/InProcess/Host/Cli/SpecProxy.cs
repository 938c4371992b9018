using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>A web server between the command and a node.</summary>
internal sealed class SpecProxy : IAsyncDisposable
{
    private readonly HttpClient _http = new();
    private readonly WebApplication _app;

    private SpecProxy(Func<SpecProxy, HttpContext, Task> serve)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(context => serve(this, context));
    }

    public string Address => _app.Urls.Single();

    public static async Task<SpecProxy> Start(Func<SpecProxy, HttpContext, Task> serve)
    {
        var proxy = new SpecProxy(serve);
        await proxy._app.StartAsync();
        return proxy;
    }

    /// <summary>Answers in place of a node.</summary>
    public static Task Answer(HttpContext context, int status, string? type, string body)
    {
        (context.Response.StatusCode, context.Response.ContentType) = (status, type);
        return context.Response.WriteAsync(body);
    }

    /// <summary>Passes a request on to a node, by default with the same path.</summary>
    public async Task Forward(HttpContext context, Uri node, PathString? path = null)
    {
        var target = new Uri(node, $"{path ?? context.Request.Path}{context.Request.QueryString}");
        using var request = new HttpRequestMessage(new(context.Request.Method), target);
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        request.Content = new ByteArrayContent(body.ToArray());
        using var response = await _http.SendAsync(
            request, HttpCompletionOption.ResponseHeadersRead, context.RequestAborted);
        context.Response.StatusCode = (int)response.StatusCode;
        context.Response.ContentType = response.Content.Headers.ContentType?.ToString();
        await response.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _http.Dispose();
    }
}
