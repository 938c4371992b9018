namespace Raft.Actors.Protocol.Serialization;

/// <summary>The formats of the comparison of states. They are parts of other messages.</summary>
internal static class HashCodec
{
    /// <summary>The number of their field in each of these messages.</summary>
    public const int Field = 20;

    public static void Write(WireWriter to, IReadOnlyList<HashReport>? reports)
    {
        for (var i = 0; i < reports?.Count; i++)
        {
            var (start, report) = (to.Open(Field), reports[i]);
            to.Node(1, report.Node);
            to.Fixed64(2, report.Life);
            to.Number(3, report.Level);
            to.Number(4, report.StopsServing ? 1 : 0);
            foreach (var checkpoint in report.Checkpoints)
            {
                var inner = to.Open(5);
                to.Number(1, checkpoint.Index);
                to.NumberOrNull(2, (long?)checkpoint.Results);
                to.NumberOrNull(3, (long?)checkpoint.State);
                to.Close(inner);
            }

            to.Number(6, report.DivergedAt);
            to.Number(7, report.IsCopy ? 1 : 0);
            to.Number(8, report.ReplayGeneration);
            to.Number(9, report.HashKind);
            to.Number(10, report.IsSuspect ? 1 : 0);
            to.Close(start);
        }
    }

    /// <summary>Adds a report to those of a message. It ignores what is over their limits.</summary>
    public static void ReadReport(WireReader from, ref List<HashReport>? reports)
    {
        NodeId? node = null;
        var (life, level, stops, divergedAt, isCopy) = (0L, 0, false, 0L, false);
        var (generation, hashKind, isSuspect) = (0, 0, false);
        List<Checkpoint> checkpoints = new(HashReport.MaxCheckpoints);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: node = from.Node(); break;
                case 2: life = from.Fixed64(); break;
                case 3: level = from.SmallNumber(); break;
                case 4: stops = from.Flag(); break;
                case 5 when checkpoints.Count < HashReport.MaxCheckpoints:
                    checkpoints.Add(ReadCheckpoint(from.Message()));
                    break;
                case 6: divergedAt = from.Number(); break;
                case 7: isCopy = from.Flag(); break;
                case 8: generation = from.SmallNumber(); break;
                case 9: hashKind = from.SmallNumber(); break;
                case 10: isSuspect = from.Flag(); break;
                default: from.Skip(); break;
            }
        }

        if ((reports ??= []).Count < HashReport.MaxInMessage)
            reports.Add(new HashReport(
                node ?? throw new WireException("the node of a report is missing"), life, level, stops, checkpoints)
            {
                DivergedAt = divergedAt,
                IsCopy = isCopy,
                ReplayGeneration = generation,
                HashKind = hashKind,
                IsSuspect = isSuspect,
            });
    }

    public static void Write(WireWriter to, Divergence? divergence)
    {
        if (divergence is null)
            return;
        var start = to.Open(Field);
        to.Numbers(divergence.Index, divergence.HasMajority ? 1 : 0, divergence.StopsServing ? 1 : 0);
        foreach (var node in divergence.Nodes)
            to.Node(4, node);
        to.Close(start);
    }

    public static Divergence ReadDivergence(WireReader from)
    {
        Span<long> field = stackalloc long[4];
        List<NodeId> nodes = [];
        while (from.Next())
        {
            switch (from.Field)
            {
                case < 4: field[from.Field] = from.Number(); break;
                case 4: nodes.Add(from.Node()); break;
                default: from.Skip(); break;
            }
        }

        return new Divergence(field[1], nodes, field[2] != 0, field[3] != 0);
    }

    private static Checkpoint ReadCheckpoint(WireReader from)
    {
        var checkpoint = default(Checkpoint);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: checkpoint = checkpoint with { Index = from.Number() }; break;
                case 2: checkpoint = checkpoint with { Results = (ulong)from.Number() }; break;
                case 3: checkpoint = checkpoint with { State = (ulong)from.Number() }; break;
                default: from.Skip(); break;
            }
        }

        return checkpoint;
    }
}
