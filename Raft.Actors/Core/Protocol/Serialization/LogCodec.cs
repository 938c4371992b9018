namespace Raft.Actors.Protocol.Serialization;

/// <summary>
/// The formats of the parts that peer messages and journal events both have: entries, configurations and snapshot
/// headers.
/// </summary>
internal static class LogCodec
{
    // A command gets its own array, so the log and the state machine can use the same memory without the message.
    // Smaller commands stay in the array of their message, because a copy needs more time than it saves memory.
    private const int LeastOwnBytes = 64;

    public static void Write(WireWriter to, int field, LogEntry entry)
    {
        var start = to.Open(field);
        to.Number(1, entry.Index);
        to.Number(2, entry.Term);
        to.Number(3, (long)entry.Kind);
        to.Number(4, entry.ClockMs);
        to.Number(5, entry.Session);
        to.Number(6, entry.Sequence);
        to.Bytes(7, entry.Payload);
        if (entry.Configuration is not null)
            Write(to, 8, entry.Configuration);
        to.Number(9, entry.Acknowledged);
        to.Close(start);
    }

    public static void Write(WireWriter to, int field, IReadOnlyList<LogEntry> entries)
    {
        for (var i = 0; i < entries.Count; i++)
            Write(to, field, entries[i]);
    }

