using Microsoft.AspNetCore.Http;
using Raft.AspNetCore;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>
/// Reads the bodies of requests. All open requests share one budget of bytes: a client that announces a large body and
/// sends it slowly, or a thousand such clients, must not use the memory that the node needs.
/// </summary>
/// <param name="budget">The most bytes of all bodies together.</param>
internal sealed class BodyReader(MemoryBudget budget)
{
    private const int FirstBytes = 4 * 1024;
    private const int Growth = 4;

    /// <summary>The memory of the bodies of all protocols.</summary>
    public MemoryBudget Memory => budget;

    /// <summary>
    /// Reads a whole body. It uses memory as the bytes arrive, and returns it at the end of the request.
    /// </summary>
    /// <param name="context">The request.</param>
    /// <param name="most">The largest body that is accepted, in bytes.</param>
    /// <param name="what">What the body is, for the error message.</param>
    /// <returns>The body; null after an answer with the reason for its refusal.</returns>
    public async Task<byte[]?> Read(HttpContext context, int most, string what)
    {
        var expected = context.Request.ContentLength;
        if (expected > most)
            return await TooLarge(context, most, what);
        var share = Memory.For(context.Connection.RemoteIpAddress, (long)most + 1);
        context.Response.RegisterForDispose(share);
        var (body, length) = (Array.Empty<byte>(), 0);
        while (length != expected)
        {
            if (length > most)
                return await TooLarge(context, most, what);
            if (length == body.Length)
            {
                var size = (int)Math.Min(Math.Max(FirstBytes, body.Length * Growth), expected ?? most + 1);
                if (!share.Resize(size))
                {
                    await Problems.Busy(context, Limit.BodyMemory);
                    return null;
                }
                Array.Resize(ref body, size);
            }
            var count = await context.Request.Body.ReadAsync(body.AsMemory(length), context.RequestAborted);
            if (count == 0)
                break;
            length += count;
        }
        return length == body.Length ? body : body[..length];
    }

    // The web server reads the rest of the body, up to its own limit, so that the client gets this answer and no reset.
    private static async Task<byte[]?> TooLarge(HttpContext context, int most, string what)
    {
        await Problems.TooLarge(context, Limit.BodySize(what, most));
        return null;
    }
}
