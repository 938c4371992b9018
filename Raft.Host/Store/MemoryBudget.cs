using System.Net;
using Microsoft.AspNetCore.Http;
using Raft.Host.Security;

namespace Raft.Host.Http;

/// <summary>
/// Memory that all open requests share. One address may use half of it, so that its slow requests do not stop those of
/// others.
/// </summary>
/// <param name="budget">The most bytes of all requests together.</param>
internal sealed class MemoryBudget(long budget)
{
    private readonly Dictionary<IPAddress, long> _held = [];
    private readonly long _half = budget / 2;
    private long _free = budget;

    /// <summary>A part of the budget for one request. It is returned at the end of the request.</summary>
    /// <param name="context">The request.</param>
    /// <param name="least">What one address may use in any case.</param>
    public Share For(HttpContext context, long least)
    {
        var share = new Share(this, ClientAddress.Of(context.Connection.RemoteIpAddress), Math.Max(_half, least));
        context.Response.RegisterForDispose(share);
        return share;
    }

    /// <summary>The part of one request.</summary>
    public sealed class Share(MemoryBudget owner, IPAddress from, long mostOfOne) : IDisposable
    {
        private int _size;

        /// <summary>Changes its size; returns false if that is too much.</summary>
        public bool Resize(int size)
        {
            lock (owner._held)
            {
                var growth = size - _size;
                var held = owner._held.GetValueOrDefault(from) + growth;
                if (growth > 0 && (growth > owner._free || held > mostOfOne))
                    return false;
                owner._free -= growth;
                _size = size;
                if (held == 0)
                    owner._held.Remove(from);
                else
                    owner._held[from] = held;
                return true;
            }
        }

        public void Dispose() => Resize(0);
    }
}
