using System.Collections.Frozen;

namespace Raft.Actors.Protocol.Serialization;

/// <summary>The formats of the messages between nodes.</summary>
internal static class PeerCodec
{
    /// <summary>
    /// The number of the first message's field in the envelope. The others follow in the order of the table.
    /// </summary>
    private const int FirstMessageField = 10;

    // Only append to this table, because the position in it determines the number of the field in the envelope.
    private static readonly Format[] Messages =
    [
        Format.Message<RequestVote>(
            "RV",
            (to, m) => to.Numbers(
                m.Term, m.LastLogIndex, m.LastLogTerm, Bit(m.PreVote), Bit(m.Transfer), Bit(m.IsOrdered),
                Bit(m.AsksLogEnd)),
            ReadRequestVote),
        Format.Message<VoteReply>("VR", Write, ReadVoteReply),
        Format.Message<AppendEntries>("AE", Write, ReadAppendEntries),
        Format.Message<AppendReply>("AR", Write, ReadAppendReply),
        Format.Message<TimeoutNow>("TN", (to, m) => to.Numbers(m.Term, m.IsOrdered ? 1 : 0), ReadTimeoutNow),
        Format.Message<ReadIndexRequest>("RI", (to, m) => to.Numbers(m.Term, m.Read), ReadReadIndexRequest),
        Format.Message<ReadIndexReply>("RR", (to, m) => to.Numbers(m.Term, m.Read, m.Index), ReadReadIndexReply),
        Format.Message<InstallSnapshot>("IS", Write, ReadInstallSnapshot),
        Format.Message<SnapshotReply>(
            "SR",
            (to, m) => to.Numbers(m.Term, m.SnapshotIndex, m.NextOffset, Bit(m.Installed), m.Round),
            ReadSnapshotReply),
        Format.Message<OtherHistory>("OH", (to, m) => to.Numbers(m.Term), from => new OtherHistory(ReadTerm(from))),
    ];

    private static readonly FrozenDictionary<Type, int> Fields = Messages
        .Select((format, i) => (format.Type, Field: FirstMessageField + i))
        .ToFrozenDictionary(m => m.Type, m => m.Field);

    public static IEnumerable<Format> Formats =>
        [Format.Message<PeerEnvelope>("PE", Write, ReadEnvelope), .. Messages];

    private static void Write(WireWriter to, PeerEnvelope envelope)
    {
        if (!Fields.TryGetValue(envelope.Message.GetType(), out var field))
            throw new ArgumentException($"{envelope.Message.GetType()} is not a peer message", nameof(envelope));
        to.Text(1, envelope.ClusterId);
        to.Node(2, envelope.From);
        to.Fixed64(3, envelope.FromIncarnation);
        to.Node(4, envelope.To);
        if (envelope.TraceParent is { } traceParent)
            to.Text(5, traceParent);
        to.NumberOrNull(6, envelope.Epoch);
        to.NumberOrNull(7, envelope.Level);
        HistoryCodec.Write(to, 8, envelope.History);
        to.Number(9, envelope.Shards);
        var start = to.Open(field);
        Messages[field - FirstMessageField].Write(to, envelope.Message);
        to.Close(start);
        to.Number(38, envelope.LibraryLevel);
        to.Number(39, envelope.UtcMs);
        to.Number(40, (long)envelope.Shortage);
        to.Number(45, envelope.MachineReport);
        // The level of the first class is 0, which would not be written.
        foreach (var level in envelope.Classes ?? [])
            to.Number(46, level + 1);
        to.NumberOrNull(60, envelope.HasApplied);
        if (envelope.Failure is { } failure)
            to.Text(61, SymptomCodec.Writable(failure));
        to.Bytes(62, envelope.Knowledge);
    }

