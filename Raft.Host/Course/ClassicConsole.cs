using System.Globalization;
using System.Net;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Host.Course.Classic;
using Raft.Host.Nodes;

namespace Raft.Host.Course;

/// <summary>Prints the lines of the server in the course with a key-value store over sockets.</summary>
internal sealed class ClassicConsole : CourseConsole
{
    private readonly ClassicSettings _clients;
    private readonly TimeSpan _electionTimeout;

    /// <param name="log">The console.</param>
    /// <param name="clients">Where the course's clients reach the node.</param>
    /// <param name="electionTimeout">The longest time without a leader before the node starts an election.</param>
    public ClassicConsole(NodeLog log, ClassicSettings clients, TimeSpan electionTimeout)
        : base(log)
    {
        (_clients, _electionTimeout) = (clients, electionTimeout);
        log.Plain("[*] Recovering logs...");
    }

    protected override IEnumerable<string> Recovered(TurnRecord node)
    {
        var host = IPAddress.IsLoopback(_clients.Host) ? "localhost" : $"{_clients.Host}";
        var timeout = _electionTimeout.TotalSeconds.ToString("0.0##", CultureInfo.InvariantCulture);
        yield return $"[*] Current term: {node.Term}";
        yield return $"[*] Server started on ('{host}', {_clients.Port}) with timeout {timeout} seconds";
    }

    protected override IEnumerable<string> Turned(TurnRecord before, TurnRecord now)
    {
        var asksForVotes = now is { Role: NodeRole.Candidate, IsPreVote: false } or { Role: NodeRole.Leader };
        if (asksForVotes && before.Term != now.Term)
            yield return "[*] Starting election...";
        if (now.Sent.Any(sent => sent.Message is VoteReply { Granted: true, PreVote: false }))
            yield return "Count on me";
        if (now.Role == NodeRole.Leader && before.Role != NodeRole.Leader)
            yield return "[*] I am Leader";
        if (now.Sent.Any(sent => sent.Message is AppendEntries { Entries.Count: 0 }))
            yield return "Sending heartbeat...";
    }
}
