namespace Raft.Actors.Protocol;

/// <summary>Says why a node cannot serve. Of the blockers that follow from each other, it names the cause.</summary>
internal static class ServingSymptoms
{
    /// <summary>The sentence for a node that only lacks a leader.</summary>
    public const string NoLeader = "No leader is known.";

    /// <summary>The sentence for a node that does not report its status.</summary>
    public const string NoStatus = "The node does not report its status: it is busy, or suspended.";

    /// <summary>The sentence for a node under repair.</summary>
    public const string Repairing = "The node has given up its state, and waits until a leader sends it again.";

    /// <summary>The sentence for a member whose answers come from another disk.</summary>
    public const string DiskLost = "The node has lost its disk, so the others ignore it.";

    /// <summary>A node in this process that does not report its status.</summary>
    public static Symptom Hanging(NodeId node) => new(ProblemCode.MemberSilent, node, NoStatus)
    {
        Advice = "Look for a handler that blocks, or a disk that hangs. Then restart its process.",
    };

    /// <summary>What is wrong with a node's state, and what else keeps it from serving. A lag is neither.</summary>
    /// <param name="serving">The facts.</param>
    /// <param name="node">The node, or null if its name is not known.</param>
    /// <param name="divergence">The members whose states differ, or null.</param>
    public static IEnumerable<Symptom> Of(Serving serving, NodeId? node, Divergence? divergence)
    {
        if (serving.Has(Blockers.Diverged))
            yield return new(
                ProblemCode.Outvoted, node,
                divergence?.ToString() ?? "The state of the node differs from the majority.");
        else if (serving.Has(Blockers.Repairing))
            yield return new(ProblemCode.Repairing, node, Repairing);
        if (CauseOf(serving) is var (code, sentence, advice))
            yield return new(code, node, sentence) { Advice = advice, LeadsToCommand = code == ProblemCode.DiskLost };
    }

    private static (ProblemCode Code, string Sentence, string? Advice)? CauseOf(Serving serving)
    {
        const string empty = $"{NoLeader} The node is empty, and";
        return serving switch
        {
            _ when serving.Has(Blockers.Removed) => (
                ProblemCode.MemberRemoved, "The node was removed from the cluster.", null),
            _ when serving.Has(Blockers.OtherDisk) => (
                ProblemCode.DiskLost, DiskLost,
                serving.Has(Blockers.NoLeader)
                    ? $"First start the other voters. {Remedies.NoMajority} When they have a leader, add it again:"
                    : null),
            { Veto: { } veto, IsReady: false } when !serving.Has(Blockers.AwaitsBootstrap) => (
                ProblemCode.NotFounded, $"{empty} founds no cluster: {veto}.",
                "Correct that on the node that has found it, and start that node again."),
            _ when serving.Has(Blockers.AwaitsHistory) => (
                ProblemCode.NotFounded, $"{empty} founds no cluster because another member has the data of one.",
                $"Start the members that have data. {Remedies.NoMajority}"),
            _ when serving.Has(Blockers.AwaitsBootstrap) => (
                ProblemCode.NotFounded, $"{empty} founds no cluster by itself (raft.founders).", null),
            _ when serving.Has(Blockers.AwaitsFounders) => (
                ProblemCode.NotFounded,
                $"{empty} founds a cluster when all of raft.members run and are empty too (raft.founders).",
                "Start all of raft.members."),
            _ when serving.Has(Blockers.AwaitsAdding) => (
                ProblemCode.MemberNotAdded, $"{empty} waits until a cluster adds it.", null),
            _ when serving.Has(Blockers.OtherAddress) => (
                ProblemCode.NoLeader,
                $"{NoLeader} The cluster knows this node at another address than its raft.members.",
                "If it has moved, tell the cluster with raft add, or with raft move."),
            _ when serving.Has(Blockers.NoLeader) => (ProblemCode.NoLeader, NoLeader, null),
            _ when serving.Has(Blockers.Outnumbered) => (
                ProblemCode.Outnumbered, "The voters of this node's history are no majority.", null),
            _ when serving.Has(Blockers.AwaitsVoters) => (
                ProblemCode.AwaitsVoters,
                "The node was restored or recovered, and waits until a majority of the members has joined it.", null),
            _ when serving.Has(Blockers.CutOff) => (
                ProblemCode.CutOff,
                "The node has had no recent round trip to its leader, or as the leader to a majority.", null),
            _ when serving.Has(Blockers.NotReplayed | Blockers.Incomplete) => (
                ProblemCode.Starting,
                serving.Has(Blockers.Behind)
                    ? "The node has no data yet, and is catching up with its leader."
                    : "The node has no data yet.", null),
            _ when serving.Has(Blockers.Undeclared) => (
                ProblemCode.Starting, "The node is still comparing its release with the tables.", null),
            _ => null,
        };
    }
}
