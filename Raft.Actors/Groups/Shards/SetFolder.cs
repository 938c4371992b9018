using Akka.Actor;
using Akka.Event;
using Microsoft.Data.Sqlite;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>
/// Reads a node's folder once for all shards of a set. It stores their number before the first of them writes anything,
/// and refuses another number, other keys, and a placed folder without placement. It also collects the facts for each
/// <see cref="EmptyShardCheck"/>, for which only empty nodes ask.
/// </summary>
internal sealed class SetFolder(ActorSystem system, ShardPlace shard, RaftSettings settings)
{
    private readonly StoredNodes? _files = StoredNodes.Of(system.Settings.Config, settings);
    private readonly string _id = StoredNode.IdOf(shard.Name, settings.Node);
    private Lazy<(string? RestoreVeto, bool HasSingleGroup, bool HasJoined)>? _found;
    private Task? _check;
    private bool _hasJoined;

    /// <summary>The refusal of a wrong number.</summary>
    public static RaftConfigException Refusal(ShardPlace shard, int right, bool isGuess = false) =>
        new("count", $"{shard.Count}", shard.Mismatch(right, isGuess));

    /// <summary>Keeps a single group from being founded beside the data of a set with its name.</summary>
    public static NodeSetup AddToGroup(NodeSetup setup, ActorSystem system)
    {
        var (name, settings) = (setup.Group, setup.Settings);
        var shards = new Lazy<List<string>>(() => StoredShardsOf(name, settings, system));
        return setup with
        {
            HostVeto = () => shards.Value is [] || shards.Value.Any(one => IsStarted(system, one))
                ? null
                : EmptyShardCheck.OfOtherShape(name, wasSet: true),
        };
    }

    /// <summary>Whether this folder's check also holds for another shard.</summary>
    public bool Permits(ShardPlace other) => other.Count == shard.Count && _check is not { IsFaulted: true };

    /// <summary>Gives a node its permit and its vetoes. The first call waits for the disk in real time.</summary>
    /// <param name="setup">The node.</param>
    /// <param name="sharesJournal">Whether all shards are known to use this node's journal.</param>
    /// <exception cref="RaftConfigException">The disk has another number.</exception>
    public NodeSetup AddTo(NodeSetup setup, bool sharesJournal)
    {
        if (_check is null)
            Task.WaitAny(
                [_check = Check(sharesJournal)],
                SystemTime.Of(system) is ManualTime ? default : settings.JournalDeadline);
        var found = _found ??= new(List);
        return _check.Exception?.InnerException is RaftConfigException refused ? throw refused : setup with
        {
            Permit = _check,
            // A placed host has only some shards, and its record says which ones are missing.
            SetVeto = () => settings.Replicas == 0 ? found.Value.RestoreVeto : null,
            HostVeto = () => found.Value.HasSingleGroup && !IsStarted(system, shard.Name)
                ? EmptyShardCheck.OfOtherShape(shard.Name, wasSet: false)
                : Volatile.Read(ref _hasJoined) || found.Value.HasJoined ? EmptyShardCheck.OfAddedHost(shard.Name)
                : null,
            WasAdded = MarkJoined,
        };
    }

    private static bool IsStarted(ActorSystem system, string group) => RaftGroups.Get(system).Latest(group) is not null;

    /// <summary>Only a stored number makes groups such as <c>tenant-1</c> a set.</summary>
    private static List<string> StoredShardsOf(string name, NodeSettings settings, ActorSystem system)
    {
        try
        {
            return StoredNodes.Of(system.Settings.Config, settings) is { } folder
                && folder.RecordBytesOf(StoredShardCount.IdOf(name, settings.Node)) > 0
                    ? [.. folder.ListShards(name).Select(one => one.Group).OfType<string>()]
                    : [];
        }
        catch (SqliteException)
        {
            return [];                          // EmptyNodeCheck reports a database that cannot be read
        }
    }

