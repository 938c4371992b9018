using System.Text.Json.Serialization;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.AspNetCore;

namespace Raft.Host.Api;

/// <summary>The answer to a POST of a session.</summary>
internal sealed record SessionBody(long Session);

/// <summary>What <c>raft hash --json</c> prints: the hashes of all nodes at one index.</summary>
internal sealed record HashesBody(long Index, bool Equal, IReadOnlyList<NodeHashBody> Nodes);

/// <summary>One node's hash, or why there is none.</summary>
internal sealed record NodeHashBody(string Address, string? Node, string? Hash, string? Error)
{
    /// <summary>The hash of the node's state; absent if it computes none.</summary>
    public string? State { get; init; }
}

/// <summary>What <c>raft backup --json</c> prints: the file, how far it reaches, and the node that sent it.</summary>
internal sealed record BackupBody(string File, long Index, long Term, string? Node = null);

/// <summary>One record of the journal of a stopped node, with the fields of its kind.</summary>
internal sealed record JournalRecordBody(
    long Position,
    string Kind,
    long? Term = null,
    string? VotedFor = null,
    long? After = null,
    IReadOnlyList<EntryBody>? Entries = null,
    long? SnapshotIndex = null,
    IReadOnlyList<MemberBody>? Members = null,
    string? Note = null)
{
    /// <summary>The body for a record.</summary>
    public static JournalRecordBody Of(JournalRecord record) => Of(record, CommandBody.Of);

    internal static JournalRecordBody Of(JournalRecord record, Func<ReadOnlyMemory<byte>, CommandBody> commandOf)
    {
        var at = record.SequenceNr;
        return record.Event switch
        {
            NodeBootstrapped first => new(at, "bootstrapped", Members: Membership.Of(first.Configuration)),
            TermStarted started => new(at, "term", started.Term),
            VoteCast cast => new(at, "vote", cast.Term, cast.Candidate.Value),
            EntriesAppended appended => new(at, "entries", After: appended.After, Entries: Bodies(appended.Entries)),
            RecoveryForced forced =>
                new(at, "recovery", Members: Membership.Of(forced.Configuration), Note: forced.Note),
            LedgerSnapshot snapshot => new(
                at,
                "snapshot",
                snapshot.Term,
                snapshot.VotedFor?.Value,
                snapshot.Snapshot.Index,
                Bodies(snapshot.Tail),
                snapshot.Snapshot.Index,
                Membership.Of(snapshot.Snapshot.Configuration)),
            EntrySkipped skipped => new(at, "skip", After: skipped.Index - 1, Note: skipped.Note),
            var other => new(at, other.GetType().Name),
        };

        IReadOnlyList<EntryBody> Bodies(IReadOnlyList<LogEntry> entries) =>
            [.. entries.Select(entry => EntryBody.From(entry, commandOf))];
    }
}

/// <summary>The state of a node after the last record of its journal.</summary>
internal sealed record JournalBody(
    string Node,
    long Term,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? VotedFor,
    long FirstIndex,
    long LastIndex,
    long Records,
    string? Damage)
{
    /// <summary>The identity of the node's history, if it has one.</summary>
    public string? History { get; init; }

    /// <summary>Present if a majority has outvoted the node's state: the index of the difference.</summary>
    public long? DivergedAt { get; init; }
}
