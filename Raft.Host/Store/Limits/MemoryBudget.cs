using System.Net;
using Raft.Actors.Store;
using Raft.Host.Configuration;
using Raft.Host.Security;

namespace Raft.Host.Store;

/// <summary>
/// What a request holds memory for. The purpose determines how long the memory stays in use, and so how much of the
/// budget it may take.
/// </summary>
internal enum MemoryUse
{
    /// <summary>Data that waits for the client.</summary>
    Data,

    /// <summary>
    /// The worst-case size of a write's response, reserved in advance. It is released when the write ends, so new
    /// estimates can wait for requests that came earlier.
    /// </summary>
    Estimate,

    /// <summary>
    /// The pages of a large read, which the node finishes without waiting for the client. New reads wait while these
    /// use more than a quarter of the budget.
    /// </summary>
    Pages,

    /// <summary>
    /// Events of a watch, whose client may never read them. Large batches wait while events use more than 5/8 of the
    /// budget, and small ones above 3/4.
    /// </summary>
    Events,
}

/// <summary>
/// Bytes that all open requests share. One address may use half of them, so that its slow requests do not stop those of
/// others.
/// </summary>
/// <param name="budget">The most bytes of all requests together.</param>
/// <param name="least">What one address may use in any case.</param>
/// <param name="smallBytes">
/// Shares up to this size may use an eighth more, so that small responses pass while large ones have all the memory.
/// </param>
internal sealed class MemoryBudget(long budget, long least = 0, long smallBytes = 0)
{
    /// <summary>A response up to this size is not counted: its request needs more memory than that.</summary>
    public const int FreeBytes = 4 * 1024;

    /// <summary>The largest response that counts as small.</summary>
    public const int SmallBytes = 64 * 1024;

    // Batches of events up to this size count as small. A watch that keeps up needs only those, so it overtakes one
    // that is behind and asks for full pages.
    private const int FewEventsBytes = 512 * 1024;

    private static readonly Account Unused = new();
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<IPAddress, Account> _held = [];
    private readonly Account _all = new();
    private readonly LinkedList<Waiter> _waiting = [];
    private readonly Dictionary<Share, long> _unreadSince = [];     // the events that can be evicted

    // The accounts in which a request waits only for estimates to end. They admit no further estimates.
    private readonly HashSet<Account> _draining = [];

    /// <summary>The most bytes of one address.</summary>
    public long MostOfOne { get; } = Math.Max(budget / 2, least);

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The bytes in use.</summary>
    public long Used => _all.Total;

    private long MostWithSmall => budget + (budget / 8);

    /// <summary>The budget for responses. The largest result of a write always fits.</summary>
    /// <param name="bytes">Its size, or 0 for the default.</param>
    /// <param name="memory">Has the default.</param>
    public static MemoryBudget ForResponses(long bytes, ClientMemory memory) => new(
        bytes > 0 ? Math.Max(bytes, StoreLimits.MaxResultBytes * 2)
            : Math.Max(memory.Responses, StoreLimits.MaxResultBytes * 3 / 2),
        StoreLimits.MaxResultBytes * 5 / 4, SmallBytes);

    /// <summary>The budget for connections, calls and watches. Often most of them have one address.</summary>
    public static MemoryBudget ForConnections(long bytes) => new(bytes, bytes / 4 * 3);

    /// <summary>A part of the budget for one request. Dispose it at the end of the request.</summary>
    /// <param name="from">The client's address.</param>
    /// <param name="leastOfOne">What this address may use in any case.</param>
    public Share For(IPAddress? from, long leastOfOne = 0) =>
        new(this, ClientAddress.Of(from), Math.Max(MostOfOne, leastOfOne));

    private Account AccountOf(Share share) => _held.GetValueOrDefault(share.From, Unused);

    private bool Fits(Share share, long size, MemoryUse use) => size <= share.Size
        || (Fits(_all, budget, share, size, use) && Fits(AccountOf(share), share.MostOfOne, share, size, use));

