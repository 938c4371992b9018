using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The effects of <see cref="ClientCalls"/>.</summary>
internal interface IClientEffects
{
    /// <summary>Sends a call to a node. Pass the answer to <see cref="ClientCalls"/>.</summary>
    /// <param name="node">The node's number, from 0.</param>
    /// <param name="call">The call.</param>
    void Send(int node, ClientCall call);

    /// <summary>
    /// Sets the timer that calls <see cref="ClientCalls.Tick"/>. This replaces the timer's earlier time.
    /// </summary>
    /// <param name="at">The time, on the same clock as all other times.</param>
    void WakeAt(TimeSpan at);
}

/// <summary>Waits for the answer to one request.</summary>
internal interface IWaiter
{
    /// <summary>
    /// The shard that the caller believes this group to be (counted from 1), and how many shards it expects. Both are 0
    /// for a group without shards.
    /// </summary>
    (int Number, int Count) Shard => default;

    /// <inheritdoc cref="ClientCall.Rights"/>
    long Rights => 0;

    /// <summary>Gets the answer. Called once.</summary>
    void Complete(ClientAnswer answer);
}
