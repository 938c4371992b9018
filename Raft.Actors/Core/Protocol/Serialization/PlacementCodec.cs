namespace Raft.Actors.Protocol.Serialization;

/// <summary>The formats of what the hosts of a placed set tell each other, and store.</summary>
internal static class PlacementCodec
{
    public static IEnumerable<Format> Formats =>
    [
        Format.Message<HostReport>("XH", Write, ReadReport),
        Format.Record<PlacementStored>("XP", Write, ReadStored),
        Format.Record<ReplicaPlaced>("XM", (_, _) => { }, ReadPlaced),
        Format.Message<FetchBackup>("XF", Write, ReadFetch),
        Format.Message<BackupPart>("XB", Write, ReadPart),
    ];

    private static void Write(WireWriter to, FetchBackup request)
    {
        to.Numbers(request.Shard, request.Id, request.Offset, request.MayBeStale ? 1 : 0);
        to.Text(5, request.ClusterId);
    }

    private static FetchBackup ReadFetch(WireReader from)
    {
        var request = new FetchBackup("", 0, 0, 0);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: request = request with { Shard = from.SmallNumber() }; break;
                case 2: request = request with { Id = from.Number() }; break;
                case 3: request = request with { Offset = from.Number() }; break;
                case 4: request = request with { MayBeStale = from.Flag() }; break;
                case 5: request = request with { ClusterId = from.Text() }; break;
                default: from.Skip(); break;
            }
        }

        return request;
    }

    private static void Write(WireWriter to, BackupPart part)
    {
        WriteAll<LedgerSnapshot>(to, 1, part.Record is { } record ? [record] : [], EventCodec.Write);
        to.Bytes(2, part.Data);
        to.Text(3, part.Problem);
    }

    private static BackupPart ReadPart(WireReader from)
    {
        var part = new BackupPart(null, default);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: part = part with { Record = EventCodec.ReadLedgerSnapshot(from.Message()) }; break;
                case 2: part = part with { Data = from.Bytes() }; break;
                case 3: part = part with { Problem = from.Text() }; break;
                default: from.Skip(); break;
            }
        }

        return part;
    }

    private static void Write(WireWriter to, HostReport report)
    {
        to.Text(1, report.ClusterId);
        to.Number(2, report.ShardCount);
        to.Node(3, report.From);
        to.Fixed64(4, report.Life);
        to.Number(5, report.Sequence);
        to.Number(6, report.IsSetPlaced ? 1 : 0);
        to.Number(7, report.IsSteady ? 1 : 0);
        to.Number(8, report.MemoryRoom);
        to.Number(9, report.DiskRoom);
        WriteAll(to, 10, report.Hosts, Write);
        Write(to, 11, report.Heard);
        Write(to, 12, report.Dead);
        WriteAll(to, 13, report.Entries, Write);
        WriteAll(to, 14, report.Replicas, Write);
        to.Number(60, report.MemoryReserve);
    }

    private static HostReport ReadReport(WireReader from)
    {
        var report = new HostReport("", 0, default, 0, 0);
        List<HostEntry> hosts = [];
        List<NodeId> heard = [], dead = [];
        List<ShardEntry> entries = [];
        List<ReplicaReport> replicas = [];
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: report = report with { ClusterId = from.Text() }; break;
                case 2: report = report with { ShardCount = from.SmallNumber() }; break;
                case 3: report = report with { From = from.Node() }; break;
                case 4: report = report with { Life = from.Fixed64() }; break;
                case 5: report = report with { Sequence = from.Number() }; break;
                case 6: report = report with { IsSetPlaced = from.Flag() }; break;
                case 7: report = report with { IsSteady = from.Flag() }; break;
                case 8: report = report with { MemoryRoom = from.Number() }; break;
                case 9: report = report with { DiskRoom = from.Number() }; break;
                case 10: hosts.Add(ReadHost(from.Message())); break;
                case 11: heard.Add(from.Node()); break;
                case 12: dead.Add(from.Node()); break;
                case 13: entries.Add(ReadShard(from.Message())); break;
                case 14: replicas.Add(ReadReplica(from.Message())); break;
                case 60: report = report with { MemoryReserve = from.Number() }; break;
                default: from.Skip(); break;
            }
        }

        return report.From.Value is null
            ? throw new WireException("the host's name is missing")
            : report with { Hosts = hosts, Heard = heard, Dead = dead, Entries = entries, Replicas = replicas };
    }

    private static void Write(WireWriter to, PlacementStored stored)
    {
        to.Fixed64(1, stored.Disk);
        WriteAll(to, 2, stored.Hosts, Write);
        WriteAll(to, 3, stored.Entries, Write);
        to.Number(4, stored.IsAlone ? 1 : 0);
        to.Number(5, stored.AwaitsRebuild ? 1 : 0);
    }

    private static PlacementStored ReadStored(WireReader from)
    {
        var (disk, isAlone, awaitsRebuild) = (0L, false, false);
        List<HostEntry> hosts = [];
        List<ShardEntry> shards = [];
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: disk = from.Fixed64(); break;
                case 2: hosts.Add(ReadHost(from.Message())); break;
                case 3: shards.Add(ReadShard(from.Message())); break;
                case 4: isAlone = from.Flag(); break;
                case 5: awaitsRebuild = from.Flag(); break;
                default: from.Skip(); break;
            }
        }

        return new(disk, hosts, shards) { IsAlone = isAlone, AwaitsRebuild = awaitsRebuild };
    }

    private static ReplicaPlaced ReadPlaced(WireReader from)
    {
        while (from.Next())
            from.Skip();
        return new();
    }

    private static void Write(WireWriter to, HostEntry host)
    {
        to.Node(1, host.Node);
        to.Text(2, host.Address);
        to.Number(3, host.Version);
        to.Text(4, host.Zone);
        to.Number(5, host.Replicas);
        to.Fixed64(6, host.Disk);
        to.Number(7, host.Levels.Machine);
        to.Number(8, host.Levels.Library);
        foreach (var level in host.Classes ?? [])
            to.NumberOrNull(9, level);
        to.Number(10, host.IsRefused ? 1 : 0);
        to.Number(11, host.RemovalVersion);
        to.NumberOrNull(12, host.RemovedDisk);
        to.Number(13, host.MayReturn ? 1 : 0);
    }

    private static HostEntry ReadHost(WireReader from)
    {
        var (host, machine, library) = (new HostEntry(default, ""), 0, 0);
        List<int>? classes = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: host = host with { Node = from.Node() }; break;
                case 2: host = host with { Address = from.Text() }; break;
                case 3: host = host with { Version = from.Number() }; break;
                case 4: host = host with { Zone = from.Text() }; break;
                case 5: host = host with { Replicas = from.SmallNumber() }; break;
                case 6: host = host with { Disk = from.Fixed64() }; break;
                case 7: machine = from.SmallNumber(); break;
                case 8: library = from.SmallNumber(); break;
                case 9: (classes ??= []).Add(from.SmallNumber()); break;
                case 10: host = host with { IsRefused = from.Flag() }; break;
                case 11: host = host with { RemovalVersion = from.Number() }; break;
                case 12: host = host with { RemovedDisk = from.Number() }; break;
                case 13: host = host with { MayReturn = from.Flag() }; break;
                default: from.Skip(); break;
            }
        }

        return host.Node.Value is null
            ? throw new WireException("a host's name is missing")
            : host with { Levels = new(machine, library), Classes = classes };
    }

    private static void Write(WireWriter to, ShardEntry entry)
    {
        to.Number(1, entry.Shard);
        to.Number(2, entry.Rank);
        to.Fixed64(3, entry.History);
        LogCodec.Write(to, 4, entry.Members);
        to.Number(5, entry.Term);
        to.Number(6, entry.Index);
    }

    private static ShardEntry ReadShard(WireReader from)
    {
        var (shard, members) = (0, ClusterConfiguration.Empty);
        long rank = 0, history = 0, term = 0, index = 0;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: shard = from.SmallNumber(); break;
                case 2: rank = from.Number(); break;
                case 3: history = from.Fixed64(); break;
                case 4: members = LogCodec.ReadConfiguration(from.Message()); break;
                case 5: term = from.Number(); break;
                case 6: index = from.Number(); break;
                default: from.Skip(); break;
            }
        }

        return new(shard, rank, history, members) { Term = term, Index = index };
    }

    private static void Write(WireWriter to, ReplicaReport replica)
    {
        to.Number(1, replica.Shard);
        to.Number(2, (int)replica.Traits);
        to.Fixed64(3, replica.History);
        to.NumberOrNull(4, replica.Epoch);
        to.Number(5, replica.Start);
        WriteAll<LeaderReport>(to, 6, replica.Lead is { } lead ? [lead] : [], Write);
        to.Text(60, SymptomCodec.Writable(replica.Failure));
    }

    private static ReplicaReport ReadReplica(WireReader from)
    {
        var (shard, traits, history, start) = (0, ReplicaTraits.None, 0L, 0L);
        long? epoch = null;
        LeaderReport? lead = null;
        var failure = "";
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: shard = from.SmallNumber(); break;
                case 2: traits = (ReplicaTraits)from.SmallNumber(); break;
                case 3: history = from.Fixed64(); break;
                case 4: epoch = from.Number(); break;
                case 5: start = from.Number(); break;
                case 6: lead = ReadLead(from.Message()); break;
                case 60: failure = from.Text(); break;
                default: from.Skip(); break;
            }
        }

        return new(shard, traits, history, epoch, start) { Lead = lead, Failure = failure };
    }

    private static void Write(WireWriter to, LeaderReport lead)
    {
        to.Numbers(lead.Term, lead.IsCommitted ? 1 : 0, lead.MemoryBytes, lead.DiskBytes, lead.IsFull ? 1 : 0);
        Write(to, 6, lead.Unwell);
        Write(to, 7, lead.Silent);
        Write(to, 8, lead.Emptied);
    }

    private static LeaderReport ReadLead(WireReader from)
    {
        Span<long> number = stackalloc long[6];
        List<NodeId> unwell = [], silent = [], emptied = [];
        while (from.Next())
        {
            switch (from.Field)
            {
                case >= 1 and <= 5 and var field: number[field] = from.Number(); break;
                case 6: unwell.Add(from.Node()); break;
                case 7: silent.Add(from.Node()); break;
                case 8: emptied.Add(from.Node()); break;
                default: from.Skip(); break;
            }
        }

        return new(number[1], number[2] != 0, number[3], number[4])
        {
            IsFull = number[5] != 0,
            Unwell = unwell,
            Silent = silent,
            Emptied = emptied,
        };
    }

    private static void Write(WireWriter to, int field, IReadOnlyList<NodeId> nodes)
    {
        foreach (var node in nodes)
            to.Node(field, node);
    }

    private static void WriteAll<T>(WireWriter to, int field, IReadOnlyList<T> all, Action<WireWriter, T> write)
    {
        foreach (var one in all)
        {
            var start = to.Open(field);
            write(to, one);
            to.Close(start);
        }
    }
}
