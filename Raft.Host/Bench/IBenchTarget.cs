namespace Raft.Host.Bench;

/// <summary>The result of one request.</summary>
/// <param name="Ok">Whether it was served.</param>
/// <param name="Error">If not, the kind of error.</param>
internal readonly record struct BenchResult(bool Ok, string Error = "");

/// <summary>A store under load. Many clients use it at the same time.</summary>
internal interface IBenchTarget : IAsyncDisposable
{
    /// <summary>What is measured, for the report.</summary>
    string Name { get; }

    /// <summary>Writes a key.</summary>
    Task<BenchResult> Put(int client, string key, byte[] value, CancellationToken cancel);

    /// <summary>Reads a key with a linearizable read. The answer that there is no such key counts as served.</summary>
    Task<BenchResult> Get(int client, string key, CancellationToken cancel);

    /// <summary>Deletes a key after the load. The default leaves it.</summary>
    Task<BenchResult> Delete(int client, string key, CancellationToken cancel) =>
        Task.FromResult(new BenchResult(false, "not supported"));
}
