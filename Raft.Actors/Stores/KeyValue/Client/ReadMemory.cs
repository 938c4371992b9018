using System.Runtime.CompilerServices;
using Raft.Actors.Client;
using Raft.Actors.Memory;

namespace Raft.Actors.Store;

/// <summary>
/// A memory budget for the results of all range reads in progress in a process. While at most half of it is used, they
/// grow concurrently. Beyond that, only the read that holds the <em>turn</em> (a semaphore) may grow. The others
/// discard their partial results, wait for the turn, and start over. A waiting read thus holds no memory, so reads
/// cannot deadlock.
/// </summary>
/// <param name="limit">The most bytes.</param>
internal sealed class ReadMemory(long limit)
{
    // Many reads can begin at once. One whose result is no larger never waits.
    private const int FirstPageBytes = 64 * 1024;

    private static readonly ConditionalWeakTable<MemoryPlan, ReadMemory> OfPlans = [];
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    private readonly Lazy<SemaphoreSlim> _turn = new(static () => new SemaphoreSlim(1));
    private long _used;

    /// <summary>The bytes in use.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>The memory within the share for clients of a plan.</summary>
    public static ReadMemory Of(MemoryPlan plan) => OfPlans.GetValue(plan, static plan =>
    {
        var memory = new ReadMemory(plan.LimitOf(MemoryShare.Clients));
        plan.Observe(() => memory.Used);
        return memory;
    });

    /// <summary>Runs a read. Its result counts until the caller has it.</summary>
    public async Task<KeyValueReply> Run(
        Func<IResultSpace, Task<KeyValueReply>> read, TimeSpan timeout, TimeProvider time, CancellationToken cancel)
    {
        var space = new Space(this, limit);
        try
        {
            var reply = await read(space).ConfigureAwait(false);
            if (!space.LacksTurn)
                return reply;
            space.Clear();
            space.HasTurn = await WaitForTurn(timeout, time, cancel).ConfigureAwait(false);
            return space.HasTurn
                ? await read(space).ConfigureAwait(false)
                : new KeyValueReply.Busy("Other large reads use the memory for clients. See raft.memory.");
        }
        finally
        {
            space.Clear();
            if (space.HasTurn)
                _turn.Value.Release();
        }
    }

    private async Task<bool> WaitForTurn(TimeSpan timeout, TimeProvider time, CancellationToken cancel)
    {
        using var late = new CancellationTokenSource(timeout < LongestWait ? timeout : LongestWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancel);
        try
        {
            await _turn.Value.WaitAsync(either.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return false;
        }
    }

    private sealed class Space(ReadMemory all, long limit) : IResultSpace
    {
        private readonly ResultInMemory _result = new(limit);
        private long _counted;

        public bool HasTurn { get; set; }

        public bool LacksTurn { get; private set; }

        public long PageBytes => _counted == 0 ? FirstPageBytes : _result.PageBytes;

        public bool Keep(long bytes) => _result.Keep(bytes);

        public void Begin(RangeRead read) => _result.Begin(read);

        public bool Add(IReadOnlyList<KeyVersion> page, bool isLast)
        {
            if (!_result.Add(page, isLast))
                return false;
            if (_result.Bytes <= FirstPageBytes)
                return true;
            // Charge the next page before requesting it, so that concurrent reads cannot exceed the budget together.
            if (Count(_result.Bytes + _result.PageBytes) > limit / 2 && !HasTurn)
                LacksTurn = !(HasTurn = all._turn.Value.Wait(0));
            return HasTurn || !LacksTurn;
        }

        public IReadOnlyList<KeyVersion> Finish() => _result.Finish();

        public void Clear()
        {
            _result.Clear();
            Count(0);
        }

        private long Count(long bytes)
        {
            var growth = bytes - _counted;
            _counted = bytes;
            return Interlocked.Add(ref all._used, growth);
        }
    }
}
