using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using static Raft.Specs.Pure.Stores.KeyValue.TestStore;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>The reads in progress of a process share one amount of memory.</summary>
[LargeData]
public sealed class ReadMemorySpecs : IDisposable
{
    private const int Limit = 8 * MiB, Keys = 120;

    private static readonly TimeSpan Patient = TimeSpan.FromMinutes(1);

    private readonly TestStore _store = new();
    private readonly SemaphoreSlim _retries = new(1);
    private readonly ReadMemory _memory = new(Limit);

    public ReadMemorySpecs() => _store.Fill("a", Keys, 50_000);

    public void Dispose()
    {
        _store.Dispose();
        _retries.Dispose();
    }

    [Fact]
    public async Task Large_reads_wait_without_memory_and_small_ones_pass()
    {
        var slow = new TaskCompletionSource();
        var first = Read(Keys, Patient, () => _memory.Used > Limit / 2 ? slow.Task : Task.CompletedTask);
        var used = _memory.Used;
        using var gone = new CancellationTokenSource();
        var cancelled = Read(Keys, Patient, cancel: gone.Token);
        var others = Enumerable.Range(0, 5).Select(_ => Read(Keys, Patient)).ToList();

        Assert.IsType<KeyValueReply.Ranged>(await Read(1, TimeSpan.Zero));
        Assert.Contains("raft.memory", Assert.IsType<KeyValueReply.Busy>(await Read(Keys, TimeSpan.Zero)).Reason);
        Assert.Equal((used, false), (_memory.Used, others.Exists(read => read.IsCompleted)));
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        slow.SetResult();

        Assert.All(
            await Task.WhenAll(others.Append(first)),
            reply => Assert.Equal(Keys, Assert.IsType<KeyValueReply.Ranged>(reply).Result.Items.Count));
        Assert.Equal(0, _memory.Used);
    }

    [Fact]
    public async Task A_result_above_the_whole_memory_is_rejected_and_returns_its_turn()
    {
        _store.Fill("b", 3, MiB);

        var reply = await Read(0, Patient);

        Assert.Equal(StoreProblem.ResultTooLarge, Assert.IsType<KeyValueReply.Rejected>(reply).Problem);
        Assert.IsType<KeyValueReply.Ranged>(await Read(Keys, TimeSpan.Zero));
    }

    private Task<KeyValueReply> Read(
        int keys, TimeSpan timeout, Func<Task>? beforePage = null, CancellationToken cancel = default)
    {
        var range = new RangeRead(KeyRange.All) { Limit = keys };
        return _memory.Run(
            space => new PagedReads(Ask, default, space, _retries, cancel).Read(range), timeout, TimeProvider.System,
            cancel);

        async Task<ReadAnswer> Ask(ClientRead read, CancellationToken _)
        {
            await (beforePage?.Invoke() ?? Task.CompletedTask);
            lock (_store)
                return new ReadAnswer.Value(_store.Machine.Query(read.Query), 0);
        }
    }
}
