namespace Raft.Actors.Protocol.Serialization;

/// <summary>The format of a node's status.</summary>
internal static class StatusCodec
{
    public static IEnumerable<Format> Formats => [Format.Message<NodeStatus>("NS", Write, ReadStatus)];

    private static void Write(WireWriter to, NodeStatus status)
    {
        to.Node(1, status.Node);
        to.Number(2, (long)status.Role);
        to.Number(3, status.Term);
        if (status.Leader is { } leader)
            to.Node(4, leader);
        if (status.VotedFor is { } votedFor)
            to.Node(5, votedFor);
        to.Number(6, status.CommitIndex);
        to.Number(7, status.AppliedIndex);
        to.Number(8, status.LastIndex);
        to.Number(9, status.SnapshotIndex);
        foreach (var peer in status.Peers)
            Write(to, 10, peer);
        LogCodec.Write(to, 11, status.Configuration);
        to.NumberOrNull(12, status.AnnouncedCommit);
        to.NumberOrNull(13, status.StateBytes);
        to.NumberOrNull(14, status.MaxStateBytes);
        to.Number(15, status.AwaitsRepair ? 1 : 0);
        to.Text(16, status.History ?? "");
        foreach (var other in status.OtherHistories ?? [])
            to.Node(17, other);
        to.Number(18, status.AreMembersCommitted ? 1 : 0);
        HashCodec.Write(to, status.Divergence);
        to.Number(30, status.IsCutOff ? 1 : 0);
        to.Number(31, status.IsMemoryFull ? 1 : 0);
        to.Number(32, status.AreLeasesFull ? 1 : 0);
        to.Number(33, status.Commands);
        to.Number(34, status.CommandMicroseconds);
        to.Number(40, (long)status.Blockers);
        to.Text(41, status.Veto ?? "");
        foreach (var symptom in status.Symptoms)
            SymptomCodec.Write(to, 42, symptom);
        to.Text(43, status.ListedAddress ?? "");
        FoundingCodec.WriteFacts(to, status.Founding);
        BackupReportCodec.Write(to, status.Backups);
        if (status.Referral is { } members)
            LogCodec.Write(to, 70, members);
    }

    private static NodeStatus ReadStatus(WireReader from)
    {
        NodeId? node = null, leader = null, votedFor = null;
        var role = NodeRole.Follower;
        long term = 0, commitIndex = 0, appliedIndex = 0, lastIndex = 0, snapshotIndex = 0;
        long commands = 0, commandMicroseconds = 0;
        long? announcedCommit = null, stateBytes = null, maxStateBytes = null;
        Divergence? divergence = null;
        FoundingFacts? founding = null;
        BackupReport? backups = null;
        ClusterConfiguration? referral = null;
        var blockers = Blockers.None;
        bool awaitsRepair = false, isCutOff = false, areMembersCommitted = false, isMemoryFull = false;
        var areLeasesFull = false;
        string? history = null, veto = null, listedAddress = null;
        List<Symptom> symptoms = [];
        List<NodeId>? otherHistories = null;
        List<PeerStatus> peers = [];
        var configuration = ClusterConfiguration.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: node = from.Node(); break;
                case 2: role = Role(from.Number()); break;
                case 3: term = from.Number(); break;
                case 4: leader = from.Node(); break;
                case 5: votedFor = from.Node(); break;
                case 6: commitIndex = from.Number(); break;
                case 7: appliedIndex = from.Number(); break;
                case 8: lastIndex = from.Number(); break;
                case 9: snapshotIndex = from.Number(); break;
                case 10: peers.Add(ReadPeer(from.Message())); break;
                case 11: configuration = LogCodec.ReadConfiguration(from.Message()); break;
                case 12: announcedCommit = from.Number(); break;
                case 13: stateBytes = from.Number(); break;
                case 14: maxStateBytes = from.Number(); break;
                case 15: awaitsRepair = from.Flag(); break;
                case 16: history = from.Text(); break;
                case 17: (otherHistories ??= []).Add(from.Node()); break;
                case HashCodec.Field: divergence = HashCodec.ReadDivergence(from.Message()); break;
                case BackupReportCodec.Field: backups = BackupReportCodec.Read(from.Message()); break;
                case 30: isCutOff = from.Flag(); break;
                case 40: blockers = (Blockers)from.SmallNumber(); break;
                case 41: veto = from.Text(); break;
                case FoundingCodec.StatusField: founding = FoundingCodec.ReadFacts(from.Message()); break;
                case 42: SymptomCodec.ReadInto(symptoms, from.Message()); break;
                case 43: listedAddress = from.Text(); break;
                case 70: referral = LogCodec.ReadConfiguration(from.Message()); break;
                case 18: areMembersCommitted = from.Flag(); break;
                case 31: isMemoryFull = from.Flag(); break;
                case 32: areLeasesFull = from.Flag(); break;
                case 33: commands = from.Number(); break;
                case 34: commandMicroseconds = from.Number(); break;
                default: from.Skip(); break;
            }
        }

        return new NodeStatus
        {
            Node = node ?? throw new WireException("the node's name is missing"),
            Role = role,
            Term = term,
            Leader = leader,
            VotedFor = votedFor,
            CommitIndex = commitIndex,
            AppliedIndex = appliedIndex,
            LastIndex = lastIndex,
            SnapshotIndex = snapshotIndex,
            AnnouncedCommit = announcedCommit,
            StateBytes = stateBytes,
            MaxStateBytes = maxStateBytes,
            Commands = commands,
            CommandMicroseconds = commandMicroseconds,
            Divergence = divergence,
            Backups = backups,
            AwaitsRepair = awaitsRepair,
            IsCutOff = isCutOff,
            Blockers = blockers,
            Veto = veto,
            Founding = founding,
            Symptoms = symptoms,
            ListedAddress = listedAddress,
            Referral = referral,
            AreMembersCommitted = areMembersCommitted,
            IsMemoryFull = isMemoryFull,
            AreLeasesFull = areLeasesFull,
            History = history,
            OtherHistories = otherHistories,
            Configuration = configuration,
            Peers = peers,
        };
    }

    private static void Write(WireWriter to, int field, PeerStatus peer)
    {
        var start = to.Open(field);
        to.Node(1, peer.Node);
        to.Text(2, peer.Address);
        to.Text(3, peer.Role);
        to.NumberOrNull(4, peer.MatchIndex);
        to.NumberOrNull(5, peer.LastHeardMs);
        to.NumberOrNull(6, peer.SnapshotPercent);
        to.Close(start);
    }

    private static PeerStatus ReadPeer(WireReader from)
    {
        NodeId? node = null;
        string address = "", role = "";
        long? matchIndex = null, lastHeardMs = null;
        int? snapshotPercent = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: node = from.Node(); break;
                case 2: address = from.Text(); break;
                case 3: role = from.Text(); break;
                case 4: matchIndex = from.Number(); break;
                case 5: lastHeardMs = from.Number(); break;
                case 6: snapshotPercent = from.SmallNumber(); break;
                default: from.Skip(); break;
            }
        }

        return new PeerStatus(
            node ?? throw new WireException("a peer's name is missing"), address, role, matchIndex, lastHeardMs)
        {
            SnapshotPercent = snapshotPercent,
        };
    }

    private static NodeRole Role(long value) => value is >= (long)NodeRole.Follower and <= (long)NodeRole.Leader
        ? (NodeRole)value
        : throw new WireException($"this version does not know the role {value}");
}
