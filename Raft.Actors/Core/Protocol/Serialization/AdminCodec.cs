namespace Raft.Actors.Protocol.Serialization;

/// <summary>The formats of operators' requests and of their answers.</summary>
internal static class AdminCodec
{
    public static IEnumerable<Format> Formats =>
    [
        Format.Message<ChangeMembership>("MC", Write, ReadChange),
        Format.Message<TransferLeadership>(
            "MH", (to, order) => WriteNode(to, order.To), from => new TransferLeadership(ReadNode(from))),
        Format.Message<ChangeHold>("MO", (to, order) => to.Numbers(order.IsOn ? 1 : 0), ReadHold),
        Format.Message<TakeSnapshot>("MS", (_, _) => { }, _ => TakeSnapshot.Instance),
        Format.Message<ResetState>(
            "MR", (to, order) => WriteNode(to, order.Node),
            from => new ResetState(ReadNode(from) ?? throw new WireException("the node's name is missing"))),
        Format.Message<GetBackup>("MB", (_, _) => { }, _ => GetBackup.Instance),
        Format.Message<ReadLog>("ML", Write, ReadReadLog),
        Format.Message<LogPage>("MP", Write, ReadPage),
        Format.Message<GetStateHash>("MG", (to, get) => to.Number(1, get.Index), ReadGetHash),
        Format.Message<StateHash>("MX", Write, ReadHash),
        .. ShardCodec.Formats,
        .. PlacementCodec.Formats,
        .. FoundingCodec.Formats,
    ];

    private static void Write(WireWriter to, ChangeMembership change)
    {
        foreach (var member in change.Members)
            LogCodec.Write(to, 1, member);
        foreach (var voter in change.Voters)
            to.Node(2, voter);
        to.NumberOrNull(3, change.ExpectedConfigurationIndex);
        if (change.ChangedNode is { } node)
            to.Node(4, node);
        if (change.ExpectedConfiguration is { } configuration)
            LogCodec.Write(to, 5, configuration);
    }

    private static ChangeMembership ReadChange(WireReader from)
    {
        List<Member> members = [];
        List<NodeId> voters = [];
        long? expected = null;
        NodeId? node = null;
        ClusterConfiguration? configuration = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: members.Add(LogCodec.ReadMember(from.Message())); break;
                case 2: voters.Add(from.Node()); break;
                case 3: expected = from.Number(); break;
                case 4: node = from.Node(); break;
                case 5: configuration = LogCodec.ReadConfiguration(from.Message()); break;
                default: from.Skip(); break;
            }
        }

        return new ChangeMembership(members, voters)
        {
            ExpectedConfigurationIndex = expected,
            ExpectedConfiguration = configuration,
            ChangedNode = node,
        };
    }

    private static ChangeHold ReadHold(WireReader from)
    {
        Span<long> numbers = stackalloc long[2];
        from.Numbers(numbers);
        return new ChangeHold(numbers[1] != 0);
    }

    private static void WriteNode(WireWriter to, NodeId? node)
    {
        if (node is { } known)
            to.Node(1, known);
    }

    private static NodeId? ReadNode(WireReader from)
    {
        NodeId? node = null;
        while (from.Next())
        {
            if (from.Field == 1)
                node = from.Node();
            else
                from.Skip();
        }

        return node;
    }

    private static void Write(WireWriter to, ReadLog read) => to.Numbers(
        read.From, read.Count, read.Stored is null ? 0 : 1, read.Stored?.History ?? 0, read.Stored?.Index ?? 0);

    private static ReadLog ReadReadLog(WireReader from)
    {
        Span<long> numbers = stackalloc long[6];
        from.Numbers(numbers);
        return new ReadLog(numbers[1], (int)Math.Clamp(numbers[2], 0, ReadLog.MaxCount))
        {
            Stored = numbers[3] == 0 ? null : new(numbers[4], numbers[5]),
        };
    }

    private static void Write(WireWriter to, LogPage page)
    {
        to.Number(1, page.FirstIndex);
        to.Number(2, page.LastIndex);
        to.Number(3, page.CommitIndex);
        LogCodec.Write(to, 4, page.Entries);
        if (page.Applied is not { } applied)
            return;
        var start = to.Open(5);
        to.Numbers(applied.History, applied.Position, (long)applied.StateHash, applied.UtcMs);
        to.Close(start);
    }

    private static LogPage ReadPage(WireReader from)
    {
        long first = 0, last = 0, commit = 0;
        List<LogEntry> entries = [];
        AppliedLog? applied = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: first = from.Number(); break;
                case 2: last = from.Number(); break;
                case 3: commit = from.Number(); break;
                case 4: entries.Add(LogCodec.ReadEntry(from.Message())); break;
                case 5: applied = ReadApplied(from.Message()); break;
                default: from.Skip(); break;
            }
        }

        return new LogPage(first, last, commit, entries) { Applied = applied };
    }

    private static AppliedLog ReadApplied(WireReader from)
    {
        Span<long> numbers = stackalloc long[5];
        from.Numbers(numbers);
        return new(numbers[1], numbers[2], (ulong)numbers[3], numbers[4]);
    }

    private static GetStateHash ReadGetHash(WireReader from)
    {
        Span<long> numbers = stackalloc long[2];
        from.Numbers(numbers);
        return new GetStateHash(numbers[1]);
    }

    private static void Write(WireWriter to, StateHash hash)
    {
        to.Number(1, hash.Index);
        to.NumberOrNull(2, (long?)hash.Hash);
        to.NumberOrNull(3, (long?)hash.State);
    }

    private static StateHash ReadHash(WireReader from)
    {
        long index = 0;
        ulong? hash = null, state = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: index = from.Number(); break;
                case 2: hash = (ulong)from.Number(); break;
                case 3: state = (ulong)from.Number(); break;
                default: from.Skip(); break;
            }
        }

        return new StateHash(index, hash) { State = state };
    }
}
