using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Protocol;

/// <summary>How the symptoms of several nodes become one list.</summary>
public sealed class GroupProblemsSpecs
{
    [Fact]
    public void Each_failed_index_is_listed_once()
    {
        Symptom[] failed = [new(ProblemCode.IndexFailed, null, "One."), new(ProblemCode.IndexFailed, null, "Two.")];

        var problems = new GroupProblems(null).Of([StatusOf(Me, failed), StatusOf(Other, failed)]);

        Assert.Equal(failed, problems.Where(one => one.Code == ProblemCode.IndexFailed).Select(one => one.Symptom));
    }

    [Theory]
    [InlineData(GroupProblems.DiskIsFull, false)]
    [InlineData("The node has failed.", true)]
    public void Nodes_with_full_disks_need_no_recovery(string sentence, bool mentionsRecovery)
    {
        NodeStatus Stopped(NodeId node) => StatusOf(node, new Symptom(ProblemCode.NodeStopped, node, sentence));

        var problems = new GroupProblems(null).Of([Stopped(Me), Stopped(Other)]);

        Assert.Equal(mentionsRecovery, problems.Any(one => one.Remedy.Contains("raft recover")));
    }

    private static NodeStatus StatusOf(NodeId node, params Symptom[] symptoms) =>
        NodeStatus.Unstarted(node) with { Configuration = Voters(3), Symptoms = symptoms };
}
