using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>What an operator learns from the status of several nodes.</summary>
public sealed class ClusterViewSpecs
{
    [Fact]
    public void A_voter_that_lost_its_data_does_not_count_for_a_majority()
    {
        var view = new ClusterView([Answer("node-1", lastIndex: 7), Answer("node-2", lastIndex: 0)]);

        Assert.Equal(["node-2"], view.VotersWithoutData);
        Assert.Equal(
            "No leader: 1 of 3 voters responds, 2 are needed. Down: node-2, node-3.", view.WhyNoLeader());
    }

    [Theory]
    [InlineData(7, false)]
    [InlineData(0, true)]
    public void A_recovery_is_advised_only_if_no_majority_responds_with_its_data(long lastIndex, bool isAdvised)
    {
        // The nodes cannot reach each other, so each takes itself for the only one.
        var problem = new GroupProblemBody("no-leader", "critical", null, "", $"Start them. {Remedies.NoMajority}");
        var first = Answer("node-1", lastIndex: 7);

        var view = new ClusterView(
            [first with { Status = first.Status! with { Problems = [problem] } }, Answer("node-2", lastIndex)]);

        Assert.Equal(isAdvised, Assert.Single(view.Problems).Remedy.Contains("recover", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1200, true)]
    [InlineData(60_000, false)]
    public void A_member_without_a_status_is_called_slow_while_it_answers_the_leader(int heardMs, bool isSlow)
    {
        var first = Answer("node-1", lastIndex: 7);
        var peer = first.Status!.Peers[0] with { LastHeardMs = heardMs };

        var view = new ClusterView(
        [
            first with { Status = first.Status with { Role = "leader", Leader = "node-1", Peers = [peer] } },
            new(first.Address, null, StatusProbe.NoAnswer, false) { Name = peer.Node, IsSilent = true },
        ]);

        Assert.Equal(isSlow, view.Hints.Any(hint => hint.Contains("node-2 answers the leader")));
    }

    [Fact]
    public void A_node_that_waits_for_its_members_is_not_a_voter()
    {
        var waiting = new ClusterView([Answer("node-4", lastIndex: 0, peers: 0)]);

        Assert.StartsWith("node-4 is not a member of a cluster yet", waiting.WhyNoLeader(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_voter_with_other_addresses_in_its_file_is_not_one_that_lost_its_disk()
    {
        var view = new ClusterView(
            [Answer("node-1", lastIndex: 0, at: "localhost"), Answer("node-2", lastIndex: 7, at: "127.0.0.1"),
                Answer("node-3", lastIndex: 0, at: "127.0.0.1")]);

        Assert.Equal(
            "its raft.members has node-3 at localhost:9003, and the cluster has it at 127.0.0.1:9003: write the same "
                + "addresses in the files of all nodes", view.OtherAddress("node-1"));
        Assert.Null(view.OtherAddress("node-3"));
    }

    [Theory]
    [InlineData("Dropping message [X] for non-local recipient [[akka.tcp://raft@127.0.0.1:21211/user/raft-kv/node]] "
        + "arriving at [akka.tcp://raft@127.0.0.1:21211] inbound addresses [akka.tcp://raft@localhost:21211]",
        "another node calls this node 127.0.0.1:21211, and the configuration here says localhost:21211: write the same "
            + "address in raft.members of all nodes")]
    [InlineData("Association with remote system [akka.tcp://raft@127.0.0.1:21211] has failed", null)]
    public void A_node_explains_why_it_gets_no_messages(string line, string? sentence) =>
        Assert.Equal(sentence, Raft.Host.Nodes.AkkaLines.Explain(line));

    private static NodeView Answer(string name, long lastIndex, int peers = 3, string? at = null) => new(
        new Uri($"http://{name}:8001"),
        StatusBody.Of(FakeStatus.Of(name) with
        {
            Leader = null,
            LastIndex = lastIndex,
            Peers =
            [
                .. Enumerable.Range(1, peers).Select(i => new NodeId($"node-{i}")).Where(peer => peer.Value != name)
                    .Select(peer => new PeerStatus(
                        peer, at is null ? $"{peer}:9001" : $"{at}:900{peer.Value[^1]}", "voter", null, null)),
            ],
        }),
        null, false);
}
