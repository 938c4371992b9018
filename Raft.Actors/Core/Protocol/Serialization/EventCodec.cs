namespace Raft.Actors.Protocol.Serialization;

/// <summary>The formats of the records in the journal and in the snapshot store.</summary>
internal static class EventCodec
{
    public static IEnumerable<Format> Formats =>
    [
        Format.Record<NodeBootstrapped>("NF", Write, ReadNodeBootstrapped),
        Format.Record<TermStarted>("TS", (to, e) => to.Numbers(e.Term), ReadTermStarted),
        Format.Record<VoteCast>("VC", Write, ReadVoteCast),
        Format.Record<EntriesAppended>("EA", Write, ReadEntriesAppended),
        Format.Record<RecoveryForced>("RF", Write, ReadRecoveryForced),
        Format.Record<EntrySkipped>("ES", Write, ReadEntrySkipped),
        Format.Record<LedgerSnapshot>("LS", Write, ReadLedgerSnapshot),
        Format.Record<ImagePart>("IP", Write, ReadImagePart),
        Format.Record<HighWaterMark>("HW", Write, ReadHighWaterMark),
        Format.Record<ReplicaDeleted>("XD", (to, e) => LogCodec.Write(to, 1, e.Members), ReadReplicaDeleted),
        Format.Record<ShardsCounted>("XS", Write, ReadShardsCounted),
    ];

    private static ReplicaDeleted ReadReplicaDeleted(WireReader from)
    {
        var members = ClusterConfiguration.Empty;
        while (from.Next())
        {
            if (from.Field == 1)
                members = LogCodec.ReadConfiguration(from.Message());
            else
                from.Skip();
        }

        return new ReplicaDeleted(members);
    }

    private static void Write(WireWriter to, ShardsCounted counted)
    {
        to.Numbers(counted.Count, counted.HasExisted ? 1 : 0);
        to.Text(3, counted.KeyMarks ?? "");
    }

