using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// What a host remembers of its set: the hosts, and who has held each shard last. It is no replicated state, and so
/// needs no founding or restore of its own. Each host merges what it hears, and in any order they all get the same.
/// </summary>
internal sealed class SetRecord
{
    private readonly SortedDictionary<NodeId, HostEntry> _hosts = [];
    private readonly ShardEntry?[] _shards;
    private readonly PlacementSettings _settings;
    private readonly long _disk;
    private readonly bool _wasAlone;
    private PlacementStored? _current;
    private HostEntry? _own;

    /// <param name="settings">The host.</param>
    /// <param name="stored">What it has stored, or null.</param>
    /// <param name="random">Identifies a folder that has stored nothing.</param>
    public SetRecord(PlacementSettings settings, PlacementStored? stored, long random)
    {
        (_settings, _shards) = (settings, new ShardEntry?[settings.Shards]);
        (_disk, IsPlaced) = (stored?.Disk ?? random, stored is { IsAlone: false });
        (_wasAlone, AwaitsRebuild) = (stored is { IsAlone: true }, stored is { AwaitsRebuild: true });
        foreach (var host in stored?.Hosts ?? [])
            _hosts[host.Node] = host;
        foreach (var entry in stored?.Entries ?? [])
            Merge(entry);
        _current = stored;
    }

    /// <summary>
    /// Whether all hosts have had the setting. Only then is the record stored, and does anything move.
    /// </summary>
    public bool IsPlaced { get; set; }

    /// <summary>Whether an operator has told the host to run alone, and it has heard of no other one since.</summary>
    public bool IsAlone => _wasAlone && _hosts.Count <= 1;

    /// <inheritdoc cref="PlacementStored.AwaitsRebuild"/>
    public bool AwaitsRebuild
    {
        get;
        set => (_current, field) = (value == field ? _current : null, value);
    }

    public IEnumerable<HostEntry> Hosts => _hosts.Values;

    /// <summary>The record to store. It is the same object until something has changed.</summary>
    public PlacementStored Current => _current ??=
        new(_disk, [.. _hosts.Values], [.. _shards.OfType<ShardEntry>()]) { AwaitsRebuild = AwaitsRebuild };

    public ShardEntry? this[int shard] => _shards[shard];

    /// <summary>Updates this host's own description, also if others remember one from an earlier data folder.</summary>
    public void Describe(HostEntry own)
    {
        var known = _hosts.GetValueOrDefault(own.Node);
        _own = own = own with { Disk = _disk };
        if (known is null || !HaveSameDescription(known, own))
            Set(WithRemovalOf(known, own with { Version = (known?.Version ?? 0) + 1 }));
        if (known is { MayReturn: true })
            Set(Removed(_hosts[own.Node], isRemoved: false));
    }

    /// <summary>Takes a host from a report.</summary>
    /// <param name="heard">The host.</param>
    /// <param name="isSender">Whether the report is its own.</param>
    /// <param name="isLive">Whether the reports of a host arrive.</param>
    public void Merge(HostEntry heard, bool isSender, Func<NodeId, bool> isLive)
    {
        if (!_hosts.TryGetValue(heard.Node, out var known))
        {
            if (_hosts.Count < PlacementSettings.MostHosts || ((isSender || Holds(heard.Node)) && MakeRoom(isLive)))
                Set(heard);
            return;
        }

        // A new data folder counts its versions from the beginning. The host then describes itself again, even
        // if the next report has its present description.
        var isNewer = heard.Version > known.Version || (heard.Node == _settings.Node && heard.Version == known.Version
            && !HaveSameDescription(_own ?? known, heard));
        var hasNewerRemoval = (heard.RemovalVersion, heard.RemovedDisk, !heard.MayReturn).CompareTo(
            (known.RemovalVersion, known.RemovedDisk, !known.MayReturn)) > 0;
        if (isNewer || hasNewerRemoval)
            Set(WithRemovalOf(hasNewerRemoval ? heard : known, isNewer ? heard : known));
    }

    /// <summary>Takes a shard from a report, or from this host's own leader.</summary>
    public void Merge(ShardEntry heard)
    {
        if (heard.Shard < 0 || heard.Shard >= _shards.Length)
            return;
        var later = _shards[heard.Shard] is { } known ? Later(known, heard) : heard;
        if (!ReferenceEquals(later, _shards[heard.Shard]))
            (_shards[heard.Shard], _current) = (later, null);
    }

    /// <summary>Carries out <c>raft remove</c> or <c>raft add</c>.</summary>
    public void SetRemoved(HostEntry host, bool isRemoved, bool mayReturn)
    {
        host = _hosts.GetValueOrDefault(host.Node, host);
        if (host.IsRemoved() != isRemoved || (host.MayReturn && !mayReturn))
            Set(Removed(host, isRemoved, mayReturn));
    }

    /// <summary>A host with the next version of its removal.</summary>
    public static HostEntry Removed(HostEntry host, bool isRemoved, bool mayReturn = false) => host with
    {
        RemovalVersion = host.RemovalVersion + 1,
        RemovedDisk = isRemoved ? host.Disk : null,
        MayReturn = mayReturn,
    };

    private static ShardEntry Later(ShardEntry known, ShardEntry heard)
    {
        // Two histories of one rank were founded without knowing of each other. Only an operator can choose.
        if (known.History != heard.History || known.Members.Epoch != heard.Members.Epoch)
            return heard.Rank > known.Rank || (heard.Rank == known.Rank && known.History == 0) ? heard : known;
        var latest = (heard.Term, heard.Index).CompareTo((known.Term, known.Index)) > 0 ? heard : known;
        var rank = Math.Max(known.Rank, heard.Rank);
        return latest.Rank == rank ? latest : latest with { Rank = rank };
    }

    private static bool HaveSameDescription(HostEntry one, HostEntry other) =>
        (one.Address, one.Zone, one.Replicas, one.Disk, one.Levels, one.IsRefused)
            == (other.Address, other.Zone, other.Replicas, other.Disk, other.Levels, other.IsRefused)
        && (one.Classes ?? []).SequenceEqual(other.Classes ?? []);

    private static HostEntry WithRemovalOf(HostEntry? removal, HostEntry host) => host with
    {
        RemovalVersion = removal?.RemovalVersion ?? 0,
        RemovedDisk = removal?.RemovedDisk,
        MayReturn = removal?.MayReturn == true,
    };

    private bool Holds(NodeId host) => _shards.Any(entry => entry?.Members.IsMember(host) == true);

    private bool MakeRoom(Func<NodeId, bool> isLive) =>
        _hosts.Values.FirstOrDefault(one => one.Node != _settings.Node && !isLive(one.Node) && !Holds(one.Node))
            is { } idle && _hosts.Remove(idle.Node);

    private void Set(HostEntry host) => (_hosts[host.Node], _current) = (host, null);
}
