namespace Raft.Actors.Protocol.Serialization;

/// <summary>The formats of clients' requests and of their answers.</summary>
internal static class ClientCodec
{
    public static IEnumerable<Format> Formats =>
    [
        Format.Message<ClientCommand>("CC", Write, ReadCommand),
        Format.Message<OpenSession>("OS", (_, _) => { }, _ => OpenSession.Instance),
        Format.Message<ClientCall>("CL", Write, ReadCall),
        Format.Message<ClientReturn>("CT", Write, ReadReturn),
        Format.Message<CallBatch>(
            "CP", (to, batch) => WriteAll(to, batch.Calls, Write),
            from => new CallBatch(ReadAll(from, ReadCall))),
        Format.Message<ReturnBatch>(
            "CV", (to, batch) => WriteAll(to, batch.Returns, Write),
            from => new ReturnBatch(ReadAll(from, ReadReturn))),
        Format.Message<ClientRead>("CR", Write, ReadRead),
        Format.Message<GetStatus>("GS", (_, _) => { }, _ => GetStatus.Instance),
        Format.Message<CommandAnswer.Committed>("CA", Write, ReadCommitted),
        Reason<CommandAnswer.NotCommitted>("CN", a => a.Reason, reason => new CommandAnswer.NotCommitted(reason)),
        Reason<CommandAnswer.Unknown>("CU", a => a.Reason, reason => new CommandAnswer.Unknown(reason)),
        Reason<CommandAnswer.Busy>("CB", a => a.Reason, reason => new CommandAnswer.Busy(reason)),
        Reason<CommandAnswer.Refused>("CX", a => a.Reason, reason => new CommandAnswer.Refused(reason)),
        Reason<CommandAnswer.NoSession>("CS", a => a.Reason, reason => new CommandAnswer.NoSession(reason)),
        Reason<CommandAnswer.Forgotten>("CF", a => a.Reason, reason => new CommandAnswer.Forgotten(reason)),
        Reason<CommandAnswer.StateFull>("CZ", a => a.Reason, reason => new CommandAnswer.StateFull(reason)),
        Format.Message<CommandAnswer.Failed>("CE", Write, ReadFailed),
        Format.Message<CommandAnswer.NeedsUpgrade>("CW", Write, ReadNeedsUpgrade),
        Format.Message<CommandAnswer.MembersChanged>(
            "CM", (to, answer) => to.Number(1, answer.ConfigurationIndex), ReadMembersChanged),
        Format.Message<ReadAnswer.Value>("DV", Write, ReadValue),
        Reason<ReadAnswer.Unavailable>("DU", a => a.Reason, reason => new ReadAnswer.Unavailable(reason)),
        Reason<ReadAnswer.Busy>("DB", a => a.Reason, reason => new ReadAnswer.Busy(reason)),
        Reason<NoAnswer>("NA", a => a.Reason, reason => new NoAnswer(reason)),
        Format.Message<RightsChanged>("CG", (_, _) => { }, _ => RightsChanged.Instance),
    ];

    private static Format Reason<T>(string manifest, Func<T, string> reasonOf, Func<string, T> make)
        where T : ClientAnswer => Format.Message<T>(
            manifest,
            (to, answer) =>
            {
                to.Text(1, reasonOf(answer));
                to.Number(2, (long)answer.Code);
                to.Bytes(3, answer.FailureDetails?.Write() ?? default);
            },
            from => (T)ReadReason(from, make));

