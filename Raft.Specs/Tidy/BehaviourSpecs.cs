using System.Text.RegularExpressions;
using Raft.Actors.Protocol;

namespace Raft.Specs.Tidy;

/// <summary>The behaviours of the node's actor list what the roles of the consensus handle.</summary>
public sealed partial class BehaviourSpecs
{
    // A role also handles orders and clients' requests. They reach it from all behaviours.
    private static readonly string[] Listed =
    [
        .. typeof(PeerMessage).Assembly.GetTypes().Where(t => t.IsSubclassOf(typeof(PeerMessage))).Select(t => t.Name),
        "ElectionTimeout", "HeartbeatDue", "CommitIndexDue", "Flush", "PeerLost",
    ];

    [Theory]
    [InlineData("Follower")]
    [InlineData("Candidate")]
    [InlineData("Leader")]
    public void A_behaviour_has_a_case_for_each_message_and_timer_of_its_role_and_for_no_other(string role)
    {
        var handled = Cases($"Consensus/{role}.cs", "internal override void Handle(");

        Assert.True(handled.Count >= 6, $"only {handled.Count} cases were found");
        Assert.Equal(handled, Cases("Node/RaftNode.Behaviours.cs", $"private void {role}("));
    }

    /// <summary>The listed names in the case labels of all methods that begin with a text.</summary>
    private static List<string> Cases(string file, string method)
    {
        var source = Repository.Files("Raft.Actors", ".cs").Single(f => f.Path == $"Raft.Actors/{file}");
        var bodies = string.Join('\n', source.Lines).Split(method).Skip(1).Select(rest => rest.Split("\n    }")[0]);
        var words = Label().Matches(string.Concat(bodies)).SelectMany(label => label.Value.Split(' ', ':'));
        return [.. words.Intersect(Listed).Order(StringComparer.Ordinal)];
    }

    [GeneratedRegex(@"case (PeerEnvelope \{ Message:)?[^:]+:")]
    private static partial Regex Label();
}
