using System.Net;
using Raft.Actors.Store;
using Raft.Host.Security;

namespace Raft.Host.Store;

/// <summary>
/// Memory that all open requests share. One address may use half of it, so that its slow requests do not stop those of
/// others.
/// </summary>
/// <param name="budget">The most bytes of all requests together.</param>
/// <param name="least">What one address may use in any case.</param>
/// <param name="smallBytes">
/// Shares up to this size may use a quarter more, so that small responses pass while large ones have all the memory.
/// </param>
internal sealed class MemoryBudget(long budget, long least = 0, long smallBytes = 0)
{
    /// <summary>A response up to this size is not counted: its request needs more memory than that.</summary>
    public const int FreeBytes = 4 * 1024;

    /// <summary>The largest response that counts as small.</summary>
    public const int SmallBytes = 64 * 1024;

    private readonly Dictionary<IPAddress, long> _held = [];
    private readonly LinkedList<Waiter> _waiting = [];
    private long _used;

    /// <summary>The most bytes of one address.</summary>
    public long MostOfOne { get; } = Math.Max(budget / 2, least);

    /// <summary>The budget for responses that their clients have not read yet.</summary>
    /// <param name="bytes">Its size, or 0 for an eighth of the memory.</param>
    public static MemoryBudget ForResponses(long bytes = 0) => new(
        Math.Max(
            2L * StoreLimits.MaxResultBytes, bytes > 0 ? bytes : GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8),
        StoreLimits.MaxResultBytes * 5L / 4, SmallBytes);

    /// <summary>A part of the budget for one request. Dispose it at the end of the request.</summary>
    /// <param name="from">The client's address.</param>
    /// <param name="leastOfOne">What this address may use in any case.</param>
    public Share For(IPAddress? from, long leastOfOne = 0) =>
        new(this, ClientAddress.Of(from), Math.Max(MostOfOne, leastOfOne));

    private bool Fits(Share share, long size)
    {
        var (growth, quarters) = (size - share.Size, size <= smallBytes ? 5 : 4);
        return growth <= 0 || (_used + growth <= budget * quarters / 4
            && _held.GetValueOrDefault(share.From) + growth <= share.MostOfOne * quarters / 4);
    }

    private void Set(Share share, long size)
    {
        var growth = size - share.Size;
        var held = _held.GetValueOrDefault(share.From) + growth;
        (_used, share.Size) = (_used + growth, size);
        if (held == 0)
            _held.Remove(share.From);
        else
            _held[share.From] = held;
        if (growth < 0)
            ServeWaiting();
    }

    // The oldest come first. One that does not fit holds up no others, because a client that never reads could then
    // stop all of them.
    private void ServeWaiting()
    {
        for (var next = _waiting.First; next is { Value: var (share, size, served) } node;)
        {
            next = node.Next;
            if (!Fits(share, size))
                continue;
            _waiting.Remove(node);
            Set(share, size);
            served.SetResult();
        }
    }

    /// <summary>The part of one request.</summary>
    public sealed class Share(MemoryBudget owner, IPAddress from, long mostOfOne) : IDisposable
    {
        public IPAddress From => from;

        public long MostOfOne => mostOfOne;

        public long Size { get; set; }

        /// <summary>Changes its size; returns false if that is too much.</summary>
        public bool Resize(long size)
        {
            lock (owner._held)
            {
                var fits = owner.Fits(this, size);
                if (fits)
                    owner.Set(this, size);
                return fits;
            }
        }

        /// <summary>Changes its size, also above the limits.</summary>
        public void Force(long size)
        {
            lock (owner._held)
                owner.Set(this, size);
        }

        /// <summary>Waits until it has a size. Returns false after the time limit.</summary>
        public async Task<bool> WaitFor(long size, TimeSpan timeout, CancellationToken cancel)
        {
            var waiter = new LinkedListNode<Waiter>(
                new Waiter(this, size, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)));
            lock (owner._held)
            {
                if (Resize(size))
                    return true;
                owner._waiting.AddLast(waiter);
            }

            await waiter.Value.Served.Task.WaitAsync(timeout, cancel)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (owner._held)
            {
                if (waiter.List is null)
                    return true;
                owner._waiting.Remove(waiter);
            }

            cancel.ThrowIfCancellationRequested();
            return false;
        }

        public void Dispose() => Force(0);
    }

    private sealed record Waiter(Share Share, long Size, TaskCompletionSource Served);
}