    private static ShardsCounted ReadShardsCounted(WireReader from)
    {
        var counted = new ShardsCounted(0);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: counted = counted with { Count = (int)from.Number() }; break;
                case 2: counted = counted with { HasExisted = from.Number() != 0 }; break;
                case 3: counted = counted with { KeyMarks = from.Text() }; break;
                default: from.Skip(); break;
            }
        }

        return counted;
    }

    private static void Write(WireWriter to, NodeBootstrapped bootstrap)
    {
        to.Text(1, bootstrap.ClusterId);
        to.Node(2, bootstrap.Node);
        to.Fixed64(3, bootstrap.Incarnation);
        LogCodec.Write(to, 4, bootstrap.Configuration);
        to.NumberOrNull(5, bootstrap.StartIndex);
        to.Number(40, bootstrap.FirstPosition);
        to.Number(41, bootstrap.IsPlaced ? 1 : 0);
    }

    private static NodeBootstrapped ReadNodeBootstrapped(WireReader from)
    {
        var (clusterId, isPlaced) = ("", false);
        NodeId? node = null;
        long incarnation = 0, firstPosition = 0;
        long? startIndex = null;
        var configuration = ClusterConfiguration.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: clusterId = from.Text(); break;
                case 2: node = from.Node(); break;
                case 3: incarnation = from.Fixed64(); break;
                case 4: configuration = LogCodec.ReadConfiguration(from.Message()); break;
                case 5: startIndex = from.Number(); break;
                case 40: firstPosition = from.Number(); break;
                case 41: isPlaced = from.Flag(); break;
                default: from.Skip(); break;
            }
        }

        return new NodeBootstrapped(
            clusterId, node ?? throw new WireException("the node's name is missing"), incarnation, configuration)
        {
            StartIndex = startIndex,
            FirstPosition = firstPosition,
            IsPlaced = isPlaced,
        };
    }

    private static TermStarted ReadTermStarted(WireReader from)
    {
        Span<long> field = stackalloc long[2];
        from.Numbers(field);
        return new TermStarted(field[1]);
    }

    private static void Write(WireWriter to, VoteCast vote)
    {
        to.Number(1, vote.Term);
        to.Node(2, vote.Candidate);
    }

    private static VoteCast ReadVoteCast(WireReader from)
    {
        long term = 0;
        NodeId? candidate = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: term = from.Number(); break;
                case 2: candidate = from.Node(); break;
                default: from.Skip(); break;
            }
        }

        return new VoteCast(term, candidate ?? throw new WireException("the candidate is missing"));
    }

    private static void Write(WireWriter to, EntriesAppended appended)
    {
        to.Number(1, appended.After);
        LogCodec.Write(to, 2, appended.Entries);
        to.Number(3, appended.AfterTerm);
        to.Number(4, appended.Committed);
        to.NumberOrNull(5, appended.LeaseMs);
        HistoryCodec.Write(to, 6, appended.History);
    }

    private static EntriesAppended ReadEntriesAppended(WireReader from)
    {
        long after = 0, afterTerm = 0, committed = 0;
        long? leaseMs = null;
        JoinedHistory? history = null;
        List<LogEntry> entries = [];
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: after = from.Number(); break;
                case 2: entries.Add(LogCodec.ReadEntry(from.Message())); break;
                case 3: afterTerm = from.Number(); break;
                case 4: committed = from.Number(); break;
                case 5: leaseMs = from.Number(); break;
                case 6: history = HistoryCodec.ReadJoined(from.Message()); break;
                default: from.Skip(); break;
            }
        }

        return new EntriesAppended(after, entries)
        {
            AfterTerm = afterTerm,
            Committed = committed,
            LeaseMs = leaseMs,
            History = history,
        };
    }

    private static void Write(WireWriter to, RecoveryForced forced)
    {
        LogCodec.Write(to, 1, forced.Configuration);
        to.Text(2, forced.Note);
    }

    private static RecoveryForced ReadRecoveryForced(WireReader from)
    {
        ClusterConfiguration? configuration = null;
        var note = "";
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: configuration = LogCodec.ReadConfiguration(from.Message()); break;
                case 2: note = from.Text(); break;
                default: from.Skip(); break;
            }
        }

        return new RecoveryForced(configuration ?? throw new WireException("the configuration is missing"), note);
    }

    private static void Write(WireWriter to, EntrySkipped skipped)
    {
        to.Number(1, skipped.Index);
        to.Text(2, skipped.Note);
    }

    private static EntrySkipped ReadEntrySkipped(WireReader from)
    {
        long index = 0;
        var note = "";
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: index = from.Number(); break;
                case 2: note = from.Text(); break;
                default: from.Skip(); break;
            }
        }

        return new EntrySkipped(index, note);
    }

    public static void Write(WireWriter to, LedgerSnapshot ledger)
    {
        var start = to.Open(1);
        Write(to, ledger.Bootstrap);
        to.Close(start);
        to.Number(2, ledger.Term);
        if (ledger.VotedFor is { } votedFor)
            to.Node(3, votedFor);
        LogCodec.Write(to, 4, ledger.Snapshot);
        LogCodec.Write(to, 5, ledger.Tail);
        to.Bytes(6, ledger.Image);
        to.Number(7, ledger.ImageNumber);
        to.Number(8, ledger.PreviousImage);
        to.Number(9, ledger.PreviousPosition);
        to.Number(10, ledger.LeaseMs);
        to.NumberOrNull(11, ledger.ChangesSince);
        if (ledger.Lost is { } lost)
        {
            to.Number(12, lost.Term);
            to.Number(13, lost.Index);
            to.Number(14, lost.Committed);
            LogCodec.Write(to, 15, lost.Members);
        }

        to.Number(16, ledger.IsFromLeader ? 1 : 0);
        HistoryCodec.Write(to, 20, ledger.History);
        to.Number(21, ledger.Shards);
        to.Number(22, ledger.TakenMs);
        to.Number(23, ledger.IsSuspect ? 1 : 0);
        to.Bytes(24, ledger.Shapes);
        to.Number(25, ledger.ReplayGeneration);
    }

    private static void Write(WireWriter to, HighWaterMark mark)
    {
        to.Fixed64(1, mark.Incarnation);
        to.Number(2, mark.ClusterEpoch);
        to.Number(3, mark.Position);
        to.Number(4, mark.Term);
        if (mark.VotedFor is { } votedFor)
            to.Node(5, votedFor);
        to.Number(6, mark.LastLogTerm);
        to.Number(7, mark.LastLogIndex);
        to.Number(8, mark.DivergedAt);
        to.Number(9, mark.IsCopy ? 1 : 0);
        ReplayDigestCodec.Write(to, 10, mark.Digest);
        if (mark.JournalInside is { } journal)
            to.Text(11, journal);
        if (mark.LastMembers is { } members)
            LogCodec.Write(to, 12, members);
    }

    private static HighWaterMark ReadHighWaterMark(WireReader from)
    {
        long incarnation = 0, epoch = 0, position = 0, term = 0, lastLogTerm = 0, lastLogIndex = 0, divergedAt = 0;
        var isCopy = false;
        string? journal = null;
        ClusterConfiguration? members = null;
        ReplayDigest? digest = null;
        NodeId? votedFor = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: incarnation = from.Fixed64(); break;
                case 2: epoch = from.Number(); break;
                case 3: position = from.Number(); break;
                case 4: term = from.Number(); break;
                case 5: votedFor = from.Node(); break;
                case 6: lastLogTerm = from.Number(); break;
                case 7: lastLogIndex = from.Number(); break;
                case 8: divergedAt = from.Number(); break;
                case 9: isCopy = from.Flag(); break;
                case 10: digest = ReplayDigestCodec.Read(from.Message()); break;
                case 11: journal = from.Text(); break;
                case 12: members = LogCodec.ReadConfiguration(from.Message()); break;
                default: from.Skip(); break;
            }
        }

        return new HighWaterMark(incarnation, epoch, position, term, votedFor, lastLogTerm, lastLogIndex)
        {
            DivergedAt = divergedAt,
            IsCopy = isCopy,
            Digest = digest,
            JournalInside = journal,
            LastMembers = members,
        };
    }

    private static void Write(WireWriter to, ImagePart part)
    {
        if (part.Header is { } header)
            LogCodec.Write(to, 1, header);
        to.Number(2, part.Offset);
        to.Fixed32(3, part.Checksum);
        to.Bytes(4, part.Data);
    }

    private static ImagePart ReadImagePart(WireReader from)
    {
        SnapshotHeader? header = null;
        long offset = 0;
        var checksum = 0u;
        var data = ReadOnlyMemory<byte>.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: header = LogCodec.ReadSnapshotHeader(from.Message()); break;
                case 2: offset = from.Number(); break;
                case 3: checksum = from.Fixed32(); break;
                case 4: data = from.Bytes(); break;
                default: from.Skip(); break;
            }
        }

        return new ImagePart(header, offset, checksum, data);
    }

    public static LedgerSnapshot ReadLedgerSnapshot(WireReader from)
    {
        NodeBootstrapped? bootstrap = null;
        long term = 0;
        NodeId? votedFor = null;
        SnapshotHeader? snapshot = null;
        List<LogEntry> tail = [];
        var image = ReadOnlyMemory<byte>.Empty;
        long imageNumber = 0, previousImage = 0, previousPosition = 0, leaseMs = 0, takenMs = 0;
        long? changesSince = null;
        JoinedHistory? history = null;
        long lostTerm = 0, lostIndex = 0, lostCommitted = 0;
        var (isFromLeader, shards, isSuspect, shapes, generation) = (false, 0, false, default(byte[]), 0);
        var lostMembers = ClusterConfiguration.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: bootstrap = ReadNodeBootstrapped(from.Message()); break;
                case 2: term = from.Number(); break;
                case 3: votedFor = from.Node(); break;
                case 4: snapshot = LogCodec.ReadSnapshotHeader(from.Message()); break;
                case 5: tail.Add(LogCodec.ReadEntry(from.Message())); break;
                case 6: image = from.Bytes(); break;
                case 7: imageNumber = from.Number(); break;
                case 8: previousImage = from.Number(); break;
                case 9: previousPosition = from.Number(); break;
                case 10: leaseMs = from.Number(); break;
                case 11: changesSince = from.Number(); break;
                case 12: lostTerm = from.Number(); break;
                case 13: lostIndex = from.Number(); break;
                case 14: lostCommitted = from.Number(); break;
                case 15: lostMembers = LogCodec.ReadConfiguration(from.Message()); break;
                case 16: isFromLeader = from.Flag(); break;
                case 20: history = HistoryCodec.ReadJoined(from.Message()); break;
                case 21: shards = from.SmallNumber(); break;
                case 22: takenMs = from.Number(); break;
                case 23: isSuspect = from.Flag(); break;
                case 24: shapes = from.Bytes().ToArray(); break;
                case 25: generation = from.SmallNumber(); break;
                default: from.Skip(); break;
            }
        }

        return new LedgerSnapshot(
            bootstrap ?? throw new WireException("the disk's identity is missing"),
            term,
            votedFor,
            snapshot ?? throw new WireException("the snapshot's header is missing"),
            tail,
            image)
        {
            ImageNumber = imageNumber,
            PreviousImage = previousImage,
            PreviousPosition = previousPosition,
            LeaseMs = leaseMs,
            ChangesSince = changesSince,
            IsFromLeader = isFromLeader,
            Shards = shards,
            TakenMs = takenMs,
            IsSuspect = isSuspect,
            Shapes = shapes,
            ReplayGeneration = generation,
            History = history,
            Lost = lostCommitted == 0 ? null : new LostState(lostTerm, lostIndex, lostCommitted, lostMembers),
        };
    }
}
