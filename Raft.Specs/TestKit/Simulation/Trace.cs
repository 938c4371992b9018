using System.Globalization;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// The trace has one line for each event: the time, the node, its role and term after the event, its commit index and
/// last index, the message, and the result. TESTING.md explains the format.
/// </summary>
internal static class Trace
{
    private const int MessageWidth = 52;

    public static string Line(TimeSpan now, Step step)
    {
        var node = step.Node;
        var head = Head(now, node);
        var message = (Describe(step.Message) + (step.Turn.IsWritingBatch ? ", during a write" : ""))
            .PadRight(MessageWidth);
        var effects = string.Join(" · ", Effects(step));
        return effects.Length == 0 ? (head + message).TrimEnd() : $"{head}{message} => {effects}";
    }

    /// <summary>Whether the step is a heartbeat or its answer that changed nothing.</summary>
    public static bool IsIdle(Step step)
    {
        var turn = step.Turn;
        if (turn.ChangesRole || turn.Events.Count > 0 || turn.Committed.Count > 0 || turn.Answers.Count > 0
            || turn.Reads.Count > 0 || turn.Chunks.Count > 0 || turn.Install is not null
            || turn.IncarnationMismatch is not null)
            return false;
        return step.Message is HeartbeatDue or ElectionTimeout or CommitIndexDue or Flush
            || step.Message is Received { Message: AppendEntries { Entries.Count: 0 } }
                && !Says(turn, m => m is AppendReply { Success: false })
            || step.Message is Received { Message: AppendReply { Success: true } }
                && !Says(turn, m => m is not AppendEntries { Entries.Count: 0 });
    }

    public static string World(TimeSpan now, string what) => $"{Time(now)} -- {what}";

    public static string Began(TimeSpan now, SimulatedNode node) => Head(now, node) + "starts";

    public static string Ended(TimeSpan now, SimulatedNode node, bool stored) =>
        $"{Time(now)} {node.Id.Value,-4}crashes{(stored ? "; its last write is durable" : "")}";

    public static string Saved(TimeSpan now, SimulatedNode node, LedgerSnapshot snapshot, bool installs) =>
        $"{Head(now, node)}{(installs ? "installed" : "saved")} its snapshot "
        + $"of {snapshot.Snapshot.Index}@{snapshot.Snapshot.Term}";

    /// <summary>A message or signal as short text.</summary>
    public static string Describe(object message) => message switch
    {
        Received received => $"from {received.From}: {Describe(received.Message)}",
        Propose { Kind: EntryKind.Command } propose => $"propose {Describe(propose.Payload.Span)}",
        Propose propose => $"propose {propose.Kind}",
        Read read => $"read {read.Consistency}",
        ChangeMembers change => $"change members: voters({string.Join(' ', change.Change.Voters.Order())})",
        StartTransfer transfer => $"transfer leadership to {transfer.To?.Value ?? "any node"}",
        PeerLost lost => $"connection to {lost.Peer} is broken",
        PartStored part => $"snapshot {part.Header.Index} is stored up to byte {part.NextOffset}",
        ArchiveRead { Entries: var part } => $"entries {part.BaseIndex + 1}..{part.LastIndex} are read",
        ImageWritten { Image: { } image } => $"whole image {image.Index} is on the disk",
        ImageWritten => "the whole image is deleted",
        SnapshotSaved saved => $"own snapshot {saved.Header.Index} is durable",
        SnapshotInstalled installed => $"snapshot {installed.Header.Index} is durable",
        ElectionTimeout => "election timeout",
        HeartbeatDue => "heartbeat",
        CommitIndexDue => "commit index due",
        Flush => "flush",
        _ => message.GetType().Name,
    };