    public static LogEntry ReadEntry(WireReader from)
    {
        long index = 0, term = 0, clockMs = 0, session = 0, sequence = 0, acknowledged = 0;
        var kind = EntryKind.NoOp;
        var payload = ReadOnlyMemory<byte>.Empty;
        ClusterConfiguration? configuration = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: index = from.Number(); break;
                case 2: term = from.Number(); break;
                case 3: kind = Kind(from.Number()); break;
                case 4: clockMs = from.Number(); break;
                case 5: session = from.Number(); break;
                case 6: sequence = from.Number(); break;
                case 7: payload = from.Bytes(LeastOwnBytes); break;
                case 8: configuration = ReadConfiguration(from.Message()); break;
                case 9: acknowledged = from.Number(); break;
                default: from.Skip(); break;
            }
        }

        if (index < 1)
            throw new WireException($"an entry has the index {index}, but a log starts at 1");
        return new LogEntry
        {
            Index = index,
            Term = term,
            Kind = kind,
            ClockMs = clockMs,
            Session = session,
            Sequence = sequence,
            Acknowledged = acknowledged,
            Payload = payload,
            Configuration = configuration,
        };
    }

    public static void Write(WireWriter to, int field, ClusterConfiguration configuration)
    {
        var start = to.Open(field);
        foreach (var member in configuration.Members.Values)
            Write(to, 1, member);
        foreach (var voter in configuration.Voters)
            to.Node(2, voter);
        foreach (var leaving in configuration.Outgoing)
            to.Node(3, leaving);
        if (configuration.Target is { } target)
            Write(to, 4, target);
        foreach (var demoted in configuration.Demoted ?? [])
            to.Node(5, demoted);
        to.Number(6, configuration.Epoch);
        to.Number(7, configuration.Level);
        to.Number(8, configuration.LibraryLevel);
        to.Number(40, configuration.Base.Index);
        to.Number(41, configuration.Base.Position);
        to.Number(42, configuration.AwaitedVoters);
        to.Number(43, configuration.Base.Jump);
        to.Number(44, configuration.Levels.Class);
        to.Number(45, configuration.IsOnHold ? 1 : 0);
        to.Fixed64(46, configuration.TokenKey.High);
        to.Fixed64(47, configuration.TokenKey.Low);
        to.Close(start);
    }

    public static ClusterConfiguration ReadConfiguration(WireReader from)
    {
        List<Member> members = [];
        List<NodeId> voters = [];
        List<NodeId> outgoing = [];
        List<NodeId>? target = null;
        long epoch = 0;
        var (level, library, active, awaited, isOnHold) = (0, 0, 0, 0, false);
        var (start, key) = (default(PositionBase), default(TokenKey));
        List<NodeId> demoted = [];
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: members.Add(ReadMember(from.Message())); break;
                case 2: voters.Add(from.Node()); break;
                case 3: outgoing.Add(from.Node()); break;
                case 4: target = ReadNodes(from.Message()); break;
                case 5: demoted.Add(from.Node()); break;
                case 6: epoch = from.Number(); break;
                case 7: level = from.SmallNumber(); break;
                case 8: library = from.SmallNumber(); break;
                case 40: start = start with { Index = from.Number() }; break;
                case 41: start = start with { Position = from.Number() }; break;
                case 42: awaited = from.SmallNumber(); break;
                case 43: start = start with { Jump = from.Number() }; break;
                case 44: active = from.SmallNumber(); break;
                case 45: isOnHold = from.Flag(); break;
                case 46: key = key with { High = from.Fixed64() }; break;
                case 47: key = key with { Low = from.Fixed64() }; break;
                default: from.Skip(); break;
            }
        }

        return ClusterConfiguration.Create(members, voters, outgoing, target, demoted)
            .In(epoch).At(new(level, library) { Class = active }).From(start, awaited).WithHold(isOnHold).OrWith(key);
    }

    public static void Write(WireWriter to, int field, SnapshotHeader header)
    {
        var start = to.Open(field);
        to.Number(1, header.Index);
        to.Number(2, header.Term);
        to.Number(3, header.ClockMs);
        Write(to, 4, header.Configuration);
        to.Number(5, header.SizeBytes);
        to.Fixed32(6, header.Checksum);
        to.Number(7, header.LastChange);
        to.Close(start);
    }

    public static SnapshotHeader ReadSnapshotHeader(WireReader from)
    {
        long index = 0, term = 0, clockMs = 0, sizeBytes = 0, lastChange = 0;
        uint checksum = 0;
        var configuration = ClusterConfiguration.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: index = from.Number(); break;
                case 2: term = from.Number(); break;
                case 3: clockMs = from.Number(); break;
                case 4: configuration = ReadConfiguration(from.Message()); break;
                case 5: sizeBytes = from.Number(); break;
                case 6: checksum = from.Fixed32(); break;
                case 7: lastChange = from.Number(); break;
                default: from.Skip(); break;
            }
        }

        return new SnapshotHeader(index, term, clockMs, configuration, sizeBytes, checksum) { LastChange = lastChange };
    }

    public static void Write(WireWriter to, int field, Member member)
    {
        var start = to.Open(field);
        to.Node(1, member.Node);
        to.Text(2, member.Address);
        to.Number(3, member.Priority);
        to.Fixed64(4, member.Incarnation);
        to.Number(5, member.Level);
        to.Number(6, member.LibraryLevel);
        to.Close(start);
    }

    public static Member ReadMember(WireReader from)
    {
        NodeId? node = null;
        var address = "";
        var (priority, level, library) = (0, 0, 0);
        long incarnation = 0;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: node = from.Node(); break;
                case 2: address = from.Text(); break;
                case 3: priority = from.SmallNumber(); break;
                case 4: incarnation = from.Fixed64(); break;
                case 5: level = from.SmallNumber(); break;
                case 6: library = from.SmallNumber(); break;
                default: from.Skip(); break;
            }
        }

        return new Member(node ?? throw new WireException("a member has no name"), address, priority, incarnation)
        {
            Levels = new(level, library),
        };
    }

    private static void Write(WireWriter to, int field, IEnumerable<NodeId> nodes)
    {
        var start = to.Open(field);
        foreach (var node in nodes)
            to.Node(1, node);
        to.Close(start);
    }

    private static List<NodeId> ReadNodes(WireReader from)
    {
        List<NodeId> nodes = [];
        while (from.Next())
        {
            if (from.Field == 1)
                nodes.Add(from.Node());
            else
                from.Skip();
        }

        return nodes;
    }

    private static EntryKind Kind(long value) => value is >= (long)EntryKind.NoOp and <= (long)EntryKind.LibraryLevel
        ? (EntryKind)value
        : throw new WireException($"this version does not know the entry kind {value}");
}
