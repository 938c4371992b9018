using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>Reads as a client does, but from a state machine without a node.</summary>
internal static class Pages
{
    /// <param name="machine">The store.</param>
    /// <param name="read">The read.</param>
    /// <param name="afterPage">Gets the answer to each query.</param>
    /// <param name="space">Keeps the result.</param>
    public static KeyValueReply Read(
        IStateMachine machine, Func<PagedReads, Task<KeyValueReply>> read, Action<KeyValueAnswer>? afterPage = null,
        IResultSpace? space = null) =>
        // Each query is answered at once, so the task is complete.
        read(new PagedReads(
            (query, _) =>
            {
                var answer = machine.Query(query.Query);
                afterPage?.Invoke(KeyValueCodec.DecodeAnswer(answer));
                return Task.FromResult<ReadAnswer>(new ReadAnswer.Value(answer, 0));
            },
            default, space ?? new ResultInMemory(long.MaxValue), new SemaphoreSlim(1), default)).Result;
}
