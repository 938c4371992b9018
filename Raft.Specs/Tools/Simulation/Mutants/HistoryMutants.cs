using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Specs.Pure.Operations;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs that let two histories mix, or that split one.</summary>
internal static class HistoryMutants
{
    private const string Judges = "var sender = Judge(received);";

    public static IEnumerable<Mutant> All =>
    [
        .. ForTheOperator.Select(mutant => mutant with { IsForOperator = true }),
        .. ForSpecs.Select(mutant => mutant with { IsForSpecs = true, Spec = nameof(HistorySpecs) }),
    ];

    private static IEnumerable<Mutant> ForTheOperator =>
    [
        new("takes the entries of another history", nameof(PeerGate), Judges, Passes("AppendEntries")),
        new("takes the snapshot of another history", nameof(PeerGate), Judges, Passes("InstallSnapshot")),
        new("follows the history of another epoch", nameof(PeerGate), "Ledger.IsOtherEpoch(received.Epoch)", "false"),
        new("answers a refused read twice during a write", nameof(WriteBypass), "return isRead;", "return false;"),
    ];

    private static IEnumerable<Mutant> ForSpecs =>
    [
        new("a snapshot loses the history", nameof(Ledger), "History = snapshot.History;", ""),
        new("a command follows a history that is not committed", nameof(LogAppender),
            "replica.History.IsFounding ||", "false ||"),
        new("keeps the first entry of another history", nameof(HistoryIdentity), "claim.Id != Id", "claim.Id == 0"),
        new("a majority creates a second identity of its history", nameof(HistoryIdentity),
            "isSilent ? null", "_followers.Count == 0 ? null"),
        new("an empty node leads a history", nameof(Replica), "&& !History.IsTooShort(Ledger.Log.LastIndex)", ""),
        new("a node of a history votes for an empty one", nameof(Role),
            "replica.History.IsTooShort(request.LastLogIndex, epoch)", "request.Term < 0"),
        new("takes a command from another history", nameof(PeerGate), "own == call.History", "own != 0"),
        new("old data joins any history", nameof(PeerGate), "!HasNoCommonDisk(received, claim)", "true"),
        new("an empty disk has the epoch of a first history", nameof(Ledger), "? null : Epoch;", "? 0 : Epoch;"),
        new("the other history is not told", nameof(PeerGate), "if (answers)", "if (now < TimeSpan.Zero)"),
    ];

    // Within one epoch, as if there were no identity.
    private static string Passes(string message) => $"var sender = received.Message is {message} "
        + "&& !Ledger.IsOtherEpoch(received.Epoch) ? Sender.Ours : Judge(received);";
}
