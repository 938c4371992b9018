using System.Globalization;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>Reads the requests of the store, whose bodies share a budget and whose writes can have a session.</summary>
internal sealed class StoreRequests(TimeSpan defaultTimeout, TimeSpan maxTimeout, BodyReader bodies)
    : RequestReader(defaultTimeout, maxTimeout)
{
    public const string SessionHeader = "X-Raft-Session";
    public const string SequenceHeader = "X-Raft-Sequence";

    /// <summary>Reads the bodies that are not JSON.</summary>
    public BodyReader Bodies => bodies;

    protected override string TimeoutHint => " See raft.host.max-request-timeout.";

    /// <summary>The number of a write in its session, from two headers; null without them.</summary>
    /// <exception cref="RefusalException">One is missing, or is not a positive number.</exception>
    public static SessionPlace? Place(HttpContext context)
    {
        string? session = context.Request.Headers[SessionHeader], sequence = context.Request.Headers[SequenceHeader];
        if (session is null && sequence is null)
            return null;
        return TryPositive(session, out var id) && TryPositive(sequence, out var number)
            && number < CallerVersion.SequenceBase
                ? new SessionPlace(id, number)
                : throw RefusalException.Of(new KeyValueReply.Refused(
                    $"{SessionHeader} and {SequenceHeader} must be used together, and both must be positive numbers."));
    }

    protected override async Task<byte[]?> ReadJson(HttpContext context, int maxBytes)
    {
        if (await bodies.Read(context, maxBytes, "body") is not { } bytes)
            return null;
        if (RequestSize.HasMoreFields(bytes, Callers.Of(context).MaxRequestFields))
        {
            await Problems.TooLarge(context, Limit.Fields);
            return null;
        }
        return bytes;
    }

    private static bool TryPositive(string? text, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number > 0;
}