    private bool Fits(Account account, long most, Share share, long size, MemoryUse use, long ending = 0) =>
        (account.Total - ending + size - share.Size <= most + (size <= smallBytes ? most / 8 : 0)
            // An estimate is a worst case that rarely comes true, so it may exceed the budget if it is the only one.
            // Further estimates then wait until it has ended.
            || (use == MemoryUse.Estimate && account[use] == ending && account.Lasting <= most / 4 * 3))
        && use switch
        {
            MemoryUse.Estimate => size <= smallBytes || !_draining.Contains(account),
            MemoryUse.Pages => share.Use == use || account[use] <= most / 4,
            MemoryUse.Events => account[use] <= most / 8 * (size <= FewEventsBytes ? 6 : 5),
            _ => true,
        };

    private bool IsBelow(Share share, int eighths, long growth) => _all.Lasting + growth <= budget / 8 * eighths
        && AccountOf(share).Lasting + growth <= share.MostOfOne / 8 * eighths;

    private void Set(Share share, long size, MemoryUse use)
    {
        if (!_held.TryGetValue(share.From, out var own))
            _held[share.From] = own = new Account();
        _all.Move(share, size, use);
        own.Move(share, size, use);
        (share.Size, share.Use) = (size, use);
        if (share.Evict is not null && use == MemoryUse.Events && size > 0)
            _unreadSince[share] = Time.GetTimestamp();
        else if (share.Evict is not null)
            _unreadSince.Remove(share);
        if (own.Total == 0)
            _held.Remove(share.From);
    }

    private void Change(Share share, long size, MemoryUse use)
    {
        var mayFree = size < share.Size || (use != share.Use && share.Size > 0);
        if (size > 0 || share.Size > 0)
            Set(share, size, use);
        if (mayFree)
            ServeWaiting();
    }

    // Grants waiting requests, oldest first. One that does not fit is skipped and does not block later ones, because a
    // client that never reads could otherwise stall them all.
    private void ServeWaiting()
    {
        _draining.Clear();
        for (var next = _waiting.First; next is { Value: var (share, size, use, served) } node;)
        {
            next = node.Next;
            if (!Fits(share, size, use))
            {
                DrainFor(node.Value);
                continue;
            }

            _waiting.Remove(node);
            Set(share, size, use);
            served.SetResult();
        }
    }

    /// <summary>
    /// Evicts the watches whose events have been unread for the longest time, as many as a request needs. A client has
    /// two seconds, and one more for each MiB. It loses nothing: it continues from its last revision.
    /// </summary>
    private void EvictFor(Waiter waiter)
    {
        var ((share, size, use, _), own) = (waiter, AccountOf(waiter.Share));
        // Estimates and pages end by themselves.
        var kind = use == MemoryUse.Events ? use : MemoryUse.Data;
        var lacksOwn = Lacks(own, share.MostOfOne);
        if (_unreadSince.Count == 0 || !(lacksOwn || Lacks(_all, budget)))
            return;
        var stalled = _unreadSince.Where(one => (!lacksOwn || one.Key.From.Equals(share.From))
            && Time.GetElapsedTime(one.Value).TotalSeconds >= 2 + (one.Key.Size >> 20));
        foreach (var (holder, _) in stalled.OrderBy(one => one.Value).ToList())
        {
            _unreadSince.Remove(holder);
            holder.Evict!();
            if ((size -= holder.Size) <= 0)
                break;
        }

        bool Lacks(Account account, long most) =>
            !Fits(account, most, share, size, kind, account[MemoryUse.Estimate] + account[MemoryUse.Pages]);
    }

    private void DrainFor(Waiter waiter)
    {
        var ((share, size, use, _), own) = (waiter, AccountOf(waiter.Share));
        if (Fits(_all, budget, share, size, use, _all[MemoryUse.Estimate])
            && Fits(own, share.MostOfOne, share, size, use, own[MemoryUse.Estimate]))
            _draining.Add(Fits(own, share.MostOfOne, share, size, use) ? _all : own);
    }

