using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>A state machine that writes results, and has work for its node beside them.</summary>
internal interface IResultWriter : Machines.IRehearsal
{
    /// <param name="node">The node.</param>
    /// <param name="thread">Runs work in the background.</param>
    /// <param name="images">Knows its free disk space.</param>
    /// <param name="observer">Gets the warnings about the release.</param>
    /// <param name="submit">Handles a request like that of a client.</param>
    IResultDuties DutiesOn(
        INodeState node, INodeThread thread, IImageStore images, TurnObserver observer,
        Action<ClientCall, ICaller> submit);
}

/// <summary>
/// Any node can apply a result, but only a node whose release fits the data can compute one. So such a state machine
/// has a say in what its node serves, and in which member leads.
/// </summary>
internal interface IResultDuties
{
    /// <summary>See <see cref="PeerEnvelope.MachineReport"/>.</summary>
    int Report { get; }

    /// <summary>See <see cref="PeerEnvelope.Knowledge"/>.</summary>
    ReadOnlyMemory<byte> Knowledge { get; }

    /// <summary>Whether this node's release may run timers and effects.</summary>
    bool MayWork { get; }

    Blockers Blockers { get; }

    IEnumerable<Symptom> Symptoms { get; }

    Memory.Shortage Shortage { get; }

    /// <summary>When the pause of the background work ends, or <see cref="TimeSpan.MaxValue"/>.</summary>
    TimeSpan DueAt { get; }

    /// <summary>Goes on with the background work if <see cref="DueAt"/> has come.</summary>
    void Continue();

    /// <summary>Records what a member tells about its release.</summary>
    void Heard(Received received);

    /// <summary>Whether the stored data refuses this node's release, or the node does not know that yet.</summary>
    bool IsInDoubt { get; }

    /// <summary>Whether a member is known to be able to compute results.</summary>
    bool IsCompatible(NodeId member);

    /// <inheritdoc cref="Replica.KnowsAsMuch"/>
    bool KnowsAsMuch(NodeId member);

    /// <summary>The leader's refusal of a command, or null.</summary>
    CommandAnswer? Refuse(ReadOnlyMemory<byte> command);

    /// <summary>The answer to <see cref="Machines.RaftVersions.Query"/>.</summary>
    ReadAnswer.Value Versions();

    /// <summary>Called after each turn. Returns a leadership transfer if one is due, or null.</summary>
    StartTransfer? TurnEnded();
}
