using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The answers of a node about its state.</summary>
internal static class NodeReport
{
    /// <param name="node">The node.</param>
    /// <param name="outside">The symptoms that its process has observed, or null.</param>
    public static NodeStatus Status(INodeState node, IEnumerable<Symptom>? outside = null)
    {
        var (ledger, replica, leader) = (node.Ledger, node.Role.Replica, node.Role as Leader);
        var configuration = ledger.Configuration;
        return new NodeStatus
        {
            Node = node.Settings.Node,
            Role = node.Role.Kind,
            Term = ledger.Term,
            Leader = replica.Leader,
            VotedFor = ledger.VotedFor,
            CommitIndex = replica.CommitIndex,
            AppliedIndex = node.Applier.AppliedIndex,
            LastIndex = ledger.Log.LastIndex,
            SnapshotIndex = replica.Snapshot?.Index ?? 0,
            AnnouncedCommit = Math.Max(replica.CommitIndex, replica.AnnouncedCommit),
            StateBytes = node.Applier.StateBytes is > 0 and var bytes ? bytes : null,
            MaxStateBytes = node.Settings.MaxStateBytes,
            Commands = node.Commands.Count,
            CommandMicroseconds = node.Commands.Time.Ticks / TimeSpan.TicksPerMicrosecond,
            IsMemoryFull = node.Memory.IsFull,
            AreLeasesFull = node.Memory.AreLeasesFull,
            AwaitsRepair = replica.Lost.LacksState,
            IsCutOff = node.Serving.Has(Blockers.CutOff),
            Blockers = node.Serving.Blockers & ~Blockers.CutOff,
            Veto = node.Serving.Veto,
            Founding = FoundingReport.Of(node),
            Symptoms = [.. NodeSymptoms.Of(node), .. outside ?? []],
            ListedAddress = node.Settings.ListedMembers.Members.GetValueOrDefault(node.Settings.Node)?.Address,
            Referral = node.Settings.Location?.Invoke() is { IsElsewhere: true, Entry: { History: not 0 } shard }
                ? shard.Members
                : null,
            Divergence = node.Comparison.Divergence,
            History = HistoryIdentity.TextOf(ledger),
            OtherHistories = node.Gate.Strangers,
            Configuration = configuration,
            AreMembersCommitted = ledger.ConfigurationIndex <= replica.CommitIndex,
            Peers = [.. configuration.Members.Values.Where(m => m.Node != node.Settings.Node).Select(Peer)],
        };

        PeerStatus Peer(Member member)
        {
            var progress = leader?.Peers.GetValueOrDefault(member.Node);
            return new PeerStatus(
                member.Node, member.Address, configuration.IsVoter(member.Node) ? "voter" : "learner", progress?.Match,
                (long?)(node.Now - progress?.AnsweredAt)?.TotalMilliseconds)
            {
                SnapshotPercent = progress?.Transfer is { } sent
                    ? (int)(100 * sent.Acknowledged / Math.Max(1, sent.Snapshot.SizeBytes))
                    : null,
            };
        }
    }

    public static LogPage Page(INodeState node, ReadLog read)
    {
        var log = node.Ledger.Log;
        var from = Math.Max(read.From, log.BaseIndex + 1);
        var last = LastShown(node);
        var count = (int)Math.Clamp(last - from + 1, 0, Math.Clamp(read.Count, 1, ReadLog.MaxCount));
        var entries = log.Slice(from, count, ReadLog.MaxBytes);
        return new LogPage(log.BaseIndex + 1, last, Math.Min(last, node.Role.Replica.CommitIndex), entries);
    }

    /// <summary>
    /// The last entry that the log viewer may show. A reader's rights are checked against the applied state. So if an
    /// unapplied command may take rights away, the entries after it stay hidden until it is applied.
    /// </summary>
    public static long LastShown(INodeState node)
    {
        var log = node.Ledger.Log;
        if (node.Abilities.ProtectsLater is not { } protects)
            return log.LastIndex;
        for (var index = Math.Max(node.Applier.AppliedIndex, log.BaseIndex) + 1; index < log.LastIndex; index++)
        {
            if (log[index] is { Kind: EntryKind.Command } entry && protects(entry.Payload))
                return index;
        }

        return log.LastIndex;
    }

    public static StateHash Hash(INodeState node, GetStateHash get, bool isRestoring)
    {
        var index = get.Index == 0 ? node.Applier.AppliedIndex : get.Index;
        // Another thread changes the hashes while it restores a snapshot.
        return isRestoring ? new StateHash(index, null) : node.Applier.Hashes.At(index);
    }
}
