using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>What the demo does to the clock and the messages of a node.</summary>
internal interface IDemoNetwork
{
    /// <summary>How many times slower the clock is.</summary>
    double Slow { get; }

    /// <summary>The time for which it holds each message.</summary>
    double DelayMs { get; }

    /// <summary>Whether it drops the messages to a node.</summary>
    bool Drops(string to);
}

/// <summary>
/// The events of a node for its clients: every change of role, every vote, and a limited number of the frequent
/// messages. Without a client it costs nothing.
/// </summary>
/// <param name="node">The node's name.</param>
/// <param name="settings">Its timeouts.</param>
/// <param name="network">The demo's network, or null.</param>
internal sealed class NodeFeed(string node, ConsensusSettings settings, IDemoNetwork? network = null)
    : INodeObserver, IDisposable
{
    /// <summary>The most characters of a part of an entry's summary.</summary>
    public const int LongestText = 40;

    private const int MaxClients = 64;
    private const int MessagesPerSecond = 50;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closed = new();
    private readonly Queue<(long Index, TimeSpan At)> _appended = new();
    private volatile FeedClient[] _clients = [];
    private (NodeRole, bool, long, NodeId?) _lastRole;
    private double _allowance = MessagesPerSecond;
    private long _allowanceAt = Environment.TickCount64;
    private double? _latencyMs;

    public bool IsWatched => _clients.Length > 0;

    /// <summary>Is cancelled when the node stops: then every client is disconnected.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>The name of the node.</summary>
    public string Node => node;

    /// <summary>Returns what autopilot does, or null while it is off; set when the node runs.</summary>
    public Func<string?> Autopilot { get; set; } = () => null;

    /// <summary>The timeouts in the first event.</summary>
    public FeedSettings Settings { get; } = new(
        (long)settings.HeartbeatInterval.TotalMilliseconds,
        (long)settings.ElectionTimeoutMin.TotalMilliseconds,
        (long)settings.ElectionTimeoutMax.TotalMilliseconds);

    /// <summary>Adds a client. Returns null if there are too many.</summary>
    public FeedClient? Listen()
    {
        lock (_gate)
        {
            if (_clients.Length >= MaxClients)
                return null;
            var client = new FeedClient();
            _clients = [.. _clients, client];
            return client;
        }
    }

    /// <summary>Removes a client.</summary>
    public void Leave(FeedClient client)
    {
        lock (_gate)
            _clients = [.. _clients.Where(other => other != client)];
        client.Dispose();
    }

    public void TurnEnded(TurnRecord picture)
    {
        MeasureLatency(picture);
        var news = new List<FeedNews>();
        var now = Now();
        var role = (picture.Role, picture.IsPreVote, picture.Term, picture.Leader);
        if (role != _lastRole)
        {
            _lastRole = role;
            news.Add(RoleNews(picture, now));
        }
        var skipped = 0L;
        foreach (var (to, message) in picture.Sent)
        {
            if (IsRare(message) || Allow())
                news.Add(MessageNews(to, message, now));
            else
                skipped++;
        }
        lock (_gate)
        {
            foreach (var client in _clients)
                client.Offer(picture, news, skipped);
        }
    }

    /// <summary>The node's state in the format of the page.</summary>
    /// <param name="picture">The state.</param>
    /// <param name="commandOf">Says in a few words what a command does; null to hide that.</param>
    public FeedState StateOf(TurnRecord picture, Func<ReadOnlyMemory<byte>, string>? commandOf = null) => new(
        picture.Role.ToString().ToLowerInvariant(),
        picture.IsPreVote,
        picture.Term,
        picture.Leader?.Value,
        picture.VotedFor?.Value,
        picture.CommitIndex,
        picture.AppliedIndex,
        picture.LastIndex,
        picture.SnapshotIndex,
        picture.WakesIn is { } wait ? Math.Round(Math.Max(0, wait.TotalMilliseconds) * Slow, 1) : null,
        Slow,
        picture.Role == NodeRole.Leader ? _latencyMs : null,
        picture.LastIndex - picture.Tail.Count + 1,
        [.. picture.Tail.Select(entry => new FeedEntry(entry.Term, Describe(entry, commandOf)))],
        [.. picture.Voters.Select(voter => voter.Value)],
        Autopilot());

    public static string Shorten(string text) => text.Length <= LongestText ? text : text[..(LongestText - 1)] + "…";

    /// <summary>Milliseconds of the Unix epoch.</summary>
    public static long Now() => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>Disconnects all clients.</summary>
    public void Close() => _closed.Cancel();

    public void Dispose() => _closed.Dispose();

    private double Slow => network?.Slow ?? 1;

    private static string RoleOf(TurnRecord picture) =>
        picture.IsPreVote ? "canvassing" : picture.Role.ToString().ToLowerInvariant();

    // There are few of these messages, and the page needs all of them to show an election.
    private static bool IsRare(PeerMessage message) => message is RequestVote or VoteReply or TimeoutNow;

    private bool Allow()
    {
        var now = Environment.TickCount64;
        _allowance = Math.Min(MessagesPerSecond, _allowance + ((now - _allowanceAt) * MessagesPerSecond / 1000.0));
        _allowanceAt = now;
        if (_allowance < 1)
            return false;
        _allowance--;
        return true;
    }

    /// <summary>A change of role, term or leader.</summary>
    public static FeedNews RoleNews(TurnRecord picture, long now) =>
        new("role", now, picture.Term, Role: RoleOf(picture), Leader: picture.Leader?.Value, Reason: picture.Reason);

    /// <summary>A message to another node.</summary>
    public FeedNews MessageNews(NodeId to, PeerMessage message, long now)
    {
        var sent = new FeedNews("", now, message.Term, to.Value)
        {
            DelayMs = network?.DelayMs is > 0 and var delay ? delay : null,
            Lost = network?.Drops(to.Value) == true ? true : null,
        };
        return message switch
        {
            AppendEntries append => sent with { Kind = "append", Entries = append.Entries.Count },
            AppendReply reply => sent with { Kind = "appendReply", Ok = reply.Success },
            RequestVote vote => sent with { Kind = vote.PreVote ? "preVote" : "vote" },
            VoteReply reply => sent with { Kind = reply.PreVote ? "preVoteReply" : "voteReply", Ok = reply.Granted },
            SnapshotReply or InstallSnapshot => sent with { Kind = "snapshot" },
            TimeoutNow => sent with { Kind = "timeoutNow" },
            _ => sent with { Kind = "read" },
        };
    }

    /// <summary>
    /// Measures the time from an entry's append to its commit, by the leader's clock.
    /// </summary>
    private void MeasureLatency(TurnRecord picture)
    {
        if (picture.Role != NodeRole.Leader)
        {
            _appended.Clear();
            return;
        }
        var known = _appended.Count > 0 ? _appended.Last().Index : picture.CommitIndex;
        if (picture.LastIndex > known && _appended.Count < 1024)
            _appended.Enqueue((picture.LastIndex, picture.At));
        while (_appended.TryPeek(out var oldest) && oldest.Index <= picture.CommitIndex)
        {
            _latencyMs = Math.Round((picture.At - oldest.At).TotalMilliseconds * Slow, 2);
            _appended.Dequeue();
        }
    }

    /// <summary>What an entry does. Without <paramref name="commandOf"/>, a command stays hidden.</summary>
    public static string Describe(LogEntry entry, Func<ReadOnlyMemory<byte>, string>? commandOf) => entry.Kind switch
    {
        EntryKind.NoOp => "a new leader's no-op",
        EntryKind.OpenSession => "opens a client's session",
        EntryKind.Configuration => "changes the members",
        EntryKind.Level or EntryKind.LibraryLevel => "raises the feature level",
        _ => commandOf?.Invoke(entry.Payload) ?? "a command",
    };
}
