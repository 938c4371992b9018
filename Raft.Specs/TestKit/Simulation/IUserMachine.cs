using Raft.Actors.Machines;

namespace Raft.Testing.Simulation;

/// <summary>
/// The state machine under test in one run. Each node has a copy of it in addition to its registers, so all checks of
/// the registers apply to it too.
/// </summary>
internal interface IUserMachine
{
    /// <summary>Creates an empty copy for a node that starts.</summary>
    IStateMachine Create();

    /// <summary>Creates a command of a client.</summary>
    ReadOnlyMemory<byte> Command(Random random);

    /// <summary>Creates a query of a client, or an empty one for only the registers.</summary>
    ReadOnlyMemory<byte> Query(Random random);

    /// <summary>A client got an answer.</summary>
    /// <param name="index">The last entry that the answer includes.</param>
    /// <param name="query">The query.</param>
    /// <param name="answer">The answer.</param>
    void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer);

    /// <summary>Plans events of its own, such as rollouts, for the time of the faults.</summary>
    void Begin(SimulatedCluster cluster, TimeSpan faultTime)
    {
    }

    /// <summary>Runs checks of its own on the cluster, which has recovered from the faults.</summary>
    void AfterRecovery(SimulatedCluster cluster)
    {
    }

    /// <summary>Checks the state machine at the end of the run. Returns the broken rule, or null.</summary>
    /// <param name="failure">The exception that ended the run, or null.</param>
    string? Review(Exception? failure);
}
