using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// Reads the parameters, headers and body of a request. If something is wrong, each method answers the client and
/// returns null.
/// </summary>
internal class RequestReader(TimeSpan defaultTimeout, TimeSpan maxTimeout)
{
    // A list of a hundred members has a tenth of it.
    private const int MaxJsonBytes = 64 * 1024;

    /// <summary>What follows the longest timeout in an error.</summary>
    protected virtual string TimeoutHint => "";

    /// <summary>The request's target as it was sent, parsed by <c>Take</c>.</summary>
    public static RequestTarget Target(HttpContext context) => context.Features.Get<RequestTarget>()!;

    /// <summary>Runs before routing: reads the target from the bytes as they were sent.</summary>
    public static Task Take(HttpContext context, RequestDelegate next) =>
        Take(context, context.Features.Get<IHttpRequestFeature>()!.RawTarget, next);

    /// <summary>The same with a given target.</summary>
    public static Task Take(HttpContext context, string raw, RequestDelegate next)
    {
        if (RequestTarget.Parse(raw, out var problem) is not { } target)
            return Problems.BadRequest(context, problem);
        context.Features.Set(target);
        return next(context);
    }

    /// <summary>
    /// Serves HEAD like GET: the web server leaves out the body. An answer without an end has to look at
    /// <see cref="RequestTarget.IsHead"/>.
    /// </summary>
    public static Task ServeHead(HttpContext context, RequestDelegate next) =>
        HttpMethods.IsHead(context.Request.Method) ? AsGet(context, next) : next(context);

    private static async Task AsGet(HttpContext context, RequestDelegate next)
    {
        Target(context).IsHead = true;
        context.Request.Method = HttpMethods.Get;
        try
        {
            await next(context);
        }
        finally
        {
            context.Request.Method = HttpMethods.Head;      // for the audit log and for traces
        }
    }

    /// <summary>The request's timeout. Refuses all parameters except it and the other ones.</summary>
    public ValueTask<TimeSpan?> Timeout(HttpContext context, params ReadOnlySpan<string> otherParameters)
    {
        var target = Target(context);
        if (target.IsPlain)
            return new(defaultTimeout);
        if (target.UnknownParameter(["timeout", .. otherParameters]) is { } unknown)
            return Refuse<TimeSpan>(context, $"There is no parameter '{unknown}' here.");
        if (target["timeout"] is not { } text)
            return new(defaultTimeout);
        return Durations.TryParse(text, out var timeout) && timeout <= maxTimeout
            ? new(timeout)
            : Refuse<TimeSpan>(
                context,
                $"timeout must be like 500ms or 2s, and at most {maxTimeout.TotalSeconds}s.{TimeoutHint}");
    }

    /// <summary>How fresh the answer must be, from <c>consistency</c> and <c>maxStaleness</c>.</summary>
    public static ValueTask<Freshness?> Freshness(HttpContext context)
    {
        if (Target(context).IsPlain)
            return new(new Freshness(ReadConsistency.Linearizable));
        ReadConsistency? consistency = Target(context)["consistency"] switch
        {
            null or "linearizable" => ReadConsistency.Linearizable,
            "lease" => ReadConsistency.Lease,
            "stale" => ReadConsistency.Stale,
            _ => null,
        };
        if (consistency is not { } fresh)
            return Refuse<Freshness>(context, "consistency must be linearizable, lease or stale.");
        if (Target(context)["maxStaleness"] is not { } text)
            return new(new Freshness(fresh));
        if (fresh == ReadConsistency.Stale && Durations.TryParse(text, out var most))
            return new(new Freshness(fresh, most));
        return Refuse<Freshness>(context, fresh == ReadConsistency.Stale
            ? "maxStaleness must be like 500ms or 2s."
            : "maxStaleness needs consistency=stale.");
    }

    /// <summary>Replaces the application's limit for a body, which is meant for its own routes.</summary>
    public static void LiftBodyLimit(HttpContext context, long mostBytes)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = mostBytes;
    }

    /// <summary>A parameter that is a whole number, or its default if it is absent.</summary>
    public static async Task<long?> Number(HttpContext context, string name, long usual, long least, long most)
    {
        if (Target(context)[name] is not { } text)
            return usual;
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number >= least && number <= most)
            return number;
        var bounds = most == long.MaxValue ? $"at least {least}" : $"from {least} to {most}";
        await Problems.BadRequest(context, $"{name} must be a whole number, {bounds}.");
        return null;
    }

    /// <summary>Reads a body that is JSON of one type.</summary>
    public Task<T?> Json<T>(HttpContext context, JsonTypeInfo<T> type, int maxBytes = MaxJsonBytes)
        where T : class => Parse(context, bytes => JsonSerializer.Deserialize(bytes, type), maxBytes);

    /// <summary>Reads a short body that is JSON of more than one type. A document needs many times its size.</summary>
    public Task<T?> Json<T>(HttpContext context, Func<JsonElement, T?> read)
        where T : class => Parse(
        context,
        bytes =>
        {
            using var text = JsonDocument.Parse(bytes);
            return read(text.RootElement);
        },
        MaxJsonBytes);

    /// <summary>Reads a whole body that should be JSON.</summary>
    protected virtual async Task<byte[]?> ReadJson(HttpContext context, int maxBytes)
    {
        var body = new byte[maxBytes + 1];
        var length = await context.Request.Body.ReadAtLeastAsync(body, body.Length, false, context.RequestAborted);
        if (length <= maxBytes)
            return body[..length];
        await Problems.BadRequest(context, $"The body has more than {maxBytes} bytes.");
        return null;
    }

    private async Task<T?> Parse<T>(HttpContext context, Func<Stream, T?> read, int maxBytes)
        where T : class
    {
        if (await ReadJson(context, maxBytes) is not { } bytes)
            return null;
        try
        {
            // From a stream, System.Text.Json skips the byte order mark that some programs write.
            if (read(new MemoryStream(bytes)) is { } body)
                return body;
            await Problems.BadRequest(context, "The body is null.");
        }
        catch (JsonException broken)
        {
            await Problems.BadRequest(context, $"The body is not the expected JSON: {ReasonOf(broken)}");
        }
        return null;
    }

    /// <summary>The message of System.Text.Json, unless it names a type of .NET, which no client knows.</summary>
    private static string ReasonOf(JsonException broken) =>
        broken.Message.Contains(".NET member", StringComparison.Ordinal) ? $"the field {broken.Path} is unknown."
        : broken.Message.Contains("could not be converted", StringComparison.Ordinal)
            ? $"{broken.Path} has a value of the wrong type."
        : broken.Message;

    private static async ValueTask<T?> Refuse<T>(HttpContext context, string why)
        where T : struct
    {
        await Problems.BadRequest(context, why);
        return null;
    }
}
