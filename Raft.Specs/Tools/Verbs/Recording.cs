using System.Text;
using System.Text.Json;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Testing.Simulation;

namespace Raft.Specs.Tools.Verbs;

/// <summary>
/// Records a simulated run for the dashboard ("Open recording"). A long recording has only the end of the run, because
/// that is where a seed fails.
/// </summary>
internal sealed class Recording
{
    /// <summary>The maximum number of events that the dashboard reads.</summary>
    public const int MostEvents = 19_000;

    // A message takes about a millisecond here, and 0.4 s in the dashboard.
    private const double Slower = 400;

    // The dashboard uses 0 for an unknown time.
    private const long BeginsAtMs = 1000;

    private readonly Queue<string> _events = new();
    private readonly HashSet<NodeId> _down = [];
    private readonly Dictionary<NodeId, (NodeRole, bool, long, NodeId?)> _written = [];
    private readonly SimulatedCluster _cluster;

    /// <param name="cluster">The cluster before its first event.</param>
    public Recording(SimulatedCluster cluster)
    {
        _cluster = cluster;
        cluster.OnStep += Take;
    }

    /// <summary>Writes the recording with one JSON object in each line.</summary>
    public void Write(TextWriter output)
    {
        var nodes = string.Join(',', _cluster.All.Select(node => $"\"{node.Id}\""));
        output.Write($"{{\"raftRecording\":1,\"nodes\":[{nodes}],\"simulated\":true}}\n");
        foreach (var line in _events)
            output.Write(line + "\n");
    }

    private long NowMs => BeginsAtMs + (long)(_cluster.Now.TotalMilliseconds * Slower);

    private void Take(Step step)
    {
        foreach (var node in _cluster.All)
        {
            if (!node.IsUp && _down.Add(node.Id))
                Keep($"{{\"t\":{NowMs},\"node\":\"{node.Id}\",\"link\":\"down\"}}");
        }

        if (step.Turn is not { } turn || !step.Node.IsUp)
            return;
        _down.Remove(step.Node.Id);
        var frame = Frame(step.Node.Picture(turn));
        Keep($"{{\"t\":{NowMs},\"node\":\"{step.Node.Id}\",\"frame\":"
            + $"{JsonSerializer.Serialize(frame, FeedJson.Bodies.FeedFrame)}}}");
    }

    private FeedFrame Frame(TurnRecord picture)
    {
        using var feed = new NodeFeed(picture.Node.Value, _cluster.Settings);
        var news = picture.Sent.Select(sent => feed.MessageNews(sent.To, sent.Message, NowMs)).ToList();
        var role = (picture.Role, picture.IsPreVote, picture.Term, picture.Leader);
        if (_written.GetValueOrDefault(picture.Node) != role)
            news.Insert(0, NodeFeed.RoleNews(picture, NowMs));
        _written[picture.Node] = role;
        // The commands are those of the simulation and not of the key-value store, so they are written without
        // decoding.
        var state = feed.StateOf(picture with { Tail = [] }) with
        {
            TimerMs = picture.WakesIn?.TotalMilliseconds * Slower,
            Slow = Slower,
            LogFrom = picture.LastIndex - picture.Tail.Count + 1,
            Log = [.. picture.Tail.Select(entry => new FeedEntry(entry.Term, TextOf(entry)))],
        };
        return new FeedFrame(picture.Node.Value, NowMs, feed.Settings, state, news, null);
    }

    private static string TextOf(LogEntry entry) =>
        entry.Kind == EntryKind.Command ? Encoding.UTF8.GetString(entry.Payload.Span) : entry.Kind.ToString();

    private void Keep(string line)
    {
        _events.Enqueue(line);
        if (_events.Count > MostEvents)
            _events.Dequeue();
    }
}
