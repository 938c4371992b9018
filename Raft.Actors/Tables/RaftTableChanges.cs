using System.Runtime.CompilerServices;
using Raft.Actors.Client;

namespace Raft.Actors.Machines;

/// <summary>The feed of a <see cref="RaftTableMachine"/>, for read models.</summary>
public static class RaftTableChanges
{
    /// <summary>
    /// Streams the committed changes of rows in the order of the log, with one item for each command that has any.
    /// The first item is <see cref="RaftTableChange.Missed"/>, and needs a leader.
    /// <para>
    /// The node never waits for a reader. One that is 64 MiB behind gets <see cref="RaftTableChange.Missed"/> again,
    /// and so does each reader after a snapshot has replaced the tables.
    /// The feed ends when this process's node stops, or when the host begins to shut down.
    /// </para>
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// This process has no node of the group, the client is for a whole set, or the shard has moved away.
    /// </exception>
    public static async IAsyncEnumerable<RaftTableChange> RowChanges(
        this IRaftClient<RaftTableMachine> client, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var own = client as MachineClient ?? throw MachineClient.NoFeed();
        await foreach (var step in own.Changes<RaftTableChange>(cancel).ConfigureAwait(false))
            yield return step.State;
    }
}
