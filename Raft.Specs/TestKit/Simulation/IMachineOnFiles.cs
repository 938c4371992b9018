using Raft.Actors.Driver;
using Raft.Actors.Machines;

namespace Raft.Testing.Simulation;

/// <summary>A state machine under test that keeps its state in real files.</summary>
internal interface IMachineOnFiles : IUserMachine
{
    /// <summary>Creates the state machine of a node that starts. The node disposes it when it crashes.</summary>
    /// <param name="node">The node.</param>
    /// <param name="registers">Executes the first part of each command.</param>
    IStateMachine Start(SimulatedNode node, RegisterMachine registers);

    /// <summary>Flips a bit in the files of a node, which runs or not. Returns false if it has none.</summary>
    bool FlipBit(SimulatedNode node, Random random);

    /// <summary>The settings of a node in its present life.</summary>
    NodeSettings Adjust(SimulatedNode node, NodeSettings settings);
}
