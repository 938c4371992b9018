using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;
using Raft.Host.Nodes;
using Raft.Host.Output;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Nodes;

/// <summary>The console output of a node.</summary>
public sealed partial class NodeLogSpecs : IDisposable
{
    private readonly StringWriter _written = new();

    public void Dispose() => _written.Dispose();

    [Fact]
    public void An_unreachable_peer_has_one_line_for_each_cause()
    {
        var (lines, peer) = (new PeerLines(Log(LogFormat.Text)), Address.Parse("akka.tcp://raft@db:1"));
        object[] attempt =
        [
            new ConnectFailed(peer, ConnectCause.Dns, "no name"), new DisassociatedEvent(peer, peer, false),
            new AssociatedEvent(peer, peer, inbound: true), new ConnectFailed(peer, ConnectCause.Refused, "refused"),
        ];

        foreach (var happened in (object[])[.. attempt, .. attempt, new AssociatedEvent(peer, peer, inbound: false)])
            lines.Report("b", "db:1", happened);

        Assert.Equal(
            ["warning: b cannot be reached at db:1: no name", "warning: b cannot be reached at db:1: refused",
                "b is reachable"],
            _written.ToString().TrimEnd().Split(Environment.NewLine).Select(line => line.Split("  ")[2]));
    }

    [Fact]
    public void A_reader_that_hangs_holds_up_no_line_and_no_end_and_dropped_lines_are_counted()
    {
        var reader = TextWriter.Synchronized(_written);
        var queue = new QueuedWriter(reader);

        lock (reader)
        {
            for (var i = 0; i < 7; i++)
                queue.Write(new string('x', QueuedWriter.MostChars / 4));
            queue.Dispose();
            Assert.Equal(0, queue.TakeDropped());
        }

        // The queue has a thread of its own.
        Assert.True(SpinWait.SpinUntil(() => queue.TakeDropped() == 3, TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public void A_line_of_text_has_a_time_an_id_and_a_sentence()
    {
        Log(LogFormat.Text).Line(LogEventId.ElectionWon, "term 3: node-1 leads", ("term", 3L));

        Assert.Matches(
            @"^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}[+-]\d\d:\d\d  R101  term 3: node-1 leads\r?\n$",
            _written.ToString());
    }

    [Fact]
    public void A_warning_has_its_level_in_the_line()
    {
        Log(LogFormat.Text).Line(LogEventId.PeerLost, "node-2 cannot be reached");

        Assert.Contains("  R202  warning: node-2 cannot be reached", _written.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_of_JSON_is_valid_with_any_text()
    {
        Log(LogFormat.Json).Line(
            LogEventId.PeerLost, "\"it\"\nbroke, überall", ("peer", "node-2"), ("term", 3L), ("leader", null));

        var line = Assert.Single(_written.ToString().TrimEnd().Split('\n'));
        var json = JsonElement.Parse(line);
        Assert.Equal(
            ["at", "level", "id", "event", "node", "peer", "term", "message"],
            json.EnumerateObject().Select(part => part.Name));
        Assert.Equal(
            "warning R202 peer unreachable node-1 node-2 3",
            string.Join(' ', json.EnumerateObject().Skip(1).SkipLast(1).Select(part => part.Value.ToString())));
        Assert.Equal("\"it\"\nbroke, überall", json.GetProperty("message").GetString());
        Assert.True(json.GetProperty("at").TryGetDateTimeOffset(out var at) && at.Offset == TimeSpan.Zero);
    }

    [Fact]
    public void Events_below_the_log_level_are_not_written()
    {
        var log = new NodeLog(_written, new LogSettings(LogFormat.Text, LogImportance.Warning), "node-1");

        log.Line(LogEventId.ElectionWon, "term 3: node-1 leads");
        log.Line(LogEventId.LeaderLost, "term 3: node-1 has no leader");

        Assert.Contains("R104", Assert.Single(_written.ToString().TrimEnd().Split('\n')), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(NodeRole.Leader, "node-1", "R101")]
    [InlineData(NodeRole.Candidate, null, "R102")]
    [InlineData(NodeRole.Follower, "node-2", "R103")]
    [InlineData(NodeRole.Follower, null, "R104")]
    public void Every_change_of_role_has_an_id_of_its_own(NodeRole role, string? leader, string id) => Assert.Equal(
        id,
        NodeReporter
            .KindOf(new LeadershipChanged("kv", new("node-1"), role, 3, leader is null ? null : new(leader))).Id);

    [Fact]
    public void A_pre_vote_and_a_node_without_membership_have_their_own_lines_and_a_start_has_none()
    {
        var start = new LeadershipChanged("kv", new("node-4"), NodeRole.Follower, 0, null);

        Assert.Equal("R105", NodeReporter.KindOf(start with { Role = NodeRole.Candidate, IsPreVote = true }).Id);
        Assert.Equal(
            "term 0: node-4 is not a member of the cluster yet. To add it: raft add node-4 127.0.0.1:9004",
            NodeReporter.Describe(start with { IsMember = false }, "127.0.0.1:9004"));
        Assert.Equal(
            "term 3: node-4 was removed from the cluster. Autopilot adds it",
            NodeReporter.Describe(start with { IsMember = false, Term = 3 }, null));
        Assert.True(NodeReporter.IsNew(start with { IsMember = false }, null));
        Assert.False(NodeReporter.IsNew(start, null));
        Assert.True(NodeReporter.IsNew(start with { Term = 5 }, start with { Leader = new("node-1") }));
    }

    [Fact]
    public void A_planned_election_has_no_warning_unless_it_fails()
    {
        var follows = new LeadershipChanged("kv", new("node-1"), NodeRole.Follower, 1, new("node-2"));
        var planned = follows with { Term = 2, Leader = null, IsPlanned = true };

        Assert.False(NodeReporter.IsNew(planned, follows));
        Assert.True(NodeReporter.IsNew(planned with { Term = 3, IsPlanned = false }, planned));
        Assert.True(NodeReporter.IsNew(follows with { Term = 2 }, planned));
    }

    [Fact]
    public void The_table_in_the_document_lists_every_id_with_its_event_and_its_level()
    {
        var document = Repository.Files("Raft.Host", ".md").Single(file => file.Path == "Raft.Host/docs/observe.md");

        var rows = document.Lines.Select(line => Row().Match(line)).Where(row => row.Success)
            .Select(row => (row.Groups[1].Value, row.Groups[2].Value, row.Groups[3].Value));

        Assert.Distinct(LogEventId.All.Select(kind => kind.Id));
        Assert.Equal(
            LogEventId.All.Select(kind => (kind.Id, kind.Name, kind.Importance.ToString().ToLowerInvariant())), rows);
    }

    private NodeLog Log(LogFormat format) => new(_written, new LogSettings(format, LogImportance.Info), "node-1");

    [GeneratedRegex(@"^\| `(R\d{3})` \| ([a-z -]+) \| (info|warning|error) \|")]
    private static partial Regex Row();
}