    /// <summary>The part of one request.</summary>
    public sealed class Share(MemoryBudget owner, IPAddress from, long mostOfOne) : IDisposable
    {
        public IPAddress From => from;

        public long MostOfOne => mostOfOne;

        public long Size { get; set; }

        public MemoryUse Use { get; set; }

        /// <summary>Begins to end a stream whose events are not read, or null. It must not block.</summary>
        public Action? Evict { get; set; }

        /// <summary>Changes its size; returns false if that is too much.</summary>
        public bool Resize(long size, MemoryUse use = MemoryUse.Data)
        {
            lock (owner._held)
            {
                var fits = owner.Fits(this, size, use);
                if (fits)
                    owner.Change(this, size, use);
                return fits;
            }
        }

        /// <summary>
        /// Like <see cref="Resize"/>, but fails if the lasting uses would exceed the given eighths of the budget.
        /// </summary>
        public bool ResizeWithin(int eighths, long size, MemoryUse use = MemoryUse.Data)
        {
            lock (owner._held)
                return owner.IsBelow(this, eighths, size - Size) && Resize(size, use);
        }

        /// <summary>
        /// Like <see cref="Resize"/>, for data that cannot wait. If only estimates are in its way, it may use the extra
        /// eighth that is reserved for small responses.
        /// </summary>
        public bool ResizeOverEstimates(long size)
        {
            lock (owner._held)
            {
                var fits = owner.IsBelow(this, 8, size - Size) && owner.Used + size - Size <= owner.MostWithSmall;
                if (fits)
                    Force(size);
                return fits;
            }
        }

        /// <summary>Changes its size, also above the limits.</summary>
        public void Force(long size, MemoryUse use = MemoryUse.Data)
        {
            lock (owner._held)
                owner.Change(this, size, use);
        }

        /// <summary>
        /// Waits until it has a size. Returns false after the time limit. A large read waits for its turn after other
        /// large reads without a limit, because these end by themselves.
        /// </summary>
        public async Task<bool> WaitFor(
            long size, TimeSpan timeout, CancellationToken cancel, MemoryUse use = MemoryUse.Data)
        {
            var waiter = new LinkedListNode<Waiter>(
                new Waiter(this, size, use, new(TaskCreationOptions.RunContinuationsAsynchronously)));
            lock (owner._held)
            {
                if (Resize(size, use))
                    return true;
                owner._waiting.AddLast(waiter);
                owner.DrainFor(waiter.Value);
            }

            for (var left = timeout == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : timeout; ;)
            {
                await waiter.Value.Served.Task.WaitAsync(left < Interval && left.Ticks >= 0 ? left : Interval, cancel)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                lock (owner._held)
                {
                    if (waiter.List is null)
                        return true;
                    owner.EvictFor(waiter.Value);
                    if (((left -= Interval).Ticks > 0 || (use == MemoryUse.Pages && owner._all[use] > 0))
                        && !cancel.IsCancellationRequested)
                        continue;
                    owner._waiting.Remove(waiter);
                    if (owner._draining.Count > 0)
                        owner.ServeWaiting();
                }

                cancel.ThrowIfCancellationRequested();
                return false;
            }
        }

        public void Dispose() => Force(0);
    }

    /// <summary>The bytes of one address, or of all.</summary>
    private sealed class Account
    {
        private readonly long[] _byUse = new long[(int)MemoryUse.Events + 1];

        public long Total { get; private set; }

        public long Lasting => Total - this[MemoryUse.Estimate];

        public long this[MemoryUse use] => _byUse[(int)use];

        public void Move(Share share, long size, MemoryUse use)
        {
            _byUse[(int)share.Use] -= share.Size;
            _byUse[(int)use] += size;
            Total += size - share.Size;
        }
    }

    private sealed record Waiter(Share Share, long Size, MemoryUse Use, TaskCompletionSource Served);
}
