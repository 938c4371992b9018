using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// A placed set at one moment, in which all is well until a spec changes it. Each host is one letter.
/// </summary>
internal sealed class SetSketch
{
    public const long History = 7, ShardBytes = 100;

    private readonly SortedDictionary<char, HostView> _hosts = [];

    /// <param name="hosts">The hosts. Spaces separate zones; without one there are none.</param>
    /// <param name="shards">The voters of each shard. The first one leads, and has the highest priority.</param>
    public SetSketch(string hosts, params string[] shards)
    {
        Entries = [.. shards.Select((voters, shard) =>
            new ShardEntry(shard, 0, History, MembersOf(voters)) { Term = 1 })];
        var zones = hosts.Split(' ');
        foreach (var (zone, host) in zones.SelectMany((some, zone) => some.Select(host => (zone, host))))
        {
            var entry = new HostEntry(Id(host), AddressOf(host))
            {
                Version = 1,
                Replicas = 3,
                Disk = host,
                Zone = zones.Length > 1 ? $"zone-{zone}" : "",
            };
            var held = from shard in Entries
                       where shard.Members.IsMember(entry.Node)
                       select Replica(shard.Shard) with
                       {
                           Lead = shards[shard.Shard][0] == host ? new(1, true, ShardBytes, ShardBytes) : null,
                       };
            _hosts[host] = new(entry, new("c", shards.Length, entry.Node, 1, 1)
            {
                IsSetPlaced = true,
                IsSteady = true,
                MemoryRoom = long.MaxValue,
                DiskRoom = long.MaxValue,
                Replicas = [.. held],
            });
        }
    }

    public ShardEntry[] Entries { get; }

    public IEnumerable<HostEntry> Hosts => _hosts.Values.Select(host => host.Entry);

    /// <summary>The set, as its first host sees it.</summary>
    public SetView View => new(SettingsOf(_hosts.Keys.First()), [.. _hosts.Values], shard => Entries[shard], []);

    /// <summary>The steps that can begin now.</summary>
    public List<string> Steps =>
        [.. PlacementPlan.Of(View).Steps.Where(step => !step.IsQueued).Select(step => step.Reason)];

    public static NodeId Id(char host) => new($"{host}");

    public static ClusterConfiguration MembersOf(string voters) => ClusterConfiguration.Of(voters.Select(
        host => new Member(Id(host), AddressOf(host)) { Priority = host == voters[0] ? 2 : 1 }));

    public static ReplicaReport Replica(int shard) =>
        new(shard, ReplicaTraits.HasData | ReplicaTraits.HasLeader, History, 0, 0);

    public PlacementSettings SettingsOf(char host) => new("bank", Entries.Length, "c", _hosts[host].Entry);

    /// <summary>The report of a host, with its whole record.</summary>
    public HostReport ReportOf(char host, long sequence) =>
        _hosts[host].Report! with { Sequence = sequence, Hosts = [.. Hosts], Entries = Entries };

    public SetSketch Host(char host, Func<HostView, HostView> change)
    {
        _hosts[host] = change(_hosts[host]);
        return this;
    }

    public SetSketch Report(char host, Func<HostReport, HostReport> change) =>
        Host(host, view => view with { Report = change(view.Report!) });

    public SetSketch Remove(char host) => Host(host, view => view with { Entry = SetRecord.Removed(view.Entry, true) });

    /// <summary>Changes all replicas of a host.</summary>
    public SetSketch Replicas(char host, Func<ReplicaReport, ReplicaReport> change) =>
        Report(host, report => report with { Replicas = [.. report.Replicas.Select(change)] });

    private static string AddressOf(char host) => $"{host}:1";
}