    private static PeerEnvelope ReadEnvelope(WireReader from)
    {
        var clusterId = "";
        NodeId? sender = null, receiver = null;
        long incarnation = 0, utcMs = 0;
        string? traceParent = null, failure = null;
        long? epoch = null, level = null, applied = null;
        HistoryClaim? history = null;
        int shards = 0, shortage = 0, library = 0, stored = 0;
        List<int>? classes = null;
        ReadOnlyMemory<byte> knowledge = default;
        PeerMessage? message = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: clusterId = from.Text(); break;
                case 2: sender = from.Node(); break;
                case 3: incarnation = from.Fixed64(); break;
                case 4: receiver = from.Node(); break;
                case 5: traceParent = from.Text(); break;
                case 6: epoch = from.Number(); break;
                case 7: level = from.SmallNumber(); break;
                case 8: history = HistoryCodec.ReadClaim(from.Message()); break;
                case 9: shards = from.SmallNumber(); break;
                case 38: library = from.SmallNumber(); break;
                case 39: utcMs = from.Number(); break;
                case 40: shortage = from.SmallNumber(); break;
                case 45: stored = from.SmallNumber(); break;
                case 46: (classes ??= []).Add(from.SmallNumber() - 1); break;
                case 60: applied = from.Number(); break;
                case 61: failure = from.Text(); break;
                case 62: knowledge = from.Bytes(); break;
                case >= FirstMessageField and var field when field - FirstMessageField < Messages.Length:
                    message = (PeerMessage)Messages[field - FirstMessageField].Read(from.Message());
                    break;
                default: from.Skip(); break;
            }
        }

        return new PeerEnvelope(
            clusterId,
            sender ?? throw new WireException("the sender is missing"),
            incarnation,
            receiver ?? throw new WireException("the receiver is missing"),
            message ?? throw new WireException("it has no message that this version knows"))
        {
            TraceParent = traceParent,
            Epoch = epoch,
            Level = (int?)level,
            LibraryLevel = library,
            UtcMs = utcMs,
            History = history,
            Shards = shards,
            Shortage = (Memory.Shortage)shortage,
            MachineReport = stored,
            Classes = classes,
            HasApplied = applied,
            Failure = failure,
            Knowledge = knowledge,
        };
    }

    private static RequestVote ReadRequestVote(WireReader from)
    {
        Span<long> field = stackalloc long[8];
        from.Numbers(field);
        return new RequestVote(field[1], field[2], field[3], field[4] != 0, field[5] != 0)
        {
            IsOrdered = field[6] != 0,
            AsksLogEnd = field[7] != 0,
        };
    }

    private static void Write(WireWriter to, VoteReply reply)
    {
        to.Numbers(reply.Term, reply.Asked, Bit(reply.Granted), Bit(reply.PreVote), reply.AskedBy, reply.LogEndTerm);
        to.NumberOrNull(7, reply.LogEndIndex);
        to.Number(8, Bit(reply.LacksState));
        to.Number(9, reply.IdleClockMs);
        to.Number(10, Bit(reply.Objects));
        to.Number(11, reply.LostIndex);
        to.Number(12, reply.LostTerm);
    }

    private static VoteReply ReadVoteReply(WireReader from)
    {
        Span<long> field = stackalloc long[13];
        long? logEndIndex = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case < 13 and not 7: field[from.Field] = from.Number(); break;
                case 7: logEndIndex = from.Number(); break;
                default: from.Skip(); break;
            }
        }

        return new VoteReply(field[1], field[2], field[3] != 0, field[4] != 0, field[5])
        {
            LogEndTerm = field[6],
            LogEndIndex = logEndIndex,
            LacksState = field[8] != 0,
            IdleClockMs = field[9],
            Objects = field[10] != 0,
            LostIndex = field[11],
            LostTerm = field[12],
        };
    }

    private static void Write(WireWriter to, AppendEntries append)
    {
        to.Numbers(
            append.Term, append.PrevLogIndex, append.PrevLogTerm, append.LeaderCommit, append.Round, append.Request);
        LogCodec.Write(to, 7, append.Entries);
        to.Number(8, append.PauseMs);
        to.Number(9, append.LeaseMs);
        to.Number(10, append.IdleClockMs);
        HashCodec.Write(to, append.Hashes);
        to.Number(30, Bit(append.IsCutOff));
    }

    private static AppendEntries ReadAppendEntries(WireReader from)
    {
        Span<long> field = stackalloc long[11];
        List<LogEntry>? entries = null;
        var isCutOff = false;
        List<HashReport>? hashes = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 7: (entries ??= []).Add(LogCodec.ReadEntry(from.Message())); break;
                case 30: isCutOff = from.Flag(); break;
                case HashCodec.Field: HashCodec.ReadReport(from.Message(), ref hashes); break;
                case < 11: field[from.Field] = from.Number(); break;
                default: from.Skip(); break;
            }
        }

        return new AppendEntries(
            field[1], field[2], field[3], (IReadOnlyList<LogEntry>?)entries ?? [], field[4], field[5], field[6],
            field[8])
        {
            IsCutOff = isCutOff,
            LeaseMs = field[9],
            IdleClockMs = field[10],
            Hashes = hashes,
        };
    }

    private static void Write(WireWriter to, AppendReply reply)
    {
        to.Numbers(
            reply.Term, Bit(reply.Success), reply.MatchIndex, reply.ConflictTerm, reply.ConflictIndex, reply.Round,
            reply.Request, reply.LeaseMs);
        HashCodec.Write(to, reply.Hashes);
    }

    private static AppendReply ReadAppendReply(WireReader from)
    {
        Span<long> field = stackalloc long[9];
        List<HashReport>? hashes = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case < 9: field[from.Field] = from.Number(); break;
                case HashCodec.Field: HashCodec.ReadReport(from.Message(), ref hashes); break;
                default: from.Skip(); break;
            }
        }

        return new AppendReply(field[1], field[2] != 0, field[3], field[4], field[5], field[6], field[7])
        {
            LeaseMs = field[8],
            Hashes = hashes,
        };
    }

    private static TimeoutNow ReadTimeoutNow(WireReader from)
    {
        Span<long> field = stackalloc long[3];
        from.Numbers(field);
        return new TimeoutNow(field[1]) { IsOrdered = field[2] != 0 };
    }

    private static long ReadTerm(WireReader from)
    {
        Span<long> field = stackalloc long[2];
        from.Numbers(field);
        return field[1];
    }

    private static ReadIndexRequest ReadReadIndexRequest(WireReader from)
    {
        Span<long> field = stackalloc long[3];
        from.Numbers(field);
        return new ReadIndexRequest(field[1], field[2]);
    }

    private static ReadIndexReply ReadReadIndexReply(WireReader from)
    {
        Span<long> field = stackalloc long[4];
        from.Numbers(field);
        return new ReadIndexReply(field[1], field[2], field[3]);
    }

    private static void Write(WireWriter to, InstallSnapshot install)
    {
        to.Number(1, install.Term);
        to.Number(2, install.Offset);
        to.Number(3, install.Round);
        to.Fixed32(4, install.Checksum);
        var hasLibraryLevel = install.Snapshot.Configuration.LibraryLevel > 0;
        if (!hasLibraryLevel)
            LogCodec.Write(to, 5, install.Snapshot);
        to.Bytes(6, install.Data);
        if (hasLibraryLevel)
            LogCodec.Write(to, 7, install.Snapshot);
    }

    private static InstallSnapshot ReadInstallSnapshot(WireReader from)
    {
        long term = 0, offset = 0, round = 0;
        uint checksum = 0;
        SnapshotHeader? snapshot = null;
        var data = ReadOnlyMemory<byte>.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: term = from.Number(); break;
                case 2: offset = from.Number(); break;
                case 3: round = from.Number(); break;
                case 4: checksum = from.Fixed32(); break;
                case 5 or 7: snapshot = LogCodec.ReadSnapshotHeader(from.Message()); break;
                case 6: data = from.Bytes(); break;
                default: from.Skip(); break;
            }
        }

        return new InstallSnapshot(
            term,
            snapshot ?? throw new WireException("the snapshot's header is missing"),
            offset,
            data,
            checksum,
            round);
    }

    private static SnapshotReply ReadSnapshotReply(WireReader from)
    {
        Span<long> field = stackalloc long[6];
        from.Numbers(field);
        return new SnapshotReply(field[1], field[2], field[3], field[4] != 0, field[5]);
    }

    private static long Bit(bool value) => value ? 1 : 0;
}
