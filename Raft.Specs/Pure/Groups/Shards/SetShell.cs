using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Specs.Pure.Operations.Slips;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards;

/// <summary>
/// Three hosts with the shards of a set, and the commands for them. Each shard is a simulated cluster of its own. What
/// joins them is each host's folder, which the product's own rules judge.
/// </summary>
internal sealed class SetShell
{
    public const string Name = "bank";
    public const int Count = 3, Hosts = 3;

    private static readonly DateTimeOffset Today = new(2027, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly SimulatedFolder[] _folders;
    private long _writes;

    public SetShell(int seed)
    {
        HashSet<Subject> features = seed % 2 == 0 ? [Subject.Memory] : [Subject.Memory, Subject.AllFounders];
        Shards = [.. Enumerable.Range(0, Count).Select(shard => new Site((seed * Count) + shard, features))];
        _folders = [.. Enumerable.Range(0, Hosts).Select(host => new SimulatedFolder(
            [.. ShardPlace.All(Name, Count).Select(place => (place.Group, Shards[place.Index].Servers[host]))]))];
    }

    /// <summary>The shards. <see cref="Site.Promised"/> is the last write of each that must survive.</summary>
    public IReadOnlyList<Site> Shards { get; }

    public static IEnumerable<Server> NodesOf(Site shard) => shard.Servers.Take(Hosts);

    public static Server? LeaderOf(Site shard) => NodesOf(shard).FirstOrDefault(
        server => server is { Node.Role: Actors.Consensus.Leader } && server.Status.Problem() is null);

    /// <summary>The file of a set with these parts.</summary>
    public static byte[] Pack(IReadOnlyList<byte[]> parts, string name = Name)
    {
        using var file = new MemoryStream();
        var writer = new SetBackup.Writer(file, name, parts.Count);
        foreach (var part in parts)
        {
            using var backup = Backup.Open(new MemoryStream(part));
            writer.Add(backup, default).GetAwaiter().GetResult();
        }

        return file.ToArray();
    }

    /// <summary>The parts of a set's file. They are what <c>raft backup</c> writes for single shards.</summary>
    public static List<byte[]> Unpack(byte[] file) =>
        [.. SetBackup.Open(new MemoryStream(file)).Parts.Select(one => file[(int)one.Start..][..(int)one.Length])];

    /// <summary>Starts a host, unless its disk demands another number of shards.</summary>
    public void Start(int host, int count = Count)
    {
        var folder = _folders[host].List();
        var (node, first) = (Shards[0].Servers[host].Id, new ShardPlace(Name, 0, count));
        var missing = EmptyShardCheck.Missing(Name, Count + 2, node, folder);
        List<ReplicaData> replicas = [.. ShardPlace.All(Name, Count + 2)
            .Select(shard => missing.Contains(shard.Group) ? ReplicaData.None : ReplicaData.Used)];
        if (first.CountOn(_folders[host].Shards, replicas) is var right && right != count)
            throw new CommandRefused(first.Mismatch(right, isGuess: right != _folders[host].Shards));
        _folders[host].Shards = count;
        foreach (var (place, shard) in ShardPlace.All(Name, count).Zip(Shards))
        {
            var server = shard.Servers[host];
            server.Node.FindVeto = () => EmptyNodeCheck.Of(place.Group, node, folder)
                ?? EmptyShardCheck.Of(Name, count, node, folder);
            server.File = Site.FileOf(NodesOf(shard)).PreferLeader(place.Index);
            server.Start();
            shard.Run(1000);
        }
    }

    /// <summary>Stops a host, and gives it an empty folder.</summary>
    public void Wipe(int host) => _folders[host].Wipe();

    /// <summary>Lets all hosts get a write in each shard.</summary>
    public void Work(bool isPromised)
    {
        foreach (var shard in Shards)
        {
            var number = ++_writes * 6;         // see RegisterMachine.LevelOf
            var command = new ClientCommand(new RegisterCommand(number, number, 0, number).ToBytes());
            shard.Await("its preferred leader", () => LeaderOf(shard) is { } leader && IsSettled(leader));
            if (shard.Ask(LeaderOf(shard)!, command) is not CommandAnswer.Committed)
                throw new CheckFailed("a write to a sound shard has failed");
            shard.Await("all nodes", () => NodesOf(shard).All(node => node.State.Includes(shard.Writes[number])));
            shard.Promised = isPromised ? shard.Writes[number] : shard.Promised;
        }

        static bool IsSettled(Server leader) => leader.Ledger.Configuration is var members
            && members.Members[leader.Id].Priority == members.HighestPriority
            && members.Members.Values.All(member => member.Incarnation != 0);
    }

    /// <summary>A backup of each shard as the first versions wrote it: without the group and the number.</summary>
    public List<byte[]> Backups() =>
        [.. Shards.Select(shard => new Runbook(shard).TakeBackup(LeaderOf(shard)!)!.Value.File)];

    /// <summary><c>raft restore --group bank</c>. It may be interrupted before a step of a shard.</summary>
    public void RestoreSet(
        int host, byte[] file, int interruptedAt = Count, RestoreStep step = RestoreStep.SaveSnapshot)
    {
        var set = SetBackup.Open(new MemoryStream(file));
        if (set.Name != Name)
            throw new CommandRefused($"it is a backup of the {set.Parts.Count} shards of {set.Name}");
        foreach (var part in set.Parts)
            set.Read(part).Dispose();
        var plans = set.Parts.Select(part => PlanOf(host, part.Shard, part.Record)).ToList();
        foreach (var plan in RestorePlan.Remaining(plans, _folders[host].List()))
        {
            using var backup = set.Read(set.Find(plan.Group)!);
            var isInterrupted = plan.Shard!.Index == interruptedAt;
            _folders[host].Restore(plan, backup, isInterrupted ? step : null);
            if (isInterrupted)
                return;
        }
    }

    /// <summary><c>raft restore --group bank-N</c>.</summary>
    public void Restore(int host, int shard, byte[] file)
    {
        using var backup = Backup.Open(new MemoryStream(file));
        var place = new ShardPlace(Name, shard, backup.Snapshot.Shards);
        if (SetBackup.Misfit(backup.Snapshot, place) is { } why)
            throw new CommandRefused(why);
        _folders[host].Restore(PlanOf(host, place, backup.Snapshot), backup);
    }

    private RestorePlan PlanOf(int host, ShardPlace place, LedgerSnapshot backup)
    {
        var shard = Shards[place.Index];
        var (runbook, server) = (new Runbook(shard), shard.Servers[host]);
        var members = runbook.Expected(server, NodesOf(shard), backup.Snapshot.Configuration);
        return RestorePlan.Of(
            place.Group, backup, runbook.NewDisk(server), members, Today, clock => throw new CommandRefused(clock));
    }
}