    private static string Describe(PeerMessage message) => message switch
    {
        RequestVote vote =>
            $"{(vote.PreVote ? "pre-vote" : "vote")}? t{vote.Term} log {vote.LastLogIndex}@{vote.LastLogTerm}"
                + (vote.Transfer ? " (transfer)" : ""),
        VoteReply reply => $"{(reply.PreVote ? "pre-vote" : "vote")} {(reply.Granted ? "yes" : "no")} t{reply.Asked}"
            + (reply.Term == reply.Asked ? "" : $" (in t{reply.Term})"),
        AppendEntries append => $"append t{append.Term} "
            + $"{append.PrevLogIndex}@{append.PrevLogTerm}{Entries(append.Entries)} commit {append.LeaderCommit}",
        AppendReply { Success: true } reply => $"ack {reply.MatchIndex} t{reply.Term}",
        AppendReply reply => $"refuse {reply.MatchIndex} t{reply.Term} try {reply.ConflictIndex}@{reply.ConflictTerm}",
        InstallSnapshot chunk => $"snapshot t{chunk.Term} {chunk.Snapshot.Index}@{chunk.Snapshot.Term} "
            + $"byte {chunk.Offset} +{chunk.Data.Length}",
        SnapshotReply reply => $"snapshot {reply.SnapshotIndex} "
            + $"{(reply.Installed ? "installed" : $"next byte {reply.NextOffset}")} t{reply.Term}",
        TimeoutNow => $"TimeoutNow t{message.Term}",
        ReadIndexRequest => $"read index? t{message.Term}",
        ReadIndexReply reply => $"read index {reply.Index} t{reply.Term}",
        _ => message.GetType().Name,
    };

    private static string Entries(IReadOnlyList<LogEntry> entries) => entries.Count switch
    {
        0 => "",
        1 => $" +{entries[0].Index}@{entries[0].Term}",
        _ => $" +{entries[0].Index}..{entries[^1].Index}@{entries[^1].Term}",
    };

    private static IEnumerable<string> Effects(Step step)
    {
        var turn = step.Turn;
        foreach (var happened in turn.Events)
            yield return Describe(happened);
        if (turn.ChangesRole)
            yield return turn.Role is Candidate { IsPreVote: true }
                ? "starts a pre-vote"
                : $"becomes {turn.Role.Kind.ToString().ToLowerInvariant()}";
        if (turn.Committed.Count > 0)
            yield return turn.Committed.Count == 1 ? $"commits {turn.Committed[0].Entry.Index}"
                : $"commits {turn.Committed[0].Entry.Index}..{turn.Committed[^1].Entry.Index}";
        if (turn.Install is { } install)
            yield return $"installs snapshot {install.Header.Index}";
        foreach (var answer in turn.Answers)
            yield return $"answers {answer.Outcome.GetType().Name}";
        foreach (var grant in turn.Reads)
            yield return $"answers a read at {step.Node.AppliedIndex}";
        if (turn.IncarnationMismatch is { } peer)
            yield return $"ignores {peer}: another disk";
        foreach (var chunk in turn.Chunks)
            yield return $"to {chunk.To}: snapshot {chunk.Snapshot.Index} from byte {chunk.Offset}";
        foreach (var sent in turn.Requests.Concat(turn.Promises).GroupBy(o => Describe(o.Message)))
            yield return $"to {string.Join(' ', sent.Select(o => o.To.Value))}: {sent.Key}";
    }

    private static string Describe(RaftEvent happened) => happened switch
    {
        TermStarted started => $"term {started.Term}",
        VoteCast cast => $"votes for {cast.Candidate}",
        EntriesAppended { History: not null } => "joins the history",
        EntriesAppended { LeaseMs: { } length } => $"keeps a lease of {length} ms",
        EntriesAppended { Entries.Count: 0 } appended => $"log ends at {appended.After}",
        EntriesAppended appended => string.Concat(
            $"log {appended.After}{Entries(appended.Entries)}",
            appended.Entries.LastOrDefault(e => e.Configuration is not null) is { } change
                ? $" {change.Configuration}"
                : ""),
        _ => happened.GetType().Name,
    };

    private static string Describe(ReadOnlySpan<byte> command) => RegisterCommand.Read(command) is { } set
        ? $"{(char)('a' + set.Key)}={set.Value}"
        : System.Text.Encoding.UTF8.GetString(command);

    private static bool Says(Turn turn, Func<PeerMessage, bool> what) =>
        turn.Requests.Any(o => what(o.Message)) || turn.Promises.Any(o => what(o.Message));

    private static string Head(TimeSpan now, SimulatedNode node)
    {
        var (role, replica) = (node.Role!, node.Replica);
        var letter = role switch { Leader => 'L', Candidate { IsPreVote: true } => 'c', Candidate => 'C', _ => 'F' };
        var progress = $"{replica.CommitIndex}/{replica.Ledger.Log.LastIndex}";
        return $"{Time(now)} {node.Id.Value,-4}{letter} {"t" + replica.Ledger.Term,-4} {progress,-8} ";
    }

    private static string Time(TimeSpan now) =>
        now.TotalSeconds.ToString("0.0000", CultureInfo.InvariantCulture).PadLeft(9);
}