    private static ClientAnswer ReadReason(WireReader from, Func<string, ClientAnswer> make)
    {
        var reason = "";
        var code = RefusalCode.None;
        FailureDetails? kind = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: reason = from.Text(); break;
                case 2: code = (RefusalCode)from.SmallNumber(); break;
                case 3: kind = FailureDetails.Read(from.Bytes()); break;
                default: from.Skip(); break;
            }
        }

        return make(reason) with { Code = code, FailureDetails = kind };
    }

    private static void Write(WireWriter to, ClientCommand command)
    {
        to.Number(1, command.Session);
        to.Number(2, command.Sequence);
        to.Bytes(3, command.Command);
        to.Number(4, command.Acknowledged);
    }

    private static ClientCommand ReadCommand(WireReader from)
    {
        long session = 0, sequence = 0, acknowledged = 0;
        var command = ReadOnlyMemory<byte>.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: session = from.Number(); break;
                case 2: sequence = from.Number(); break;
                case 3: command = from.Bytes(); break;
                case 4: acknowledged = from.Number(); break;
                default: from.Skip(); break;
            }
        }

        return new ClientCommand(command) { Session = session, Sequence = sequence, Acknowledged = acknowledged };
    }

    private static void Write(WireWriter to, ClientCall call)
    {
        to.Number(1, call.Call);
        to.Number(2, call.TimeoutMs);
        to.Number(3, call.IsForwarded ? 1 : 0);
        RaftCodec.WriteWithin(to, 4, 5, call.Request);
        if (call.TraceParent is { } traceParent)
            to.Text(6, traceParent);
        to.Number(7, call.Version);
        to.Number(8, call.FrameBytes);
        to.Fixed64(9, call.History);
        to.Number(10, call.Shards);
        to.Number(11, call.ShardNumber);
        to.Number(12, call.WantsRelay ? 1 : 0);
        to.Number(13, call.DeadlineMs);
        to.Fixed64(40, call.Rights);
    }

    private static ClientCall ReadCall(WireReader from)
    {
        long call = 0, history = 0, rights = 0;
        var (timeoutMs, version, frameBytes, shards, shardNumber, deadlineMs) = (0, 0, 0, 0, 0, 0);
        var (isForwarded, wantsRelay) = (false, false);
        string? traceParent = null;
        var manifest = "";
        var body = default(WireReader);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: call = from.Number(); break;
                case 2: timeoutMs = from.SmallNumber(); break;
                case 3: isForwarded = from.Flag(); break;
                case 6: traceParent = from.Text(); break;
                case 7: version = from.SmallNumber(); break;
                case 8: frameBytes = from.SmallNumber(); break;
                case 9: history = from.Fixed64(); break;
                case 10: shards = from.SmallNumber(); break;
                case 11: shardNumber = from.SmallNumber(); break;
                case 12: wantsRelay = from.Flag(); break;
                case 13: deadlineMs = from.SmallNumber(); break;
                case 40: rights = from.Fixed64(); break;
                case 4: manifest = from.Text(); break;
                case 5: body = from.Message(); break;
                default: from.Skip(); break;
            }
        }

        var request = RaftCodec.ReadWithin(manifest, body, IsRequest);
        return new ClientCall(call, (IClientRequest)request, timeoutMs, isForwarded)
        {
            TraceParent = traceParent,
            Version = version,
            FrameBytes = frameBytes,
            History = history,
            Shards = shards,
            ShardNumber = shardNumber,
            WantsRelay = wantsRelay,
            DeadlineMs = deadlineMs,
            Rights = rights,
        };
    }

    private static void Write(WireWriter to, ClientReturn answer)
    {
        to.Number(1, answer.Call);
        RaftCodec.WriteWithin(to, 2, 3, answer.Answer);
        to.Number(4, answer.ReadsBatches ? 1 : 0);
    }

    private static ClientReturn ReadReturn(WireReader from)
    {
        long call = 0;
        var manifest = "";
        var readsBatches = false;
        var body = default(WireReader);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: call = from.Number(); break;
                case 2: manifest = from.Text(); break;
                case 3: body = from.Message(); break;
                case 4: readsBatches = from.Flag(); break;
                default: from.Skip(); break;
            }
        }

        return new ClientReturn(call, (ClientAnswer)RaftCodec.ReadWithin(manifest, body, IsAnswer))
        {
            ReadsBatches = readsBatches,
        };
    }

    private static void WriteAll<T>(WireWriter to, IReadOnlyList<T> items, Action<WireWriter, T> write)
    {
        foreach (var item in items)
        {
            var start = to.Open(1);
            write(to, item);
            to.Close(start);
        }
    }

    private static List<T> ReadAll<T>(WireReader from, Func<WireReader, T> read)
    {
        var all = new List<T>();
        while (from.Next())
        {
            if (from.Field == 1)
                all.Add(read(from.Message()));
            else
                from.Skip();
        }

        return all;
    }

    // This refuses a call within a call before it reads it, because deeply nested calls could exhaust the stack.
    private static bool IsRequest(Type type) =>
        type.IsAssignableTo(typeof(IClientRequest)) && type != typeof(ClientCall) && type != typeof(CallBatch);

    private static bool IsAnswer(Type type) => type.IsSubclassOf(typeof(ClientAnswer));

    private static void Write(WireWriter to, ClientRead read)
    {
        to.Number(1, (long)read.Consistency);
        to.Number(2, read.MaxStalenessMs);
        to.Bytes(3, read.Query);
        to.NumberOrNull(4, read.MinIndex);
    }

    private static ClientRead ReadRead(WireReader from)
    {
        var consistency = ReadConsistency.Linearizable;
        var maxStalenessMs = 0;
        long? minIndex = null;
        var query = ReadOnlyMemory<byte>.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: consistency = Consistency(from.Number()); break;
                case 2: maxStalenessMs = from.SmallNumber(); break;
                case 3: query = from.Bytes(); break;
                case 4: minIndex = from.Number(); break;
                default: from.Skip(); break;
            }
        }

        return new ClientRead(query, consistency) { MaxStalenessMs = maxStalenessMs, MinIndex = minIndex };
    }

    private static void Write(WireWriter to, CommandAnswer.Committed committed)
    {
        to.Number(1, committed.Index);
        to.Number(2, committed.Term);
        to.Bytes(3, committed.Result);
    }

    private static void Write(WireWriter to, CommandAnswer.Failed failed)
    {
        to.Number(1, failed.Index);
        to.Number(2, failed.Term);
        to.Text(3, failed.Reason);
        to.Bytes(4, failed.FailureDetails?.Write() ?? default);
    }

    private static CommandAnswer.Failed ReadFailed(WireReader from)
    {
        long index = 0, term = 0;
        var reason = "";
        FailureDetails? kind = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: index = from.Number(); break;
                case 2: term = from.Number(); break;
                case 3: reason = from.Text(); break;
                case 4: kind = FailureDetails.Read(from.Bytes()); break;
                default: from.Skip(); break;
            }
        }

        return new CommandAnswer.Failed(index, term, reason) { FailureDetails = kind };
    }

    private static void Write(WireWriter to, CommandAnswer.NeedsUpgrade answer)
    {
        to.Text(1, answer.Reason);
        foreach (var node in answer.Nodes)
            to.Node(2, node);
    }

    private static CommandAnswer.NeedsUpgrade ReadNeedsUpgrade(WireReader from)
    {
        var reason = "";
        var nodes = new List<NodeId>();
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: reason = from.Text(); break;
                case 2: nodes.Add(from.Node()); break;
                default: from.Skip(); break;
            }
        }

        return new CommandAnswer.NeedsUpgrade(reason, nodes);
    }

    private static CommandAnswer.MembersChanged ReadMembersChanged(WireReader from)
    {
        long index = 0;
        while (from.Next())
        {
            if (from.Field == 1)
                index = from.Number();
            else
                from.Skip();
        }

        return new CommandAnswer.MembersChanged(index);
    }

    private static CommandAnswer.Committed ReadCommitted(WireReader from)
    {
        long index = 0, term = 0;
        var result = ReadOnlyMemory<byte>.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: index = from.Number(); break;
                case 2: term = from.Number(); break;
                case 3: result = from.Bytes(); break;
                default: from.Skip(); break;
            }
        }

        return new CommandAnswer.Committed(index, term, result);
    }

    private static void Write(WireWriter to, ReadAnswer.Value value)
    {
        to.Number(1, value.AppliedIndex);
        to.Bytes(2, value.Result);
    }

    private static ReadAnswer.Value ReadValue(WireReader from)
    {
        long appliedIndex = 0;
        var result = ReadOnlyMemory<byte>.Empty;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: appliedIndex = from.Number(); break;
                case 2: result = from.Bytes(); break;
                default: from.Skip(); break;
            }
        }

        return new ReadAnswer.Value(result, appliedIndex);
    }

    private static ReadConsistency Consistency(long value) =>
        value is >= (long)ReadConsistency.Linearizable and <= (long)ReadConsistency.Stale
            ? (ReadConsistency)value
            : throw new WireException($"this version does not know the read consistency {value}");
}
