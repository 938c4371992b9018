namespace Raft.Actors.Protocol.Serialization;

/// <summary>The formats of the messages with which hosts restore one shard.</summary>
internal static class ShardCodec
{
    public static IEnumerable<Format> Formats =>
    [
        Format.Message<ReplicaRequest>("XO", Write, ReadOrder),
        Format.Message<ShardReport>("XR", Write, ReadReport),
    ];

    private static void Write(WireWriter to, ReplicaRequest order)
    {
        to.Text(1, order.ClusterId);
        to.Text(2, order.Group);
        to.Node(3, order.To);
        to.Number(4, (int)order.Step);
        to.Number(5, order.Restore);
        LogCodec.Write(to, 6, order.Members);
        to.Number(7, order.BackupLevel);
    }

    private static ReplicaRequest ReadOrder(WireReader from)
    {
        var (clusterId, group, step, restore) = ("", "", ShardStep.Check, 0L);
        NodeId? member = null;
        var (members, level) = (ClusterConfiguration.Empty, 0);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: clusterId = from.Text(); break;
                case 2: group = from.Text(); break;
                case 3: member = from.Node(); break;
                case 4: step = (ShardStep)from.SmallNumber(); break;
                case 5: restore = from.Number(); break;
                case 6: members = LogCodec.ReadConfiguration(from.Message()); break;
                case 7: level = from.SmallNumber(); break;
                default: from.Skip(); break;
            }
        }

        return new ReplicaRequest(
            clusterId, group, member ?? throw new WireException("the member's name is missing"),
            Enum.IsDefined(step) ? step : throw new WireException($"this version does not know the step {step}"),
            restore)
        {
            Members = members,
            BackupLevel = level,
        };
    }

    private static void Write(WireWriter to, ShardReport report)
    {
        to.Text(1, report.Problem);
        LogCodec.Write(to, 2, report.Members);
        to.Number(3, report.LastIndex);
        to.Text(4, report.Folder);
        LogCodec.Write(to, 5, report.Hosts);
        to.Number(6, report.LastTerm);
        to.Number(7, (int)report.Refusal);
        LogCodec.Write(to, 8, report.Current);
        to.Number(15, report.History);
        to.Number(60, (int)report.Traits);
    }

    private static ShardReport ReadReport(WireReader from)
    {
        var (problem, members, lastIndex, folder) = ("", ClusterConfiguration.Empty, 0L, "");
        var (hosts, current) = (ClusterConfiguration.Empty, ClusterConfiguration.Empty);
        var (lastTerm, refusal) = (0L, ShardRefusal.Other);
        var (history, traits) = (0L, ReplicaTraits.None);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: problem = from.Text(); break;
                case 2: members = LogCodec.ReadConfiguration(from.Message()); break;
                case 3: lastIndex = from.Number(); break;
                case 4: folder = from.Text(); break;
                case 5: hosts = LogCodec.ReadConfiguration(from.Message()); break;
                case 6: lastTerm = from.Number(); break;
                case 7: refusal = (ShardRefusal)from.SmallNumber(); break;
                case 8: current = LogCodec.ReadConfiguration(from.Message()); break;
                case 15: history = from.Number(); break;
                case 60: traits = (ReplicaTraits)from.SmallNumber(); break;
                default: from.Skip(); break;
            }
        }

        return new ShardReport(problem, members, lastIndex, folder)
        {
            Hosts = hosts,
            LastTerm = lastTerm,
            Refusal = refusal,
            Current = current,
            History = history,
            Traits = traits,
        };
    }
}