    private (string?, bool, bool) List()
    {
        var shards = _files?.ListShards(shard.Name) ?? [];
        // Without any data, the marker is what the deletion of the databases has left.
        return (
            EmptyShardCheck.Of(shard.Name, shard.Count, settings.Node, shards),
            _files?.List(shard.Name).Exists(one => one.Id == _id) == true, shards.Count > 0 && _files!.HasJoined(_id));
    }

    private void MarkJoined()
    {
        try
        {
            if (!Interlocked.Exchange(ref _hasJoined, true) && _files?.HasJoined(_id) == false)
                _files.MarkJoined(_id);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            system.Log.Warning(
                "{0} cannot record that it has joined a set, so it could found a missing shard after a restart. "
                + "Check the disk, and set raft.founders = none: {1}", _id, e.Message);
        }
    }

    private async Task Check(bool sharesJournal)
    {
        // This shard may have no data here. It would then create the journal that the others are missing.
        _files?.Guard?.RequireOwn(
            sharesJournal ? Enumerable.Range(0, shard.Count).Select(IdOf) : [IdOf(shard.Index)]);
        if (settings.Replicas == 0)
            await new Placement.StoredPlacement(system, settings, shard.Name).RequireUnplaced().ConfigureAwait(false);
        var number = new StoredShardCount(system, settings, shard.Name);
        await CheckCount(number).ConfigureAwait(false);
        if (settings.Keys is { } keys)
            await number.ChangeKeyMarks(stored => CheckKeys(keys, stored)).ConfigureAwait(false);
    }

    /// <summary>Returns the marks to store. A disk without data accepts any.</summary>
    private async Task<string> CheckKeys(ShardKeys keys, string stored)
    {
        var changed = settings.IgnoresOtherData ? null : keys.ChangedSince(stored);
        for (var index = 0; changed is not null && index < shard.Count; index++)
        {
            if (await DataOf(index).ConfigureAwait(false) == ReplicaData.Used)
                throw new RaftConfigException(
                    "keyOf", "…",
                    $"it gives the {changed} another key than the last release has, so {shard.Name} would look for its "
                    + "data in the wrong shards. Keep the function, or copy the data to shards with another name. If "
                    + "no stored key moves, set raft.ignore-other-data = on for one start");
        }

        return keys.AddedTo(stored);
    }

    private async Task CheckCount(StoredShardCount number)
    {
        var stored = await number.Read().ConfigureAwait(false);
        if (stored == shard.Count)
            return;
        List<ReplicaData> replicas = [];
        while (replicas.Count <= (stored ?? shard.Count) || replicas[^1] != ReplicaData.None)
            replicas.Add(await DataOf(replicas.Count).ConfigureAwait(false));
        if (shard.CountOn(stored, replicas) is var right && right != shard.Count)
        {
            var isGuess = right != stored && replicas.IndexOf(ReplicaData.Used) is >= 0 and var first
                && await IsRestored(first).ConfigureAwait(false);
            if (!(isGuess && right < shard.Count && settings.IgnoresOtherData))
                throw Refusal(shard, right, isGuess);
        }

        await number.Write(shard.Count).ConfigureAwait(false);
    }

    private string IdOf(int index) => RaftNode.NameOnDisk((shard with { Index = index }).Group, settings.Node);

    private PluginRecords RecordsOf(int index) => new(system, settings, IdOf(index));

    private async Task<bool> IsRestored(int index) =>
        await RecordsOf(index).Snapshot().ConfigureAwait(false) is { Snapshot: LedgerSnapshot snapshot }
        && ClusterConfiguration.RestartsIn(StoredNode.EpochOf(snapshot)) > 0;

    private async Task<ReplicaData> DataOf(int index)
    {
        var records = RecordsOf(index);
        return await records.Last().ConfigureAwait(false) switch
        {
            (_, ReplicaDeleted) => ReplicaData.Deleted,
            (_, NodeBootstrapped) => ReplicaData.Unused,
            (0, _) when await records.Snapshot().ConfigureAwait(false) is null => ReplicaData.None,
            _ => ReplicaData.Used,
        };
    }
}
