using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>The checks that apply to each scenario with real nodes.</summary>
internal sealed class VirtualAudit(VirtualWorld world)
{
    private readonly Dictionary<long, NodeId> _leaders = [];

    public PromiseAudit Promises { get; } = new(world);

    public AgreementAudit Agreement { get; } = new();

    /// <summary>Checks Election Safety when the leader changes.</summary>
    public void Saw(LeadershipChanged change)
    {
        if (change.Role == NodeRole.Leader && !_leaders.TryAdd(change.Term, change.Node))
            Assert.True(_leaders[change.Term] == change.Node, $"term {change.Term} has two leaders");
    }

    /// <summary>Fails the spec if a check failed.</summary>
    public void Check()
    {
        Assert.True(Promises.Broken.Count == 0, string.Join('\n', Promises.Broken.Take(3)));
        Assert.True(Agreement.Broken.Count == 0, string.Join('\n', Agreement.Broken.Take(3)));
    }
}
