using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Specs.Pure.Core.Driver;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs of leaders, their leases and their load. Few seeds find them, and each has its own spec.</summary>
internal static partial class MutantList
{
    private static readonly IReadOnlyList<Mutant> OfLeaders =
    [
        new("counts voters that keep no lease", nameof(Leader),
            "if (Settings.LeaseMs > 0 && reply.LeaseMs >= Settings.LeaseMs)", "if (Settings.LeaseMs > 0)"),
        new("a restart ends the lease that a voter keeps", nameof(Follower),
            "turn.Record(new EntriesAppended(Log.LastIndex, []) { LeaseMs = lengthMs });",
            "Ledger.Apply(new EntriesAppended(Log.LastIndex, []) { LeaseMs = lengthMs });"),
        new("votes for itself while a lease may run", nameof(Follower),
            "        if (Replica.IsInLease(turn.Now))\n        {\n",
            "        if (turn.Now < TimeSpan.Zero)\n        {\n"),
        new("sends entries that do not follow the one that it names", nameof(Replication),
            "Send(peer, progress, prev, source.Slice(", "Send(peer, progress, Math.Max(0, prev - 1), source.Slice("),
        new("a busy leader sends no heartbeats", nameof(Leader), "        _flushedAt = turn.Now;\n", ""),
        new("waits for ever for entries that nobody has", nameof(LostEntries),
            "        End = _longest;\n", ""),
        new("changes members that the caller has not seen", nameof(MembershipChange),
            "            || index > ledger.Log.LastIndex\n", ""),
        new("changes members although the caller saw others", nameof(MembershipChange),
            "(change.ExpectedConfiguration is { } seen && !Reconfiguration.AreSame(Configuration, seen))",
            "index < 0"),
        new("loses the pre-vote of a voter in the next term", nameof(Role),
            " && message is not VoteReply { PreVote: true, Granted: true })", ")"),
        new("appends waiting commands during a hand-over", nameof(LogAppender),
            "transfer.IsInProgress ? TimeSpan.MaxValue : proposals.BatchAt;", "proposals.BatchAt;"),
        new("a node that stops stands for election", nameof(Role), "replica.IsStopping = true;", ""),
        new("keeps any number of bytes while the disk writes", nameof(InputQueue),
            "_clientBytes + others >= maxBytes", "_clientBytes < 0") { Spec = nameof(PendingBytesDuringAWriteSpecs) },
    ];
}
