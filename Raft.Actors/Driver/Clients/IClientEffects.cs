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
    /// <inheritdoc cref="ClientCall.Shards"/>
    int Shards => 0;

    /// <summary>Gets the answer. Called once.</summary>
    void Complete(ClientAnswer answer);
}
