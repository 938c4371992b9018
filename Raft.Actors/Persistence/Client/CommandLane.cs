using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// Puts the operations of all actors of a process into few commands. It never waits for more: what arrives while a
/// command is in progress becomes the next one. A command costs the nodes as much as a hundred small events, so a
/// second one at the same time must be large.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="kind">Each kind has a lane of its own, because a full journal refuses whole commands.</param>
internal sealed class CommandLane(GroupCalls group, CommandKind kind)
{
    private const int MostInProgress = 2, MostOperations = 1024;

    private readonly Queue<Waiting> _waiting = [];
    private long _waitingBytes;
    private int _inProgress;

    /// <param name="operation">The operation. It must fit into a command.</param>
    /// <param name="since">When its caller began to wait.</param>
    /// <param name="writer">The actor that asks for it, or null.</param>
    /// <param name="expect">A further condition of the operation, or null.</param>
    public Task<JournalResult> Send(
        ReadOnlyMemory<byte> operation, long since, Writer? writer = null, JournalOperation.Expect? expect = null)
    {
        ReadOnlyMemory<byte>[] guarded = writer?.Guard is { } guard ? [guard.ToBytes(), operation] : [operation];
        var waiting = new Waiting(expect is null ? guarded : [expect.ToBytes(), .. guarded], since);
        lock (_waiting)
        {
            _waiting.Enqueue(waiting);
            _waitingBytes += waiting.Bytes;
        }

        SendNext(ended: 0);
        return waiting.Task;
    }

    private void SendNext(int ended)
    {
        List<Waiting>? batch = null, late = null;
        lock (_waiting)
        {
            _inProgress -= ended;
            var room = group.CommandBytes - JournalCommand.Overhead;
            var maySend = _inProgress < (_waitingBytes > room / 4 ? MostInProgress : 1);
            while (maySend && batch?.Count != MostOperations && _waiting.TryPeek(out var next))
            {
                if (group.IsLate(next.Since))
                    (late ??= []).Add(_waiting.Dequeue());
                else if ((room -= next.Bytes) >= 0 || batch is null)
                    (batch ??= []).Add(_waiting.Dequeue());
                else
                    break;
                _waitingBytes -= next.Bytes;
            }

            _inProgress += batch is null ? 0 : 1;
        }

        if (batch is not null)
            _ = Run(batch);
        late?.ForEach(one => one.SetException(group.Overdue()));
    }

    private async Task Run(List<Waiting> batch)
    {
        var (results, position, failure) = (default(JournalResult[]), 0L, default(Exception));
        try
        {
            List<ReadOnlyMemory<byte>> operations = [.. batch.SelectMany(one => one.Operations)];
            var command = JournalCommand.Of(kind, operations);
            var answer = await group.Execute(command, batch.Max(one => one.Since)).ConfigureAwait(false);
            (results, position) = (JournalResult.Read(answer.Result, operations.Count), answer.Index);
        }
        catch (Exception broken)
        {
            failure = broken;
        }

        SendNext(ended: 1);
        var last = -1;
        foreach (var waiting in batch)
        {
            last += waiting.Operations.Length;
            if (results is not null)
                waiting.SetResult(results[last] with { Position = position });
            else                                // each gets its own, because an exception collects all its throws
                waiting.SetException(failure is RaftJournalException known
                    ? new RaftJournalException(known.Problem, known.Message)
                    : new InvalidOperationException(failure!.Message, failure));
        }
    }

    // Its caller continues on the lane's thread: it only tells its actor, which is cheaper than a change of threads.
    private sealed class Waiting(ReadOnlyMemory<byte>[] operations, long since) : TaskCompletionSource<JournalResult>
    {
        /// <summary>The operation, after its conditions if it has any.</summary>
        public ReadOnlyMemory<byte>[] Operations => operations;

        public int Bytes { get; } = operations.Sum(one => one.Length + JournalCommand.Overhead);

        public long Since => since;
    }
}
